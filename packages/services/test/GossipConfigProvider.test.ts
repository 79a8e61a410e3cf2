import { Membership } from "@effect-gossip/core/Membership"
import { GossipConfigProvider } from "@effect-gossip/services"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Config, ConfigProvider, Context, Effect, Layer, LayerRef, Schema, Stream } from "effect"
import { suite } from "./suite.ts"

const { Settings } = GossipConfigProvider
const env = { DB_HOST: "db", DB_PORT: "5432", ZONES_0: "east", ZONES_1: "west", MODE: "new" }
const fallback = ConfigProvider.layer(ConfigProvider.fromEnv({ env: { MODE: "old", REGION: "eu" } }))

const writeAtFirstNode = Layer.effectDiscard(Effect.gen(function*() {
  if ((yield* (yield* Membership).self).id === "n0") yield* (yield* Settings).setAll(Object.entries(env))
}))

suite<never>({
  effect: Layer.provide(ConfigProvider.layerAdd(ConfigProvider.fromEnv({ env }), { asPrimary: true }), fallback),
  gossip: writeAtFirstNode.pipe(Layer.provideMerge(GossipConfigProvider.layer), Layer.provide(fallback))
}, {
  *"reads nested values, records and lists"({ b, spread }) {
    yield* spread
    assert.strictEqual(yield* b(Config.nested(Config.Int("PORT"), "DB")), 5432)
    assert.deepStrictEqual(yield* b(Config.schema(Schema.Record(Schema.String, Schema.String), "DB")), {
      HOST: "db",
      PORT: "5432"
    })
    assert.deepStrictEqual(yield* b(Config.schema(Schema.Array(Schema.String), "ZONES")), ["east", "west"])
  },
  *"asks the former provider only for missing values"({ b, spread }) {
    yield* spread
    const read = (name: string) => Config.withDefault(Config.String(name), "none")
    assert.deepStrictEqual(yield* b(Effect.forEach(["MODE", "REGION", "OTHER"], read)), ["new", "eu", "none"])
  }
})

class Pool extends Context.Service<Pool, number>()("test/Pool") {}

it.simulation(
  "a LayerRef is rebuilt for each valid change of its setting",
  { nodes: 2, layer: Layer.provide(GossipConfigProvider.layer, fallback) },
  Effect.fnUntraced(function*(sim) {
    const size = Config.withDefault(Config.Int("SIZE"), 10)
    const built: Array<number> = []
    yield* sim.on("n1", Settings.use(({ awaitSynced }) => awaitSynced))
    yield* sim.on(
      "n1",
      Effect.gen(function*() {
        const pool = yield* LayerRef.make(Layer.effect(Pool, Effect.map(size, (size) => built.push(size))), {
          idleTimeToLive: Infinity
        })
        yield* Effect.forkScoped(Stream.runForEach(GossipConfigProvider.changes(size), () => pool.refresh))
      })
    )
    for (const [name, value] of [["SIZE", "20"], ["OTHER", "1"], ["SIZE", "many"], ["SIZE", "30"]] as const) {
      yield* sim.on("n0", Settings.use(({ set }) => set(name, value)))
      yield* sim.advance("2 seconds")
    }
    assert.deepStrictEqual(built, [10, 20, 30])
  })
)
