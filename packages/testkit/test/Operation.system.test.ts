import { Readiness } from "@effect-gossip/core/Readiness"
import { assert, describe } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { KeyValueStore } from "effect/persistence/KeyValueStore"
import * as Fault from "../src/Fault.ts"
import { durationOf } from "../src/internal/faults/faultExtent.ts"
import { varySeed } from "../src/internal/seedPrefix.ts"
import { formatReplay, parseReplay } from "../src/internal/simulation/search.ts"
import * as Invariant from "../src/Invariant.ts"
import * as Operation from "../src/Operation.ts"
import * as Simulation from "../src/Simulation.ts"
import * as Timeline from "../src/Timeline.ts"
import { it } from "../src/Vitest.ts"
import { Orders, SimulatedOrders } from "./orders.ts"

/** Performs an operation, and returns the starts (+), stops (-) and crashes (!) in their order. */
const stepsOf = Effect.fnUntraced(function*(sim: Simulation.Simulation, operation: Operation.Operation) {
  const steps: Array<string> = []
  yield* sim.observe((event) => {
    if (event._tag === "NodeStarted") steps.push(`+${event.node}`)
    if (event._tag === "NodeStopped") steps.push(`-${event.node}`)
    if (event._tag === "NodeCrashed") steps.push(`!${event.node}`)
  })
  yield* sim.perform(operation)
  return steps.join(" ")
})

const NeverReady = Layer.effectDiscard(Readiness.use(({ add }) => add("cache", "it is cold")))

