/** The mistakes that a user can make in the function of an update. Many do not compile, but `node main.ts` checks no types. */
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { type Any, GCounter, LWWRegister, MVRegister, ORMap, ORSet, PNCounter, sequence } from "../../src/crdt/Crdt.ts"
import * as ReplicatedCrdt from "../../src/replication/ReplicatedCrdt.ts"

type Unchecked = any
type Write = (state: Unchecked, writer: Unchecked, number: number) => Unchecked
type Mutator = (state: Unchecked, writer: Unchecked) => Unchecked

const unwrap = (result: Unchecked): Unchecked => Result.getOrThrow(result)
const stranger = { node: "x", incarnation: 1, time: { millis: 1, counter: 0 } }

const Numbers = ORSet(Schema.Int)
const Last = LWWRegister(Schema.Int)
const Many = MVRegister(Schema.Int)
const Tally = ORMap({ key: Schema.Int, value: PNCounter })
const vote: Write = (state, writer, key) => Tally.update(state, key, (count) => PNCounter.increment(count, writer))

/** Registers a test that runs on one node with an empty CRDT of this type. */
const withCrdt = (
  title: string,
  crdt: Any,
  test: (shared: ReplicatedCrdt.ReplicatedCrdt<Any>) => Effect.Effect<void, Error>
) => {
  class Shared extends ReplicatedCrdt.Service<Shared>()("test/Shared", { crdt }) {}
  it.simulation(title, { nodes: 1, layer: Shared.layer }, (sim) => sim.on("n0", Shared.use(test)))
}

/** Checks that an update fails with a message that matches `remedy`, and changes nothing. */
const assertRefused = Effect.fnUntraced(
  function*(shared: ReplicatedCrdt.ReplicatedCrdt<Any>, mutator: Mutator, remedy: RegExp, label?: string) {
    const before = yield* shared.state
    const result = yield* Effect.result(shared.update(mutator))
    assert(Result.isFailure(result), `the update has accepted ${label ?? mutator}`)
    assert.strictEqual(result.failure.reason._tag, "UpdateFailed", label)
    assert.match(result.failure.message, remedy, label)
    assert.strictEqual(yield* shared.state, before, label)
  }
)

withCrdt("refuses a chain of operations, and keeps the other elements", Numbers, (shared) =>
  Effect.gen(function*() {
    for (const number of [1, 2, 3]) yield* shared.update((state, writer) => Numbers.add(state, writer, number))
    const chain: Mutator = (state, writer) => Numbers.add(unwrap(Numbers.remove(state, 1)), writer, 4)
    yield* assertRefused(shared, chain, /Crdt\.sequence/)
    assert.deepStrictEqual(yield* shared.value, [1, 2, 3])
  }))

/** Each type, its write, and the write of a similar type. */
const types: ReadonlyArray<readonly [Any, Write, Write]> = [
  [GCounter, GCounter.increment, Many.set],
  [PNCounter, PNCounter.increment, GCounter.increment],
  [Numbers, Numbers.add, vote],
  [Last, Last.set, Many.set],
  [Many, Many.set, GCounter.increment],
  [Tally, vote, Numbers.add]
]

