import {
  Discovery,
  Heartbeat,
  Membership,
  Readiness,
  ReplicaStore,
  ReplicatedMap,
  Status,
  Swim
} from "@effect-gossip/core"
import { type Connection, Transport } from "@effect-gossip/core/Transport"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { logTo } from "../../../support/logs.ts"

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.Boolean }) {}

const isReady = Readiness.Readiness.use(({ isReady }) => isReady)
const loseDatabase = Readiness.Readiness.use(({ add }) => add("database", "the database does not answer"))

it("a refused node stays unready while the old node misses a condition of its application", () =>
  Simulation.runSync(
    { nodes: 1, parts: ({ name }) => name === "new" ? Heartbeat.layer() : Swim.layer() },
    Effect.fnUntraced(function*(sim: Simulation.Simulation<never>) {
      yield* sim.advance("1 second")
      yield* sim.on("n0", loseDatabase)
      yield* sim.join("new")
      yield* sim.advance("1 minute")
      expect(yield* sim.peek("new", isReady)).toBe(false)
    })
  ))

it("a refusal by a node that has left does not hold a new node up", () =>
  Simulation.runSync(
    { nodes: 1, gossip: { joinTimeout: 3000 }, parts: ({ name }) => name === "new" ? Heartbeat.layer() : Swim.layer() },
    Effect.fnUntraced(function*(sim: Simulation.Simulation<never>) {
      yield* sim.advance("1 second")
      yield* sim.on("n0", Membership.Membership.use(({ leave }) => leave))
      yield* sim.join("new")
      yield* sim.advance("10 seconds")
      expect(yield* sim.peek("new", isReady)).toBe(true)
    })
  ))

describe("with `existing`, a node can open a new map", () => {
  const gossip = ({ name }: Simulation.SimulatedNode) =>
    ({ initialClusterState: name === "n1" ? "existing" : "unknown" }) as const

  it("if a node that has been ready lacks the map", () => {
    const layer = ({ name }: Simulation.SimulatedNode) => name === "n1" ? Flags.layer : Layer.empty
    Simulation.runSync(
      { nodes: 2, gossip, layer },
      (sim: Simulation.Simulation<never>) => sim.until(sim.peek("n1", isReady), { atMost: "5 seconds" })
    )
  })

  it("without any member, once it has been ready itself", () =>
    Simulation.runSync(
      { nodes: 2, gossip },
      Effect.fnUntraced(function*(sim: Simulation.Simulation<never>) {
        yield* sim.advance("3 seconds")
        yield* sim.stop("n0")
        expect(yield* sim.on("n1", Effect.provide(Flags.use(({ size }) => size), Flags.layer))).toBe(0)
      })
    ))
})

it.each([
  ["reports the loss of a map in memory", ReplicaStore.layerMemory, true],
  ["reports no loss of a map on its disk", ReplicaStore.layerKeyValueStore(), false]
])("the last node that stops while DNS fails %s", (_title, store, expected) => {
  const lines: Array<string> = []
  const parts = Layer.merge(store, logTo(lines))
  Simulation.runSync(
    {
      nodes: 1,
      layer: Flags.layer,
      gossip: { seeds: ["shop:7946"], joinTimeout: 0, initialClusterState: "new" },
      parts,
      minimumLogLevel: "Error"
    },
    Effect.fnUntraced(function*(sim: Simulation.Simulation<Flags>) {
      yield* sim.advance("1 second")
      yield* sim.on("n0", Flags.use((flags) => flags.set("sale", true)))
      yield* sim.inject(Fault.lookups({ failures: 1 }))
      yield* sim.stop("n0")
    })
  )
  expect(lines.some((line) => line.includes("could not hand off"))).toBe(expected)
})

describe("if `verifyNames` rejects a certificate", () => {
  const withoutName = (connection: Connection): Connection => ({ ...connection, certifies: () => false })
  const rejectsNames = Layer.effect(
    Transport,
    Transport.useSync((inner): Transport["Service"] => ({
      ...inner,
      // TLS also carries the datagrams, so none arrives.
      listen: () => inner.listen(() => {}),
      send: () => undefined,
      connect: (to) => Effect.map(inner.connect(to), withoutName),
      accept: (handler) => inner.accept((from, connection) => handler(from, withoutName(connection)))
    }))
  )

  it.each(
    [
      ["new", "stays unready beside a ready node", "unknown", /refuses this node: .*`tls.verifyNames`/],
      ["old", "stays unready beside a ready node", "unknown", /refuses this node: .*`tls.verifyNames`/],
      ["new", "ignores a node that has never been ready", "existing", /^ready$/],
      ["old", "ignores a node that has never been ready", "existing", /^ready$/]
    ] as const
  )("at the %s node, the new node %s", (verifier, _title, initialClusterState, expected) => {
    const [missing] = Simulation.runSync(
      {
        nodes: ["old"],
        parts: ({ name }) => name === verifier ? rejectsNames : Layer.empty,
        gossip: ({ name }) => name === "old" ? { initialClusterState } : { joinTimeout: 3000 }
      },
      Effect.fnUntraced(function*(sim: Simulation.Simulation<never>) {
        yield* sim.join("new")
        yield* sim.advance("10 seconds")
        return yield* sim.peek("new", Readiness.Readiness.use(({ check }) => check))
      })
    )
    expect(missing?.reason ?? "ready").toMatch(expected)
  })
})

