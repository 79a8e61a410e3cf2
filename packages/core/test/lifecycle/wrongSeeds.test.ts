/** A node that its own seeds do not list starts no cluster, so that a deploy with wrong seeds stops. */
import { type Gossip, Readiness, ReplicaStore, ReplicatedMap } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Option, Schema } from "effect"
import { logTo } from "../support/logs.ts"

class Flags extends ReplicatedMap.Service<Flags>()("app/Flags", { key: Schema.String, value: Schema.Boolean }) {}

type Sim = Simulation.Simulation<Flags>

const isReady = Readiness.Readiness.use((readiness) => readiness.isReady)
const setSale = Flags.use((flags) => flags.set("sale", true))
const getSale = Flags.use((flags) => flags.get("sale"))

it.each(["shop-nodse:7946", "10.9.9.9:7946"])(
  "a node with the wrong seed %s stays unready, and names the way out",
  (seed) => {
    const lines: Array<string> = []
    Simulation.runSync(
      { nodes: 1, layer: Flags.layer, gossip: { seeds: [seed] }, parts: logTo(lines), minimumLogLevel: "Warn" },
      Effect.fnUntraced(function*(sim: Sim) {
        yield* sim.advance("10 minutes")
        assert.isFalse(yield* sim.on("n0", isReady))
        const { message } = yield* Effect.flip(sim.on("n0", getSale))
        assert.include(message, `it has found no cluster at ${seed}`)
        assert.match(lines.join("\n"), /this node is not ready, because .* set GOSSIP_INITIAL_CLUSTER_STATE=new/)
      })
    )
  }
)

it.each<[string, Omit<Gossip.Options, "name">]>([
  ["its seeds list its address", { seeds: ["10.9.9.9:7946", "n0"] }],
  ["the name of its seeds lists it", { seeds: ["shop-nodes:7946"] }],
  ["the operator says that the cluster is new", { seeds: ["10.9.9.9:7946"], initialClusterState: "new" }]
])("a node starts a cluster alone if %s", (_, gossip) =>
  Simulation.runSync(
    { nodes: 1, layer: Flags.layer, gossip, hosts: { "shop-nodes": ["n0"] } },
    Effect.fnUntraced(function*(sim: Sim) {
      yield* sim.advance("35 seconds")
      assert.isTrue(yield* sim.on("n0", isReady))
    })
  ))

it("a node that has waited for its seed starts the cluster with it", () =>
  Simulation.runSync(
    { nodes: 2, start: false, layer: Flags.layer, gossip: { seeds: ["n0"] } },
    Effect.fnUntraced(function*(sim: Sim) {
      yield* sim.start("n1")
      yield* sim.advance("5 minutes")
      yield* sim.start("n0")
      yield* sim.advance("15 seconds")
      assert.isTrue(yield* sim.on("n1", isReady))
    })
  ))

it("with the default seeds of a simulation, any node can start first", () =>
  Simulation.runSync(
    { nodes: 2, start: false, layer: Flags.layer },
    Effect.fnUntraced(function*(sim: Sim) {
      yield* sim.start("n1")
      yield* sim.advance("35 seconds")
      assert.isTrue(yield* sim.on("n1", isReady))
    })
  ))

const Disk = ReplicaStore.layerKeyValueStore()

it.each([
  ["the node", { layer: Flags.layer, parts: Disk }],
  ["one map", { layer: Layer.provide(Flags.layer, Disk) }]
])("a node restarts without its seed if %s has a store", (_, options) =>
  Simulation.runSync(
    { nodes: 2, gossip: { seeds: ["n0"] }, ...options },
    Effect.fnUntraced(function*(sim: Sim) {
      yield* sim.on("n0", setSale)
      yield* sim.advance("20 seconds")
      yield* sim.crash("n0")
      yield* sim.crash("n1")
      yield* sim.start("n1")
      yield* sim.advance("40 seconds")
      assert.deepStrictEqual(yield* sim.on("n1", getSale), Option.some(true))
    })
  ))
