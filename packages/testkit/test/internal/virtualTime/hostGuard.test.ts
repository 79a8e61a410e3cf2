/* oxlint-disable no-restricted-globals, no-restricted-properties -- these tests call forbidden APIs */
import { assert, describe, it } from "@effect/vitest"
import * as Arr from "effect/Array"
import * as Cause from "effect/Cause"
import * as Clock from "effect/Clock"
import * as Data from "effect/Data"
import * as DateTime from "effect/DateTime"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Equal from "effect/Equal"
import * as Exit from "effect/Exit"
import * as HashSet from "effect/HashSet"
import * as Logger from "effect/Logger"
import * as MutableHashMap from "effect/MutableHashMap"
import * as Random from "effect/Random"
import * as Reactivity from "effect/reactivity/Reactivity"
import * as Scheduler from "effect/Scheduler"
import * as Schema from "effect/Schema"
import * as VirtualTime from "../../../src/VirtualTime.ts"

/** Returns the name of the forbidden API that made a run fail, or `undefined`. */
const usedBy = <A, E>(exit: Exit.Exit<A, E>): string | undefined => {
  if (Exit.isSuccess(exit)) return undefined
  const error = Cause.squash(exit.cause)
  return error instanceof VirtualTime.VirtualTimeError && error.reason._tag === "HostAccess"
    ? error.reason.api
    : undefined
}

const run = (use: () => unknown, options?: VirtualTime.RunOptions) => VirtualTime.runSyncExit(Effect.sync(use), options)

const forbidden: Record<string, () => unknown> = {
  "Date.now": () => Date.now(),
  "new Date()": () => new Date(),
  "Date()": () => Date(),
  "performance.now": () => performance.now(),
  "process.hrtime": () => process.hrtime(),
  "process.hrtime.bigint": () => process.hrtime.bigint(),
  "process.uptime": () => process.uptime(),
  "Math.random": () => Math.random(),
  "crypto.randomUUID": () => crypto.randomUUID(),
  "crypto.getRandomValues": () => crypto.getRandomValues(new Uint8Array(1)),
  setTimeout: () => setTimeout(() => {}, 0),
  setInterval: () => setInterval(() => {}, 1),
  setImmediate: () => setImmediate(() => {}),
  queueMicrotask: () => queueMicrotask(() => {}),
  "process.nextTick": () => process.nextTick(() => {}),
  "AbortSignal.timeout": () => AbortSignal.timeout(1),
  fetch: () => fetch("http://127.0.0.1:1"),
  "Promise.prototype.then": () => Promise.resolve().then(() => {})
}

describe("A run in virtual time fails for", () => {
  it.each(Object.entries(forbidden))("%s", (api, use) => {
    assert.strictEqual(usedBy(run(use)), api)
  })

  it.each<[string, Effect.Effect<unknown, Cause.UnknownError>, string]>([
    ["Effect.promise", Effect.promise(() => Promise.resolve(1)), "Promise.prototype.then"],
    ["Effect.promise of an async function", Effect.promise(async () => 1), "Promise.prototype.then"],
    ["Effect.tryPromise", Effect.tryPromise(() => Promise.resolve(1)), "Promise.prototype.then"],
    [
      "a race that a promise cannot win",
      Effect.race(Effect.promise(async () => 1), Effect.sleep(1)),
      "Promise.prototype.then"
    ],
    ["Effect.runPromise", Effect.sync(() => void Effect.runPromise(Effect.void)), "Promise.prototype.then"],
    ["a fiber of the host", Effect.sync(() => Effect.runFork(Effect.yieldNow)), "setImmediate"],
    ["the host's clock", Effect.provideService(Effect.sleep(1), Clock.Clock, hostClock()), "setTimeout"],
    ["the host's monotonic clock", hostClock().monotonicTimeNanos, "process.hrtime.bigint"],
    ["DateTime.nowUnsafe", Effect.sync(DateTime.nowUnsafe), "Date.now"],
    [
      "the host's scheduler",
      Effect.provideService(
        Effect.forkChild(Effect.void),
        Scheduler.Scheduler,
        new Scheduler.MixedScheduler()
      ),
      "setImmediate"
    ]
  ])("%s", (_, program, api) => {
    assert.strictEqual(usedBy(VirtualTime.runSyncExit(program)), api)
  })

  it("reading a HashSet whose elements are hashed by identity, because their order is random", () => {
    assert.include(usedBy(run(() => Array.from(HashSet.make(() => 1, () => 2)))) ?? "", "without a hash of its own")
  })
})

