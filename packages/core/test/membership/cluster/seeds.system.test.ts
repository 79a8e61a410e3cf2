import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import * as Heartbeat from "@effect-gossip/core/Heartbeat"
import { isLive } from "@effect-gossip/core/Membership"
import * as Swim from "@effect-gossip/core/Swim"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"

const protocols = [
  ["Swim", Swim.layer()],
  ["Heartbeat", Heartbeat.layer()],
  ["ClusterBus", ClusterBus.layer()]
] as const

const service = "gossip.local"

/** DNS behaviours that can prevent nodes from finding each other. */
const hosts: { readonly [behaviour: string]: Simulation.Host } = {
  "is unknown for 5 s": ({ now, running }) => now < 5000 ? [] : running,
  "resolves to the node itself for 5 s": ({ node, now, running }) => now < 5000 ? [node] : running,
  // each lookup returns one address: at first the nodes find each other in pairs, and a third of the time the address
  // is unused
  "resolves to one address at a time": ({ node, now, running }) => {
    const turn = Math.floor(now / 3000)
    return [turn % 3 === 2 ? "10.9.9.9:7946" : running[((running.indexOf(node) ^ 1) + 2 * turn) % running.length]!]
  }
}

describe("nodes whose only seed is a host name", () => {
  for (const [protocol, layer] of protocols) {
    for (const [behaviour, host] of Object.entries(hosts)) {
      it(`form one cluster when the name service ${behaviour}, with ${protocol}`, () => {
        Simulation.runSync(
          { nodes: 6, seed: behaviour, parts: layer, hosts: { [service]: host }, gossip: { seeds: [service] } },
          (sim) => sim.until(sim.isAgreed, { atMost: "12 seconds", every: "100 millis" })
        )
      })
    }

    it(`merge after they have formed separate clusters, with ${protocol}`, () => {
      const half = (name: string) => Number(name.slice(1)) % 2
      Simulation.runSync({
        nodes: 6,
        parts: layer,
        hosts: {
          [service]: ({ node, now, running }) => running.filter((other) => now > 30_000 || half(other) === half(node))
        },
        gossip: { seeds: [service] }
      }, (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("30 seconds")
          for (const { name } of sim.nodes) assert.lengthOf(yield* sim.knownMembers(name), 3)
          yield* sim.until(sim.isAgreed, { atMost: "30 seconds", every: "100 millis" })
        }))
    })
  }
})

describe("a partition", () => {
  for (const nodes of [2, 5]) {
    it(`heals within 5 s after it has split ${nodes} nodes for 10 s`, () => {
      for (let seed = 0; seed < 10; seed++) {
        Simulation.runSync({ nodes, seed }, (sim) =>
          Effect.gen(function*() {
            yield* sim.advance(`${5 + seed} seconds`)
            const cut = yield* sim.partition(["n0"])
            yield* sim.advance("10 seconds")
            yield* cut.heal
            yield* sim.until(sim.isAgreed, { atMost: "5 seconds", every: "100 millis" })
          }))
      }
    })
  }

  for (
    const [protocol, layer] of [
      ["Swim", Swim.layer({ deadRetention: "20 seconds" })],
      ["Heartbeat", Heartbeat.layer({ deadRetention: "20 seconds" })],
      ["ClusterBus", ClusterBus.layer({ deadRetention: "20 seconds", nodeTimeout: "2 seconds" })]
    ] as const
  ) {
    it(`heals after more than deadRetention, without a seed on the other side, with ${protocol}`, () => {
      Simulation.runSync({
        nodes: 6,
        parts: layer,
        // the only seed stops before the partition, so that it cannot help to connect the nodes again
        gossip: { seeds: ["n0"] }
      }, (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
          yield* sim.stop("n0")
          const cut = yield* sim.partition(["n1", "n2"])
          yield* sim.advance("3 minutes")
          const live = (yield* sim.knownMembers("n4")).filter(isLive)
          assert.sameMembers(live.map(({ id }) => id), ["n3", "n4", "n5"])
          yield* cut.heal
          yield* sim.until(sim.isAgreed, { atMost: "1 minute", every: "100 millis" })
        }))
    })
  }
})

describe("a seed that does not answer at once", () => {
  for (const [protocol, layer] of protocols) {
    it(`gets at most 4 connections from a new node while it is busy for 8 s, with ${protocol}`, () => {
      const seeds = ["n0", "n1", "n2"]
      const joiners = ["a", "b", "c", "d"]
      Simulation.runSync(
        { nodes: seeds, seed: 1, parts: layer, gossip: { seeds } },
        (sim) => Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "1 minute", every: "500 millis" })
          yield* sim.inject(seeds.map((name) => Fault.pause(name, { for: "8 seconds" })))
          const before = sim.network.totals().connections
          for (const name of joiners) yield* Effect.forkChild(sim.join(name), { startImmediately: true })
          yield* sim.advance("7900 millis")
          assert.isAtMost(sim.network.totals().connections - before, 4 * seeds.length * joiners.length)
          yield* sim.until(sim.isAgreed, { atMost: "20 seconds", every: "500 millis" })
        })
      )
    })
  }

  it("is found within 5 s after a partition of 12 s has healed", () => {
    Simulation.runSync(
      { nodes: ["n0", "a"], seed: 1, start: false, gossip: { seeds: ["n0"] } },
      (sim) => Effect.gen(function*() {
        yield* sim.start("n0")
        yield* sim.inject(Fault.partition(["a"], { for: "12 seconds" }))
        yield* Effect.forkChild(sim.start("a"), { startImmediately: true })
        yield* sim.advance("12 seconds")
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds", every: "100 millis" })
      })
    )
  })
})