describe("with `existing`, a single node with a disk", () => {
  it.each(
    [
      ["restarts at once if it has been ready, however briefly", "unknown", true],
      ["waits if it has never been ready", "existing", false]
    ] as const
  )("%s", (_title, atFirstStart, expected) => {
    let initialClusterState = atFirstStart
    Simulation.runSync(
      { nodes: 1, parts: ReplicaStore.layerKeyValueStore(), gossip: () => ({ initialClusterState }) },
      Effect.fnUntraced(function*(sim: Simulation.Simulation<never>) {
        yield* sim.advance("100 millis")
        yield* sim.on("n0", loseDatabase)
        yield* sim.advance("3 seconds")
        yield* sim.crash("n0")
        initialClusterState = "existing"
        yield* sim.start("n0")
        yield* sim.advance("500 millis")
        expect(yield* sim.peek("n0", isReady)).toBe(expected)
      })
    )
  })
})

describe("each problem of a waiting node has a remedy", () => {
  it.each(
    [
      ["if DNS fails", { seeds: ["shop:7946"] }, /GOSSIP_SEEDS/],
      ["if no seed answers", { seeds: ["10.9.9.9:7946"], joinTimeout: 300_000 }, /runs at 10.9.9.9:7946/],
      ["if it belongs to another cluster", { cluster: "other" }, /^Give /],
      ["if the cluster exists", { seeds: [], initialClusterState: "existing" }, /start one node with the value "new"/]
    ] as const
  )("%s", (_title, options, expected) => {
    const { problems } = Simulation.runSync(
      { nodes: 2, gossip: ({ name }) => name === "n1" ? options : {}, faults: [Fault.lookups({ failures: 1 })] },
      (sim) => Effect.andThen(sim.advance("1 minute"), sim.peek("n1", Status.Status.use(({ get }) => get)))
    )
    const waits = problems.filter(({ kind }) => kind === "NotJoined" || kind === "NotReady")
    expect(waits).not.toEqual([])
    for (const { remedy } of waits) expect(remedy).toMatch(expected)
  })
})

// A platform lists an instance that has no address yet as an item such as `""` or `":7946"`.

/** Starts the node `new` beside the running node `old`. The discovery of the new node returns `listed`. */
const joinWith = (listed: ReadonlyArray<string>) => {
  const lines: Array<string> = []
  const NewParts = Layer.merge(
    Discovery.layerEffect(Effect.succeed(listed)),
    logTo(lines)
  )
  return Simulation.runSync(
    {
      nodes: ["old", "new"],
      hosts: { "old.local": ["old"], "new.local": ["new"] },
      parts: ({ name }) => name === "new" ? NewParts : Layer.empty,
      gossip: { seeds: [] },
      minimumLogLevel: "Warn"
    },
    Effect.fnUntraced(function*(sim: Simulation.Simulation) {
      yield* sim.advance("50 seconds")
      const missing = yield* sim.on("new", Readiness.Readiness.use((readiness) => readiness.check))
      return { members: (yield* sim.knownMembers("new")).length, isReady: missing.length === 0, lines }
    })
  )
}

it.each(["", ":7946", null])("a node skips the item %j with one warning, and joins", (item) => {
  const result = joinWith([item as string, "old.local:7946"])
  assert.include(result, { members: 2, isReady: true })
  assert.lengthOf(result.lines, 1)
  assert.include(result.lines[0], `skips an item of its discovery, because "${item}" is not an address`)
})

it("a node starts no second cluster if the only valid item is the node itself", () => {
  assert.include(joinWith(["new.local:7946"]), { members: 1, isReady: true })
  assert.include(joinWith([":7946", "new.local:7946"]), { members: 1, isReady: false })
})

it("each lookup of a discovery releases its resources", () => {
  const connections = { opened: 0, closed: 0 }
  const connect = Effect.acquireRelease(
    Effect.sync(() => connections.opened++),
    () => Effect.sync(() => connections.closed++)
  )
  const discovery: Layer.Layer<Discovery.Discovery> = Discovery.layerEffect(Effect.as(connect, []))
  // Build the layer inside a scope, as `Effect.scoped` around the whole program would.
  const parts = Layer.effectContext(Layer.build(discovery))
  Simulation.runSync(
    { nodes: 1, parts },
    Effect.fnUntraced(function*(sim: Simulation.Simulation) {
      yield* sim.advance("2 minutes")
      assert.isAbove(connections.opened, 1)
      assert.strictEqual(connections.closed, connections.opened)
    })
  )
})

describe("a defect in the join", () => {
  /** A discovery with a property that only the join reads, and that throws while `isBroken` returns true. */
  const brokenDiscovery = (isBroken: () => boolean) =>
    Layer.succeed(Discovery.Discovery, {
      register: () => Effect.succeed({ lookup: Effect.succeed([]) }),
      get listsOnlyRunningNodes() {
        if (isBroken()) throw new Error("no listing")
        return false
      }
    })

  it("fails a simulation", () => {
    const exit = Simulation.runSyncExit(
      { nodes: 1, parts: brokenDiscovery(() => true) },
      (sim) => sim.advance("1 second")
    )
    expect(String(exit)).toMatch(/the join.*no listing/s)
  })

  it("is logged, and the node tries again", () => {
    const lines: Array<string> = []
    let isBroken = true
    const parts = Layer.merge(brokenDiscovery(() => isBroken), logTo(lines))
    Simulation.runSync(
      { nodes: 1, parts, allowDefects: true, minimumLogLevel: "Warn" },
      Effect.fnUntraced(function*(sim: Simulation.Simulation<never>) {
        yield* sim.advance("1 minute")
        expect(lines.join("\n")).toMatch(/this node is not ready, because its join has a defect: .*no listing/)
        expect(yield* sim.on("n0", isReady)).toBe(false)
        isBroken = false
        yield* sim.advance("10 seconds")
        expect(yield* sim.on("n0", isReady)).toBe(true)
      })
    )
  })
})
