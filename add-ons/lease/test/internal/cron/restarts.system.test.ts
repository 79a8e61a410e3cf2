/** A stop ends a run at once, and a restart neither loses nor doubles it. */
import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { Clock, DateTime, Effect, Fiber, Latch, Layer, Logger } from "effect"
import { TestClock } from "effect/testing"
import { describe, expect, test } from "vitest"

test.each(["an effect", "a promise"])("under TestClock, %s stops at once, and without an error", async (kind) => {
  const begun = Latch.makeUnsafe()
  const errors: Array<unknown> = []
  const logger = Logger.make(({ logLevel, message }) => {
    if (logLevel === "Error") errors.push(message)
  })
  const program = Effect.gen(function*() {
    const cron = kind === "an effect"
      ? Lease.cron("export", "* * * * *", Effect.andThen(begun.open, Effect.never))
      : Lease.cron("export", "* * * * *", ({ signal }) => {
        begun.openUnsafe()
        return new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)))
      })
    const fiber = yield* Effect.forkChild(cron)
    while (!begun.isOpen()) yield* TestClock.adjust(1000)
    const before = yield* Clock.currentTimeMillis
    yield* Fiber.interrupt(fiber)
    return (yield* Clock.currentTimeMillis) - before
  })
  const node = Lease.layer().pipe(
    Layer.provide(Gossip.layer({ name: "n" })),
    Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe("127.0.0.1:7946") })]),
    Layer.provide([MemoryTransport.layerNetwork, LeaseStore.layerMemory]),
    Layer.provideMerge([TestClock.layer(), Logger.layer([logger])])
  )
  expect(await Effect.runPromise(Effect.provide(program, node))).toBeLessThan(1000)
  expect(errors).toEqual([])
})

describe("a restart after the pool has closed", () => {
  /** Returns the scheduled seconds of the runs that have succeeded. All options are in seconds. */
  const restart = (
    schedule: string,
    { closeAt = 12, crash = false, drain = 0, lockAt = 0, takes = 5, runsFor = 25 }
  ) => {
    const done: Array<number> = []
    let isOpen = true
    const job = Effect.fnUntraced(function*({ scheduledAt }: Lease.CronRun) {
      const second = DateTime.toEpochMillis(scheduledAt) % 86_400_000 / 1000
      for (let step = 0; step < takes; step++) yield* isOpen ? Effect.sleep(1000) : Effect.fail("the pool is closed")
      done.push(second)
    })
    const scheduled = Layer.effectDiscard(Effect.forkScoped(Lease.cron("sync", schedule, job)))
    const layer = ({ name }: { name: string }) =>
      Layer.provideMerge(name === "n0" ? scheduled : Layer.empty, LeaseTest.layer())
    Simulation.runSync({ nodes: lockAt ? 2 : 1, minimumLogLevel: "None", layer }, (sim) =>
      Effect.gen(function*() {
        if (lockAt) {
          yield* sim.advance(lockAt * 1000 - sim.now())
          yield* sim.on("n1", Effect.forkDetach(Lease.withLease("sync", Effect.void)))
        }
        yield* sim.advance(closeAt * 1000 + 100 - sim.now())
        isOpen = false
        yield* sim.advance(drain * 1000)
        yield* crash ? sim.crash("n0") : sim.stop("n0")
        isOpen = true
        yield* sim.start("n0")
        yield* sim.advance(runsFor * 1000)
      }))
    return done
  }

  test("a job that runs each 10 s loses no time", () => {
    expect(restart("*/10 * * * * *", { takes: 1, closeAt: 25, drain: 30, runsFor: 10 })).toEqual([
      10,
      20,
      30,
      40,
      50,
      60
    ])
  })
  test("each minute is processed by a run of 45 s", () => {
    expect(restart("* * * * *", { takes: 45, closeAt: 160, drain: 30, runsFor: 150 })).toEqual([60, 120, 180, 240])
  })
  for (const closeAt of [8, 12]) {
    for (const drain of [0, 55]) {
      test.each([false, true])(
        `a nightly run happens once (close at ${closeAt}, drain ${drain}, crash %s)`,
        (crash) => {
          expect(restart("10 0 0 * * *", { closeAt, drain, crash })).toEqual([10])
        }
      )
    }
  }
  test("a nightly run happens although a lock with its name waits", () => {
    expect(restart("10 0 0 * * *", { lockAt: 11, drain: 10 })).toEqual([10])
  })
  test("each minute is processed, if a run and the drain together fit into a minute", () => {
    expect(restart("* * * * *", { takes: 20, closeAt: 138, drain: 30, runsFor: 50 })).toEqual([60, 120, 180])
  })
})

test("the repetition after a lost lease is logged with its cause", () => {
  const lines: Array<string> = []
  const logger = Logger.layer([Logger.make(({ message }) => lines.push(String(message)))])
  const cron = Effect.provide(Lease.cron("sync", "10 0 0 * * *", Effect.sleep("10 seconds")), logger)
  const layer = Layer.provideMerge(Layer.effectDiscard(Effect.forkScoped(cron)), LeaseTest.layer())
  Simulation.runSync({ nodes: 1, minimumLogLevel: "Info", layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance(11_000 - sim.now())
      yield* sim.inject(Fault.storeOutage({ group: ["n0"], for: "5 seconds" }))
      yield* sim.advance("30 seconds")
    }))
  expect(lines.filter((line) => line.includes("repeats"))).toEqual([expect.stringContaining("lost the lease")])
})
