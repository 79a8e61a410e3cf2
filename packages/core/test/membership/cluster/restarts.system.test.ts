import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import { Metrics as GossipMetrics } from "@effect-gossip/core/Gossip"
import * as Heartbeat from "@effect-gossip/core/Heartbeat"
import { Membership, MembershipProtocol } from "@effect-gossip/core/Membership"
import * as Swim from "@effect-gossip/core/Swim"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Stream from "effect/Stream"
import { scaled } from "../../support/scale.ts"

describe("a seed node that restarts before the others notice its crash", () => {
  for (const nodes of [5, 20, 100]) {
    it(`knows all ${nodes} nodes within 5 s, although its only seed is its own address`, () => {
      for (let seed = 0; seed < (nodes === 100 ? scaled(1, 5) : 5); seed++) {
        Simulation.runSync({ nodes, seed }, (sim) =>
          Effect.gen(function*() {
            yield* sim.until(sim.isAgreed, { atMost: "5 seconds", every: "100 millis" })
            yield* sim.advance("10 seconds")
            yield* sim.crash("n0")
            yield* sim.advance("300 millis")
            yield* sim.start("n0")
            yield* sim.until(sim.isAgreed, { atMost: "5 seconds", every: "100 millis" })
          }))
      }
    })
  }
})

describe("leaving", () => {
  it("a node that leaves while most others are dead is seen as `Left`, not as `Dead`", () => {
    for (let seed = 0; seed < scaled(5, 20); seed++) {
      Simulation.runSync({ nodes: 20, seed }, (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "5 seconds", every: "100 millis" })
          for (const node of sim.nodes.slice(2)) yield* sim.crash(node.name)
          // with 18 of 20 nodes down, most probes fail, so Lifeguard makes the two live nodes wait longer
          yield* sim.until(sim.isAgreed, { atMost: "10 minutes", every: "1 second" })
          yield* sim.stop("n1")
          yield* sim.advance("30 seconds")
          const seen = (yield* sim.knownMembers("n0")).find((member) => member.id === "n1")
          assert.strictEqual(seen?.status, "Left")
        }))
    }
  })
})

/**
 * Adds a defect to a protocol. On the nodes that `isToBreak` selects, the state machine throws an exception after
 * `after` milliseconds. The state machine throws this exception only once, and not again after the restart.
 */
const breaking = (after: number, isToBreak: (id: string) => boolean) =>
  Layer.effect(
    MembershipProtocol,
    Effect.map(MembershipProtocol, (inner): MembershipProtocol["Service"] => (options) => {
      const protocol = inner(options)
      return {
        ...protocol,
        make: (context, saved) => {
          const machine = protocol.make(context, saved)
          if (saved !== undefined || !isToBreak(context.id)) return machine
          context.setTimer(after, () => {
            throw new Error("planted defect")
          })
          return machine
        }
      }
    })
  )

describe("nodes with a defect", () => {
  it("nodes find each other again even if the state machines of all nodes restart at the same time", () => {
    Simulation.runSync(
      { nodes: 5, allowDefects: true, parts: Layer.provide(breaking(3000, () => true), Swim.layer()) },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "2900 millis" })
          yield* sim.advance("5 seconds")
          for (const name of sim.running()) assert.strictEqual(sim.count(name, GossipMetrics.protocolRestarts), 1)
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        })
    )
  })

  for (
    const [name, protocol] of Object.entries({
      Swim: Swim.layer(),
      Heartbeat: Heartbeat.layer(),
      ClusterBus: ClusterBus.layer()
    })
  ) {
    it(`nodes emit no further events about known members after a restart (${name})`, () => {
      const layer = Layer.provide(breaking(10_000, (id) => id === "n0"), protocol)
      Simulation.runSync({ nodes: 4, allowDefects: true, parts: layer }, (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "9 seconds" })
          const events: Array<string> = []
          const changes = yield* sim.on("n0", Membership.useSync((membership) => membership.changes))
          yield* Effect.forkScoped(
            Stream.runForEach(changes, (event) =>
              Effect.sync(() => {
                if (event._tag !== "Conflict") events.push(`${event._tag} ${event.member.id}`)
              }))
          )
          yield* sim.advance("30 seconds")
          assert.strictEqual(sim.count("n0", GossipMetrics.protocolRestarts), 1)
          assert.isTrue(yield* sim.isAgreed)
          assert.sameMembers(events, ["Joined n0", "Joined n1", "Joined n2", "Joined n3"])
          yield* sim.stop("n3")
          yield* sim.advance("5 seconds")
          assert.deepStrictEqual(events.slice(4), ["Left n3"])
        }))
    })
  }
})
