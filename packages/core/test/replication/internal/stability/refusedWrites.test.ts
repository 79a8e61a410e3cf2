import { ReplicatedCrdt } from "@effect-gossip/core"
import { GCounter, PNCounter } from "@effect-gossip/core/Crdt"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"

class Growing extends ReplicatedCrdt.Service<Growing>()("app/Count", { crdt: GCounter }) {}
/** Another release uses the same name for another kind of counter. */
class TwoWay extends ReplicatedCrdt.Service<TwoWay>()("app/Count", { crdt: PNCounter }) {}

it.simulation(
  "a write is not stable if a member has refused it as malformed",
  { nodes: 2 },
  (sim) =>
    Effect.gen(function*() {
      const writer = yield* sim.on("n0", Layer.build(Growing.layer))
      const member = yield* sim.on("n1", Layer.build(TwoWay.layer))
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      const write = Effect.gen(function*() {
        const count = yield* Growing
        const version = yield* Effect.flatMap(count.update(GCounter.increment), Effect.fromOption)
        return yield* Effect.isSuccess(count.awaitStable(version, { timeout: "5 seconds" }))
      })
      const isStable = yield* sim.on("n0", Effect.provide(write, writer))
      const atMember = yield* sim.on("n1", Context.get(member, TwoWay).value)
      assert.deepStrictEqual({ isStable, atMember }, { isStable: false, atMember: 0 })
    })
)