describe("an operation", () => {
  const cases = [
    [Operation.rollingDeploy({ names: "same" }), "-n0 +n0 -n1 +n1 -n2 +n2"],
    [Operation.rollingDeploy(), "-n0 +n0.1 -n1 +n1.1 -n2 +n2.1"],
    [Operation.rollingDeploy({ surge: 2 }), "+n0.1 +n1.1 -n0 -n1 +n2.1 -n2"],
    [Operation.rollingDeploy({ group: ["n1"], names: "same" }), "-n1 +n1"],
    [Operation.rollingDeploy({ group: ["n0", "n2"], surge: 2 }), "+n0.1 +n2.1 -n0 -n2"],
    [Operation.blueGreen({ overlap: "1 second" }), "+n0.1 +n1.1 +n2.1 -n0 -n1 -n2"],
    [Operation.scale(5), "+n3 +n4"],
    [Operation.scale(1), "-n1 -n2"],
    [Operation.fullRestart({ downtime: "1 second" }), "-n0 -n1 -n2 +n0 +n1 +n2"]
  ] as const
  for (const [operation, steps] of cases) {
    it.simulation(
      `${Fault.format(operation)} ends with one cluster`,
      { nodes: 3, invariants: [Invariant.noLeaks] },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
          assert.strictEqual(yield* stepsOf(sim, operation), steps)
          yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        })
    )
  }

  it.simulation("runs on the test clock", { nodes: 2, clock: "TestClock" }, (sim) =>
    Effect.gen(function*() {
      assert.strictEqual(yield* stepsOf(sim, Operation.rollingDeploy({ surge: 1 })), "+n0.1 -n0 +n1.1 -n1")
    }))

  it.simulation("keeps the old nodes if the new version does not become ready", {
    nodes: 2,
    layer: ({ version }) => version === 2 ? NeverReady : Layer.empty
  }, (sim) =>
    Effect.gen(function*() {
      const error = yield* Effect.flip(sim.perform(Operation.rollingDeploy({ surge: 1, version: 2 })))
      assert.include(error.message, "n0.1 does not become ready: cache: it is cold")
      assert.deepStrictEqual(sim.running(), ["n0", "n1", "n0.1"])
    }))

  it.simulation(
    "kills a process that does not stop",
    { nodes: 2, faults: [Fault.pause("n1")] },
    (sim) =>
      Effect.gen(function*() {
        assert.strictEqual(yield* stepsOf(sim, Operation.scale(1)), "-n1 !n1")
      })
  )

  it.simulation(
    "removes a crashed node for good",
    { nodes: 2, faults: [Fault.crash("n1", { for: "1 minute" })] },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.perform(Operation.scale(1))
        yield* sim.advance("2 minutes")
        assert.deepStrictEqual(sim.running(), ["n0"])
      })
  )

  it.simulation(
    "waits for the previous one, and passes later faults on to the successors",
    { nodes: 2 },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.inject([Operation.blueGreen(), Operation.blueGreen(), Fault.crash("n0", { at: "50 seconds" })])
        yield* sim.advance("1 minute")
        assert.deepStrictEqual(sim.running(), ["n1.2"])
      })
  )

  it.simulation(
    "scales up with old disks and the current version, and then with new nodes",
    { nodes: 3 },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.on("n1", KeyValueStore.use((store) => store.set("key", "old")))
        yield* sim.perform(Operation.scale(1))
        yield* sim.perform(Operation.blueGreen({ version: 2 }))
        assert.strictEqual(yield* stepsOf(sim, Operation.scale(2, { disks: "old" })), "+n1")
        assert.strictEqual(yield* stepsOf(sim, Operation.scale(4, { disks: "old" })), "+n2 +n3")
        assert.strictEqual(yield* sim.on("n1", KeyValueStore.use((store) => store.get("key"))), "old")
        assert.strictEqual(sim.nodes[1]!.version, 2)
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      })
  )

  const cutOff = { for: "2 seconds" } as const
  it.each([
    [Operation.blueGreen({ cutOff }), ["n0.1, n1.1, n2.1 are partitioned from n0, n1, n2 for 2 s"]],
    [Operation.rollingDeploy({ surge: 1, cutOff: { ...cutOff, protocol: "TCP" } }), [
      "links between n0.1 and n0, n1, n2 block TCP for 2 s"
    ]],
    [Operation.rollingDeploy({ group: ["n1"], surge: 1, cutOff }), ["n1.1 is partitioned from n0, n1, n2 for 2 s"]],
    [Operation.rollingDeploy({ names: "same", startup: "1 second", cutOff: { for: "1 minute", protocol: "UDP" } }), [
      "links between n0 and n1, n2 block UDP",
      "links between n0, n1 and n2 block UDP"
    ]]
  ])("cuts the new nodes off from the old ones, also at the end of a run (%#)", (operation, expected) => {
    const { exit, timeline } = Simulation.record({ nodes: 3, faults: [{ ...operation, at: 2000 }] })
    assert.strictEqual(exit._tag, "Success")
    const began = timeline.events.filter((event) => event._tag === "FaultBegan")
    const ended = timeline.events.filter((event) => event._tag === "FaultEnded")
    const firewalls = began.slice(1)
    assert.lengthOf(firewalls, expected.length)
    for (const [index, text] of expected.entries()) assert.include(Fault.format(firewalls[index]!.fault), text)
    assert.isAtLeast(ended.find(({ id }) => id === firewalls.at(-1)!.id)!.at - firewalls[0]!.at, 2000)
    assert.lengthOf(ended, began.length)
    assert.include(Timeline.text(timeline), "are cut off")
  })

  it.simulation(
    "lets a new node join before its slow application starts, and waits for both",
    { nodes: 1 },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Operation.blueGreen({ startup: "10 seconds" }))
        yield* sim.advance("9 seconds")
        assert.deepStrictEqual(sim.running(), ["n0"])
        assert.include((yield* sim.knownMembers("n0")).map(({ id }) => id), "n0.1")
        yield* sim.advance("2 seconds")
        assert.deepStrictEqual(sim.running(), ["n0.1"])
        // only the deploy is slow
        yield* sim.inject(Fault.crash("n0", { for: "1 second" }))
        yield* sim.advance("2 seconds")
        assert.deepStrictEqual(sim.running(), ["n0.1"])
      })
  )

  it.simulation("is pending until its time has come", { nodes: 1 }, (sim) =>
    Effect.gen(function*() {
      const later = Operation.scale(1, { at: "2 seconds" })
      yield* sim.inject([Operation.scale(2), later])
      assert.deepStrictEqual(sim.pending(), [later])
      yield* sim.advance("3 seconds")
      assert.isEmpty(sim.pending())
    }))

  it.simulation("refuses a surge with the same names", { nodes: 1 }, (sim) =>
    Effect.gen(function*() {
      const error = yield* Effect.flip(sim.perform(Operation.rollingDeploy({ names: "same", surge: 1 })))
      assert.strictEqual(error.reason._tag, "InvalidFault")
    }))
})

