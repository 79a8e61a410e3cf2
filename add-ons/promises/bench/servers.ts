/** Starts the three socket.io servers of one set-up of `pnpm add-ons bench promises`. */
import { Array, Effect } from "effect"
import { randomBytes } from "node:crypto"
import * as Path from "node:path"
import type { Build } from "../../../lab/src/shared/builds.ts"
import { startWorker } from "../../../tests/support/processes.ts"
import { freePort } from "../../../tests/support/servers/freePort.ts"
import { type Order, processes, type Report, type Setup } from "./orders.ts"

export type Servers = Effect.Success<ReturnType<typeof startServers>>

/** Returns as soon as each server knows the others. The gossip nodes have a cluster key, so they encrypt all messages. */
export const startServers = Effect.fnUntraced(function*(build: Build, setup: Setup, redisUrl = "") {
  const program = yield* build.program(Path.join(import.meta.dirname, "server.ts"))
  const port = String(yield* freePort)
  const env = {
    SETUP: setup,
    REDIS_URL: redisUrl,
    GOSSIP_KEYS: randomBytes(32).toString("base64"),
    GOSSIP_HOST: "127.0.0.1",
    GOSSIP_SEEDS: `127.0.0.1:${port}`
  }
  const concurrency = "unbounded"
  const workers = yield* Effect.all(
    Array.makeBy(
      processes,
      (index) => startWorker<Order, Report>(program, { ...env, GOSSIP_PORT: index === 0 ? port : "0" })
    ),
    { concurrency }
  )
  const askAll = (order: Order) => Effect.forEach(workers, (ask) => ask(order), { concurrency })
  yield* askAll({ awaitServers: processes })
  return { askFirst: workers[0], askAll }
})
