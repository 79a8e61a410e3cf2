import { Address } from "@effect-gossip/core"
import { Fault, Operation, SimulatedStore, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { type Duration, Effect, Layer } from "effect"
import { KeyValueStore } from "effect/persistence/KeyValueStore"

const slowStart = Layer.effectDiscard(Effect.sleep("5 seconds"))
const slowStop = (time: Duration.Input) => Layer.effectDiscard(Effect.addFinalizer(() => Effect.sleep(time)))
const readsAtStart = Layer.effectDiscard(Effect.flatMap(SimulatedStore.link("db"), (link) => link(Effect.void, String)))

it("a crash hits a node that is stopping", () => {
  Simulation.runSync({ nodes: 3, layer: slowStop("10 seconds") }, (sim) => Effect.gen(function*() {
    yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
    yield* sim.inject(Fault.crash("n1", { at: "2 seconds" }))
    yield* sim.stop("n1")
    yield* sim.advance("1 minute")
    assert.strictEqual((yield* sim.knownMembers("n0")).find(({ id }) => id === "n1")?.status, "Dead")
  }))
})

it("a deploy goes on when it has killed a process", () => {
  Simulation.runSync({ nodes: 2, layer: slowStop("5 minutes") }, (sim) => Effect.gen(function*() {
    yield* sim.perform(Operation.rollingDeploy({}))
    assert.isBelow(sim.now(), 120_000)
  }))
})

it("`heal` cancels a scheduled crash", () => {
  Simulation.runSync({ nodes: 3, layer: slowStart }, (sim) => Effect.gen(function*() {
    yield* sim.inject([Fault.crash("n1", { for: "1 minute" }), Fault.crash("n2", { at: "2 seconds" })])
    yield* sim.heal
    assert.deepStrictEqual(sim.running(), ["n0", "n1", "n2"])
  }))
})

it("`heal` ends an outage for which a restart waits", () => {
  Simulation.runSync({ nodes: 2, layer: readsAtStart }, (sim) => Effect.gen(function*() {
    yield* sim.inject([Fault.crash("n1", { for: "1 minute" }), Fault.storeOutage()])
    yield* sim.heal
  }))
})

it("a machine without power does not answer a SYN", () => {
  Simulation.runSync({ nodes: 1 }, (sim) => Effect.gen(function*() {
    yield* sim.crash("n0")
    const transport = yield* sim.network.open({ address: Address.fromStringUnsafe("10.9.9.9:1") })
    const before = sim.now()
    yield* Effect.exit(transport.connect(sim.nodes[0]!.address))
    assert.isAbove(sim.now() - before, 1000)
  }))
})

it("a full disk is still full after a disk fault", () => {
  Simulation.runSync({ nodes: 1 }, (sim) => Effect.gen(function*() {
    yield* (yield* sim.disk("n0")).setFaults({ full: true })
    yield* sim.inject(Fault.disk("n0", { reads: 1, for: 100 }))
    yield* sim.advance(200)
    const exit = yield* Effect.exit(sim.on("n0", KeyValueStore.use((store) => store.set("a", "b"))))
    assert.strictEqual(exit._tag, "Failure")
  }))
})

it("a pause hits a node that is stopping", () => {
  Simulation.runSync({ nodes: 1, layer: slowStop("2 seconds") }, (sim) => Effect.gen(function*() {
    yield* sim.inject(Fault.pause("n0", { at: "1 second", for: "9 seconds" }))
    yield* sim.stop("n0")
    assert.isAtLeast(sim.now(), 10_000)
  }))
})

it("a crash hits the successor in a deploy with a surge", () => {
  Simulation.runSync({ nodes: 1, layer: slowStop("20 seconds") }, (sim) => Effect.gen(function*() {
    yield* sim.inject(Fault.crash("n0", { at: "15 seconds", for: "1 second" }))
    yield* sim.perform(Operation.rollingDeploy({ names: "new", surge: 1 }))
    assert.strictEqual(sim.startCountOf("n0.1"), 2)
  }))
})

/** Runs a deploy in which only the first start of the new process fails. */
const deployWith = (failure: Effect.Effect<void, string>, allowDefects = false) => {
  let starts = 0
  const layer = Layer.effectDiscard(Effect.suspend(() => {
    starts++
    return starts === 2 ? failure : Effect.void
  }))
  Simulation.runSync({ nodes: 1, layer, allowDefects }, (sim) => sim.perform(Operation.rollingDeploy({})))
  return starts
}

it("a defect in a layer fails the run during a deploy", () => {
  assert.throws(() => deployWith(Effect.die("no config")), /a layer has a defect on node n0.*no config/)
})

it("a deploy tries again after a typed error, or after an allowed defect", () => {
  assert.strictEqual(deployWith(Effect.fail("no config")), 3)
  assert.strictEqual(deployWith(Effect.die("no config"), true), 3)
})

it("the quiet time counts from the end of the start of a joining node", () => {
  Simulation.runSync({ nodes: 1, layer: slowStart }, (sim) => Effect.gen(function*() {
    yield* sim.inject(Fault.join("guest"))
    assert.strictEqual(sim.quietFor(), 0)
  }))
})

it("`heal` does not restart a crashed node whose join it has ended", () => {
  Simulation.runSync({ nodes: 1 }, (sim) => Effect.gen(function*() {
    yield* sim.inject([Fault.join("guest", { for: "1 minute" }), Fault.crash("guest", { for: "30 seconds" })])
    yield* sim.heal
    assert.deepStrictEqual(sim.running(), ["n0"])
  }))
})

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