describe("a rolling deploy of a group", () => {
  const nodes = ["gateway", "worker1", "worker2"]
  const group = ["worker1", "worker2"]

  it.simulation(
    "replaces the current successors each time, and leaves the other nodes alone",
    { nodes },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.perform(Operation.rollingDeploy({ group }))
        // The second of these deploys waits for the first, which changes the successors again.
        yield* sim.inject([Operation.rollingDeploy({ group }), Operation.rollingDeploy({ group, version: 2 })])
        yield* sim.advance("1 minute")
        const running = sim.nodes.filter(({ name }) => sim.running().includes(name))
        assert.deepStrictEqual(running.map(({ name, version }) => [name, version]), [
          ["gateway", 1],
          ["worker1.3", 2],
          ["worker2.3", 2]
        ])
      })
  )

  it.simulation("skips a node that scaling has removed", { nodes }, (sim) =>
    Effect.gen(function*() {
      yield* sim.perform(Operation.scale(2))
      assert.strictEqual(yield* stepsOf(sim, Operation.rollingDeploy({ group })), "-worker1 +worker1.1")
    }))

  it.simulation("finds its nodes among the operations of a search", {
    nodes,
    seeds: 3,
    faults: { kinds: ["Pause"], operations: ["RollingDeploy", "BlueGreen"], within: "5 seconds" }
  }, (sim) =>
    Effect.gen(function*() {
      const targets: Array<string> = []
      yield* sim.observe((event) => {
        if (event._tag !== "FaultBegan" || event.fault._tag !== "RollingDeploy") return
        targets.push(...event.fault.group?.filter((name) => sim.running().includes(name)) ?? [])
      })
      yield* sim.perform(Operation.rollingDeploy({ group, at: "10 seconds" }))
      assert.match(targets.join(), /^worker1[.\d]*,worker2[.\d]*$/)
      for (const name of targets) assert.notInclude(sim.running(), name)
    }))

  it("keeps its group in a replay, and names the successors in the timeline", () => {
    const deploy = Operation.rollingDeploy({ group, at: "1 second" })
    const token = formatReplay({ seed: 1, faults: [deploy, deploy] })
    const { faults } = Effect.runSync(parseReplay(token))
    const text = Timeline.text(Simulation.record({ nodes, faults }).timeline)
    assert.include(text, "rolling deploy of worker1, worker2 with new names")
    assert.include(text, "rolling deploy of worker1.1, worker2.1 with new names")
  })

  it.simulation("refuses an unknown name and an empty group", { nodes }, (sim) =>
    Effect.gen(function*() {
      const refusalOf = (group: Fault.Group) => Effect.flip(sim.perform(Operation.rollingDeploy({ group })))
      assert.include((yield* refusalOf(["worker1", "worker"])).message, "no node of the simulation is named worker")
      assert.match((yield* refusalOf([])).message, /Expected at least one node.*"group"/s)
      assert.deepStrictEqual(sim.running(), nodes)
    }))
})

it.simulation("a crashed node restarts when its disk works again", {
  nodes: 1,
  layer: Layer.effectDiscard(KeyValueStore.use((store) => store.set("key", "value")))
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.inject([Fault.disk("n0", { for: "5 seconds" }), Fault.crash("n0", { for: "1 second" })])
    yield* sim.advance("7 seconds")
    assert.deepStrictEqual(sim.running(), ["n0"])
  }))

it.simulation(
  "a call of the store takes effect before its late answer arrives",
  { nodes: 2, layer: SimulatedOrders },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.inject(Fault.storeOutage({ mode: "late", by: "3 seconds", group: ["n0"], for: "1 second" }))
      const write = yield* sim.on(
        "n0",
        Effect.forkScoped(Orders.use(({ add }) => add))
      )
      yield* sim.advance("100 millis")
      assert.strictEqual(yield* sim.on("n1", Orders.use(({ count }) => count)), 1)
      yield* sim.advance("2800 millis")
      assert.isUndefined(write.pollUnsafe())
      yield* sim.advance("200 millis")
      assert.strictEqual(write.pollUnsafe()?._tag, "Success")
      const error = yield* Effect.flip(sim.inject(Fault.storeOutage({ by: "1 second" })))
      assert.strictEqual(error.reason._tag, "InvalidFault")
    })
)

