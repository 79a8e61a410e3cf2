/** One process of `pnpm bench backup`. It has one map with default options, and measures the pauses of its event loop. */
import { Gossip, ReplicatedMap } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { Effect, References, Schema } from "effect"
import { mapName, type Report } from "./orders.ts"

class Routes extends ReplicatedMap.Service<Routes>()(mapName, {
  key: Schema.String,
  value: Schema.Struct({ upstream: Schema.String, weight: Schema.Number })
}) {}

const tickMillis = 5

const readClocks = () => {
  const { system, user } = process.threadCpuUsage()
  return { wall: performance.now(), cpu: (system + user) / 1000 }
}

let lastTick = readClocks()
let longest = { pauseMillis: 0, busyMillis: 0 }

const tick = (): void => {
  const now = readClocks()
  longest = {
    pauseMillis: Math.max(longest.pauseMillis, now.wall - lastTick.wall),
    busyMillis: Math.max(longest.busyMillis, now.cpu - lastTick.cpu)
  }
  lastTick = now
}

const program = Effect.gen(function*() {
  const routes = yield* Routes
  yield* routes.awaitSynced
  const runSync = Effect.runSyncWith(yield* Effect.context())
  setInterval(tick, tickMillis).unref()
  process.on("message", () => {
    tick()
    const report: Report = { ...longest, entries: runSync(routes.size) }
    longest = { pauseMillis: 0, busyMillis: 0 }
    process.send!(report)
  })
  return yield* Effect.never
})

// Without `runMain`, a signal ends the process at once, before the benchmark removes the folder of its socket.
await program.pipe(
  Effect.provide(Gossip.provideNode(Routes.layer, NodeGossip.layer({ cluster: "bench" }))),
  Effect.provideService(References.MinimumLogLevel, "Warn"),
  Effect.runPromise
)
