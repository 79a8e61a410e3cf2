import { Readiness } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Duration, Effect, Layer, Schedule } from "effect"
import { deploys, layer, Store } from "./limiters.ts"

for (const [title, nodes, protocol, operations] of deploys) {
  const seen = Array.from({ length: 6 }, (): Array<number> => [])
  const count = (numbers: Array<number>, key: number) =>
    Store.use(({ fixedWindow }) => fixedWindow({ key: `${key}`, tokens: 1, limit: 1e6, refillRate: Duration.hours(1) }))
      .pipe(Effect.map(([number]) => numbers.push(number)))
  const calls = Effect.uninterruptible(Effect.forEach(seen, count, { concurrency: "unbounded" }))
  const load = Readiness.Readiness.use((ready) =>
    Effect.andThen(ready.await, Effect.repeat(calls, Schedule.spaced(30)))
  )

  it.simulation(
    `each check counts exactly once during ${title}`,
    { nodes, layer: Layer.provide(Layer.effectDiscard(Effect.forkScoped(load)), layer), parts: protocol.layer() },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("3 seconds")
      yield* Effect.forEach(operations, sim.perform)
      yield* sim.advance("1 second")
      for (const numbers of seen) {
        const sorted = numbers.toSorted((a, b) => a - b).slice(0, -nodes)
        assert.isAbove(sorted.length, 50)
        assert.deepStrictEqual(sorted.filter((number, index) => number !== (sorted[index - 1] ?? 0) + 1), [])
      }
    })
  )
}