for (const [type, write, foreignWrite] of types) {
  const otherState = unwrap(write(type.empty, stranger, 99))
  const mistakes = (olderState: Unchecked, olderDelta: Unchecked): Record<string, Mutator> => ({
    "a chain": (state, writer) => write(write(state, writer, 7), writer, 8),
    "an unwrapped chain": (state, writer) => write(unwrap(write(state, writer, 7)), writer, 8),
    "a write after clear": (state, writer) => write(type.clear(state), writer, 7),
    "two merged writes": (state, writer) =>
      type.merge(unwrap(write(state, writer, 8)), unwrap(write(state, writer, 7))),
    "a merge with the state": (state, writer) => type.merge(state, unwrap(write(state, writer, 7))),
    "a merge that adds nothing": (state) => type.merge(state, olderState),
    "a sequence that ignores its states": (state, writer) =>
      sequence(type, state, [8, 7].map((number) => () => write(state, writer, number))),
    "a write to the empty state": (_, writer) => write(type.empty, writer, 7),
    "a write to an older state": (_, writer) => write(olderState, writer, 7),
    "a write to another state": (_, writer) => write(otherState, writer, 7),
    "the delta of an earlier update": () => olderDelta,
    "the empty state": () => type.empty,
    "another state": () => otherState,
    "a copy of the state": (state) => ({ ...state, count: 7 }),
    "an operation of another type": (state, writer) => foreignWrite(state, writer, 7),
    "an invented writer": (state) => write(state, stranger, 7),
    "a writer with another incarnation": (state, writer) => write(state, { ...writer, incarnation: 1 }, 7),
    "no writer": (state) => write(state, undefined, 7),
    "exchanged arguments": (state, writer) => write(writer, state, 7),
    "no result": () => undefined,
    "a value": () => 7,
    "a promise": (state, writer) => Promise.resolve(write(state, writer, 7))
  })

  const Outer = ORMap({ key: Schema.String, value: type })
  const nested = (mutator: Mutator): Mutator => (state, writer) =>
    Outer.update(state, "key", (child) => mutator(child, writer))

  for (const [crdt, place] of [[type, (mutator: Mutator) => mutator], [Outer, nested]] as const) {
    withCrdt(`refuses each mistaken update of ${crdt.name}, with a remedy`, crdt, (shared) =>
      Effect.gen(function*() {
        const calls: Array<{ state: unknown; delta: unknown }> = []
        for (const number of [1, 2, 3]) {
          yield* shared.update(place((state, writer) => {
            const delta = write(state, writer, number)
            calls.push({ state, delta })
            return delta
          }))
        }
        for (const [label, mistake] of Object.entries(mistakes(calls[1]!.state, calls[1]!.delta))) {
          yield* assertRefused(shared, place(mistake), /Apply one operation|Pass (it )?the writer/, label)
        }
      }))
  }
}

withCrdt(
  "refuses a remove that gets a writer",
  Numbers,
  (shared) => assertRefused(shared, (state, writer) => (Numbers.remove as Write)(state, writer, 1), /no writer/)
)

withCrdt(
  "refuses an add of two elements, instead of dropping the second",
  Numbers,
  (shared) =>
    assertRefused(shared, (state, writer) => (Numbers.add as Unchecked)(state, writer, 1, 2), /Crdt\.sequence/)
)

withCrdt(
  "refuses an operation whose element the schema of the state rejects",
  Numbers,
  (shared) => assertRefused(shared, (state, writer) => ORSet(Schema.String).add(state, writer, "ann"), /cannot read/)
)

describe("accepts", () => {
  withCrdt("an operation of an equal definition", Numbers, (shared) =>
    Effect.gen(function*() {
      yield* shared.update((state, writer) => ORSet(Schema.Int).add(state, writer, 7))
      assert.deepStrictEqual(yield* shared.value, [7])
    }))

  withCrdt(
    "a function that tries an operation, and then returns its state",
    GCounter,
    (shared) =>
      Effect.gen(function*() {
        const countToOne: Mutator = (state, writer) =>
          Result.map(
            GCounter.increment(state, writer),
            (delta) => GCounter.value(GCounter.merge(state, delta)) > 1 ? state : delta
          )
        assert.isTrue(Option.isSome(yield* shared.update(countToOne)))
        assert.isTrue(Option.isNone(yield* shared.update(countToOne)))
        assert.strictEqual(yield* shared.value, 1)
      })
  )
})

for (
  const [crdt, write] of [[GCounter, GCounter.increment], [PNCounter, PNCounter.increment], [Tally, vote]] as const
) {
  withCrdt(`refuses to clear ${crdt.name}, and advises a key for each round`, crdt, (shared) =>
    Effect.gen(function*() {
      yield* shared.update((state, writer) => write(state, writer, 10_000))
      yield* assertRefused(shared, crdt.clear, /each day or round under its own key/)
    }))
}
