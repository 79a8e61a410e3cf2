import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Stream from "effect/Stream"
import * as Heartbeat from "../../src/membership/Heartbeat.ts"

const run = <A, E, R>(program: (sim: Simulation.Simulation) => Effect.Effect<A, E, R>) =>
  Simulation.runSync({ nodes: 4, parts: Heartbeat.layer(), atMost: "1 hour" }, program as never) as A

const phiOf = (sim: Simulation.Simulation, id: string) =>
  sim.on("n0", Heartbeat.PhiDetector.use((detector) => detector.phi(id)))

describe("PhiDetector", () => {
  it("returns a φ that stays low while a member runs, and rises after its crash", () => {
    run((sim) =>
      Effect.gen(function*() {
        yield* sim.advance("1 minute")
        assert.isBelow(Option.getOrThrow(yield* phiOf(sim, "n2")), 2)
        yield* sim.crash("n2")
        let before = 0
        yield* sim.advance("5 seconds")
        for (let i = 0; i < 10; i++) {
          yield* sim.advance("1 second")
          const phi = Option.getOrThrow(yield* phiOf(sim, "n2"))
          assert.isAbove(phi, before)
          before = phi
        }
        assert.isAbove(before, 3)
        yield* sim.advance("30 seconds")
        // the member is now dead, and the detector has no φ for dead members
        assert.deepStrictEqual(yield* phiOf(sim, "n2"), Option.none())
        assert.isBelow(Option.getOrThrow(yield* phiOf(sim, "n1")), 2)
      })
    )
  })

  it("returns None for the node itself and for unknown members", () => {
    run((sim) =>
      Effect.gen(function*() {
        yield* sim.advance("10 seconds")
        assert.deepStrictEqual(yield* phiOf(sim, "n0"), Option.none())
        assert.deepStrictEqual(yield* phiOf(sim, "nobody"), Option.none())
      })
    )
  })

  it("emits the φ values of all members in each interval until the node stops", () => {
    run((sim) =>
      Effect.gen(function*() {
        yield* sim.advance("30 seconds")
        const seen: Array<Heartbeat.Phis> = []
        const phis = yield* sim.on("n0", Heartbeat.PhiDetector.useSync((detector) => detector.phis))
        const fiber = yield* Effect.forkScoped(
          Stream.runForEach(phis, (each) => Effect.sync(() => void seen.push(each))),
          { startImmediately: true }
        )
        yield* sim.advance("10 seconds")
        assert.strictEqual(seen.length, 11)
        for (const each of seen) assert.sameMembers([...each.keys()], ["n1", "n2", "n3"])
        yield* sim.stop("n0")
        yield* sim.advance("1 second")
        assert.strictEqual(fiber.pollUnsafe()?._tag, "Success")
      })
    )
  })
})
