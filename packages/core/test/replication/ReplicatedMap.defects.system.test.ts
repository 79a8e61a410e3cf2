import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Schedule from "effect/Schedule"
import * as GossipMetrics from "../../src/internal/reporting/metrics.ts"
import { reasonTagOf } from "../support/failures.ts"
import { breakProtocol } from "./breaking.ts"
import { brief, collect, converge, durable, entriesOf, maps, Numbers, numbers } from "./maps.ts"

describe("ReplicatedMap", () => {
  describe("after a defect in its node", () => {
    const broken = (sim: Simulation.Simulation<never>, name: string) =>
      Effect.gen(function*() {
        const failing = yield* Effect.forkScoped(sim.on(name, breakProtocol("replication")))
        yield* sim.advance("3 seconds")
        yield* Fiber.join(failing)
      })
    for (const [kind, layer] of [["in memory", maps], ["with a store", durable]] as const) {
      it(`keeps its data, ${kind}`, () => {
        Simulation.runSync(
          { nodes: 3, allowDefects: true, layer },
          (sim) =>
            Effect.gen(function*() {
              yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
              yield* numbers(sim, "n0", (numbers) => numbers.setAll([[1, 1], [2, 2]]))
              yield* numbers(sim, "n0", (numbers) => numbers.delete(2))
              const { told } = yield* collect(sim, "n0")
              yield* broken(sim, "n0")
              assert.deepStrictEqual(yield* entriesOf(sim, "n0"), { 1: 1 })
              assert.strictEqual(sim.count("n0", GossipMetrics.protocolRestarts), 1)
              yield* sim.advance("10 seconds")
              const version = yield* numbers(sim, "n0", (numbers) => numbers.set(3, 3))
              yield* numbers(sim, "n1", (numbers) => numbers.set(4, 4))
              yield* sim.advance("5 seconds")
              assert.deepStrictEqual(yield* converge(sim), { 1: 1, 3: 3, 4: 4 })
              yield* numbers(sim, "n0", (numbers) => numbers.awaitStable(version, { timeout: "10 seconds" }))
              assert.deepStrictEqual(brief(told.splice(0, 1)), [[1, 1]])
              assert.deepStrictEqual(told[0], { _tag: "Lagged" })
              assert.sameDeepMembers(brief(told.slice(1)), [[1, 1], [3, 3], [4, 4]])
            })
        )
      })

      it(`keeps acknowledged writes after repeated defects, ${kind}`, () => {
        Simulation.runSync(
          { nodes: 3, allowDefects: true, layer },
          (sim) =>
            Effect.gen(function*() {
              yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
              const expected: Record<number, number> = {}
              const writing = yield* Effect.forkScoped(sim.on(
                "n0",
                Effect.forkDetach(
                  Numbers.use((numbers) =>
                    Effect.forEach(Array.from({ length: 300 }, (_, i) => i), (i) =>
                      Effect.andThen(
                        Effect.matchEffect(numbers.set(i, i), {
                          onFailure: () => Effect.void,
                          onSuccess: () => Effect.sync(() => void (expected[i] = i))
                        }),
                        Effect.sleep("50 millis")
                      ))
                  )
                )
              ))
              const fiber = yield* Fiber.join(writing)
              for (let i = 0; i < 4; i++) {
                yield* broken(sim, "n0")
              }
              yield* sim.advance("20 seconds")
              yield* Fiber.join(fiber)
              assert.isAbove(Object.keys(expected).length, 200)
              const held = yield* converge(sim)
              assert.deepInclude(held, expected)
              assert.strictEqual(sim.count("n0", GossipMetrics.protocolRestarts), 4)
            })
        )
      })
    }

    for (const [kind, layer] of [["in memory", maps], ["with a store", durable]] as const) {
      it(`continues after a second defect before the map is open again, ${kind}`, () => {
        Simulation.runSync({ nodes: 1, allowDefects: true, layer }, (sim) =>
          Effect.gen(function*() {
            const version = yield* numbers(sim, "n0", (numbers) => numbers.set(1, 1))
            const defect = sim.on("n0", Effect.forkDetach(breakProtocol("replication")))
            const breaks = [yield* defect, yield* defect]
            yield* sim.advance("200 millis")
            // write while the protocol restarts
            const waiting = yield* Effect.forkScoped(
              numbers(sim, "n0", (numbers) => Effect.exit(numbers.awaitStable(version, { timeout: "20 seconds" })))
            )
            const writing = yield* Effect.forEach([2, 3, 4, 5, 6, 7, 8, 9], (i) =>
              Effect.tap(
                Effect.forkScoped(numbers(sim, "n0", (numbers) => numbers.set(i, i))),
                sim.advance("150 millis")
              ))
            yield* sim.advance("10 seconds")
            for (const fiber of breaks) assert.isTrue(Exit.isFailure(yield* Fiber.join(fiber)))
            assert.strictEqual(sim.count("n0", GossipMetrics.protocolRestarts), 2)
            for (const fiber of writing) yield* Fiber.join(fiber)
            const isStable = Exit.isSuccess(yield* Fiber.join(waiting))
            // after a second defect in a row, the node discards its data in memory and uses only its store
            const hasAll = kind === "with a store"
            assert.deepStrictEqual(
              Object.keys(yield* entriesOf(sim, "n0")).map(Number),
              hasAll ? [1, 2, 3, 4, 5, 6, 7, 8, 9] : [2, 3, 4, 5, 6, 7, 8, 9]
            )
            assert.strictEqual(isStable, hasAll)
          }))
      })
    }

    it("keeps its data in memory if the second defect happens later", () => {
      Simulation.runSync({ nodes: 1, allowDefects: true, layer: maps }, (sim) =>
        Effect.gen(function*() {
          yield* numbers(sim, "n0", (numbers) => numbers.set(0, 0))
          const defect = breakProtocol("replication")
          // all these commands are in the mailbox before the first defect
          yield* sim.on(
            "n0",
            Effect.forEach([
              defect,
              ...Array.from({ length: 150 }, (_, i) => Numbers.use((n) => n.set(i + 1, i))),
              defect
            ], (
              effect
            ) => Effect.forkDetach(effect, { startImmediately: true }))
          )
          yield* sim.advance("10 seconds")
          assert.strictEqual(sim.count("n0", GossipMetrics.protocolRestarts), 2)
          yield* numbers(sim, "n0", (numbers) => numbers.set(1000, 1000))
          assert.deepInclude(yield* entriesOf(sim, "n0"), { 0: 0, 150: 149, 1000: 1000 })
        }))
    })

    it("when the node stops for good, its streams and operations fail", () => {
      Simulation.runSync({
        nodes: 1,
        allowDefects: true,
        layer: maps,
        gossip: { defectRetryPolicy: Schedule.recurs(0) }
      }, (sim) =>
        Effect.gen(function*() {
          const { fiber } = yield* collect(sim, "n0")
          yield* broken(sim, "n0")
          assert.strictEqual(yield* reasonTagOf(Fiber.join(fiber)), "PermanentFailure")
          const error = yield* numbers(sim, "n0", (numbers) => Effect.flip(numbers.set(1, 1)))
          assert.strictEqual(error.reason._tag, "PermanentFailure")
        }))
    })
  })
})
