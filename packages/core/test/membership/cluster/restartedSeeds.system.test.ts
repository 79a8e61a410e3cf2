import { Discovery } from "@effect-gossip/core"
import { isLive } from "@effect-gossip/core/Membership"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"

/** By default, each process of `NodeGossip.layer` has a new name. */
const restart = Effect.fnUntraced(function*(sim: Simulation.Simulation, names: ReadonlyArray<string>) {
  for (const name of names) yield* sim.stop(name)
  yield* sim.advance("2 seconds")
  for (const name of names) yield* sim.start(name, { id: `${name}-${sim.startCountOf(name)}` })
})

const byName = (host: Simulation.Host) => ({ hosts: { "seed.local": host }, gossip: { seeds: ["seed.local"] } })

describe("the only seed is back within 5 s after a restart under a new name", () => {
  it.each(Object.entries({
    "as an IP address": {},
    "as a host name": byName(["n0"]),
    "as a host name that its own machine resolves to loopback": byName(({ node }) => [
      node === "n0" ? "127.0.1.1:7946" : "n0"
    ]),
    "as an IP address from a discovery": { gossip: { seeds: [] }, parts: Discovery.layerAddresses(["10.0.0.1:7946"]) }
  }))("%s", (_, options) => {
    Simulation.runSync({ nodes: 3, ...options }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("200 seconds")
        yield* restart(sim, ["n0"])
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      }))
  })
})

it("a partition heals although all processes have restarted during it, with one host name for all nodes", () => {
  Simulation.runSync({ nodes: 4, ...byName(({ running }) => running) }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("20 seconds")
      const cut = yield* sim.partition(["n0", "n1"])
      for (const { name } of sim.nodes) yield* Effect.andThen(sim.advance("30 seconds"), restart(sim, [name]))
      yield* sim.advance("30 seconds")
      yield* cut.heal
      yield* sim.until(sim.isAgreed, { atMost: "10 minutes", every: "1 second" })
    }))
})

it("two clusters stay separate if one reuses an address that the host name of the other has stopped listing", () => {
  Simulation.runSync({
    nodes: ["a", "b", "c", "x", "z"],
    hosts: { first: ["a", "b", "c"], second: ["x", "z"] },
    gossip: ({ name }) => ({ seeds: [name < "x" ? "first" : "second"] })
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("200 seconds")
      for (const name of ["c", "z"]) yield* sim.stop(name)
      // the name server has a cache
      yield* sim.advance("30 seconds")
      yield* sim.setHost("first", ["a", "b"])
      yield* sim.advance("40 seconds")
      yield* sim.start("z", { address: sim.nodes[2]!.address })
      yield* sim.advance("3 minutes")
      assert.sameMembers((yield* sim.knownMembers("a")).filter(isLive).map(({ id }) => id), ["a", "b"])
    }))
})

it("the members find their restarted seed within 3 s, although they have long stopped searching", () => {
  Simulation.runSync({ nodes: 3, ...byName(["n0"]) }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("200 seconds")
      yield* sim.stop("n0")
      yield* sim.advance("2 seconds")
      yield* sim.start("n0")
      yield* sim.until(sim.isAgreed, { atMost: "3 seconds" })
    }))
})
