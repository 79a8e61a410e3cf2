import { Membership, Metrics as MembershipMetrics } from "@effect-gossip/core/Membership"
import * as Protocol from "@effect-gossip/core/Protocol"
import { Readiness } from "@effect-gossip/core/Readiness"
import * as ReplicaStore from "@effect-gossip/core/ReplicaStore"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Swim from "@effect-gossip/core/Swim"
import { assert, describe, it } from "@effect/vitest"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Latch from "effect/Latch"
import * as Metric from "effect/Metric"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import * as MemberMetadata from "../../core/src/membership/memberMetadata.ts"
import { reasonTagOf } from "../../core/test/support/failures.ts"
import { scaled } from "../../core/test/support/scale.ts"
import * as SimulatedNetwork from "../src/SimulatedNetwork.ts"
import * as Simulation from "../src/Simulation.ts"
import type { SimulationEvent } from "../src/SimulationEvent.ts"

describe("Simulation", () => {
  it("with `trace`, the trace includes the membership changes even if nothing observes them", () => {
    const hashOf = (options: { readonly trace: boolean; readonly isObserved: boolean }) =>
      Simulation.runSync({ nodes: 2, start: false, trace: options.trace }, (sim) =>
        Effect.gen(function*() {
          if (options.isObserved) yield* sim.observe(() => {})
          for (const { name } of sim.nodes) yield* sim.start(name)
          yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
          return sim.traceHash()
        }))
    const withChanges = hashOf({ trace: false, isObserved: true })
    assert.strictEqual(hashOf({ trace: true, isObserved: false }), withChanges)
    assert.notStrictEqual(hashOf({ trace: false, isObserved: false }), withChanges)
  })

  describe.each(["NodeCrashed", "DatagramSent"])("an observer that ends at the event %s", (tag) => {
    /** Crashes a node. Returns the events of `count` short observers in a row, and those of a lasting observer. */
    const observeCrash = (count: number) =>
      Simulation.runSync({ nodes: 3 }, (sim) =>
        Effect.gen(function*() {
          const short: Array<SimulationEvent> = []
          const lasting: Array<SimulationEvent> = []
          const observeOnce = Effect.scoped(Effect.gen(function*() {
            const seen = Latch.makeUnsafe()
            yield* sim.observe((event) => {
              if (event._tag !== tag) return
              short.push(event)
              seen.openUnsafe()
            })
            yield* seen.await
          }))
          yield* Effect.forkChild(Effect.replicateEffect(observeOnce, count), { startImmediately: true })
          yield* sim.observe((event) => {
            if (event._tag === tag) lasting.push(event)
          })
          yield* sim.crash("n1")
          yield* sim.advance("2 seconds")
          return { short, lasting }
        }))

    it("does not hide the event from the next observer", () => {
      const { lasting, short } = observeCrash(1)
      assert.isDefined(short[0])
      assert.deepStrictEqual(lasting[0], short[0])
    })

    it("does not get the event again if it observes anew", () => {
      const { lasting, short } = observeCrash(2)
      assert.deepStrictEqual(short, lasting.slice(0, 2))
    })
  })

  it("starts all nodes, and they join through the first node", () => {
    const names = Simulation.runSync({ nodes: 4 }, (sim) =>
      Effect.gen(function*() {
        const took = yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        assert.isBelow(Duration.toMillis(took), 2000)
        return sim.running()
      }))
    assert.deepStrictEqual(names, ["n0", "n1", "n2", "n3"])
  })

  it("uses the given node names, and passes each name and index to the options function", () => {
    Simulation.runSync({
      nodes: ["x", "y"],
      gossip: (node, index) => ({ metadata: { a: new TextEncoder().encode(`${node.name}${index}`) } })
    }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const members = yield* sim.knownMembers("y")
        assert.deepStrictEqual(
          members.map((
            member
          ) => [member.id, new TextDecoder().decode(Option.getOrThrow(MemberMetadata.sections(member)).get("a"))])
            .toSorted(),
          [["x", "x0"], ["y", "y1"]]
        )
      }))
  })

  it("runs an effect with the services of a node", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        const self = yield* sim.on("n1", Membership.use((membership) => membership.self))
        assert.strictEqual(self.address, sim.nodes[1]!.address)
      }))
  })

  it("crashes a node without a leave message, and frees its address", () => {
    Simulation.runSync({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const before = sim.network.countersOf(sim.nodes[2]!.address).datagramsSent
        yield* sim.crash("n2")
        yield* sim.advance("3 seconds")
        assert.strictEqual(sim.network.countersOf(sim.nodes[2]!.address).datagramsSent, before)
        assert.deepStrictEqual(sim.running(), ["n0", "n1"])
        assert.isFalse(yield* sim.isAgreed)
        yield* sim.start("n2")
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      }))
  })

  it("stops a node and waits until it has left", () => {
    Simulation.runSync({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        yield* sim.stop("n2")
        yield* sim.advance("1 second")
        const statuses = (yield* sim.knownMembers("n0")).map((member) => `${member.id} ${member.status}`)
        assert.sameMembers(statuses, ["n0 Alive", "n1 Alive", "n2 Left"])
        assert.isTrue(yield* sim.isAgreed)
      }))
  })

  it("the nodes do not agree while one of them has an old incarnation of another node", () => {
    Simulation.runSync({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        yield* sim.crash("n2")
        yield* sim.start("n2")
        assert.isFalse(yield* sim.isAgreed)
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      }))
  })

  it("partitions a group from all other nodes, or from another group", () => {
    Simulation.runSync({ nodes: 4 }, (sim) =>
      Effect.gen(function*() {
        const [a, b, c] = sim.nodes.map((node) => node.address)
        const cut = yield* sim.partition(["n0"], ["n1"])
        assert.isFalse(sim.network.isConnected(a!, b!))
        assert.isTrue(sim.network.isConnected(a!, c!))
        yield* cut.heal
        yield* sim.partition(["n0", "n1"])
        assert.isTrue(sim.network.isConnected(a!, b!))
        assert.isFalse(sim.network.isConnected(a!, c!))
      }))
  })

  it("the metrics of its nodes are separate from the other metrics of the process", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("10 seconds")
        assert.isAtLeast(sim.count("n1", MembershipMetrics.probes, { result: "direct" }), 9)
        assert.strictEqual(sim.count("n1", MembershipMetrics.probes, { result: "failed" }), 0)
        assert.isFalse((yield* Metric.snapshot).some((metric) => metric.id === MembershipMetrics.probes.id))
      }))
  })

  it("runs the given membership protocol", () => {
    Simulation.runSync(
      { nodes: 2, parts: Swim.layer({ probeInterval: "100 millis", probeTimeout: "50 millis" }) },
      (
        sim
      ) =>
        Effect.gen(function*() {
          yield* sim.advance("10 seconds")
          assert.isAtLeast(sim.count("n0", MembershipMetrics.probes), 95)
        })
    )
  })

  it("reports invalid arguments", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        assert.strictEqual(yield* reasonTagOf(sim.crash("nobody")), "UnknownNode")
        assert.strictEqual(yield* reasonTagOf(sim.start("n0")), "AlreadyRunning")
        yield* sim.crash("n0")
        assert.strictEqual(yield* reasonTagOf(sim.knownMembers("n0")), "NotRunning")
        const never = sim.until(Effect.succeed(false), { atMost: "1 second" })
        const error = yield* Effect.flip(never)
        assert.strictEqual(error.reason._tag, "NotReached")
        assert.include(error.message, "1s")
      }))
    const exit = Simulation.runSyncExit({ nodes: 1, gossip: { cluster: "" } }, () => Effect.void)
    assert(Exit.isFailure(exit))
    const failed = Effect.runSync(Effect.flip(Effect.failCause(exit.cause)))
    assert.strictEqual(failed.reason._tag, "NotStarted")
    assert.include(failed.message, "cluster")
  })

  it("`until` stops waiting after exactly `atMost`, whatever the start time", () => {
    Simulation.runSync({ nodes: 1 }, (sim) =>
      Effect.gen(function*() {
        for (let i = 0; i < 100; i++) {
          yield* sim.advance(57.301 + i / 7)
          const error = yield* Effect.flip(
            sim.until(Effect.succeed(false), { atMost: "30 seconds", every: "1 second" })
          )
          assert.strictEqual(error.reason._tag, "NotReached")
        }
      }))
  })

  it("has the same trace for the same seed", () => {
    const run = (seed: number) =>
      Simulation.runSync(
        { nodes: scaled(4, 8), seed, link: { loss: 0.1 } },
        (sim) =>
          Effect.as(sim.advance(scaled("5 seconds", "20 seconds")), sim.network).pipe(
            Effect.map((network) => network.traceHash())
          )
      )
    assert.strictEqual(run(3), run(3))
    assert.notStrictEqual(run(3), run(4))
  })

  it("takes the options of a node that asks for a store, and a store on the simulated disk", () => {
    const options = { nodes: 1, gossip: { store: "byo" } } as const
    const parts = ReplicaStore.layerKeyValueStore()
    assert.isTrue(Exit.isSuccess(Simulation.runSyncExit({ ...options, parts }, () => Effect.void)))
    assert.isTrue(Exit.isFailure(Simulation.runSyncExit(options, () => Effect.void)))
  })

  it.effect("stops its nodes when its scope closes, also under Effect's TestClock", () =>
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      yield* Effect.scoped(Effect.gen(function*() {
        const sim = yield* Simulation.make({ nodes: 5 })
        yield* sim.advance("1 second")
        yield* sim.crash("n4")
      }))
      const before = network.totals().datagramsSent
      // the nodes have released their addresses, and send nothing more
      yield* Effect.scoped(Simulation.make({ nodes: 5, start: false }))
      assert.strictEqual(network.totals().datagramsSent, before)
    }).pipe(Effect.provide(SimulatedNetwork.layer())))
})

