import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import { scaled } from "../support/scale.ts"

const options = { parts: ClusterBus.layer({ nodeTimeout: "2 seconds" }) }

const stateOf = (sim: Simulation.Simulation, name: string) =>
  sim.on(name, ClusterBus.Quorum.use((quorum) => quorum.state))

describe("Quorum", () => {
  it("the quorum is lost in the smaller part of a partition, and returns after the partition has healed", () => {
    Simulation.runSync({ nodes: 5, ...options }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const told: Array<string> = []
        const changes = yield* sim.on("n4", ClusterBus.Quorum.useSync((quorum) => quorum.changes))
        yield* Effect.forkScoped(
          Stream.runForEach(
            changes,
            ({ reachable, status, voters }) => Effect.sync(() => void told.push(`${status} ${reachable}/${voters}`))
          ),
          { startImmediately: true }
        )
        const cut = yield* sim.partition(["n3", "n4"])
        // wait for one and a half timeouts, plus a few ticks
        yield* sim.advance("3200 millis")
        for (const name of ["n3", "n4"]) {
          assert.deepStrictEqual(yield* stateOf(sim, name), { status: "Lost", voters: 5, reachable: 2 })
        }
        for (const name of ["n0", "n1", "n2"]) {
          assert.strictEqual((yield* stateOf(sim, name)).status, "Ok")
        }
        yield* sim.advance(scaled("20 seconds", "1 minute"))
        yield* cut.heal
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        assert.deepStrictEqual(yield* stateOf(sim, "n4"), { status: "Ok", voters: 5, reachable: 5 })
        assert.strictEqual(told[0], "Ok 5/5")
        assert.include(told, "Lost 2/5")
        assert.strictEqual(told.at(-1), "Ok 5/5")
        for (let i = 1; i < told.length; i++) {
          assert.notStrictEqual(told[i], told[i - 1])
        }
      }))
  })

  it("emits a change when a dead voter is forgotten, even if the node knows the voter only from an update about its death", () => {
    const parts = ClusterBus.layer({ nodeTimeout: "2 seconds", deadRetention: "30 seconds" })
    Simulation.runSync({ nodes: 4, ...options, parts }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        yield* sim.crash("n3")
        yield* sim.advance("6 seconds")
        yield* sim.crash("n1")
        yield* sim.start("n1")
        yield* sim.advance("2 seconds")
        // the restarted n1 knows n3 only from an update about its death, so it does not list n3
        assert.deepStrictEqual((yield* sim.knownMembers("n1")).map(({ id }) => id).sort(), ["n0", "n1", "n2"])
        const told: Array<string> = []
        const changes = yield* sim.on("n1", ClusterBus.Quorum.useSync((quorum) => quorum.changes))
        yield* Effect.forkScoped(
          Stream.runForEach(
            changes,
            ({ reachable, status, voters }) => Effect.sync(() => void told.push(`${status} ${reachable}/${voters}`))
          ),
          { startImmediately: true }
        )
        yield* sim.advance("1 minute")
        assert.deepStrictEqual(told, ["Ok 3/4", "Ok 3/3"])
      }))
  })

  it("does not count nodes that do not vote", () => {
    Simulation.runSync(
      {
        nodes: 4,
        ...options,
        parts: ClusterBus.layer({ nodeTimeout: "2 seconds", votes: false })
      },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
          assert.deepStrictEqual(yield* stateOf(sim, "n0"), { status: "Lost", voters: 1, reachable: 0 })
        })
    )
  })
})
