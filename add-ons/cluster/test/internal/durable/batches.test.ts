/** The operations that entities share: commits, claims, and the reads of receipts and events. */
import { assert, describe, it } from "@effect/vitest"
import { Array, Clock, Effect, Fiber, Latch, Layer, References, Stream } from "effect"
import * as DurableEntity from "../../../src/DurableEntity.ts"
import * as EntityStore from "../../../src/EntityStore.ts"
import * as EntityTest from "../../../src/EntityTest.ts"
import * as Batches from "../../../src/internal/durable/batches.ts"
import { advance, makeStore, settle, startBox } from "./alone.ts"
import { changeStore } from "./cluster.ts"
import { boxes, call, declare, outcome } from "./scripts.ts"

type Operations = EntityStore.EntityStore["Service"]

const fork = Effect.forkChild({ startImmediately: true })
const quiet = Effect.provideService(References.MinimumLogLevel, "None")
const numbers = (count: number) => Array.makeBy(count, String)

const startWith = Effect.fnUntraced(function*(change: (store: Operations) => Partial<Operations>) {
  const store = yield* makeStore
  const layer = Layer.succeed(EntityStore.EntityStore, { ...store.memory, ...change(store.memory) })
  const { clientOf } = yield* startBox(boxes(), { ...store, layer })
  return (id: string, text = id) => Effect.flatMap(clientOf(id), (box) => outcome(box.Run({ name: "add", text })))
})

describe("a locked row", () => {
  /** A batch with the key `locked` hangs. `times` has the milliseconds that each finished job has taken. */
  const startBatches = Effect.fnUntraced(function*(latency: number) {
    const clock = yield* Clock.Clock
    const [lengths, times] = [Array.empty<number>(), new Map<string, number>()]
    const batches = yield* Batches.make<string, void>({
      maxJobs: 256,
      run: (keys) =>
        keys.some((key) => key.startsWith("locked"))
          ? Effect.never
          : Effect.delay(Effect.sync(() => (lengths.push(keys.length), () => undefined)), latency)
    })
    const submit = (key: string) => {
      const start = clock.currentTimeMillisUnsafe()
      const onResult = () => times.set(key, clock.currentTimeMillisUnsafe() - start)
      batches.submit({ key, timeout: 30_000, input: () => key, onResult, onGiveUp: () => undefined })
    }
    return { batches, lengths, submit, times }
  })

  it.effect.each([0, 100, 255])(
    "delays its batch for some seconds, and later jobs not at all: at %i",
    (position) =>
      Effect.gen(function*() {
        const { batches, lengths, submit, times } = yield* startBatches(5)
        numbers(255).toSpliced(position, 0, "locked").forEach(submit)
        yield* advance(7)
        assert.strictEqual(times.size, 255)
        assert.isFalse(batches.isSlowOrFailing())
        // the first job of the locked row has given up
        yield* advance(30)
        for (const key of ["locked", "x", "y"]) submit(key)
        yield* advance(1)
        assert.deepStrictEqual([times.get("x"), lengths.at(-1)], [5, 2])
      }).pipe(quiet)
  )

  it.effect.each([[5, 6], [10, 100]] as const)(
    "adds less than a second for each further one: %j",
    ([rows, jobs]) =>
      Effect.gen(function*() {
        const { submit, times } = yield* startBatches(5)
        const step = Math.floor(jobs / rows)
        for (let job = 0; job < jobs; job++) submit(job % step === 0 && job < rows * step ? `locked ${job}` : `${job}`)
        yield* advance(2 + rows)
        assert.strictEqual(times.size, jobs - rows)
      }).pipe(quiet)
  )

  it.effect("is not suspected if the store is only slow", () =>
    Effect.gen(function*() {
      const { lengths, submit } = yield* startBatches(3000)
      numbers(200).forEach(submit)
      yield* advance(12)
      assert.deepStrictEqual(lengths, [1, 4, 194, 1])
    }).pipe(quiet))

  it.effect.each(["claim", "write"] as const)(
    "stops no other entity, and goes on after its release: %s",
    (name) =>
      Effect.gen(function*() {
        const lock = Latch.makeUnsafe()
        const awaitLock = (rows: ReadonlyArray<{ readonly key: string }>) =>
          rows.some(({ key }) => key === "Box/locked") ? lock.await : Effect.void
        const add = yield* startWith(({ claim, write }) =>
          name === "claim"
            ? { claim: (rows, owner) => Effect.andThen(awaitLock(rows), claim(rows, owner)) }
            : { write: (rows) => Effect.andThen(awaitLock(rows), write(rows)) }
        )
        const calls = yield* Effect.forEach(["locked", "x", "y"], (id) => fork(add(id)))
        yield* Effect.replicateEffect(advance(1), 5)
        assert.deepStrictEqual(calls.map((each) => each.pollUnsafe() !== undefined), [false, true, true])
        yield* lock.open
        assert.deepStrictEqual(yield* Fiber.joinAll(calls), ["locked", "x", "y"])
      }).pipe(quiet)
  )
})

