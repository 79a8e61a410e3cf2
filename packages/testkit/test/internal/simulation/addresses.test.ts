import * as Address from "@effect-gossip/core/Address"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Fault from "../../../src/Fault.ts"
import { make } from "../../../src/internal/timeline/model.ts"
import * as Simulation from "../../../src/Simulation.ts"

describe("addresses of nodes", () => {
  it("nodes get addresses from the configured address families", () => {
    Simulation.runSync({
      nodes: 3,
      addresses: (name) => name === "n2" ? ["IPv6"] : ["IPv6", "IPv4"]
    }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        const [first, , third] = sim.nodes
        assert.deepStrictEqual(first!.addresses.map((address) => address.startsWith("[")), [true, false])
        assert.include((yield* sim.knownMembers("n2")).map(({ address }) => address), first!.address)
        assert.strictEqual(third!.addresses.length, 1)
      }))
  })

  it("faults still affect a node whose address has changed", () => {
    Simulation.runSync({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        const before = sim.nodes[2]!.address
        yield* sim.stop("n2")
        yield* sim.start("n2", { address: "new" })
        assert.notStrictEqual(sim.nodes[2]!.address, before)
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        // another node can now use the old address
        yield* sim.stop("n1")
        yield* sim.start("n1", { address: before, id: "other" })
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        assert.deepInclude(sim.nodes[1], { name: "n1", id: "other", address: before })
        const cut = yield* sim.partition(["n2"])
        yield* sim.advance("20 seconds")
        assert.isFalse(yield* sim.isAgreed)
        yield* cut.heal
      }))
  })

  it("node addresses appear in the timeline, including those of nodes that join later", () => {
    const { timeline } = Simulation.record({
      nodes: 2,
      faults: [
        Fault.crash("n1", { at: "1 second", for: "1 second", address: "new" }),
        Fault.join("guest", { at: "2 seconds" })
      ]
    }, (sim) => sim.advance("5 seconds"))
    const { arrows, lanes } = make(timeline)
    assert.deepStrictEqual(lanes.map(({ isUnknown, name }) => [name, isUnknown]), [
      ["n0", false],
      ["n1", false],
      ["guest", false]
    ])
    assert.isTrue(arrows.some(({ from, sent }) => from === 1 && sent > 2000), "n1 sends from its new address")
  })

  it("nodes that join later get their addresses automatically", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        yield* sim.join("guest")
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        assert.deepStrictEqual(sim.running(), ["n0", "n1", "guest"])
        assert.isTrue(Address.parts(sim.nodes[2]!.address).host.startsWith("10."))
      }))
  })

  it("the recorded membership events contain each change once", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        yield* sim.stop("n1")
        yield* sim.advance("1 second")
        const seen = (yield* sim.events("n0")).flatMap((event) =>
          event._tag === "Conflict" || event.member.id === "n0" ? [] : [`${event._tag} ${event.member.id}`]
        )
        assert.deepStrictEqual(seen, ["Joined n1", "Left n1"])
      }))
  })
})
