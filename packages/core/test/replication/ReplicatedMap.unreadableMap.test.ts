import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import { Status } from "../../src/node/Status.ts"
import * as ReplicaStore from "../../src/replication/ReplicaStore.ts"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"

let decodings = 0
const Counted = Schema.Int.check(Schema.makeFilter(() => ++decodings > 0))

class Old extends ReplicatedMap.Service<Old>()("test/Prices", {
  key: Schema.Int,
  value: Schema.Struct({ cents: Schema.Int, currency: Schema.optionalKey(Schema.String) })
}) {}
class New extends ReplicatedMap.Service<New>()("test/Prices", {
  key: Schema.Int.check(Schema.isGreaterThanOrEqualTo(0)),
  value: Schema.Struct({ cents: Counted, currency: Schema.String })
}) {}

const unreadable = { cents: 1 }
const readable = { cents: 1, currency: "EUR" }
const many = (count: number, value: typeof Old.valueSchema.Type) =>
  Array.from({ length: count }, (_, key) => [key, value] as const)

const reported = ["Error UnreadableData test/Prices"]

/** Returns the problems of a node, after the time that the writes need to reach it. */
const problemsAt = Effect.fnUntraced(function*<R>(sim: Simulation.Simulation<R>, name: string) {
  yield* sim.advance("2 seconds")
  const { notReady, problems } = yield* sim.on(name, Status.use((status) => status.get))
  assert.isEmpty(notReady)
  return problems.map(({ about, kind, severity }) => `${severity} ${kind} ${about}`)
})

/** Writes `entries` with the old release at n0, and then opens the map with the new release at n1. Returns the log. */
const deploy = (
  entries: ReturnType<typeof many>,
  test: (older: Old["Service"], problems: Effect.Effect<Array<string>>) => Effect.fn.Return<void, Error>
): Array<string> => {
  const { exit, timeline } = Simulation.record(
    { nodes: 2, layer: Layer.empty },
    Effect.fnUntraced(function*(sim) {
      yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
      const older = Context.get(yield* sim.on("n0", Layer.build(Old.layer)), Old)
      yield* older.setAll(entries)
      decodings = 0
      yield* sim.on("n1", Layer.build(New.layer))
      yield* Effect.gen(() => test(older, Effect.orDie(problemsAt(sim, "n1"))))
    })
  )
  Effect.runSync(exit)
  return timeline.events.flatMap((event) => event._tag === "Logged" ? [event.text] : [])
}

describe("a map of which a node can read no entry", () => {
  it("is reported without a read for as long as that lasts, and the log names the field once", () => {
    const log = deploy(many(3, unreadable), function*(older, problems) {
      for (let round = 0; round < 40; round++) assert.deepStrictEqual(yield* problems, reported)
      yield* older.set(9, unreadable)
      assert.deepStrictEqual(yield* problems, reported)
    })
    assert.lengthOf(log.filter((line) => /test\/Prices can read none.*currency/s.test(line)), 1)
  })

  it("is reported when the entries arrive later, until they are deleted or expire", () => {
    deploy([], function*(older, problems) {
      assert.isEmpty(yield* problems)
      yield* older.set(1, unreadable)
      assert.deepStrictEqual(yield* problems, reported)
      yield* older.delete(1)
      assert.isEmpty(yield* problems)
      yield* older.set(2, unreadable, { timeToLive: "3 seconds" })
      assert.deepStrictEqual(yield* problems, reported)
      assert.isEmpty(yield* problems)
    })
  })

  it("is reported whenever the last readable entry is replaced or deleted", () => {
    deploy([...many(600, unreadable), [600, readable]], function*(older, problems) {
      assert.isEmpty(yield* problems)
      yield* older.set(600, unreadable)
      assert.deepStrictEqual(yield* problems, reported)
      yield* older.setAll([[5, readable], [7, readable]])
      assert.isEmpty(yield* problems)
      yield* older.delete(5)
      assert.isEmpty(yield* problems)
      yield* older.delete(7)
      assert.deepStrictEqual(yield* problems, reported)
    })
  })

  it("is reported if the schema rejects the keys", () => {
    deploy([[-1, readable]], function*(_, problems) {
      assert.deepStrictEqual(yield* problems, reported)
    })
  })

  it.each([
    { value: unreadable, expected: 602 },
    { value: readable, expected: 1 }
  ])("is not scanned again after a write or for the status: $value", ({ expected, value }) => {
    deploy(many(600, value), function*(older, problems) {
      for (const key of [600, 601]) {
        yield* problems
        yield* older.set(key, value)
      }
      yield* problems
      assert.strictEqual(decodings, expected)
    })
  })

  it("is reported if the entries come from the disk, until the map closes", () => {
    Simulation.runSync(
      { nodes: 1, layer: Layer.empty, parts: ReplicaStore.layerKeyValueStore() },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", Effect.provide(Old.use((older) => older.set(1, unreadable)), Old.layer))
        const scope = yield* Scope.make()
        yield* sim.on("n0", Layer.buildWithScope(New.layer, scope))
        assert.deepStrictEqual(yield* problemsAt(sim, "n0"), reported)
        yield* Scope.use(Effect.void, scope)
        assert.isEmpty(yield* problemsAt(sim, "n0"))
      })
    )
  })
})
