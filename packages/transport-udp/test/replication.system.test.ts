/**
 * Tests a replicated map over real sockets. Here, unlike in the simulated network, a request comes from a temporary
 * port on which no node listens.
 */
import { Gossip, Membership, ReplicatedMap, Swim } from "@effect-gossip/core"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, References, Schedule, Schema } from "effect"
import * as UdpTransport from "../src/UdpTransport.ts"

class Numbers extends ReplicatedMap.Service<Numbers>()("test/Numbers", { key: Schema.Int, value: Schema.Int }) {}

const start = (name: string, seeds?: ReadonlyArray<string>) =>
  Layer.build(Layer.fresh(
    Numbers.layer.pipe(
      Layer.provideMerge(Gossip.layer({ name, ...(seeds !== undefined && { seeds }) })),
      Layer.provide(Swim.layer()),
      Layer.provide(UdpTransport.layer({ host: "127.0.0.1", port: 0 }))
    )
  ))

describe("a replicated map over UDP and TCP", () => {
  it.live("a node that joins late receives all entries, and later writes become stable", () =>
    Effect.gen(function*() {
      const first = yield* start("a")
      const seeds = [(yield* Context.get(first, Membership.Membership).self).address]
      const numbers = Context.get(first, Numbers)
      yield* numbers.setAll(Array.from({ length: 3000 }, (_, i) => [i, i * i]))
      yield* numbers.delete(7)
      // wait until nodes no longer spread rumors about the writes, so that the new node must get the entries in another
      // way
      yield* Effect.sleep("2 seconds")
      const second = Context.get(yield* start("b", seeds), Numbers)
      yield* second.size.pipe(
        Effect.repeat({ until: (size) => size === 2999, schedule: Schedule.spaced("50 millis") }),
        Effect.timeout("20 seconds")
      )
      const version = yield* second.set(1, -1)
      yield* second.awaitStable(version, { timeout: "10 seconds" })
      assert.deepStrictEqual(yield* numbers.get(1), yield* second.get(1))
    }).pipe(Effect.scoped, Effect.provideService(References.MinimumLogLevel, "None")))
})
