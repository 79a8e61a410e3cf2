/** The problem `NameConflict`. The nodes n2 and n4 both run under the name "worker". */
import type { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, type Scope } from "effect"
import { diagnose, document, summarize } from "../../observability/observing.ts"
import { protocols, run } from "../../support/deploys.ts"

/** Returns the nodes that have the problem. */
const reporters = (sim: Simulation.Simulation) =>
  Effect.filter(
    sim.running(),
    (name) => Effect.map(sim.peek(name, document), (status) => summarize(status).includes("NameConflict worker"))
  )

/** Returns the node that an observer lists under the name "worker". */
const ownerAt = (sim: Simulation.Simulation, observer: string) =>
  Effect.map(sim.knownMembers(observer), (members) => {
    const worker = members.find(({ id }) => id === "worker")
    return sim.nodes.find(({ address }) => address === worker?.address)?.name
  })

describe.each(Object.entries(protocols))("the problem NameConflict with %s", (_, parts) => {
  const withWorker = <E>(
    test: (sim: Simulation.Simulation, lines: ReadonlyArray<string>) => Effect.Effect<void, E, Scope.Scope>
  ) =>
    run(
      { nodes: 5, start: false, parts, gossip: { seeds: ["n0", "n3"] } },
      Effect.fnUntraced(function*(sim: Simulation.Simulation, lines: ReadonlyArray<string>) {
        for (const name of ["n0", "n1", "n3"]) yield* sim.start(name)
        yield* sim.start("n2", { id: "worker" })
        yield* sim.advance("10 seconds")
        yield* test(sim, lines)
      })
    )

  it("begins after a partition that has hidden the two processes, and lasts until one of them ends", () =>
    withWorker(Effect.fnUntraced(function*(sim) {
      const partition = yield* sim.partition(["n3", "n4"])
      yield* sim.advance("1 minute")
      yield* sim.start("n4", { id: "worker" })
      yield* sim.advance("10 seconds")
      yield* partition.heal
      yield* sim.advance("2 minutes")
      assert.sameMembers(yield* reporters(sim), [...sim.running()])
      assert.deepStrictEqual(yield* diagnose(sim), ["NameConflict worker"])
      yield* sim.crash("n2")
      yield* sim.advance("1 minute")
      assert.isEmpty(yield* reporters(sim))
    })))

  it("leaves the name with the first process, and lasts until the second process leaves", () =>
    withWorker(Effect.fnUntraced(function*(sim) {
      yield* sim.start("n4", { id: "worker" })
      yield* sim.advance("40 seconds")
      for (const observer of ["n0", "n1", "n2", "n3"]) assert.strictEqual(yield* ownerAt(sim, observer), "n2")
      assert.sameMembers(yield* reporters(sim), [...sim.running()])
      yield* sim.stop("n4")
      yield* sim.advance("5 seconds")
      assert.isEmpty(yield* reporters(sim))
    })))

  it("begins at a node that has joined through the second process", () =>
    run(
      { nodes: 4, start: false, parts, gossip: ({ name }) => ({ seeds: [name === "n3" ? "n2" : "n0"] }) },
      Effect.fnUntraced(function*(sim: Simulation.Simulation) {
        yield* sim.start("n0")
        for (const name of ["n1", "n2"]) {
          yield* sim.start(name, { id: "worker" })
          yield* sim.advance(5000)
        }
        yield* sim.start("n3")
        yield* sim.advance("1 minute")
        assert.includeMembers(yield* reporters(sim), ["n0", "n3"])
      })
    ))

  it("ends at a node that is cut off from the majority", () =>
    withWorker(Effect.fnUntraced(function*(sim) {
      yield* sim.start("n4", { id: "worker" })
      yield* sim.advance("5 seconds")
      assert.include(yield* reporters(sim), "n0")
      yield* sim.partition(["n0", "n2"])
      yield* sim.crash("n4")
      yield* sim.advance("1 minute")
      assert.isEmpty(yield* reporters(sim))
    })))

  it.each(["crash", "kill", "stop"] as const)(
    "is not raised by a %s during a partition, and a restart on the other side",
    (end) =>
      withWorker(Effect.fnUntraced(function*(sim, lines) {
        const partition = yield* sim.partition(["n3", "n4"])
        yield* sim.advance("3 seconds")
        yield* sim[end]("n2")
        yield* sim.start("n4", { id: "worker" })
        yield* sim.advance("2 seconds")
        yield* partition.heal
        for (let second = 0; second < 20; second++) {
          yield* sim.advance("1 second")
          assert.isEmpty(yield* reporters(sim))
        }
        assert.notInclude(lines.join(), "two running nodes")
      }))
  )
})
