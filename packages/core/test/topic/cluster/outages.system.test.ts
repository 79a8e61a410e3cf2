import { ClusterBus, Heartbeat, Swim } from "@effect-gossip/core"
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect } from "effect"
import { agree, Feed, listen, publish, type Sim } from "./helpers.ts"

type Step = Effect.Effect<unknown, Simulation.SimulationError>

const options = { nodes: 4, layer: Feed.layer }

/** New nodes can join on either side of a partition. */
const withSeeds = { ...options, gossip: { seeds: ["n3", "n0", "n1"] } }

/** Subscribes at n3, and lets n0 publish one message during a fault. */
const publishDuring = Effect.fnUntraced(function*(sim: Sim, fault: Fault.Fault) {
  yield* agree(sim)
  const heard = yield* listen(sim, "n3")
  yield* sim.advance("2 seconds")
  yield* sim.inject(fault)
  yield* sim.advance(100)
  yield* publish(sim, "n0")
  return heard
})

/** Replaces a node with one that has a new name, as a rolling deploy does. */
const replace = (sim: Sim, name: string, end = sim.stop) =>
  Effect.gen(function*() {
    yield* sim.join(`${name}-new`)
    yield* sim.advance("3 seconds")
    yield* end(name)
    yield* sim.advance("3 seconds")
  })

describe("after an outage that is longer than the retention, a subscriber gets a gap", () => {
  /** Ends all faults, and checks that a gap follows. An earlier gap would let the subscriber read a stale state. */
  const healAndExpectGap = Effect.fnUntraced(function*(sim: Sim, heard: { gaps: number }, next: Step = Effect.void) {
    const before = heard.gaps
    yield* sim.heal
    yield* next
    yield* sim.advance("1 minute")
    assert.isAbove(heard.gaps, before)
  })

  for (const [name, protocol] of Object.entries({ Swim, Heartbeat, ClusterBus })) {
    for (const cutOff of [["n3"], ["n2", "n3"]]) {
      it.simulation(
        `if the publisher has ended, with ${name} and ${cutOff.join(" and ")} cut off`,
        { ...options, nodes: 5, parts: protocol.layer() },
        (sim) =>
          Effect.gen(function*() {
            const heard = yield* publishDuring(sim, Fault.partition(cutOff))
            yield* sim.advance("30 seconds")
            yield* sim.stop("n0")
            yield* sim.advance("32 seconds")
            yield* healAndExpectGap(sim, heard)
          })
      )
    }
  }

  for (const cutOff of ["n3", "n0"]) {
    it.simulation(
      `if ${cutOff} was cut off, and the link to the publisher stays down`,
      options,
      (sim) =>
        Effect.gen(function*() {
          const heard = yield* publishDuring(sim, Fault.partition([cutOff]))
          yield* sim.advance("90 seconds")
          yield* healAndExpectGap(sim, heard, Effect.asVoid(sim.partition(["n0"], ["n3"])))
        })
    )
  }

  it.simulation(
    "if all other nodes have new names",
    withSeeds,
    (sim) =>
      Effect.gen(function*() {
        const heard = yield* publishDuring(sim, Fault.partition(["n3"]))
        for (const name of ["n0", "n1", "n2"]) yield* replace(sim, name)
        yield* sim.advance("70 seconds")
        yield* healAndExpectGap(sim, heard)
      })
  )

  it.simulation(
    "if a new node has joined on its own side of the partition",
    withSeeds,
    (sim) =>
      Effect.gen(function*() {
        const heard = yield* publishDuring(sim, Fault.partition(["n0", "n1"]))
        yield* sim.advance("20 seconds")
        yield* sim.join("new")
        yield* sim.stop("n0")
        yield* sim.advance("70 seconds")
        assert.include((yield* sim.knownMembers("n3")).map(({ id }) => id), "new")
        yield* healAndExpectGap(sim, heard)
      })
  )

  it.simulation(
    "if an unrelated node crashes just before a split, and restarts",
    { ...options, nodes: 12, seed: 3 },
    (sim) =>
      Effect.gen(function*() {
        yield* agree(sim)
        const others = sim.running().filter((name) => !["n2", "n4", "n6"].includes(name))
        const heard = yield* Effect.forEach(others, (name) => listen(sim, name))
        yield* sim.advance("10 seconds")
        yield* sim.crash("n2")
        yield* sim.advance("5 seconds")
        yield* sim.partition(["n4", "n6"])
        yield* sim.advance("20 seconds")
        yield* sim.start("n2")
        yield* sim.advance("45 seconds")
        for (const { gaps } of heard) assert.isAbove(gaps, 0)
      })
  )

  it.simulation(
    "as soon as the retention has passed, if Heartbeat needs over 30 s to notice a split",
    { ...options, parts: Heartbeat.layer({ phiThreshold: 10 }) },
    (sim) =>
      Effect.gen(function*() {
        const heard = yield* publishDuring(sim, Fault.partition(["n2", "n3"]))
        yield* sim.advance("60 seconds")
        assert.strictEqual(heard.gaps, 1)
      })
  )

  for (const nodes of [4, 5]) {
    it.simulation(
      `if a missing link has made ClusterBus suspect the publisher long before a split of ${nodes} nodes`,
      { ...options, nodes, parts: ClusterBus.layer() },
      (sim) =>
        Effect.gen(function*() {
          const heard = yield* publishDuring(sim, Fault.partition(["n0"], ["n3"]))
          yield* sim.advance("40 seconds")
          yield* sim.partition(["n0", "n1"])
          yield* publish(sim, "n0")
          yield* sim.stop("n0")
          yield* sim.advance("70 seconds")
          yield* healAndExpectGap(sim, heard)
        })
    )
  }

  it.simulation("if a split begins while its process is paused", options, (sim) =>
    Effect.gen(function*() {
      const heard = yield* publishDuring(sim, Fault.pause("n3", { for: "40 seconds" }))
      yield* sim.advance("3 seconds")
      yield* sim.partition(["n2", "n3"])
      yield* sim.advance("62 seconds")
      assert.strictEqual(heard.gaps, 1)
    }))

  it.simulation("if its process was paused right after its join", options, (sim) =>
    Effect.gen(function*() {
      const heard = yield* listen(sim, "n3")
      yield* sim.advance(500)
      yield* sim.inject(Fault.pause("n3", { for: "70 seconds" }))
      yield* sim.advance(75_000)
      assert.isAbove(heard.gaps, 0)
    }))

  it.simulation("if its process was paused", options, (sim) =>
    Effect.gen(function*() {
      const heard = yield* publishDuring(sim, Fault.pause("n3", { for: "100 seconds" }))
      yield* sim.advance("20 seconds")
      yield* publish(sim, "n1")
      yield* sim.stop("n1")
      yield* sim.advance("2 minutes")
      assert.isAbove(heard.gaps, 0)
    }))

  it.simulation(
    "if its machine was suspended, so that only the wall clock has advanced",
    options,
    (sim) =>
      Effect.gen(function*() {
        const heard = yield* publishDuring(sim, Fault.clockJump("n3", "10 minutes"))
        yield* sim.advance("3 seconds")
        assert.strictEqual(heard.gaps, 1)
      })
  )

  for (const cutOff of [["n3"], ["n2", "n3"]]) {
    it.simulation(
      `once, if a partition of ${cutOff.join(" and ")} never heals`,
      options,
      (sim) =>
        Effect.gen(function*() {
          const heard = yield* publishDuring(sim, Fault.partition(cutOff))
          yield* sim.advance("10 minutes")
          assert.strictEqual(heard.gaps, 1)
        })
    )
  }
})

