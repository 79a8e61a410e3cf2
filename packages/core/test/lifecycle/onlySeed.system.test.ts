/** Tests a deployed node whose only seed is itself, and the deploy that changes the ports of the seeds. */
import { Readiness, ReplicaStore, ReplicatedMap, Status } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { ConfigProvider, Effect, Layer, Option, Schema } from "effect"
import { logTo } from "../support/logs.ts"

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.Boolean }) {}

const ready = Readiness.Readiness.use((readiness) => readiness.await)
const setSale = Flags.use((flags) => flags.set("sale", true))
const getSale = Flags.use((flags) => Effect.map(flags.get("sale"), Option.getOrNull))
const writeDefault = Flags.use((flags) => flags.update("sale", Option.orElseSome(() => false)))

const layer = Layer.provideMerge(Layer.effectDiscard(writeDefault), Flags.layer)
const mode = (NODE_ENV: string): Layer.Layer<never> =>
  ConfigProvider.layer(ConfigProvider.fromEnv({ env: { NODE_ENV } }))
const Production = mode("production")

describe("a seed that restarts keeps the values of its cluster", () => {
  const cases = [
    { seeds: ["n0"], nodes: 2, seconds: 1 },
    { seeds: ["n0"], nodes: 5, seconds: 200 },
    { seeds: ["n0", "10.9.9.9:7946"], nodes: 3, seconds: 600 }
  ]
  for (const { nodes, seconds, seeds } of cases) {
    const options = { nodes, gossip: { seeds }, parts: Production, layer }
    it.simulation(
      `with the seeds ${seeds.join()}, ${nodes} nodes, and a pause of ${seconds} s`,
      options,
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("5 seconds")
          yield* sim.on("n1", setSale)
          yield* sim.advance("5 seconds")
          yield* sim.stop("n0")
          yield* sim.advance(seconds * 1000)
          yield* sim.start("n0", { id: "again" })
          yield* Effect.timeout(sim.on("n0", ready), "10 seconds")
          assert.isTrue(yield* sim.on("n0", getSale))
        })
    )
  }
})

describe("a single process", () => {
  const lines: Array<string> = []
  const cases = {
    "waits at each start, and logs the way out": [{ parts: Layer.merge(Production, logTo(lines)) }, [30, 30]],
    "with a disk waits at its first start": [{ parts: Layer.merge(Production, ReplicaStore.layerKeyValueStore()) }, [
      30,
      0
    ]],
    "does not wait on a laptop": [{ parts: mode("") }, [0, 0]],
    "does not wait in a test": [{ parts: mode("test") }, [0, 0]],
    "does not wait without seeds": [{ gossip: { seeds: [] } }, [0, 0]],
    "does not wait with the default seeds of a simulation": [{ gossip: {} }, [0, 0]],
    "does not wait in a new cluster": [{ gossip: { seeds: ["n0"], initialClusterState: "new" } }, [0, 0]],
    "does not wait if a DNS name lists it": [{ gossip: { seeds: ["shop:7946"] }, hosts: { shop: ["n0"] } }, [0, 0]]
  } as const
  for (const [title, [own, expected]] of Object.entries(cases)) {
    const options = {
      nodes: 1,
      start: false,
      layer,
      gossip: { seeds: ["n0"] },
      parts: Production,
      minimumLogLevel: "Info",
      ...own
    } as const
    it.simulation(title, options, (sim) =>
      Effect.gen(function*() {
        const seconds: Array<number> = []
        for (const id of ["a", "b"]) {
          const startedAt = sim.now()
          yield* sim.start("n0", { id })
          yield* sim.on("n0", ready)
          seconds.push(Math.floor((sim.now() - startedAt) / 1000))
          yield* sim.advance("10 seconds")
          assert.isEmpty((yield* sim.on("n0", Status.Status.use(({ get }) => get))).problems)
          yield* sim.stop("n0")
        }
        assert.deepStrictEqual(seconds, [...expected])
        if (expected[1] > 0) assert.include(lines.join(), "GOSSIP_INITIAL_CLUSTER_STATE=new")
      }))
  }
})

it.simulation(
  "three new nodes with one seed start at once",
  { nodes: 3, start: false, layer, gossip: { seeds: ["n0"] }, parts: Production },
  (sim) =>
    Effect.gen(function*() {
      const start = (name: string) => Effect.andThen(sim.start(name), sim.on(name, ready))
      yield* Effect.forEach(["n0", "n1", "n2"], start, { concurrency: 3 })
      assert.isBelow(sim.now(), 4000)
    })
)

it.simulation("a deploy to other ports works if the seeds list both ports", {
  nodes: ["old1", "old2", "old3", "new1", "new2", "new3"],
  start: false,
  layer: Flags.layer,
  gossip: { seeds: ["old1", "old2", "new1", "new2"] }
}, (sim) =>
  Effect.gen(function*() {
    for (const machine of [1, 2, 3]) yield* sim.start(`old${machine}`)
    yield* sim.advance("40 seconds")
    yield* sim.on("old1", setSale)
    for (const machine of [1, 2, 3]) {
      yield* sim.start(`new${machine}`)
      yield* Effect.timeout(sim.on(`new${machine}`, ready), "10 seconds")
      assert.isTrue(yield* sim.on(`new${machine}`, getSale))
      yield* sim.stop(`old${machine}`)
    }
  }))