describe("a restarted node without a disk", () => {
  class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}

  const priceAfterRestart = (name: string, gossip: { readonly seeds?: ReadonlyArray<string> } = {}) =>
    Simulation.runSync(
      { nodes: 3, layer: Prices.layer, gossip },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n2", Prices.use((prices) => prices.set("tea", 3)))
        yield* sim.advance("5 seconds")
        yield* sim.crash(name)
        yield* sim.advance("30 seconds")
        yield* sim.start(name)
        return yield* sim.on(name, Prices.use((prices) => prices.get("tea")))
      })
    )

  it.each(["n0", "n1"])("gets the data of the cluster: %s", (name) => {
    assert.deepStrictEqual(priceAfterRestart(name), Option.some(3))
  })

  it("has an empty map if it is the only seed", () => {
    assert.deepStrictEqual(priceAfterRestart("n0", { seeds: ["n0"] }), Option.none())
  })

  it("waits 30 s for the others after a crash of all nodes, even if it is the first node", () =>
    Simulation.runSync(
      { nodes: 3, layer: Prices.layer },
      Effect.fnUntraced(function*(sim) {
        yield* sim.advance("5 seconds")
        for (const name of sim.running()) yield* sim.crash(name)
        const crashedAt = sim.now()
        yield* sim.start("n0")
        yield* sim.until(sim.on("n0", Readiness.use(({ isReady }) => isReady)), { atMost: "1 minute" })
        assert.closeTo(sim.now() - crashedAt, 30_000, 2000)
      })
    ))
})

it("count returns 0 for a counter of a user's protocol that has not counted yet", () => {
  const epochs = Metric.counter("app_epochs_total")
  class Epochs extends Protocol.Service<Epochs>()("app/Epochs", {
    messages: Schema.Union([Schema.TaggedStruct("epochs/Begin", {})]),
    make: (context) => ({
      start: () => {
        context.setTimer(1000, () => context.count(epochs))
      },
      receive: () => {},
      commands: {}
    })
  }) {}

  Simulation.runSync(
    { nodes: 1, layer: Epochs.layer },
    Effect.fnUntraced(function*(sim) {
      assert.strictEqual(sim.count("n0", epochs), 0)
      yield* sim.advance("2 seconds")
      assert.strictEqual(sim.count("n0", epochs), 1)
    })
  )
})
