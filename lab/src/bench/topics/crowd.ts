/** Prints the figures of `pnpm bench broadcast` for 64 nodes with a cluster key, which share this process. */
import { NodeGossip } from "@effect-gossip/node"
import { Effect, Redacted } from "effect"
import { randomBytes } from "node:crypto"
import { freePort } from "../../../../tests/support/servers/freePort.ts"
import { measure } from "../broadcast.ts"

const host = "127.0.0.1"
const keys = Redacted.make(randomBytes(32).toString("base64"))

const figures = await Effect.runPromise(Effect.flatMap(freePort, (port) =>
  measure({
    nodes: 64,
    publishes: 256,
    size: 100,
    strategy: "direct-mail-with-repair",
    pause: 20,
    node: (name, seed) =>
      NodeGossip.layer({
        host,
        cluster: "bench",
        name,
        keys,
        socket: false,
        seeds: [`${host}:${port}`],
        port: seed === undefined ? port : 0
      })
  })))

process.stdout.write(`${JSON.stringify(figures)}\n`)