describe("The error for a forbidden call to a host API", () => {
  it("the error names a replacement and the location of the call", () => {
    const exit = run(function useTheDate() {
      return Date.now()
    })
    assert.isTrue(Exit.isFailure(exit))
    const error = Exit.isFailure(exit) ? Cause.squash(exit.cause) as Error : new Error()
    assert.include(error.message, "Clock.currentTimeMillis")
    assert.include(error.message, "hostAccess")
    assert.include(error.stack ?? "", "useTheDate")
  })

  it("the error ends the run even if the program catches it", () => {
    const program = Effect.andThen(
      Effect.sync(() => {
        try {
          return Math.random()
        } catch {
          return 0.5
        }
      }),
      Effect.succeed("done")
    )
    assert.strictEqual(usedBy(VirtualTime.runSyncExit(program)), "Math.random")
    assert.strictEqual(
      usedBy(VirtualTime.runSyncExit(Effect.ignoreCause(Effect.promise(async () => 1)))),
      "Promise.prototype.then"
    )
  })

  it("the error ends the run immediately", () => {
    let seconds = 0
    const program = Effect.gen(function*() {
      yield* Effect.forkChild(Effect.forever(Effect.andThen(Effect.sleep("1 second"), Effect.sync(() => seconds++))))
      yield* Effect.sleep("10500 millis")
      return yield* Effect.promise(() => new Promise(() => {}))
    })
    assert.strictEqual(usedBy(VirtualTime.runSyncExit(program)), "Promise.prototype.then")
    assert.strictEqual(seconds, 10)
  })

  it("the error names the first forbidden call if there are several", () => {
    const program = Effect.all([Effect.sync(() => Math.random()), Effect.sync(() => Date.now())], { concurrency: 2 })
    assert.strictEqual(usedBy(VirtualTime.runSyncExit(program)), "Math.random")
  })

  it("the error is reported only after the finalizers have run", () => {
    const log: Array<string> = []
    const release = Effect.andThen(Effect.sleep("1 second"), Effect.sync(() => log.push("released")))
    assert.strictEqual(
      usedBy(VirtualTime.runSyncExit(Effect.ensuring(Effect.sync(() => Math.random()), release))),
      "Math.random"
    )
    assert.deepStrictEqual(log, ["released"])
  })
})

describe("Calls that are allowed in virtual time", () => {
  it.each<[string, () => unknown]>([
    ["dates made of numbers", () => [new Date(0).toISOString(), Date.UTC(2026), Date.parse("2026-01-01")]],
    ["instanceof Date", () => assert.instanceOf(new Date(0), Date)],
    ["console.log", () => console.log("as the test wants")]
  ])("%s", (_, use) => {
    assert.isTrue(Exit.isSuccess(run(use)))
  })

  it("every host API is allowed if `hostAccess` is \"allow\"", () => {
    for (const [api, use] of Object.entries(forbidden)) {
      if (api === "fetch") continue
      const exit = run(() => {
        const made = use()
        if (api === "setInterval") clearInterval(made as NodeJS.Timeout)
      }, { hostAccess: "allow" })
      assert.isTrue(Exit.isSuccess(exit), api)
    }
  })

  it("log messages are allowed, and have the virtual time", () => {
    const lines: Array<string> = []
    const logger = Logger.make(({ date, message }) => lines.push(`${date.toISOString()} ${String(message)}`))
    const program = Effect.gen(function*() {
      yield* Effect.sleep("1 second")
      yield* Effect.log("hello").pipe(Effect.withLogSpan("span"), Effect.withSpan("span"))
    }).pipe(Effect.provide(Logger.layer([logger, Logger.defaultLogger])))
    assert.isTrue(Exit.isSuccess(VirtualTime.runSyncExit(program)))
    assert.deepStrictEqual(lines, ["2026-01-01T00:00:01.000Z hello"])
  })

  it("tracing spans are allowed, and their ids depend only on the seed", () => {
    const ids = Effect.map(Effect.currentSpan, (span) => `${span.traceId} ${span.spanId}`).pipe(
      Effect.withSpan("inner"),
      Effect.zip(Effect.map(Effect.currentSpan, (span) => span.traceId)),
      Effect.withSpan("outer"),
      Effect.orDie
    )
    const [inner, outer] = VirtualTime.runSync(ids, { seed: 1 })
    assert.match(inner, /^[0-9a-f]{32} [0-9a-f]{16}$/)
    assert.isTrue(inner.startsWith(outer))
    assert.deepStrictEqual(VirtualTime.runSync(ids, { seed: 1 }), [inner, outer])
    assert.notStrictEqual(VirtualTime.runSync(ids, { seed: 2 })[0], inner)
  })

  it("Effect.runSync is allowed", () => {
    const inner = Effect.gen(function*() {
      const deferred = yield* Deferred.make<number>()
      yield* Effect.forkChild(Deferred.succeed(deferred, 1))
      yield* Effect.yieldNow
      return yield* Deferred.await(deferred)
    })
    assert.deepStrictEqual(run(() => Effect.runSync(inner)), Exit.succeed(1))
  })

  it("values that are hashed by identity are allowed, if the hash does not decide the order of a collection", () => {
    const program = () => {
      const [f, g] = [() => 1, () => 1]
      assert.isFalse(Equal.equals({ f }, { f: g }))
      return MutableHashMap.has(MutableHashMap.make([{ f }, 1]), { f })
    }
    assert.deepStrictEqual(run(program), Exit.succeed(true))
  })

  it("instances of a class are allowed as keys, and their order does not depend on the seed", () => {
    const program = Effect.sync(() => {
      // Each run defines new methods, so that Effect has not cached their hashes.
      class User extends Schema.Class<User>("User")({ id: Schema.Int }) {
        describe() {
          return `user ${this.id}`
        }
      }
      class Order extends Data.Class<{ readonly id: number }> {
        describe() {
          return `order ${this.id}`
        }
      }
      const keys = HashSet.fromIterable(Arr.range(1, 10).flatMap((id) => [new User({ id }), new Order({ id })]))
      assert.isTrue(HashSet.has(keys, new User({ id: 1 })))
      return Array.from(keys, (key) => key.describe())
    })
    assert.deepStrictEqual(VirtualTime.runSync(program, { seed: 1 }), VirtualTime.runSync(program, { seed: 2 }))
  })

  it.each([1, 40])("a failure with a failing finalizer, %i traced functions deep", (depth) => {
    const nested = <E>(depth: number, last: Effect.Effect<never, E>): Effect.Effect<never, E> =>
      depth === 0 ? last : step(depth - 1, last)
    const step: typeof nested = Effect.fn("step")(nested)
    const program = Effect.ensuring(
      nested(depth, Effect.fail("declined")),
      nested(depth, Effect.die("broken"))
    )
    const exit = VirtualTime.runSync(Effect.exit(program))
    assert.strictEqual(Exit.isFailure(exit) && exit.cause.reasons.length, 2)
  })

  it.each<[string, () => unknown]>([
    ["Array.dedupe", () => Arr.dedupe([() => 1, () => 2])],
    ["Array.difference", () => Arr.difference([() => 1], [() => 2])],
    ["a key of Reactivity", () => Effect.runSync(Reactivity.make).registerUnsafe([() => 1], () => {})],
    [
      "a deeply nested key",
      () => MutableHashMap.make([Arr.range(1, 40).reduce<object>((inner) => ({ inner }), () => 1), 1])
    ]
  ])("the hash of a function in %s", (_, use) => {
    assert.isTrue(Exit.isSuccess(run(use)))
  })
})

