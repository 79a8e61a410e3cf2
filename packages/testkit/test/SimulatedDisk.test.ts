import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as KeyValueStore from "effect/persistence/KeyValueStore"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as TestClock from "effect/testing/TestClock"
import * as Disk from "../src/internal/simulation/disk.ts"
import type * as SimulatedDisk from "../src/SimulatedDisk.ts"
import * as VirtualTime from "../src/VirtualTime.ts"

// -----------------------------------------------------------------------------
// helpers
// -----------------------------------------------------------------------------

const storeOf = (disk: SimulatedDisk.SimulatedDisk) =>
  Effect.map(disk.open, (context) => Context.get(context, KeyValueStore.KeyValueStore))

/** Opens a disk for the duration of the test. */
const opened = (options?: Disk.Options) =>
  Effect.gen(function*() {
    const disk = yield* Disk.make(options)
    return { disk, store: yield* storeOf(disk) }
  })

const contents = (disk: SimulatedDisk.SimulatedDisk) => Object.fromEntries(disk.entries())

/** Runs a test in virtual time and under Effect's `TestClock`. */
const both = <E>(name: string, program: Effect.Effect<void, E, Scope.Scope>): void => {
  it.effect(`${name} (VirtualTime)`, () => Effect.provide(program, VirtualTime.layer()))
  it.effect(`${name} (TestClock)`, () => program)
}

/** Crashes a process while it writes many entries. Returns the entries that are then on the disk. */
const interrupted = (seed: string | number, writes = 20) =>
  VirtualTime.runSync(
    Effect.gen(function*() {
      const { disk, store } = yield* opened({ seed })
      yield* disk.setFaults({ latency: "10 millis" })
      const fibers = yield* Effect.forEach(
        Array.from({ length: writes }, (_, i) => i),
        (i) => Effect.forkChild(store.set(`key${i}`, "value"), { startImmediately: true })
      )
      yield* Effect.sleep("5 millis")
      yield* disk.crash
      const exits = yield* Effect.forEach(fibers, Fiber.await)
      yield* Effect.sleep("1 second")
      return { keys: Array.from(disk.entries().keys()), counters: disk.counters(), exits }
    }).pipe(Effect.scoped)
  )

// -----------------------------------------------------------------------------
// tests
// -----------------------------------------------------------------------------