describe("a search", () => {
  it("shrinks, prints and replays the operation that breaks an invariant", () => {
    const small = Invariant.always(
      "at most three nodes run",
      (sim) => sim.running().length > 3 ? Effect.fail("too many") : Effect.void
    )
    const options = { nodes: 2, invariants: [small] }
    const found = Simulation.explore({
      ...options,
      faults: { kinds: ["ClockJump"], operations: ["BlueGreen", "FullRestart"], within: "10 seconds" }
    })
    assert(found._tag === "Failed")
    assert.deepStrictEqual(found.faults, [Operation.blueGreen({ at: "5 seconds" })])
    assert.include(Simulation.format(found), "at 5 s  blue/green deploy")
    assert.include(Timeline.svg(found.timeline), "blue/green deploy")
    assert.strictEqual(Simulation.replay(options, found.replay)._tag, "Failure")
  })

  /** Returns the simplest schedule with a property, after a round trip through its replay token. */
  const simplest = Effect.fnUntraced(function*(has: (schedule: Fault.Schedule) => boolean) {
    const schedules = Fault.arbitraryUnsafe(["n0", "n1"], { operations: Operation.kinds, minFaults: 0 })
    // The tests pin the result of this seed. With another one, a time can shrink to 90.1 s instead of 91 s.
    const options = { seed: 1, runs: 500, size: 100, maxShrinks: 1000 }
    const result = yield* Arbitrary.checkEffect(schedules, (schedule) => !has(schedule), options)
    assert(result._tag === "Falsified")
    return (yield* Simulation.parseReplay(Simulation.formatReplay({ seed: 0, faults: result.shrunkInput }))).faults
  })

  it.effect("draws and shrinks a scale-up with old disks that have missed a late restart", () =>
    Effect.gen(function*() {
      const faults = yield* simplest((schedule) =>
        schedule.some(({ _tag, at }) => _tag === "FullRestart" && at > 90_000)
      )
      assert.deepStrictEqual(faults.map(Fault.format), [
        "scaling to 1 node",
        "full restart",
        "scaling to 2 nodes with old disks"
      ])
      assert.strictEqual(Fault.endOf(faults), 91_000)
    }))

  const difficulties: ReadonlyArray<readonly [string, (fault: Fault.Fault) => boolean]> = [
    [
      "blue/green deploy; the new nodes are cut off for 20 s",
      (fault) => fault._tag === "BlueGreen" && (fault.cutOff?.for ?? 0) >= 20_000
    ],
    [
      "rolling deploy with the same names; the new nodes need 10 s to start",
      (fault) => fault._tag === "RollingDeploy" && (fault.startup ?? 0) > 5000
    ],
    ["rolling deploy with new names and a surge of", (fault) => fault._tag === "RollingDeploy" && fault.surge === 2],
    ["1.1 s late for 1 s", (fault) => fault._tag === "StoreOutage" && (fault.by ?? 0) > 1000]
  ]
  it.effect.each(difficulties)("draws and shrinks: %s", ([text, matches]) =>
    Effect.gen(function*() {
      const faults = yield* simplest((schedule) => schedule.some(matches))
      assert.include(Fault.format(faults.find(matches)!), text)
      assert.strictEqual(faults.find(matches)!.at, 5000)
    }))

  it.effect("draws all operations, long faults and single missing links", () =>
    Effect.gen(function*() {
      const schedules = Fault.arbitraryUnsafe([..."abcdefgh"], { operations: Operation.kinds })
      const drawn = (yield* Arbitrary.sampleEffect(schedules, { count: 300, seed: varySeed(1), size: 100 })).flat()
      assert.includeMembers(drawn.map(({ _tag }) => _tag), [...Operation.kinds])
      const partitions = drawn.filter((fault) => fault._tag === "Partition")
      const share = (part: ReadonlyArray<unknown>) => part.length / partitions.length
      assert.closeTo(share(partitions.filter((fault) => durationOf(fault) > 60_000)), 0.25, 0.1)
      assert.isAbove(share(partitions.filter(({ from, group }) => group.length === 1 && from?.length === 1)), 0.4)
    }))
})

const slowStartAndStop = Layer.effectDiscard(Effect.gen(function*() {
  yield* Effect.addFinalizer(() => Effect.sleep("5 minutes"))
  yield* Effect.sleep("5 seconds")
}))

it("a deploy does not wait for the finalizers of a process that was killed in its start", () => {
  Simulation.runSync({ nodes: 1, layer: slowStartAndStop }, (sim) => Effect.gen(function*() {
    // The deploy kills the old process after 30 s, and then starts the new one.
    yield* sim.inject(Fault.kill("n0", { at: "32 seconds" }))
    yield* sim.perform(Operation.rollingDeploy({ names: "same" }))
    assert.strictEqual(sim.startCountOf("n0"), 3)
    assert.isBelow(sim.now(), 60_000)
  }))
})

it.each(
  [
    ["a rolling deploy", Operation.rollingDeploy],
    ["a blue/green deploy", Operation.blueGreen],
    ["a full restart", Operation.fullRestart],
    ["scaling", (options: Pick<Operation.DeployOptions, "gracePeriod">) => Operation.scale(1, options)]
  ] as const
)("%s kills a process only after its grace period", (_, operationOf) => {
  const drain = Layer.effectDiscard(Effect.addFinalizer(() => Effect.sleep("40 seconds")))
  const secondsOfStop = (gracePeriod?: "5 seconds" | "1 minute"): number =>
    Simulation.runSync(
      { nodes: 2, layer: ({ name }) => name === "n1" ? drain : Layer.empty },
      (sim) =>
        Effect.gen(function*() {
          const start = sim.now()
          yield* sim.perform(operationOf({ gracePeriod }))
          return (sim.now() - start) / 1000
        })
    )
  assert.closeTo(secondsOfStop("5 seconds"), 5, 4)
  assert.closeTo(secondsOfStop(), 30, 4)
  assert.closeTo(secondsOfStop("1 minute"), 40, 4)
  assert.include(Fault.format(operationOf({ gracePeriod: "1 minute" })), "the grace period is 60 s")
})
