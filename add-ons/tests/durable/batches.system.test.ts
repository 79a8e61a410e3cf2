/** Batches that a timer closes and a task delivers, in real processes. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Array, Effect, FileSystem, Layer, References, Schedule, Schema } from "effect"
import * as Processes from "../../../tests/support/processes.ts"
import { Batcher, Delivery } from "./batcher.ts"
import { layerNode } from "./ledger.ts"

const ids = Array.makeBy(24, (index) => `batcher-${index}`)

const poll = Schedule.spaced("100 millis")

it.live(
  "a batch in a task delivers each confirmed item exactly once, through kills and a deploy of three processes",
  () =>
    Effect.gen(function*() {
      const fs = yield* FileSystem.FileSystem
      const database = yield* fs.makeTempDirectoryScoped()
      const file = yield* fs.makeTempFileScoped()
      const client = yield* Layer.build(layerNode("client", database, true))
      const batcher = yield* Effect.provideContext(Batcher.client, client)
      /** The number of replies of each runner. */
      const replies = new Map<string, number>()
      let runners = 0
      let items = 0
      let isCalling = true

      const add = Effect.fnUntraced(function*(id: string) {
        const runner = yield* batcher(id).Add({ item: items++ })
        replies.set(runner, (replies.get(runner) ?? 0) + 1)
        yield* Effect.sleep("150 millis")
      })
      const call = (id: string) => Effect.repeat(add(id), { while: () => isCalling })

      /** Starts a runner, and waits until it has been at work for a while. */
      const launch = Effect.gen(function*() {
        const name = `r${runners++}`
        const child = yield* Processes.start(`${import.meta.dirname}/batcher.ts`, [name, database, file])
        const count = Effect.sync(() => replies.get(name) ?? 0)
        yield* Effect.repeat(count, { until: (count) => count >= 60, schedule: poll })
        return child
      })

      const faults = Effect.gen(function*() {
        const running = yield* Effect.replicateEffect(launch, 3, { concurrency: 3 })
        for (const signal of ["SIGKILL", "SIGKILL", "SIGTERM", "SIGTERM", "SIGTERM"] as const) {
          const oldest = running.shift()!
          yield* oldest.signal(signal)
          yield* oldest.ended
          running.push(yield* launch)
        }
        isCalling = false
      })

      // no call may fail, so each item is confirmed
      yield* Effect.all([faults, ...ids.map(call)], { concurrency: "unbounded", discard: true })

      const read = Effect.map(fs.readFileString(file), (text) => {
        const deliveries = text.split("\n").slice(0, -1).map((line) => Schema.decodeSync(Delivery)(line))
        const batches = new Map(deliveries.map(({ items, key }) => [key, items]))
        return { deliveries, batches, delivered: [...batches.values()].flat() }
      })
      // after a timeout, the comparison names the missing items
      yield* Effect.timeoutOption(
        Effect.repeat(read, { until: ({ delivered }) => new Set(delivered).size === items, schedule: poll }),
        "40 seconds"
      )
      const { batches, delivered, deliveries } = yield* read
      assert.deepStrictEqual(delivered.toSorted((a, b) => a - b), Array.range(0, items - 1))
      for (const { items, key } of deliveries) assert.deepStrictEqual(items, batches.get(key), `the attempts of ${key}`)
      assert.isAbove(deliveries.length, batches.size, "a kill has interrupted a task after its delivery")
    }).pipe(Effect.provide(NodeServices.layer), Effect.provideService(References.MinimumLogLevel, "Error")),
  240_000
)
