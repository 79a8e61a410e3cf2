/** Starts a process of `pnpm add-ons bench soak`, and gives it orders. */
import { Effect, Semaphore } from "effect"
import * as Path from "node:path"
import type { Build } from "../../../../lab/src/shared/builds.ts"
import { startWorker } from "../../../../tests/support/processes.ts"
import type { Load, Order, Orders } from "./orders.ts"

export type Child = Effect.Success<ReturnType<typeof start>>

/** Waits until the node of the process is ready. The process is killed when the scope closes. */
export const start = Effect.fnUntraced(function*(build: Build, name: string, env: Record<string, string>) {
  const file = yield* build.program(Path.join(import.meta.dirname, "process.ts"))
  const labels = { SETUP: "soak", ROLE: `process ${name}` }
  const send = yield* startWorker<Order, [unknown]>(file, {
    ...env,
    ...labels,
    GOSSIP_NAME: name,
    NODE_OPTIONS: "--expose-gc"
  })
  const turn = yield* Semaphore.make(1)

  const ask = <K extends keyof Orders>(order: K, load?: Load) =>
    Effect.map(turn.withPermit(send({ order, load })), ([answer]) => answer as ReturnType<Orders[K]>)

  yield* ask("ready")
  return { ask, stop: ask("leave") }
})
