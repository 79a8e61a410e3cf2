import { Address, ClusterBus, Discovery, Heartbeat, Membership, Swim } from "@effect-gossip/core"
import { Readiness } from "@effect-gossip/core/Readiness"
import { LeaseStore, StoreDiscovery } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, Operation, type Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import {
  assertData,
  read,
  ready,
  simulate,
  untilReady,
  write
} from "../../../packages/core/test/membership/cluster/discovering.ts"

const ThroughStore = Layer.provide(StoreDiscovery.layer, LeaseTest.layerStore)

const records = LeaseStore.LeaseStore.use(({ list }) => list).pipe(Effect.provide(LeaseTest.layerStore))

describe.each<[string, Simulation.Parts]>([
  ["Swim", Swim.layer()],
  ["Heartbeat", Heartbeat.layer()],
  ["ClusterBus", ClusterBus.layer()]
])("discovery through a lease store, with %s", (_, membership) => {
  const parts = Layer.merge(membership, ThroughStore)

  it.each([1, 2, 8])(
    "forms one cluster of %d nodes that start together",
    (nodes) =>
      simulate({ parts, nodes }, function*(sim) {
        yield* untilReady(sim, 2000)
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds", every: 100 })
      })
  )

  it("keeps the data through deploys with new names, and leaves no records behind", () =>
    simulate({ parts }, function*(sim) {
      yield* write(sim)
      yield* Effect.forEach([Operation.blueGreen(), Operation.rollingDeploy({ surge: 1 })], sim.perform)
      for (const name of sim.running()) yield* assertData(sim, name)
      assert.lengthOf(yield* sim.on(sim.running()[0]!, records), 2)
    }))

  it("finds the one live node among crashed ones", () =>
    simulate({ parts, nodes: 6 }, function*(sim) {
      yield* write(sim)
      yield* Effect.forEach(sim.running().slice(1), sim.crash)
      yield* sim.join("new")
      yield* untilReady(sim, 3000)
      yield* assertData(sim, "new")
    }))

  it.each(["refuse", "are silent"])(
    "starts within 7 s after all nodes have crashed, if their hosts %s",
    (hosts) =>
      simulate({ parts }, function*(sim) {
        yield* write(sim)
        yield* Effect.forEach(sim.running(), sim.crash)
        yield* sim.join("new")
        if (hosts === "are silent") yield* sim.partition(["new"])
        yield* untilReady(sim, 7000)
        assert.lengthOf(yield* sim.on("new", records), 1)
        yield* sim.until(sim.peek("new", Membership.Membership.use(({ hasJoined }) => hasJoined)), { atMost: 3000 })
      })
  )

  it("restarts a crashed cluster at new addresses within 7 s", () =>
    simulate({ parts, nodes: 3 }, function*(sim) {
      yield* write(sim)
      yield* Effect.forEach(sim.running(), sim.crash)
      yield* Effect.forEach(["a", "b", "c"], sim.join)
      yield* untilReady(sim, 7000)
    }))

  it("waits for listed nodes behind a partition", () =>
    simulate({ parts }, function*(sim) {
      yield* write(sim)
      yield* sim.join("new")
      yield* sim.partition(["new"])
      yield* sim.advance("20 seconds")
      assert.deepStrictEqual(yield* ready(sim), ["n0", "n1"])
      yield* sim.heal
      yield* assertData(sim, "new")
    }))

  it.each(["stall", "refuse", "mute"] as const)(
    "keeps only new nodes unready in a long outage (%s)",
    (mode) =>
      simulate({ parts }, function*(sim) {
        yield* write(sim)
        yield* sim.inject(Fault.storeOutage({ mode, for: "50 seconds" }))
        yield* sim.join("new")
        yield* sim.advance("49 seconds")
        assert.deepStrictEqual(yield* ready(sim), ["n0", "n1"])
        assert.include((yield* sim.on("new", Effect.orDie(Effect.flip(read)))).message, "its discovery fails")
        yield* untilReady(sim, 12_000)
        yield* assertData(sim, "new")
      })
  )

  it("finds the last member, although that member cannot reach the store", () =>
    simulate({ parts, nodes: 3 }, function*(sim) {
      yield* write(sim)
      yield* sim.inject(Fault.storeOutage({ group: ["n0"], mode: "refuse", for: "5 minutes" }))
      yield* sim.advance("2 minutes")
      yield* Effect.forEach(["n1", "n2"], sim.stop)
      yield* sim.join("new")
      yield* untilReady(sim, 3000)
      yield* assertData(sim, "new")
    }))

  it("deletes the old record of a member that has restarted at the same address", () =>
    simulate({ parts }, function*(sim) {
      yield* write(sim)
      yield* sim.crash("n1")
      yield* sim.start("n1")
      yield* sim.advance("2 minutes")
      assert.lengthOf(yield* sim.on("n0", records), 2)
    }))

  it("deletes the old records of a member in a crash loop", () =>
    simulate({ parts, nodes: 3 }, function*(sim) {
      yield* write(sim)
      // No process of n1 lives long enough to see that the record of its predecessor is stale.
      for (let restarts = 0; restarts < 60; restarts++) {
        yield* sim.crash("n1")
        yield* sim.start("n1")
        yield* sim.advance("2 seconds")
      }
      assert.isBelow((yield* sim.on("n0", records)).length, 30)
    }))

  it("deletes the old records of an address at which processes have restarted under new names", () =>
    simulate({ parts, nodes: 3 }, function*(sim) {
      yield* write(sim)
      for (const id of ["second", "third", "fourth"]) {
        yield* sim.crash("n1")
        yield* sim.start("n1", { id })
        yield* sim.advance("10 seconds")
      }
      yield* sim.advance("2 minutes")
      assert.lengthOf(yield* sim.on("n0", records), 3)
    }))

  it("restarts a crashed cluster at the same addresses, although one node cannot reach the store", () =>
    simulate({ parts, nodes: 3 }, function*(sim) {
      yield* write(sim)
      yield* Effect.forEach(sim.running(), sim.crash)
      yield* sim.inject(Fault.storeOutage({ group: ["n0"], mode: "refuse", for: "5 minutes" }))
      yield* Effect.forEach(["n0", "n1", "n2"], (name) => sim.start(name))
      yield* sim.advance("7 seconds")
      assert.includeMembers([...yield* ready(sim)], ["n1", "n2"])
    }))

  it("merges with a frozen node whose record was deleted", () =>
    simulate({ parts, nodes: 1 }, function*(sim) {
      yield* write(sim)
      yield* sim.inject(Fault.pause("n0", { for: "40 seconds" }))
      yield* sim.join("new")
      yield* sim.advance("50 seconds")
      assert.isTrue(yield* sim.isAgreed)
      assert.lengthOf(yield* sim.on("new", records), 2)
    }))
})

describe("Discovery", () => {
  it("forms no empty cluster while the store lists a running node whose address refuses connections", () =>
    simulate({ parts: ThroughStore, nodes: 1 }, function*(sim) {
      const closedPort = Address.makeUnsafe({ ...Address.parts(sim.nodes[0]!.address), port: 1 })
      const discovery = yield* sim.on("n0", Effect.provide(Discovery.Discovery, ThroughStore))
      yield* sim.on("n0", discovery.register(closedPort))
      yield* sim.on("n0", Readiness.use(({ add }) => add("test", "still starting")))
      yield* sim.advance("1 second")
      yield* sim.join("new")
      yield* sim.advance("20 seconds")
      assert.isEmpty(yield* ready(sim))
    }))
})