describe("SimulatedDisk", () => {
  both(
    "behaves like a KeyValueStore",
    Effect.gen(function*() {
      const { store } = yield* opened()
      assert.isUndefined(yield* store.get("a"))
      assert.isTrue(yield* store.isEmpty)
      yield* store.set("a", "1")
      yield* store.set("a", "2")
      yield* store.set("b/1", Uint8Array.of(1, 2))
      yield* store.set("b/2", "two")
      assert.strictEqual(yield* store.get("a"), "2")
      assert.deepStrictEqual(yield* store.getUint8Array("b/1"), Uint8Array.of(1, 2))
      assert.strictEqual(yield* store.size, 3)
      assert.deepStrictEqual(Array.from(yield* store.keys), ["a", "b/1", "b/2"])
      assert.isTrue(yield* store.has("b/1"))
      assert.isFalse(yield* store.has("b"))
      assert.strictEqual(yield* store.modify("a", (value) => `${value}!`), "2!")
      assert.isUndefined(yield* store.modify("none", (value) => value))
      yield* store.clearPrefix("b/")
      assert.deepStrictEqual(Array.from(yield* store.keys), ["a"])
      yield* store.remove("a")
      assert.isTrue(yield* store.isEmpty)
      yield* store.set("a", "1")
      yield* store.clear
      assert.isFalse(yield* store.has("a"))
    })
  )

  it.effect("converts between text and bytes in the same way as Effect's in-memory store", () =>
    Effect.gen(function*() {
      const { store } = yield* opened()
      const memory = yield* KeyValueStore.KeyValueStore
      for (const value of ["text with ü", "", Uint8Array.of(0, 200, 255), new Uint8Array(0)]) {
        yield* store.set("key", value)
        yield* memory.set("key", value)
        assert.strictEqual(yield* store.get("key"), yield* memory.get("key"))
        assert.deepStrictEqual(yield* store.getUint8Array("key"), yield* memory.getUint8Array("key"))
      }
    }).pipe(Effect.provide(KeyValueStore.layerMemory), Effect.provide(VirtualTime.layer())))

  it.effect("supports schemas and prefixes", () =>
    Effect.gen(function*() {
      const { disk, store } = yield* opened()
      const numbers = KeyValueStore.toSchemaStore(KeyValueStore.prefix(store, "numbers/"), Schema.Finite)
      yield* numbers.set("one", 1)
      assert.deepStrictEqual(contents(disk), { "numbers/one": "1" })
    }).pipe(Effect.provide(VirtualTime.layer())))

  both(
    "copies the bytes on every read and write",
    Effect.gen(function*() {
      const { disk, store } = yield* opened()
      yield* disk.setFaults({ latency: "10 millis" })
      const bytes = Uint8Array.of(1, 2)
      const setting = yield* Effect.forkChild(store.set("a", bytes), { startImmediately: true })
      bytes.fill(9)
      yield* TestClock.adjust("10 millis")
      yield* Fiber.join(setting)
      yield* disk.resetFaults
      const read = yield* store.getUint8Array("a")
      read!.fill(9)
      assert.deepStrictEqual(yield* store.getUint8Array("a"), Uint8Array.of(1, 2))
    })
  )

  both(
    "keeps its entries across a restart, and refuses access from the old process",
    Effect.gen(function*() {
      const disk = yield* Disk.make()
      const scope = yield* Scope.make()
      const first = yield* Scope.provide(storeOf(disk), scope)
      yield* first.set("a", "1")
      yield* Scope.close(scope, Exit.void)
      const second = yield* storeOf(disk)
      assert.strictEqual(yield* second.get("a"), "1")
      const error = yield* Effect.flip(first.set("a", "2"))
      assert.deepInclude(error, { _tag: "KeyValueStoreError", method: "set", key: "a" })
      assert.include(error.message, "process")
      assert.strictEqual((yield* Effect.flip(first.get("a"))).method, "get")
      assert.deepStrictEqual(contents(disk), { a: "1" })
    })
  )

  both(
    "a crash cuts off every process that uses the disk",
    Effect.gen(function*() {
      const { disk, store } = yield* opened()
      const other = yield* storeOf(disk)
      yield* disk.crash
      yield* Effect.flip(store.set("a", "1"))
      yield* Effect.flip(other.set("a", "1"))
      yield* (yield* storeOf(disk)).set("a", "1")
      assert.deepStrictEqual(contents(disk), { a: "1" })
    })
  )

  it("a crash lets a random subset of the pending writes complete", () => {
    const { counters, exits, keys } = interrupted(1)
    assert.isTrue(exits.every(Exit.isFailure))
    assert.isAbove(counters.savedWrites, 0)
    assert.isAbove(counters.lostWrites, 0)
    assert.strictEqual(counters.savedWrites + counters.lostWrites, 20)
    assert.strictEqual(keys.length, counters.savedWrites)
    assert.deepStrictEqual(interrupted(1).keys, keys)
    assert.strictEqual(new Set(Array.from({ length: 10 }, (_, seed) => interrupted(seed).keys.join())).size, 10)
  })

  it("after a crash during a write, the disk contains either all of the write or none of it", () => {
    const sizes = Array.from({ length: 20 }, (_, seed) =>
      VirtualTime.runSync(
        Effect.gen(function*() {
          const { disk, store } = yield* opened({ seed })
          for (let i = 0; i < 10; i++) yield* store.set(`a${i}`, "1")
          yield* store.set("b", "1")
          yield* disk.setFaults({ latency: "10 millis" })
          yield* Effect.forkChild(store.clearPrefix("a"), { startImmediately: true })
          yield* disk.crash
          return disk.entries().size
        }).pipe(Effect.scoped)
      ))
    assert.deepStrictEqual(new Set(sizes), new Set([1, 11]))
  })

  both(
    "a crash makes a pending read fail",
    Effect.gen(function*() {
      const { disk, store } = yield* opened()
      yield* disk.setFaults({ latency: "10 millis" })
      const reading = yield* Effect.forkChild(Effect.flip(store.get("a")), { startImmediately: true })
      yield* disk.crash
      assert.include((yield* Fiber.join(reading)).message, "process")
      assert.deepInclude(disk.counters(), { lostWrites: 0, savedWrites: 0, failedReads: 0 })
    })
  )

  both(
    "delays each operation by the latency",
    Effect.gen(function*() {
      const { disk, store } = yield* opened()
      yield* disk.setFaults({ latency: "10 millis" })
      const setting = yield* Effect.forkChild(store.set("a", "1"), { startImmediately: true })
      yield* TestClock.adjust("9999 micros")
      assert.deepStrictEqual(contents(disk), {})
      assert.isUndefined(setting.pollUnsafe())
      yield* TestClock.adjust("1 micros")
      yield* Fiber.join(setting)
      assert.deepStrictEqual(contents(disk), { a: "1" })
    })
  )

  both(
    "completes a write whose fiber was interrupted",
    Effect.gen(function*() {
      const { disk, store } = yield* opened()
      yield* disk.setFaults({ latency: "10 millis" })
      const setting = yield* Effect.forkChild(store.set("a", "1"), { startImmediately: true })
      yield* Fiber.interrupt(setting)
      yield* TestClock.adjust("10 millis")
      assert.deepStrictEqual(contents(disk), { a: "1" })
    })
  )

  both(
    "fails the configured share of operations, without changing entries",
    Effect.gen(function*() {
      const { disk, store } = yield* opened()
      yield* disk.setFaults({ writeFailures: 0.3, readFailures: 0.1 })
      let failures = 0
      for (let i = 0; i < 1000; i++) {
        const exit = yield* Effect.exit(store.set(`${i}`, "1"))
        assert.strictEqual(disk.entries().has(`${i}`), Exit.isSuccess(exit))
        if (Exit.isFailure(exit)) failures++
      }
      assert.closeTo(failures, 300, 60)
      let misread = 0
      for (let i = 0; i < 1000; i++) if (Exit.isFailure(yield* Effect.exit(store.size))) misread++
      assert.closeTo(misread, 100, 40)
      assert.deepStrictEqual(disk.counters(), {
        reads: 1000,
        writes: 1000,
        failedReads: misread,
        failedWrites: failures,
        lostWrites: 0,
        savedWrites: 0
      })
      yield* disk.setFaults({ writeFailures: 1 })
      const error = yield* Effect.flip(store.remove("a"))
      assert.strictEqual(error.message, "Unable to remove item with key a: disk failed")
      yield* disk.setFaults({})
      yield* store.clear
      yield* disk.setFaults({ readFailures: 1 })
      yield* disk.resetFaults
      assert.strictEqual(yield* store.size, 0)
    })
  )

  both(
    "when it is full, refuses new data but allows reads and removals",
    Effect.gen(function*() {
      const { disk, store } = yield* opened({ name: "disk of n1" })
      yield* store.set("a", "1")
      yield* disk.setFaults({ full: true })
      const error = yield* Effect.flip(store.set("b", "1"))
      assert.strictEqual(error.message, "Unable to set item with key b: no space is left on disk of n1")
      assert.strictEqual(yield* store.get("a"), "1")
      yield* store.remove("a")
      assert.deepStrictEqual(contents(disk), {})
    })
  )

  both(
    "is empty after wipe",
    Effect.gen(function*() {
      const { disk, store } = yield* opened()
      yield* store.set("a", "1")
      yield* disk.wipe
      assert.isUndefined(yield* store.get("a"))
    })
  )

  it("the seed decides which operations fail, whatever the latency", () => {
    const failed = (seed: number, faults: Partial<SimulatedDisk.Faults>) =>
      VirtualTime.runSync(
        Effect.gen(function*() {
          const { disk, store } = yield* opened({ seed })
          yield* disk.setFaults({ writeFailures: 0.5, ...faults })
          for (let i = 0; i < 50; i++) yield* Effect.ignore(store.set(`${i}`, "1"))
          return Array.from(disk.entries().keys()).join()
        }).pipe(Effect.scoped)
      )
    assert.strictEqual(failed(1, {}), failed(1, { latency: { _tag: "Uniform", min: 1, max: 20 } }))
    assert.notStrictEqual(failed(1, {}), failed(2, {}))
  })

  it.effect("refuses invalid faults, and keeps the earlier ones", () =>
    Effect.gen(function*() {
      const { disk, store } = yield* opened()
      yield* disk.setFaults({ full: true })
      const problemOf = (faults: Partial<SimulatedDisk.Faults>) =>
        Effect.map(Effect.flip(disk.setFaults(faults)), (error) => {
          assert.strictEqual(error.reason._tag, "InvalidFaults")
          return error.message
        })
      assert.include(yield* problemOf({ writeFailures: 1.5 }), "writeFailures")
      assert.include(yield* problemOf({ readFailures: NaN }), "readFailures")
      assert.include(yield* problemOf({ latency: -1 }), "latency")
      assert.throws(() => disk.setFaultsUnsafe({ readFailures: -1 }), "readFailures")
      yield* Effect.flip(store.set("a", "1"))
    }).pipe(Effect.provide(VirtualTime.layer())))

  it.effect("provides the store as a layer, and treats each build of the layer as a new process", () =>
    Effect.gen(function*() {
      const disk = yield* Disk.make()
      const life = <A, E>(program: (store: KeyValueStore.KeyValueStore) => Effect.Effect<A, E>) =>
        KeyValueStore.KeyValueStore.use(program).pipe(Effect.provide(disk.layer))
      const former = yield* life((store) => Effect.as(store.set("a", "1"), store))
      assert.strictEqual(yield* life((store) => store.get("a")), "1")
      assert.include((yield* Effect.flip(former.get("a"))).message, "process")
    }).pipe(Effect.provide(VirtualTime.layer())))
})
