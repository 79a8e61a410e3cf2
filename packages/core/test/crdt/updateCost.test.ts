import { Crdt, ReplicaStore, ReplicatedCrdt } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Result, Schema } from "effect"
import { hasFewerDots } from "../../src/crdt/causalContext.ts"
import type { DotStore } from "../../src/crdt/internal/dotStore.ts"

/** Returns a counter that records each call of a function of its store. */
const watchedCounter = (calls: Array<string>): Crdt.GCounter => {
  const store = new Proxy(Crdt.GCounter.kind.store, {
    get: (target, name: keyof DotStore<unknown>) => {
      calls.push(name)
      return target[name]
    }
  })
  return { ...Crdt.GCounter, kind: { ...Crdt.GCounter.kind, store } }
}

/** Returns the calls for ten increments in a nested map, at their writer and at a receiver. */
const callsOfUpdates = (keys: number, room: number): ReadonlyArray<string> => {
  const calls: Array<string> = []
  const Inner = Crdt.ORMap({ key: Schema.Int, value: watchedCounter(calls) })
  const Outer = Crdt.ORMap({ key: Schema.String, value: Inner })
  const increment = (state: typeof Outer.empty, writer: Crdt.Replica, key: number) =>
    Outer.update(state, "all", (inner) => Inner.update(inner, key, (count) => Crdt.GCounter.increment(count, writer)))
  const fill = (state: typeof Outer.empty, writer: Crdt.Replica) =>
    Crdt.sequence(Outer, state, Array.from({ length: keys }, (_, key) => (state) => increment(state, writer, key)))
  const filled = Result.getOrThrow(fill(Outer.empty, { node: "n0", incarnation: 2 ** 40 }))
  const maxValueSize = Schema.encodeSync(Outer.schema)(filled).length + room
  class Votes extends ReplicatedCrdt.Service<Votes>()("Votes", { crdt: Outer, maxValueSize }) {}

  return Simulation.runSync(
    { nodes: 2, layer: Votes.layer, parts: () => ReplicaStore.layerMemory },
    Effect.fnUntraced(function*(sim) {
      const vote = sim.on("n0", Votes.use((votes) => votes.update((state, writer) => increment(state, writer, 7))))
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      yield* sim.on("n0", Votes.use((votes) => votes.update(fill)))
      yield* sim.advance("3 seconds")
      // Some turns include a comparison of anti-entropy, which encodes the whole state.
      let fewest: ReadonlyArray<string> | undefined
      for (let turn = 0; turn < 4; turn++) {
        calls.length = 0
        yield* Effect.replicateEffect(vote, 10)
        yield* sim.advance("100 millis")
        if (calls.length < (fewest?.length ?? Infinity)) fewest = [...calls]
      }
      const value = yield* sim.on("n1", Votes.use((votes) => votes.value))
      assert.deepStrictEqual(value[0]![1][7], [7, 41])
      return fewest!
    })
  )
}

it.each([["far from", 10_000], ["near", 20]])("an update visits only the changed keys, %s maxValueSize", (_, room) => {
  const calls = callsOfUpdates(500, room)
  assert.isBelow(calls.length, 500)
  assert.strictEqual(calls.filter((name) => name === "join").length, 10 * 2, "each node merges a delta once")
})

/** Returns how many runs of dots the merges of a sequence pass over, if the sequence removes every other element. */
const runsOfRemoves = (removes: number): number => {
  const Numbers = Crdt.ORSet(Schema.Int)
  const writer = { node: "a", incarnation: 1 }
  const adds = Array.from(
    { length: 2 * removes },
    (_, i) => (state: typeof Numbers.empty) => Numbers.add(state, writer, i)
  )
  const full = Result.getOrThrow(Crdt.sequence(Numbers, Numbers.empty, adds))
  let runs = 0
  const merge: typeof Numbers.merge = (a, b) => {
    for (const writes of [...a.context.replicas, ...b.context.replicas]) runs += writes.runs.length / 2
    return Numbers.merge(a, b)
  }
  const steps = Array.from({ length: removes }, (_, i) => (state: typeof Numbers.empty) => Numbers.remove(state, 2 * i))
  const delta = Result.getOrThrow(Crdt.sequence({ ...Numbers, merge }, full, steps))
  assert.sameMembers(
    [...Numbers.value(Numbers.merge(full, delta))],
    Array.from({ length: removes }, (_, i) => 2 * i + 1)
  )
  return runs
}

it("a sequence with ten times the removes does less than twenty times the work", () => {
  assert.isBelow(runsOfRemoves(500) / runsOfRemoves(50), 20)
})

it("the join of a small nested map does not count all dots of a large context", () => {
  let reads = 0
  const runs = new Proxy(Array.from({ length: 2000 }, (_, i) => 1 + 2 * Math.floor(i / 2)), {
    get: (target, name) => {
      reads++
      return Reflect.get(target, name)
    }
  })
  assert.isFalse(hasFewerDots({ replicas: [{ node: "a", incarnation: 1, runs }], retired: [], digest: 0 }, 3))
  assert.isBelow(reads, 20)
})

it("a sequence merges its deltas while it runs, so that a long one needs no memory for each step", () => {
  const { GCounter } = Crdt
  let merges = 0
  let mergesBeforeLastStep = 0
  const merge: typeof GCounter.merge = (a, b) => {
    merges++
    return GCounter.merge(a, b)
  }
  const step = (state: typeof GCounter.empty) => {
    mergesBeforeLastStep = merges
    return GCounter.increment(state, { node: "a", incarnation: 1 })
  }
  const delta = Crdt.sequence({ ...GCounter, merge }, GCounter.empty, Array.from({ length: 1000 }, () => step))
  assert.strictEqual(GCounter.value(Result.getOrThrow(delta)), 1000)
  assert.isBelow(merges - mergesBeforeLastStep, 20)
})
