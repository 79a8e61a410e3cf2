import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Metric from "effect/Metric"
import * as Option from "effect/Option"
import * as ReplicationMetrics from "../../../../src/replication/metrics.ts"
import { converge, durable, maps, Numbers, numbers, type Sim } from "../../maps.ts"

describe("ReplicatedMap", () => {
  describe("with a wrong clock", () => {
    const read = (sim: Sim) => Effect.forEach(sim.nodes, ({ name }) => sim.peek(name, Numbers.use((map) => map.get(1))))
    /** Advances time until all nodes have the value, and returns how many seconds that took. */
    const heard = (sim: Sim, value: number, atMost: Duration.Input) =>
      Effect.map(
        sim.until(Effect.map(read(sim), (all) => all.every((each) => Option.getOrNull(each) === value)), { atMost }),
        Duration.toSeconds
      )
    const set = (sim: Sim, name: string, value: number) => numbers(sim, name, (numbers) => numbers.set(1, value))
    const skew = (sim: Sim, name: string) =>
      sim.on(name, Metric.value(Metric.withAttributes(ReplicationMetrics.clockSkew, { node: name }))).pipe(
        Effect.map(({ value }) => value)
      )

    for (const [by, back] of [["1 hour", "-1 hour"], ["-1 hour", "1 hour"], ["300 days", "-300 days"]] as const) {
      for (const nodes of [2, 3]) {
        it(`shows writes to all ${nodes} nodes while the clock is ${by} off, and after it was corrected`, () => {
          const last = `n${nodes - 1}`
          Simulation.runSync({ nodes, layer: maps }, (sim) =>
            Effect.gen(function*() {
              yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
              yield* set(sim, "n0", 0)
              yield* sim.advance("1 second")
              yield* sim.inject(Fault.clockJump(last, by))
              const version = yield* set(sim, last, 1)
              yield* heard(sim, 1, "5 seconds")
              yield* numbers(sim, last, (numbers) => numbers.awaitStable(version, { timeout: "5 seconds" }))
              yield* set(sim, "n0", 2)
              yield* heard(sim, 2, "1 second")
              assert.closeTo(yield* skew(sim, last), Math.min(0, Duration.toSeconds(by)), 1)
              yield* sim.inject(Fault.clockJump(last, back))
              yield* set(sim, last, 3)
              yield* heard(sim, 3, "5 seconds")
              yield* set(sim, "n0", 4)
              yield* heard(sim, 4, "1 second")
              assert.closeTo(yield* skew(sim, last), Math.min(0, Duration.toSeconds(back)), 1)
            }))
        })
      }
    }

    it.each(["1 hour", "180 days"] as const)(
      "a new write still replaces the old value if the node restarts with its clock %s behind",
      (behind) => {
        for (const layer of [maps, durable]) {
          Simulation.runSync({ nodes: 3, layer }, (sim) =>
            Effect.gen(function*() {
              yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
              yield* set(sim, "n2", 1)
              yield* sim.advance("2 seconds")
              yield* sim.stop("n2")
              yield* sim.inject(Fault.clockJump("n2", `-${behind}`))
              yield* sim.advance("1 second")
              yield* sim.start("n2")
              // this write happens before the node has contact with other nodes
              yield* set(sim, "n2", 2)
              yield* heard(sim, 2, "5 seconds")
              yield* sim.inject(Fault.clockJump("n2", behind))
              yield* sim.advance("10 seconds")
              assert.deepStrictEqual(yield* converge(sim), { 1: 2 })
            }))
        }
      }
    )

    it.each([2, 3])("a write right after a pause replaces a write from during the pause, among %i nodes", (nodes) => {
      Simulation.runSync({ nodes, seed: 1, layer: maps }, (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
          yield* sim.advance("5 seconds")
          const pause = yield* sim.inject(Fault.pause("n1"))
          yield* sim.advance("40 seconds")
          yield* set(sim, "n0", 1)
          yield* sim.advance("5 seconds")
          // The partition keeps new messages away, so that n1 finds only the old ones in its socket.
          const partition = yield* sim.partition(["n1"])
          yield* pause.end
          yield* sim.advance("100 millis")
          yield* set(sim, "n1", 2)
          const skewAfterPause = yield* skew(sim, "n1")
          yield* partition.heal
          yield* sim.advance("15 seconds")
          assert.deepStrictEqual([yield* converge(sim), skewAfterPause], [{ 1: 2 }, 0])
        }))
    })

    it("lets the clock that is ahead decide between concurrent writes", () => {
      for (const isSetRight of [false, true]) {
        Simulation.runSync({ nodes: 4, layer: maps }, (sim) =>
          Effect.gen(function*() {
            yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
            yield* numbers(sim, "n0", (numbers) => numbers.setAll([[1, 0], [2, 0], [3, 0]]))
            yield* sim.advance("3 seconds")
            const partition = yield* sim.partition(["n3"])
            yield* sim.advance("20 seconds")
            yield* sim.inject(Fault.clockJump("n3", "1 hour"))
            yield* numbers(sim, "n3", (numbers) => numbers.setAll([[1, 1], [2, 1]]))
            yield* numbers(sim, "n3", (numbers) => numbers.delete(3))
            if (isSetRight) yield* sim.inject(Fault.clockJump("n3", "-1 hour"))
            yield* sim.advance("20 seconds")
            yield* numbers(sim, "n0", (numbers) => numbers.set(1, 2))
            yield* partition.heal
            yield* sim.advance("40 seconds")
            assert.deepStrictEqual(yield* converge(sim), { 1: 1, 2: 1 })
          }))
      }
    })
  })
})
