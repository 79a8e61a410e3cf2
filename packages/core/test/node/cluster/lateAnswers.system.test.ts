/** A high latency stands for the queue of a process that lacks CPU time: every datagram arrives, but late. */
import { Membership } from "@effect-gossip/core/Membership"
import { Status } from "@effect-gossip/core/Status"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"

/** Injects the faults, 5 s apart, and watches all nodes for some seconds after the last one. */
const observe = (faults: ReadonlyArray<Fault.Fault>, seconds: number, nodes = 12) =>
  Simulation.runSync(
    { nodes, seed: 1 },
    (sim) => Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "1 minute", every: "500 millis" })
      for (const fault of faults) {
        yield* sim.advance("5 seconds")
        yield* sim.inject(fault)
      }
      const reporters = new Set<string>()
      const dead = new Set<string>()
      for (let second = 0; second < seconds; second++) {
        yield* sim.advance("1 second")
        for (const name of sim.running()) {
          const { problems } = yield* sim.on(name, Status.use((status) => status.get))
          if (problems.some(({ kind }) => kind === "BlockedUdp")) reporters.add(name)
          const members = yield* sim.on(name, Membership.use(({ knownMembers }) => knownMembers))
          for (const { id, status } of members) if (status === "Dead") dead.add(id)
        }
      }
      return { reporters: [...reporters], dead: [...dead] }
    })
  )

describe("the problem BlockedUdp", () => {
  for (const latency of [1200, 2500]) {
    it(`is not reported if the datagrams of three members arrive ${latency} ms late`, () => {
      assert.deepStrictEqual(observe([Fault.link(["n9", "n10", "n11"], { latency })], 30).reporters, [])
    })
  }

  it("is not reported if an ack arrives after two newer checks of its path have begun", () => {
    assert.deepStrictEqual(observe([Fault.link(["n1"], { latency: 1600 })], 30, 3).reporters, [])
  })

  it("is reported within 10 s if UDP is blocked", () => {
    assert.include(observe([Fault.blockUdp(["n11"])], 10).reporters, "n11")
  })

  describe("if UDP is blocked soon after late answers", () => {
    const late = Fault.link(["n11"], { latency: "1200 millis" }, { for: "4 seconds" })
    const faults = [late, Fault.blockUdp(["n11"])]

    // A node that has seen a late ack does not blame the network for a minute (`paths/check.ts`). That can be the
    // blocked node itself, but most of its peers have seen no late ack.
    it("is reported by some node within 30 s", () => {
      assert.isNotEmpty(observe(faults, 30).reporters)
    })

    // After that minute, the node still has to wait for its next check of a path, and for the end of that check.
    it("is reported by the blocked node within 90 s, and no member is declared dead", () => {
      const { dead, reporters } = observe(faults, 90)
      assert.include(reporters, "n11")
      assert.deepStrictEqual(dead, [])
    })
  })
})