describe("Host APIs", () => {
  const descriptors = () =>
    [[globalThis, "Date"], [Date, "now"], [performance, "now"], [Math, "random"], [crypto, "randomUUID"]].map((
      [owner, name]
    ) => Object.getOwnPropertyDescriptor(owner, name as string)).concat(
      Object.getOwnPropertyDescriptor(globalThis, "setTimeout"),
      Object.getOwnPropertyDescriptor(Promise.prototype, "then"),
      Object.getOwnPropertyDescriptor(process, "hrtime"),
      Object.getOwnPropertyDescriptor(process.hrtime, "bigint")
    )

  it("host APIs are restored after the run", () => {
    const before = descriptors()
    run(() => 1)
    assert.deepStrictEqual(descriptors(), before)
    run(() => Math.random())
    assert.deepStrictEqual(descriptors(), before)
    run(() => 1, { epoch: NaN })
    assert.deepStrictEqual(descriptors(), before)
  })

  it("host APIs stay blocked after a nested run has ended, until the outer run ends", () => {
    const inner = Effect.sync(() => VirtualTime.runSync(Random.next))
    assert.strictEqual(
      usedBy(VirtualTime.runSyncExit(Effect.andThen(inner, Effect.sync(() => Math.random())))),
      "Math.random"
    )
  })

  it("the options of the innermost run decide whether host APIs are allowed", () => {
    const inner = (hostAccess: "fail" | "allow") =>
      run(() => usedBy(run(() => Date.now(), { hostAccess })), { hostAccess: hostAccess === "fail" ? "allow" : "fail" })
    assert.deepStrictEqual(inner("allow"), Exit.succeed(undefined))
    assert.deepStrictEqual(inner("fail"), Exit.succeed("Date.now"))
  })

  it("host APIs are available to a program that controls virtual time from outside", async () => {
    const program = Effect.gen(function*() {
      yield* Effect.promise(async () => 1)
      yield* VirtualTime.adjust("1 second")
      return Date.now()
    })
    assert.isAbove(await Effect.runPromise(Effect.provide(program, VirtualTime.layer())), 0)
  })
})

function hostClock(): Clock.Clock {
  return Effect.runSync(Clock.Clock)
}
