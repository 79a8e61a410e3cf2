/** Tests deployed nodes whose seeds do not list all members, and the deploy that changes the ports of the seeds. */
import { Readiness, ReplicaStore, ReplicatedMap, Status } from "@effect-gossip/core"
import * as Simulation from "@effect-gossip/testkit/Simulation"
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
        assert.notInclude(lines.join(), "still builds its layers")
      }))
  }
})

const startAll = (sim: Simulation.Simulation<Flags>, names: ReadonlyArray<string>, suffix = "") =>
  Effect.forEach(names, (name) => Effect.andThen(sim.start(name, { id: name + suffix }), sim.on(name, ready)), {
    concurrency: "unbounded"
  })

describe("processes that restart together keep the values of their cluster, and are soon ready", () => {
  const cases = {
    "the only seed and a second process": { seeds: ["n0"], how: "crash", seconds: 60 },
    "two seeds": { seeds: ["n0", "n1"], how: "stop", seconds: 1 },
    "two seeds that were killed": { seeds: ["n0", "n1"], how: "kill", seconds: 1 },
    "two seeds after 10 minutes without power": { seeds: ["n0", "n1"], how: "crash", seconds: 600 },
    "two seeds with host names": { seeds: ["web1:7946", "web2:7946"], how: "stop", seconds: 1 }
  } as const
  for (const [title, { how, seconds, seeds }] of Object.entries(cases)) {
    const hosts = { web1: ["n0"], web2: ["n1"] }
    const options = { nodes: 4, start: false, layer, gossip: { seeds }, hosts, parts: Production }
    it.simulation(title, options, (sim) =>
      Effect.gen(function*() {
        yield* startAll(sim, ["n0", "n1", "n2", "n3"])
        yield* sim.on("n3", setSale)
        yield* sim.advance("5 seconds")
        yield* Effect.forEach(["n0", "n1"], (name) => sim[how](name), { concurrency: 2 })
        yield* sim.advance(seconds * 1000)
        yield* Effect.timeout(startAll(sim, ["n0", "n1"], "-again"), "10 seconds")
        yield* sim.advance("10 seconds")
        for (const name of sim.running()) assert.isTrue(yield* sim.on(name, getSale))
      }))
  }
})

it("a process that is no seed keeps the values, although it has waited long for its seed", () => {
  const options = { nodes: 5, start: false, layer: Flags.layer, gossip: { seeds: ["n0", "n1"] }, parts: Production }
  for (let seed = 0; seed < 16; seed++) {
    Simulation.runSync({ ...options, seed }, (sim) =>
      Effect.gen(function*() {
        yield* startAll(sim, ["n0", "n1", "n2", "n3", "n4"])
        yield* sim.on("n4", setSale)
        yield* sim.advance("2 seconds")
        yield* Effect.forEach(["n0", "n1", "n2"], (name) => sim.stop(name), { concurrency: 3 })
        const restart = (name: string) => Effect.andThen(startAll(sim, [name], "-again"), sim.on(name, writeDefault))
        yield* Effect.all([restart("n2"), Effect.delay(restart("n0"), 40_000 + seed * 700)], { concurrency: 2 })
        yield* sim.advance("20 seconds")
        assert.isTrue(yield* sim.on("n4", getSale))
      }))
  }
})

describe("three processes that start together", () => {
  const Disk = Layer.merge(Production, ReplicaStore.layerKeyValueStore())
  const seeds = ["n0", "n1"]
  const cases = {
    "wait at each cold start with a list of seeds": [{ gossip: { seeds } }, [30, 30]],
    "wait only once with disks": [{ gossip: { seeds }, parts: Disk }, [30, 0]],
    "do not wait in a new cluster": [{ gossip: { seeds, initialClusterState: "new" } }, [0, 0]],
    "do not wait behind one name": [{ gossip: { seeds: ["shop:7946"] } }, [0, 0]],
    "do not wait if that name is repeated": [{ gossip: { seeds: ["shop:7946", "shop:7946"] } }, [0, 0]]
  } as const
  const names = ["n0", "n1", "n2"]
  for (const [title, [own, expected]] of Object.entries(cases)) {
    const options = { nodes: 3, start: false, layer, hosts: { shop: names }, parts: Production, ...own }
    it.simulation(title, options, (sim) =>
      Effect.gen(function*() {
        for (const [index, seconds] of expected.entries()) {
          const startedAt = sim.now()
          yield* startAll(sim, names, `-${index}`)
          assert.closeTo(sim.now() - startedAt, 1000 * seconds + 2000, 2000)
          yield* sim.advance("10 seconds")
          for (const name of names) assert.isEmpty((yield* sim.on(name, Status.Status.use(({ get }) => get))).problems)
          yield* Effect.forEach(names, (name) => sim.stop(name), { concurrency: 3 })
        }
      }))
  }
})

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

describe("a node with `existing` that reads a map at its start", () => {
  /** Starts the seeds after the given seconds. Returns how the start of the node has ended, and the seconds until then. */
  const startBeforeSeeds = (seconds: number, secondsToBuild = 0): [string, number] => {
    const slowLayer = Layer.provideMerge(Layer.effectDiscard(Effect.sleep(secondsToBuild * 1000)), layer)
    const gossip = ({ name }: Simulation.SimulatedNode) =>
      ({ seeds: ["n0", "n1"], initialClusterState: name === "n2" ? "existing" : "unknown" }) as const
    return Simulation.runSync(
      { nodes: 3, start: false, layer: slowLayer, parts: Production, gossip },
      Effect.fnUntraced(function*(sim) {
        const startSeeds = Effect.forEach(["n0", "n1"], (name) => sim.start(name), { concurrency: 2 })
        yield* Effect.forkScoped(Effect.delay(startSeeds, seconds * 1000))
        const result = yield* Effect.match(sim.start("n2"), { onSuccess: () => "started", onFailure: String })
        return [result, sim.now() / 1000] satisfies [string, number]
      })
    )
  }

  it.each([0, 2, 25])("outlasts the wait of seeds that start %i s later", (seconds) => {
    assert.strictEqual(startBeforeSeeds(seconds)[0], "started")
  })

  it.each([0.5, 20])("outlasts seeds that build their layers for %d s after their wait", (secondsToBuild) => {
    assert.strictEqual(startBeforeSeeds(0, secondsToBuild)[0], "started")
  })

  it("fails after `joinTimeout` if no seed answers", () => {
    const [result, seconds] = startBeforeSeeds(600)
    assert.include(result, "no node that has been ready answers")
    assert.approximately(seconds, 30, 1)
  })
})
