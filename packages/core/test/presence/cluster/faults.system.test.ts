import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import * as ReplicationMetrics from "../../../src/replication/metrics.ts"
import { scaled } from "../../support/scale.ts"
import { cluster, players, protocols, seen, show, type Sim, until } from "./players.ts"
import { longFaults, presenceSearch } from "./presenceSearch.ts"

/** Collects the changes that a node reports from now on, without the current entries. */
const watch = Effect.fnUntraced(function*(sim: Sim, name: string) {
  const changes: Array<string> = []
  yield* players(sim, name, (players) =>
    Effect.forkDetach(
      Stream.runForEach(
        players.changes,
        (change) =>
          Effect.sync(() =>
            changes.push(`${change._tag} ${change._tag === "Left" ? `${change.owner}/${change.key}` : show(change)}`)
          )
      )
    ))
  yield* sim.advance("1 millis")
  changes.length = 0
  return changes
})

const statusOf = (sim: Sim, observer: string, id: string) =>
  Effect.map(sim.knownMembers(observer), (members) => members.find((member) => member.id === id)?.status)

describe("presence", () => {
  it("a crashed node's entries remain while it is suspected, and disappear within a second once it is declared dead", () => {
    cluster(5, (sim, entries) =>
      Effect.gen(function*() {
        const changes = yield* watch(sim, "n0")
        yield* sim.crash("n4")
        yield* sim.until(Effect.map(statusOf(sim, "n0", "n4"), (status) => status === "Suspect"), {
          atMost: "20 seconds"
        })
        assert.sameMembers([...yield* seen(sim, "n0")], [...entries("n0", "n1", "n2", "n3", "n4")])
        assert.deepStrictEqual(changes, [])
        yield* sim.until(Effect.map(statusOf(sim, "n0", "n4"), (status) => status === "Dead"), {
          atMost: "1 minute"
        })
        yield* until(sim, sim.running(), entries("n0", "n1", "n2", "n3"), "1 second")
        assert.deepStrictEqual(changes.toSorted(), ["Left n4/common", "Left n4/n4"])
      }))
  })

  it("a node's entries are removed when it leaves, and do not return when it restarts", () => {
    cluster(4, (sim, entries) =>
      Effect.gen(function*() {
        yield* sim.stop("n3")
        yield* until(sim, sim.running(), entries("n0", "n1", "n2"), "500 millis")
        yield* sim.start("n3")
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        yield* sim.advance("3 seconds")
        yield* players(sim, "n3", (players) => players.set("new", 7))
        yield* until(sim, sim.running(), [...entries("n0", "n1", "n2"), "n3/new=7"], "1 second")
      }))
  })

  it("a process that restarts before its crash is noticed loses its old entries", () => {
    cluster(4, (sim, entries) =>
      Effect.gen(function*() {
        const changes = yield* watch(sim, "n0")
        yield* sim.crash("n3")
        yield* sim.start("n3")
        yield* until(sim, sim.running(), entries("n0", "n1", "n2"), "5 seconds")
        yield* sim.advance("1 minute")
        yield* until(sim, sim.running(), entries("n0", "n1", "n2"), "1 second")
        assert.deepStrictEqual(changes.toSorted(), ["Left n3/common", "Left n3/n3"])
      }))
  })

  for (const duration of ["1 minute", scaled("6 minutes", "20 minutes")] as const) {
    it(`after a partition of ${duration}, both sides see all entries again, and neither side has lost its own entries`, () => {
      cluster(5, (sim, entries) =>
        Effect.gen(function*() {
          const changes = yield* watch(sim, "n1")
          const [left, right] = [["n0", "n1", "n2"], ["n3", "n4"]]
          const partition = yield* sim.partition(right)
          yield* sim.advance(duration)
          yield* until(sim, left, entries(...left), "1 millis")
          yield* until(sim, right, entries(...right), "1 millis")
          yield* partition.heal
          yield* until(sim, sim.running(), entries(...left, ...right), "1 minute")
          yield* sim.advance("10 seconds")
          yield* until(sim, sim.running(), entries(...left, ...right), "1 millis")
          assert.deepStrictEqual(changes.filter((change) => /n[012]\//.test(change)), [])
        }))
    })
  }

  // `presence.scale.ts` runs the same search with more seeds
  it("nodes see exactly the entries of running processes, after faults of all kinds", () => {
    const found = Simulation.explore({ ...presenceSearch(longFaults), seeds: [4], maxShrinks: 20 })
    assert(found._tag === "Passed", Simulation.format(found))
  })

  it("nodes hold no entries of a dead owner", () => {
    cluster(3, (sim, entries) =>
      Effect.gen(function*() {
        yield* sim.crash("n2")
        yield* until(sim, sim.running(), entries("n0", "n1"), "1 minute")
        const held = sim.metrics().find(({ attributes, id }) =>
          id === ReplicationMetrics.presenceEntries.id && attributes?.node === "n0"
        )
        assert.deepStrictEqual(held?.state, { value: 4 })
      }))
  })
})

describe.each(Object.entries(protocols))("presence with %s", (_, parts) => {
  for (const [nodes, apart] of [[2, "90 seconds"], [4, "3 seconds"], [4, "90 seconds"]] as const) {
    it(`lists no entry that was deleted during a partition of ${apart}, with ${nodes} nodes`, () => {
      cluster(nodes, (sim, entries) =>
        Effect.gen(function*() {
          const partition = yield* sim.partition(["n1"])
          for (const name of sim.running()) yield* players(sim, name, (players) => players.delete("common"))
          yield* sim.advance(apart)
          yield* partition.heal
          const rest = entries(...sim.running()).filter((entry) => !entry.includes("common"))
          yield* until(sim, sim.running(), rest, "1 minute")
        }), parts)
    })
  }

  it("a node gets the entries of an owner to which it has no link", () => {
    cluster(4, (sim, entries) =>
      Effect.gen(function*() {
        yield* sim.stop("n3")
        yield* sim.inject(Fault.missingLink("n3", "n2"))
        yield* sim.start("n3")
        yield* players(sim, "n3", (players) => players.set("new", 7))
        yield* until(sim, sim.running(), [...entries("n0", "n1", "n2"), "n3/new=7"], "30 seconds")
      }), parts)
  })

  it("a node follows an owner that restarts and leaves behind a missing link", () => {
    cluster(3, (sim, entries) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.missingLink("n1", "n2"))
        yield* sim.crash("n2")
        yield* sim.start("n2")
        yield* players(sim, "n2", (players) => players.set("new", 7))
        yield* until(sim, sim.running(), [...entries("n0", "n1"), "n2/new=7"], "15 seconds")
        yield* sim.stop("n2")
        yield* until(sim, sim.running(), entries("n0", "n1"), "30 seconds")
      }), parts)
  })
})