it.simulation(
  "a node that stops during a short outage hands off its messages afterwards",
  options,
  (sim) =>
    Effect.gen(function*() {
      const heard = yield* publishDuring(sim, Fault.partition(["n0"], { for: "17 seconds" }))
      yield* sim.stop("n0")
      yield* sim.advance("10 seconds")
      assert.deepInclude(heard, { messages: 1, gaps: 0 })
    })
)

describe("a subscriber gets no gap", () => {
  const expectNoGap = (title: string, nodes: number, scenario: (sim: Sim) => Step) =>
    it.simulation(title, { nodes, layer: Feed.layer }, (sim) =>
      Effect.gen(function*() {
        yield* agree(sim)
        const heard = yield* listen(sim, "n0")
        yield* Effect.forEach(sim.running(), (name) => publish(sim, name))
        yield* sim.advance("1 second")
        yield* scenario(sim)
        yield* sim.advance("90 seconds")
        yield* sim.join("later")
        yield* sim.advance("10 seconds")
        assert.deepInclude(heard, { messages: nodes, gaps: 0 })
      }))

  const others = ["n1", "n2", "n3"]

  expectNoGap("if it has always been alone", 1, (sim) => sim.inject(Fault.pause("n0", { for: "80 seconds" })))
  expectNoGap("if the only other node has left", 2, (sim) => sim.stop("n1"))
  expectNoGap("in a rolling deploy", 4, (sim) => Effect.forEach(others, (name) => replace(sim, name)))
  expectNoGap("in a deploy that kills", 4, (sim) => Effect.forEach(others, (name) => replace(sim, name, sim.kill)))
  expectNoGap("if one of three nodes crashes", 3, (sim) => sim.crash("n1"))
  expectNoGap(
    "if a crashed node returns after minutes",
    3,
    (sim) => Effect.gen(function*() {
      yield* sim.crash("n1")
      yield* sim.advance("2 minutes")
      yield* sim.start("n1")
    })
  )
  expectNoGap(
    "if two nodes crash at different times",
    4,
    (sim) => Effect.gen(function*() {
      yield* sim.crash("n1")
      yield* sim.advance("30 seconds")
      yield* sim.crash("n2")
    })
  )
  expectNoGap("after a partition of 30 s", 4, (sim) => sim.inject(Fault.partition(["n0"], { for: "30 seconds" })))
  expectNoGap("after a pause of 50 s", 4, (sim) => sim.inject(Fault.pause("n0", { for: "50 seconds" })))
})
