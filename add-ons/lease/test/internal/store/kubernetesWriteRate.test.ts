import { assert, it } from "@effect/vitest"
import { Clock, Effect, Fiber, Option } from "effect"
import { TestClock } from "effect/testing"
import { limitWriteRate } from "../../../src/internal/store/kubernetesWriteRate.ts"
import { tableKey } from "../../../src/internal/store/leaseTable.ts"
import { type LeaseStore, makeMemory, maxValueSize } from "../../../src/LeaseStore.ts"

const full = "x".repeat(maxValueSize)
const session = (duration: number): string =>
  JSON.stringify({ node: "n".repeat(128), address: "127.0.0.1:1", duration, renewal: 0 })

/** Returns the stores of two processes, and the version of a table that both have just listed. */
const twoProcesses = Effect.gen(function*() {
  const shared = yield* makeMemory
  const version = Option.getOrThrow(yield* shared.compareAndSet(tableKey, undefined, ""))
  const [a, b] = [yield* limitWriteRate(shared), yield* limitWriteRate(shared)]
  yield* Effect.all([a.list, b.list])
  return { a, b, version }
})

/** Starts a write of the table. The fiber returns the new version, and the time at which the call has ended. */
const startWrite = (store: LeaseStore["Service"], expected: string, value: string = full) =>
  Effect.forkChild(
    Effect.all({ version: store.compareAndSet(tableKey, expected, value), at: Clock.currentTimeMillis }),
    { startImmediately: true }
  )

it.effect("a write waits for its bytes, and only one of two processes replaces a version", () =>
  Effect.gen(function*() {
    const { a, b, version } = yield* twoProcesses
    const value = "é".repeat(50_000)
    const writes = [yield* startWrite(a, version, value), yield* startWrite(b, version, value)]
    yield* TestClock.adjust(1000)
    const results = yield* Fiber.joinAll(writes)
    assert.deepStrictEqual(results.filter(({ version }) => Option.isSome(version)).map(({ at }) => at), [100])
  }))

it.effect("a table that has not changed for some time is replaced at once", () =>
  Effect.gen(function*() {
    const { a, version } = yield* twoProcesses
    yield* TestClock.adjust(250)
    yield* a.list
    assert.isTrue(Option.isSome(yield* a.compareAndSet(tableKey, version, full)))
  }))

it.effect("another process wins against the last writer, although it sees the version later", () =>
  Effect.gen(function*() {
    const { a, b, version } = yield* twoProcesses
    yield* TestClock.adjust(250)
    const next = Option.getOrThrow(yield* a.compareAndSet(tableKey, version, full))
    yield* startWrite(a, next)
    yield* TestClock.adjust(200)
    const late = yield* startWrite(b, next)
    yield* TestClock.adjust(1000)
    assert.isTrue(Option.isSome((yield* Fiber.join(late)).version))
  }))

it.effect("no other record waits, even while a write of the table does", () =>
  Effect.gen(function*() {
    const { a, version } = yield* twoProcesses
    yield* startWrite(a, version)
    const created = Option.getOrThrow(yield* a.compareAndSet("session-a", undefined, full))
    assert.isTrue(Option.isSome(yield* a.compareAndSet("session-a", created, full)))
  }))

it.effect("under the shortest lease duration, a write ends within its timeout, and a later attempt succeeds", () =>
  Effect.gen(function*() {
    const { a, version } = yield* twoProcesses
    yield* a.compareAndSet("session-a", undefined, session(300))
    const first = yield* startWrite(a, version)
    yield* TestClock.adjust(200)
    assert.deepStrictEqual(yield* Fiber.join(first), { version: Option.none(), at: 50 })
    const second = yield* startWrite(a, version)
    yield* TestClock.adjust(1000)
    const result = yield* Fiber.join(second)
    assert.deepStrictEqual([Option.isSome(result.version), result.at], [true, 250])
  }))
