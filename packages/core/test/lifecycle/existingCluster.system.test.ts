import { Readiness, ReplicaStore, ReplicatedMap, Status } from "@effect-gossip/core"
import { Fault, Operation, Simulation } from "@effect-gossip/testkit"
import { Duration, Effect, Layer, Option, Schema } from "effect"
import { assert, describe, expect, it } from "vitest"

const schemas = { key: Schema.String, value: Schema.Boolean }
class Flags extends ReplicatedMap.Service<Flags>()("Flags", schemas) {}
type Sim = Simulation.Simulation<Flags>

const existing = { initialClusterState: "existing" } as const
const seeds = ["shop:7946"]
const hosts = { shop: ({ running }: Simulation.Lookup) => running }
const disk = ReplicaStore.layerKeyValueStore()

const isReady = (sim: Sim, name: string) => sim.peek(name, Readiness.Readiness.use(({ isReady }) => isReady))
const sizes = (sim: Sim) => Effect.forEach(sim.running(), (name) => sim.on(name, Flags.use((flags) => flags.size)))
const secondsUntilReady = (sim: Sim) =>
  sim.until(Effect.map(Effect.forEach(sim.running(), (name) => isReady(sim, name)), (all) => !all.includes(false)), {
    atMost: "5 minutes",
    every: 100
  }).pipe(Effect.match({ onSuccess: Duration.toSeconds, onFailure: () => Infinity }))

interface Given {
  readonly nodes?: number
  readonly seeds?: ReadonlyArray<string>
  readonly hosts?: Record<string, (lookup: Simulation.Lookup) => ReadonlyArray<string>>
  readonly parts?: typeof disk
  readonly layer?: typeof Flags.layer
}

/** Starts a cluster with one key. Each later process has the setting, unless its name is `founder`. */
const run = <A, E>(given: Given, program: (sim: Sim) => Effect.Effect<A, E>) => {
  let exists = false
  const gossip = ({ name }: Simulation.SimulatedNode) => ({
    seeds: given.seeds ?? seeds,
    ...exists && name !== "founder" && existing
  })
  const { layer = Flags.layer, nodes = 2, parts } = given
  return Simulation.runSync(
    { nodes, layer, parts, gossip, hosts: given.hosts ?? hosts },
    (sim) =>
      Effect.gen(function*() {
        yield* secondsUntilReady(sim)
        yield* sim.on("n0", Flags.use((flags) => flags.set("sale", true)))
        yield* sim.advance("15 seconds")
        exists = true
        return yield* program(sim)
      })
  )
}

const restartAll = Effect.fnUntraced(function*(sim: Sim) {
  const names = sim.running()
  for (const name of names) yield* sim.crash(name)
  yield* Effect.forEach(names, (name) => sim.start(name), { concurrency: "unbounded" })
})

describe("a deploy into an existing cluster keeps the map", () => {
  const period = { for: "2 minutes" } as const
  const answering = (names: ReadonlyArray<string>): Given => ({
    hosts: { shop: ({ now, running }) => now > 10_000 && now < 135_000 ? names : running }
  })
  const old = ["n0", "n1"]

  it.each<[string, Given, Fault.Schedule]>([
    ["the name does not exist", answering([]), []],
    ["the name lists only the node that asks", {}, [Fault.lookups({ answer: "self" }, period)]],
    ["the name fails, and another seed is gone", { seeds: [...seeds, "10.9.9.9:7946"] }, [
      Fault.lookups({ failures: 1 }, period)
    ]],
    ["a firewall rejects connections", {}, [Fault.rejectTcp(old, period), Fault.blockUdp(old, period)]],
    ["a firewall drops all packets", {}, [Fault.blockTcp(old, period), Fault.blockUdp(old, period)]]
  ])("although %s", (_title, given, faults) => {
    const found = run(
      given,
      Effect.fnUntraced(function*(sim) {
        yield* sim.inject(faults)
        yield* sim.perform(Operation.blueGreen())
        return yield* sizes(sim)
      })
    )
    expect(found).toEqual([1, 1])
  })
})

