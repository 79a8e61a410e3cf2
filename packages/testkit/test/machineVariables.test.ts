import { Readiness } from "@effect-gossip/core"
import * as GossipHttp from "@effect-gossip/core/GossipHttp"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Config, ConfigProvider, Effect, Layer } from "effect"
import { afterEach, vi } from "vitest"

afterEach(() => vi.unstubAllEnvs())

/** Returns the seconds until a listed seed is ready. A deployed one waits for `joinTimeout`. */
const startSeeds = (parts?: Layer.Layer<never>): number =>
  Simulation.runSync(
    { nodes: 2, gossip: { seeds: ["n0", "n1"] }, parts },
    Effect.fnUntraced(function*(sim: Simulation.Simulation) {
      yield* sim.on("n0", Readiness.Readiness.use((readiness) => readiness.await))
      yield* sim.on("n0", GossipHttp.makeGuard())
      return Math.round(sim.now() / 1000)
    })
  )

it.each([
  { NODE_ENV: "ci" },
  { NODE_ENV: "", KUBERNETES_SERVICE_HOST: "10.0.0.1" },
  { NODE_ENV: "", ECS_CONTAINER_METADATA_URI_V4: "http://ecs.example" },
  { NODE_ENV: "", FLY_MACHINE_ID: "1" },
  { GOSSIP_HTTP_TOKEN: "short" }
])("the machine's variables do not change a simulation: %j", (variables) => {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
  assert.strictEqual(startSeeds(), 0)
  assert.strictEqual(startSeeds(ConfigProvider.layerAdd(ConfigProvider.fromUnknown({ COLOR: "red" }))), 0)
})

it("a `ConfigProvider` in `parts` makes the nodes deployed", () => {
  assert.strictEqual(startSeeds(ConfigProvider.layer(ConfigProvider.fromUnknown({ NODE_ENV: "production" }))), 30)
})

it("the application still reads the machine's variables", () => {
  const read = Effect.gen(function*() {
    return [yield* Config.String("PATH"), yield* Config.String("NODE_ENV")]
  })
  const seen: Array<unknown> = []
  const layer = Layer.effectDiscard(Effect.map(read, (values) => seen.push(values)))
  Simulation.runSync({ nodes: 1, layer }, (sim) => Effect.map(sim.on("n0", read), (values) => seen.push(values)))
  assert.deepStrictEqual(seen, [Effect.runSync(read), Effect.runSync(read)])
})
