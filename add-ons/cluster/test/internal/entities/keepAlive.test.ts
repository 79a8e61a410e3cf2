import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Entity, EntityResource, Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { cluster, type Sim, start } from "./moves.ts"

const Auction = Entity.make("Auction", [Rpc.make("Keep", { payload: { isKept: Schema.Boolean } })])
const Agent = Entity.make("Agent", [Rpc.make("Keep", { payload: { isKept: Schema.Boolean } })])
const Holder = Entity.make("Holder", [Rpc.make("Keep", { payload: { isKept: Schema.Boolean } })])

const keep = (entity: typeof Auction | typeof Agent | typeof Holder, isKept: boolean) =>
  Effect.flatMap(entity.client, (clientOf) => clientOf("a").Keep({ isKept }))

const options = { maxIdleTime: "1 second" } as const

const Entities = Layer.mergeAll(
  Auction.toLayer(
    Effect.map(Entity.CurrentAddress, (address) =>
      Auction.of({
        Keep: ({ payload }) => Effect.provideService(Entity.keepAlive(payload.isKept), Entity.CurrentAddress, address)
      })),
    options
  ),
  Agent.toLayer({ Keep: ({ payload }) => Effect.orDie(keep(Auction, payload.isKept)) }, options),
  Holder.toLayer(
    Effect.map(
      EntityResource.make({ acquire: Effect.void, acquireEagerly: true }),
      (resource) => Holder.of({ Keep: ({ payload }) => payload.isKept ? Effect.void : resource.close })
    ),
    options
  )
)

const countAfterIdleTime = (sim: Sim) =>
  Effect.andThen(
    sim.advance("6 seconds"),
    sim.on("n0", Sharding.Sharding.use((sharding) => sharding.activeEntityCount))
  )

for (const [name, entity] of Object.entries({ keepAlive: Auction, EntityResource: Holder })) {
  for (const caller of ["n0", "client"]) {
    it.simulation(
      `${name} keeps an entity without a message storage, after a call from ${caller}`,
      cluster(Entities),
      Effect.fnUntraced(function*(sim) {
        yield* start(sim, caller)
        yield* sim.on(caller, Effect.timeout(keep(entity, true), "1 second"))
        assert.strictEqual(yield* countAfterIdleTime(sim), 1)
        yield* sim.on(caller, keep(entity, false))
        assert.strictEqual(yield* countAfterIdleTime(sim), 0)
      })
    )
  }
}

it.simulation(
  "keepAlive acts on its own entity, and not on a local entity that calls it",
  cluster(Entities),
  (sim) =>
    Effect.gen(function*() {
      yield* start(sim, "n0")
      yield* sim.on("n0", Effect.andThen(keep(Auction, true), keep(Agent, false)))
      assert.strictEqual(yield* countAfterIdleTime(sim), 0)
    })
)