describe("after all nodes of an existing cluster have crashed", () => {
  it.each<Given>([{ nodes: 3 }, { nodes: 1 }, { nodes: 1, seeds: [] }])(
    "nodes with disks restart: %j",
    (given) =>
      run(
        { ...given, parts: disk },
        Effect.fnUntraced(function*(sim) {
          yield* restartAll(sim)
          expect(yield* secondsUntilReady(sim)).toBeLessThan(5)
          expect(yield* sizes(sim)).not.toContain(0)
        })
      )
  )

  it.each([3, 1])(
    "%i nodes without disks wait, say why, and follow a node without the setting",
    (nodes) =>
      run(
        { nodes },
        Effect.fnUntraced(function*(sim) {
          yield* restartAll(sim)
          const since = sim.now()
          expect((yield* Effect.flip(sizes(sim))).message).toContain("GOSSIP_INITIAL_CLUSTER_STATE")
          expect(sim.now() - since).toBeLessThan(36_000)
          yield* sim.on("n0", Flags.use((flags) => flags.set("early", true)))
          expect(yield* secondsUntilReady(sim)).toBe(Infinity)
          const { problems } = yield* sim.peek("n0", Status.Status.use((status) => status.get))
          expect(problems.find(({ kind }) => kind === "NotJoined")?.remedy).toContain(
            `start one node with the value "new"`
          )
          yield* sim.join("founder")
          expect(yield* secondsUntilReady(sim)).toBeLessThan(10)
          expect(yield* sizes(sim)).not.toContain(0)
        })
      )
  )

  it("a map with `waitForSync: false` can be read, but its node is not ready", () =>
    run(
      { layer: ReplicatedMap.Service<Flags>()("Flags", { ...schemas, waitForSync: false }).layer },
      Effect.fnUntraced(function*(sim) {
        yield* restartAll(sim)
        expect(yield* secondsUntilReady(sim)).toBe(Infinity)
        expect(yield* sizes(sim)).toEqual([0, 0])
      })
    ))
})

it("a single replica is replaced by a node that starts before it stops", () =>
  run(
    { nodes: 1 },
    Effect.fnUntraced(function*(sim) {
      yield* sim.perform(Operation.rollingDeploy({ surge: 1 }))
      expect(yield* sizes(sim)).toEqual([1])
    })
  ))

it("entries and members on a disk do not count, unless the node has been ready", () =>
  run(
    { parts: disk },
    Effect.fnUntraced(function*(sim) {
      yield* sim.inject([Fault.blockTcp(["n0", "n1"]), Fault.blockUdp(["n0", "n1"])])
      for (const name of ["a", "b"]) yield* sim.join(name)
      yield* sim.on("a", Flags.use((flags) => flags.set("early", true)))
      yield* sim.advance("1 minute")
      yield* sim.stop("a")
      yield* sim.start("a")
      yield* sim.advance("3 minutes")
      expect(yield* isReady(sim, "a")).toBe(false)
    })
  ))

it("a node whose only seed is itself waits until the others have found it", () =>
  run(
    { seeds: ["n0"] },
    Effect.fnUntraced(function*(sim) {
      yield* sim.stop("n0")
      yield* sim.start("n0")
      expect(yield* secondsUntilReady(sim)).toBeLessThan(60)
      expect(yield* sizes(sim)).toEqual([1, 1])
    })
  ))

it.each([["unknown", 0], ["existing", 1]] as const)(
  "with `%s`, the first read at the only seed finds %i keys after a crash",
  (state, expected) => {
    let initialClusterState: typeof state = "unknown"
    const size = Simulation.runSync(
      { nodes: 3, layer: Flags.layer, gossip: () => ({ seeds: ["n0"], initialClusterState }) },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n1", Flags.use((flags) => flags.set("sale", true)))
        yield* sim.advance("15 seconds")
        initialClusterState = state
        yield* sim.crash("n0")
        yield* sim.start("n0")
        return yield* sim.on("n0", Flags.use((flags) => flags.size))
      })
    )
    expect(size).toBe(expected)
  }
)

describe("with roles", () => {
  /** The node `worker` does not use the map. */
  const layer = ({ name }: Simulation.SimulatedNode) => name === "worker" ? Layer.empty as never : Flags.layer

  const gossip = ({ name }: Simulation.SimulatedNode) =>
    ({ seeds: ["worker"], initialClusterState: name === "new" ? "existing" : "unknown" }) as const

  it("with `existing`, a new node waits for the only node with the map, which is alive but does not answer", () =>
    Simulation.runSync(
      { nodes: ["worker", "old", "new"], start: false, layer, gossip },
      (sim) =>
        Effect.gen(function*() {
          for (const name of ["worker", "old"]) yield* sim.start(name)
          yield* sim.on("old", Flags.use((flags) => flags.set("sale", true)))
          yield* sim.advance("1 minute")
          yield* sim.inject(Fault.missingLink("new", "old", { for: "2 minutes" }))
          yield* sim.start("new")
          const isReady = sim.peek("new", Readiness.Readiness.use(({ isReady }) => isReady))
          yield* sim.advance("110 seconds")
          assert.isFalse(yield* isReady)
          yield* sim.until(isReady, { atMost: "1 minute" })
          assert.deepStrictEqual(yield* sim.on("new", Flags.use((flags) => flags.get("sale"))), Option.some(true))
        })
    ))
})
