/** The conformance suite for implementations of `EntityStore`. It uses real time, so that a store can use a server. */
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, References, type Scope } from "effect"
import { type Due, type DueQuery, EntityStore, type Write } from "../../src/EntityStore.ts"

export type Store = EntityStore["Service"]

const hour = 3_600_000
const past = 1
const future = Number.MAX_SAFE_INTEGER
const together = { concurrency: "unbounded" } as const

/** Each build acts as a new process. */
export const open = <E, R>(layer: Layer.Layer<EntityStore, E, R>) =>
  Layer.build(Layer.fresh(layer)).pipe(
    Effect.map(Context.get(EntityStore)),
    Effect.provideService(References.MinimumLogLevel, "Error")
  )

export const claim = (store: Store, keys: ReadonlyArray<string>, owner = "first", keepFor = hour) =>
  Effect.map(
    store.claim(keys.map((key) => ({ key, type: key.split("/")[0]!, keepFor })), owner),
    (rows) => rows.toSorted((a, b) => a.key < b.key ? -1 : 1)
  )

export const writeOf = (key: string, fields?: Partial<Write>): Write => ({
  key,
  owner: "first",
  version: 1,
  value: "state",
  calls: "calls",
  isEmpty: false,
  expires: future,
  shard: "default:1",
  wake: null,
  events: [],
  trim: 0,
  trimmed: 0,
  receipts: [],
  ...fields
})

/** Claims the rows, and writes them. */
export const put = (store: Store, ...writes: ReadonlyArray<Write>) =>
  Effect.andThen(claim(store, writes.map(({ key }) => key), "first", 0), store.write(writes))

export const eventsAt = (...positions: ReadonlyArray<number>) =>
  positions.map((position) => ({ position, value: `event ${position}` }))

export const history = (store: Store, key: string) => store.events({ key, after: 0, limit: 100 })

export const receipt = { id: "order", value: "reply", expires: future }

export const allDue: DueQuery = { types: ["A"], shards: undefined, until: future, after: undefined, limit: 100 }

const keysUpTo = (count: number) => Array.from({ length: count }, (_, index) => `A/${index}`).toSorted()

