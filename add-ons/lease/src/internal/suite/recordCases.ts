/**
 * Test cases of `LeaseStoreSuite` that check the operations of a `LeaseStore` directly. Each case gets two stores that
 * use the same storage, as two processes would.
 */
import { assert } from "@effect/vitest"
import * as Array from "effect/Array"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Option from "effect/Option"
import type { LeaseError } from "../../errors.ts"
import { type LeaseStore, maxValueSize } from "../../LeaseStore.ts"

type Store = LeaseStore["Service"]

const write = (store: Store, key: string, expected: string | undefined, value: string) =>
  Effect.map(
    store.compareAndSet(key, expected, value),
    Option.getOrElse(() => assert.fail("a valid write was refused"))
  )

const assertRefused = Effect.fnUntraced(function*(store: Store, key: string, version: string) {
  const before = yield* store.read(key)
  assert.deepStrictEqual(yield* store.compareAndSet(key, version, "late"), Option.none())
  assert.isFalse(yield* store.delete(key, version))
  assert.deepStrictEqual(yield* store.read(key), before)
})

const together = { concurrency: "unbounded" } as const

export const recordCases: Record<string, (a: Store, b: Store) => Effect.fn.Return<void, LeaseError>> = {
  *"is empty at first"(a) {
    assert.deepStrictEqual(yield* a.list, [])
    assert.deepStrictEqual(yield* a.read("key"), Option.none())
  },

  *"shows each write to another process at once"(a, b) {
    let version: string | undefined
    for (const value of ["1", "2", "3"]) {
      version = yield* write(a, "key", version, value)
      assert.deepStrictEqual(yield* b.list, [{ key: "key", value, version }])
      assert.deepStrictEqual(yield* b.read("key"), Option.some({ key: "key", value, version }))
    }
  },

  *"keeps keys and values at their limits"(a, b) {
    const records = { "0": "", "a-b": " '\"\\\n$1?%é😀", ["k".repeat(40)]: "é".repeat(maxValueSize / 2) }
    for (const [key, value] of Object.entries(records)) yield* write(a, key, undefined, value)
    assert.deepStrictEqual(Object.fromEntries((yield* b.list).map(({ key, value }) => [key, value])), records)
  },

  *"refuses an earlier version, even if its value has returned"(a, b) {
    const first = yield* write(a, "key", undefined, "1")
    yield* write(b, "key", yield* write(b, "key", first, "2"), "1")
    yield* assertRefused(a, "key", first)
  },

  *"refuses the version of a deleted record, even if the key is used again"(a, b) {
    const first = yield* write(a, "key", undefined, "1")
    assert.isTrue(yield* b.delete("key", first))
    yield* assertRefused(a, "key", first)
    assert.deepStrictEqual(yield* a.list, [])
    yield* write(b, "key", undefined, "1")
    yield* assertRefused(a, "key", first)
  },

  *"lets exactly one of several concurrent writes win"(a, b) {
    const writers = [a, b, a, b, a, b]
    let version: string | undefined
    for (let round = 0; round < 5; round++) {
      const writes = writers.map((store, index) => store.compareAndSet("key", version, `${round} ${index}`))
      const winners: Array<string> = Array.getSomes(yield* Effect.all(writes, together))
      assert.lengthOf(winners, 1)
      version = winners[0]
    }
  },

  *"lets either a write or a concurrent deletion win"(a, b) {
    for (const key of ["a", "b", "c", "d", "e"]) {
      const version = yield* write(a, key, undefined, "1")
      const [written, isDeleted] = yield* Effect.all(
        [a.compareAndSet(key, version, "2"), b.delete(key, version)],
        together
      )
      assert.strictEqual(Option.isNone(written), isDeleted)
      assert.strictEqual(Option.isNone(yield* a.read(key)), isDeleted)
    }
  },

  *"works after interrupted calls"(a) {
    for (let round = 0; round < 12; round++) {
      const call = yield* Effect.forkChild(a.compareAndSet(`lost-${round}`, undefined, ""), { startImmediately: true })
      yield* Effect.replicateEffect(Effect.yieldNow, round % 4)
      yield* Fiber.interrupt(call)
      yield* write(a, `kept-${round}`, undefined, "")
    }
  }
}
