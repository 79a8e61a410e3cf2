import { Address } from "@effect-gossip/core"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"

/** Injects a crash of the only node, and then connects to the address that the node had. */
const connectAfter = (crash: Fault.Fault, family: "IPv4" | "IPv6", start: Simulation.StartOptions) =>
  Simulation.runSync({ nodes: 1, addresses: [family], start: false }, (sim) => Effect.gen(function*() {
    yield* sim.start("n0", start)
    yield* sim.inject(crash)
    const address = Address.fromStringUnsafe(family === "IPv4" ? "10.9.9.9:1" : "[fd09::1]:1")
    const transport = yield* sim.network.open({ address })
    const isConnected = yield* Effect.isSuccess(transport.connect(sim.nodes[0]!.address))
    return { isConnected, seconds: Math.round(sim.now() / 1000) }
  }))

describe.each(
  [
    ["its first address", "IPv4", {}],
    ["a later address", "IPv4", { address: "new" }],
    ["an IPv6 address", "IPv6", {}]
  ] as const
)("a connection to a machine that has lost power at %s", (_, family, start) => {
  it("times out", () => {
    assert.deepStrictEqual(connectAfter(Fault.crash("n0"), family, start), { isConnected: false, seconds: 127 })
  })

  it("opens if the node returns at that address", () => {
    const crash = Fault.crash("n0", { for: "2 seconds" })
    assert.deepStrictEqual(connectAfter(crash, family, start), { isConnected: true, seconds: 3 })
  })

  it("fails if the node returns at another address", () => {
    const crash = Fault.crash("n0", { for: "2 seconds", address: "new" })
    assert.isFalse(connectAfter(crash, family, start).isConnected)
  })
})