const cases: Record<string, (a: Store, b: Store) => Generator<Effect.Effect<unknown, Error>, void, never>> = {
  *"a claim creates an empty row, and tells the time"(a) {
    const before = Date.now()
    const { now, ...row } = (yield* claim(a, ["A/1"]))[0]!
    assert.deepStrictEqual(row, { key: "A/1", version: 0, value: null, calls: null })
    assert.isTrue(Number.isInteger(now) && now >= before - 1 && now <= Date.now() + 1)
    assert.deepStrictEqual(yield* a.inspect("A/1"), { version: 0, size: 0, wake: null, isEmpty: true })
  },

  *"a claim returns the last write of another process"(a, b) {
    yield* put(a, writeOf("A/1", { version: future }))
    const rows = yield* claim(b, ["A/1", "A/2"], "second")
    assert.deepStrictEqual(rows.map(({ calls, value, version }) => [version, value, calls]), [
      [future, "state", "calls"],
      [0, null, null]
    ])
  },

  *"a write of a former owner changes nothing, and does not affect the rest of its batch"(a, b) {
    yield* put(a, writeOf("A/1", { events: eventsAt(1) }), writeOf("A/2"))
    yield* claim(b, ["A/1"], "second")
    const change = { version: 2, wake: 5, events: eventsAt(2), trim: 1, receipts: [receipt] }
    assert.deepStrictEqual(yield* a.write([writeOf("A/1", change), writeOf("A/2", change)]), ["A/2"])
    assert.deepStrictEqual(yield* b.inspect("A/1"), { version: 1, size: 5, wake: null, isEmpty: false })
    assert.deepStrictEqual([yield* history(b, "A/1"), yield* history(b, "A/2")], [eventsAt(1), eventsAt(2)])
    const found = yield* b.receipts([{ key: "A/1", id: "order" }, { key: "A/2", id: "order" }])
    assert.deepStrictEqual(found, [{ key: "A/2", id: "order", value: "reply" }])
  },

  *"a repeated write is applied again, but an older one is refused"(a) {
    const write = writeOf("A/1", { version: 5, events: eventsAt(1), receipts: [receipt] })
    yield* put(a, write)
    assert.deepStrictEqual(yield* a.write([write]), ["A/1"])
    assert.isEmpty(yield* a.write([writeOf("A/1", { version: 4 })]))
    assert.deepStrictEqual(yield* history(a, "A/1"), eventsAt(1))
  },

  *"a write creates no row"(a) {
    assert.isEmpty(yield* a.write([writeOf("A/1", { events: eventsAt(1) })]))
    assert.isUndefined(yield* a.inspect("A/1"))
    assert.isEmpty(yield* history(a, "A/1"))
  },

  *"texts return unchanged"(a) {
    const texts = ["", "007", "1e3", "null", `{"a": "\\u0000"}`, `'"$1?;--\\\n\u0001ä😀 `, "ä".repeat(100_000)]
    for (const value of texts) {
      const [key, id] = [`A/${value.slice(0, 511)}`, value.slice(0, 512)]
      const events = [{ position: 1, value }]
      yield* put(a, writeOf(key, { value, calls: value, events, receipts: [{ id, value, expires: future }] }))
      assert.include((yield* claim(a, [key]))[0]!, { key, value, calls: value })
      assert.deepStrictEqual(yield* history(a, key), events)
      assert.deepStrictEqual(yield* a.receipts([{ key, id }]), [{ key, id, value }])
      assert.strictEqual((yield* a.inspect(key))?.size, Buffer.byteLength(value))
    }
  },

  *"events are read in pages, replaced and trimmed"(a) {
    yield* put(a, writeOf("A/1", { events: eventsAt(10, 9, 2, 1) }), writeOf("A/2", { events: eventsAt(1) }))
    assert.deepStrictEqual(yield* a.events({ key: "A/1", after: 1, limit: 2 }), eventsAt(2, 9))
    const events = [{ position: 10, value: "other" }]
    yield* a.write([writeOf("A/1", { events, trim: 2 })])
    assert.deepStrictEqual(yield* history(a, "A/1"), [...eventsAt(9), ...events])
    assert.deepStrictEqual(yield* history(a, "A/2"), eventsAt(1))
  },

  *"a page of events ends at its length"(a) {
    yield* put(a, writeOf("A/1", { events: eventsAt(1, 2, 3, 4) }))
    assert.deepStrictEqual(yield* a.events({ key: "A/1", after: 1, limit: 9, maxLength: 8 }), eventsAt(2, 3))
    assert.deepStrictEqual(yield* a.events({ key: "A/1", after: 0, limit: 9, maxLength: 1 }), eventsAt(1))
  },

  *"a write does not look for the events that are already trimmed"(a) {
    yield* put(a, writeOf("A/1", { events: eventsAt(1, 2, 3) }))
    yield* a.write([writeOf("A/1", { trimmed: 1, trim: 2 })])
    assert.deepStrictEqual(yield* history(a, "A/1"), eventsAt(1, 3))
  },

  *"an expired receipt is absent until it is replaced"(a) {
    const query = { key: "A/1", id: "order" }
    yield* put(a, writeOf("A/1", { receipts: [{ ...receipt, value: "old", expires: past }] }))
    assert.isEmpty(yield* a.receipts([query]))
    yield* a.write([writeOf("A/1", { receipts: [receipt] })])
    assert.deepInclude(yield* a.receipts([query, query]), { ...query, value: "reply" })
  },

  *"due selects by time, type and shard"(a) {
    const others = [writeOf("A/later", { wake: 11 }), writeOf("A/none"), writeOf("B/1", { wake: 1 })]
    yield* put(a, writeOf("A/1", { wake: 10 }), writeOf("A/2", { wake: 9, shard: "default:2" }), ...others)
    const query = { ...allDue, until: 10 }
    assert.deepStrictEqual(yield* a.due(query), [{ key: "A/2", wake: 9 }, { key: "A/1", wake: 10 }])
    assert.deepStrictEqual(yield* a.due({ ...query, shards: ["default:1"] }), [{ key: "A/1", wake: 10 }])
    assert.deepStrictEqual(yield* a.due({ ...query, except: ["default:1"] }), [{ key: "A/2", wake: 9 }])
    assert.lengthOf(yield* a.due({ ...query, except: [] }), 2)
    yield* a.write([writeOf("A/1")])
    assert.deepStrictEqual(yield* a.due({ ...query, shards: ["default:1"] }), [])
  },

  *"list returns the rows of one type that are not empty, in pages"(a, b) {
    const keys = ["A/", "A/1", "A/10", "A/2", "A/B", "A/a", "A/a/b", "A/ä"]
    const others = ["A./1", "A0/1", "AB/1", "a/1"].map((key) => writeOf(key))
    const list = (after: string | undefined, limit: number) => b.list({ type: "A", after, limit })
    assert.isEmpty(yield* list(undefined, 1))
    yield* put(a, ...keys.toReversed().map((key) => writeOf(key, { value: key })), ...others)
    yield* put(a, writeOf("A/deleted", { isEmpty: true }))
    yield* claim(a, ["A/claimed"])
    const rows = keys.map((key) => ({ key, value: key }))
    assert.deepStrictEqual(yield* list(undefined, 100), rows)
    assert.deepStrictEqual(yield* list("A/", 3), rows.slice(1, 4))
    assert.deepStrictEqual(yield* list("A/absent", 3), rows.slice(-1))
    assert.isEmpty(yield* list("A/ä", 3))
  },

  *"the pages of due contain each row once"(a) {
    const keys = [...keysUpTo(12), "A/B", "A/a", "A/ä"]
    yield* put(a, ...keys.map((key, index) => writeOf(key, { wake: index % 2 })))
    const rows: Array<Due> = []
    for (let page = 0; page < 5; page++) {
      rows.push(...yield* a.due({ ...allDue, after: rows.at(-1), limit: 4 }))
      assert.lengthOf(rows, Math.min(keys.length, 4 * (page + 1)))
    }
    assert.sameMembers(rows.map(({ key }) => key), keys)
  },

  *"collect deletes an expired empty row with its events, but not its receipts"(a) {
    yield* put(a, writeOf("A/1", { isEmpty: true, expires: past, events: eventsAt(1), receipts: [receipt] }))
    assert.strictEqual(yield* a.collect(10), 1)
    assert.isUndefined(yield* a.inspect("A/1"))
    assert.isEmpty(yield* history(a, "A/1"))
    assert.lengthOf(yield* a.receipts([{ key: "A/1", id: "order" }]), 1)
  },

  *"collect takes only the calls from a row with data, and only once"(a) {
    yield* put(a, writeOf("A/1", { expires: past, wake: 7, events: eventsAt(1) }), writeOf("A/2"))
    assert.deepStrictEqual([yield* a.collect(10), yield* a.collect(10)], [1, 0])
    const rows = yield* claim(a, ["A/1", "A/2"], "second", 0)
    assert.deepStrictEqual(rows.map(({ calls, value }) => [value, calls]), [["state", null], ["state", "calls"]])
    assert.strictEqual(yield* a.collect(10), 0)
    assert.deepStrictEqual([yield* history(a, "A/1"), yield* a.due(allDue)], [eventsAt(1), [{ key: "A/1", wake: 7 }]])
  },

  *"a claim extends the life of an empty row, and never shortens it"(a) {
    yield* claim(a, ["A/1", "A/2"], "first", -hour)
    yield* claim(a, ["A/1"], "second", hour)
    yield* claim(a, ["A/1"], "third", -hour)
    yield* a.collect(10)
    assert.isDefined(yield* a.inspect("A/1"))
    assert.isUndefined(yield* a.inspect("A/2"))
  },

  *"collect keeps its limit for rows and for receipts"(a) {
    const rounds = Effect.replicateEffect(a.collect(2), 4)
    yield* put(a, ...keysUpTo(5).map((key, index) => writeOf(key, { expires: past, isEmpty: index % 2 === 0 })))
    assert.deepStrictEqual(yield* rounds, [2, 2, 1, 0])
    yield* put(a, writeOf("B/1", { receipts: ["a", "b", "c"].map((id) => ({ id, value: "", expires: past })) }))
    assert.deepStrictEqual(yield* rounds, [2, 1, 0, 0])
  },

  *"a claim returns each write that has succeeded, while batches of two processes overlap"(a, b) {
    const keys = keysUpTo(40)
    const increment = Effect.fnUntraced(function*(store: Store, owner: string) {
      const writes = (yield* claim(store, keys, owner)).map(({ key, version }) =>
        writeOf(key, { owner, version: version + 1, expires: past, events: eventsAt(version + 1), trim: version })
      )
      return (yield* store.write(writes)).length
    })
    const rounds = (store: Store, name: string) =>
      Effect.forEach(keysUpTo(8), (round) => Effect.tap(increment(store, name + round), store.collect(10)))
    const counts = [...yield* Effect.all([rounds(a, "a"), rounds(b, "b")], together)].flat()
    const versions = (yield* claim(a, keys)).map(({ version }) => version)
    const sum = (numbers: ReadonlyArray<number>) => numbers.reduce((a, b) => a + b)
    assert.isAbove(sum(counts), 0)
    assert.strictEqual(sum(versions), sum(counts))
  }
}

/** `storage` creates an empty database. Two processes open it at the same time. */
export const suite = <E, E2>(name: string, storage: Effect.Effect<Layer.Layer<EntityStore, E2>, E, Scope.Scope>) =>
  describe(name, { timeout: 60_000 }, () => {
    for (const [title, run] of Object.entries(cases)) {
      it.live(title, () =>
        Effect.gen(function*() {
          const layer = yield* storage
          yield* Effect.fnUntraced(run)(...yield* Effect.all([open(layer), open(layer)], together))
        }))
    }
  })
