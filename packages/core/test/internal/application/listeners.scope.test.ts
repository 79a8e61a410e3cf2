/** Tests that no handler of `listen` has a scope. */
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe, expectTypeOf } from "@effect/vitest"
import { Effect, Layer, Pool, Schema, Scope, Stream } from "effect"
import { PNCounter } from "../../../src/crdt/Crdt.ts"
import * as Gossip from "../../../src/Gossip.ts"
import { Membership } from "../../../src/membership/Membership.ts"
import * as Presence from "../../../src/presence/Presence.ts"
import * as ReplicatedCrdt from "../../../src/replication/ReplicatedCrdt.ts"
import * as ReplicatedMap from "../../../src/replication/ReplicatedMap.ts"
import * as Topic from "../../../src/topic/Topic.ts"
import { recordListenerLogs } from "../../support/listenerLogs.ts"

const schemas = { key: Schema.String, value: Schema.Int }
class Views extends Topic.Service<Views>()("Views", { payload: Schema.Int }) {}
class Prices extends ReplicatedMap.Service<Prices>()("Prices", schemas) {}
class Players extends Presence.Service<Players>()("Players", { ...schemas, group: (_, value) => value }) {}
class Visits extends ReplicatedCrdt.Service<Visits>()("Visits", { crdt: PNCounter }) {}

const options = { nodes: 1, layer: Layer.mergeAll(Views.layer, Prices.layer, Players.layer, Visits.layer) }
const services = Effect.all({ views: Views, prices: Prices, players: Players, visits: Visits, membership: Membership })
type Services = Effect.Success<typeof services>

const listenersOf = <R>(
  { membership, players, prices, views, visits }: Services,
  handler: () => Effect.Effect<unknown, never, R>
) => ({
  topic: views.listen(handler),
  channel: views.channel("a").listen({ onMessage: handler }),
  map: prices.listen(handler),
  crdt: visits.listen(handler),
  presence: players.listen(handler),
  group: Gossip.listen(players.group(1).changes, handler),
  membership: membership.listen(handler)
})

/** Starts each kind of listener, and causes an event for each. Returns the log. */
const runListeners = Effect.fnUntraced(function*(handler: () => Effect.Effect<unknown>) {
  const { layer, lines } = recordListenerLogs()
  const all = yield* services
  yield* Effect.provide(Effect.all(listenersOf(all, handler)), layer)
  yield* Effect.all([
    all.views.publish(1),
    all.views.channel("a").publish(1),
    all.prices.set("a", 1),
    all.players.set("a", 1)
  ])
  yield* Effect.sleep("1 second")
  return lines
})

describe("a handler of `listen`", () => {
  it("does not compile if it needs a scope", () => {
    type Refused = Scope.Scope | Gossip.HandlerNeedsEffectScopedOrScopeProvide
    type Listeners<R> = ReturnType<typeof listenersOf<R>>
    type Needs<R> = { [Kind in keyof Listeners<R>]: Effect.Services<Listeners<R>[Kind]> }
    expectTypeOf<Needs<Scope.Scope | Prices>>().toEqualTypeOf<Record<keyof Needs<never>, Refused | Prices>>()
    expectTypeOf<Needs<never>>().toEqualTypeOf<Record<keyof Needs<never>, Scope.Scope>>()

    const onGap = ({ views }: Services) => views.listen({ onMessage: () => Effect.void, onGap: () => Effect.scope })
    expectTypeOf<Effect.Services<ReturnType<typeof onGap>>>().toEqualTypeOf<Refused>()
  })

  it("compiles if it only throws, or if only its stream needs a scope", () => {
    const throwing: Effect.Effect<void, never, Scope.Scope> = Gossip.listen(Stream.make(1), () => {
      throw new Error("boom")
    })
    const scopedStream = Gossip.listen(Stream.fromEffect(Effect.scope), () => Effect.void)
    expectTypeOf(scopedStream).toEqualTypeOf(throwing)
  })

  it.simulation(
    "fails with both remedies if it needs a scope",
    { ...options, allowDefects: true },
    (sim) =>
      Effect.gen(function*() {
        // The cast stands for a program without a type check.
        const handler = (() => Effect.scope) as unknown as () => Effect.Effect<void>
        const lines = yield* sim.on("n0", runListeners(handler))
        assert.lengthOf(new Set(lines.map(({ text }) => text)), 6)
        assert.isAtLeast(lines.length, 7)
        for (const { cause } of lines) assert.match(cause, /has no scope.*Effect\.scoped.*Scope\.provide/)
      })
  )

  it.simulation("returns the connection of each event with `Effect.scoped`", options, (sim) =>
    Effect.gen(function*() {
      const pool = yield* Pool.make({ acquire: Effect.void, size: 10 })
      let handled = 0
      yield* Gossip.listen(Stream.range(1, 30), () => Effect.scoped(Effect.map(Pool.get(pool), () => handled++)))
      yield* sim.advance("1 second")
      assert.strictEqual(handled, 30)
    }))

  it.simulation("forks work that outlives the event with `Scope.provide`", options, (sim) =>
    Effect.gen(function*() {
      const scope = yield* Effect.scope
      let finished = 0
      const work = Effect.delay(Effect.sync(() => finished++), "100 millis")
      const stream = Stream.flatMap(Stream.fromEffect(Effect.scope), () => Stream.range(1, 3))
      yield* Gossip.listen(stream, () => Scope.provide(Effect.forkScoped(work), scope))
      yield* sim.advance("1 second")
      assert.strictEqual(finished, 3)
    }))
})