it.effect("claims and writes reach the store in the order of their keys", () =>
  Effect.gen(function*() {
    const batches: Array<string> = []
    const note = (rows: ReadonlyArray<{ readonly key: string }>) => batches.push(rows.map(({ key }) => key).join())
    // the first batch is slow, so the other entities share the second one
    const add = yield* startWith(({ claim, write }) => ({
      claim: (rows, owner) => (note(rows), Effect.delay(claim(rows, owner), 100)),
      write: (rows) => (note(rows), Effect.delay(write(rows), 500))
    }))
    for (const id of ["d", "c", "a", "b"]) {
      yield* fork(add(id))
      yield* settle
    }
    yield* Effect.replicateEffect(advance(0.1), 12)
    assert.deepStrictEqual(batches, ["Box/d", "Box/d", "Box/a,Box/b,Box/c", "Box/a,Box/b,Box/c"])
  }))

describe("calls with keys", () => {
  const slowReceipts = ({ receipts }: Operations) => ({
    receipts: (queries: Parameters<typeof receipts>[0]) => Effect.tap(receipts(queries), Effect.sleep(10))
  })

  it.effect("share their queries and their commits, and keep their order", () =>
    Effect.gen(function*() {
      let commits = 0
      const add = yield* startWith((store) => ({
        ...slowReceipts(store),
        write: (rows) => (commits++, Effect.delay(store.write(rows), 10))
      }))
      const calls = yield* Effect.forEach(numbers(50), (key) => fork(DurableEntity.withKey(key)(add("a", key))))
      yield* Effect.replicateEffect(Effect.andThen(advance(0.01), settle), 5)
      assert.isDefined(calls.at(-1)!.pollUnsafe())
      assert.strictEqual(yield* Fiber.join(calls.at(-1)!), numbers(50).join())
      assert.isAtMost(commits, 4)
    }))

  it.effect("share their commits if the store is synchronous", () =>
    Effect.gen(function*() {
      let commits = 0
      const add = yield* startWith(({ write }) => ({ write: (rows) => (commits++, write(rows)) }))
      yield* Effect.forEach(numbers(50), (key) => DurableEntity.withKey(key)(add("a", key)), { concurrency: 50 })
      assert.isAtMost(commits, 4)
    }))

  it.effect("find a receipt that was stored after their query", () =>
    Effect.gen(function*() {
      const add = yield* startWith(slowReceipts)
      // both calls share one query, which finds nothing
      const calls = yield* Effect.replicateEffect(fork(DurableEntity.withKey("key")(add("a"))), 2)
      yield* advance(1)
      assert.deepStrictEqual(yield* Fiber.joinAll(calls), ["a", "a"])
    }))

  it.effect("do not get the receipt of another entity with the same key", () =>
    Effect.gen(function*() {
      const add = yield* startWith(() => ({}))
      const addWithKey = (id: string) => DurableEntity.withKey("key")(add(id, "x"))
      yield* addWithKey("a")
      yield* add("b")
      assert.deepStrictEqual(yield* Effect.forEach(["a", "b"], addWithKey, { concurrency: 2 }), ["x", "b,x"])
    }))
})

describe("a history", () => {
  const history = (count: number) => Stream.runCollect(Stream.take(declare().follow("a", { from: "history" }), count))

  it.effect("of large events is read from the store once", () => {
    let read = 0
    const counting = changeStore(({ events }) => ({
      events: (query) => Effect.tap(events(query), ({ length }) => Effect.sync(() => read += length))
    }))
    const layer = Layer.provide(boxes({ emit: (state) => state.emit("x".repeat(50_000)) }), counting)
    return Effect.gen(function*() {
      yield* Effect.replicateEffect(call("a", "emit"), 12)
      yield* history(12)
      assert.strictEqual(read, 12)
    }).pipe(Effect.provide(EntityTest.layer(layer)))
  })

  it.effect("loses the events before a deletion when the entity is used again", () =>
    Effect.gen(function*() {
      const { run, store } = yield* startBox(boxes())
      yield* run("add", "old")
      yield* run("delete")
      yield* run("add", "new")
      const events = yield* store.memory.events({ key: "Box/a", after: 0, limit: 10 })
      assert.deepStrictEqual(events.map(({ position }) => position), [3])
    }))
})
