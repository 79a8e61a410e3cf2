/** The settings that both parts of `pnpm add-ons bench services` give to Redis and to the nodes. */
import * as NodeRedis from "@effect/platform-node/NodeRedis"
import { randomBytes } from "node:crypto"

/** The client has no timeout for each command, because that timeout would slow it down. */
export const layerRedis = (url: string) => NodeRedis.layer({ url, commandOptions: { timeout: 0 } })

/** The nodes have a key, as they must in production. */
export const clusterKey = randomBytes(32).toString("base64")

export const aboutEncryption = "The nodes encrypt their traffic with a cluster key, and Redis runs without TLS."
