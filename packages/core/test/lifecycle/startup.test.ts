import { Heartbeat, Readiness, ReplicaStore, Status, Swim } from "@effect-gossip/core"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { Effect } from "effect"
import { describe, expect, it } from "vitest"

const isReady = Readiness.Readiness.use(({ isReady }) => isReady)
const loseDatabase = Readiness.Readiness.use(({ add }) => add("database", "the database does not answer"))

it("a refused node stays unready while the old node misses a condition of its application", () =>
  Simulation.runUnsafe(
    { nodes: 1, parts: ({ name }) => name === "new" ? Heartbeat.layer() : Swim.layer() },
    Effect.fnUntraced(function*(sim: Simulation.Simulation<never>) {
      yield* sim.advance("1 second")
      yield* sim.on("n0", loseDatabase)
      yield* sim.join("new")
      yield* sim.advance("1 minute")
      expect(yield* sim.peek("new", isReady)).toBe(false)
    })
  ))

describe("with `existing`, a single node with a disk", () => {
  it.each(
    [
      ["restarts at once if it has been ready, however briefly", "unknown", true],
      ["waits if it has never been ready", "existing", false]
    ] as const
  )("%s", (_title, atFirstStart, expected) => {
    let initialClusterState = atFirstStart
    Simulation.runUnsafe(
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
      ["if the cluster exists", { seeds: [], initialClusterState: "existing" }, /start one node without/]
    ] as const
  )("%s", (_title, options, expected) => {
    const { problems } = Simulation.runUnsafe(
      { nodes: 2, gossip: ({ name }) => name === "n1" ? options : {}, faults: [Fault.lookups({ failures: 1 })] },
      (sim) => Effect.andThen(sim.advance("1 minute"), sim.peek("n1", Status.Status.use(({ get }) => get)))
    )
    const waits = problems.filter(({ kind }) => kind === "NotJoined" || kind === "NotReady")
    expect(waits).not.toEqual([])
    for (const { remedy } of waits) expect(remedy).toMatch(expected)
  })
})
