/** Bursts that a process causes itself: calls to its entities, and locks. */
import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip } from "@effect-gossip/core"
import * as Lease from "@effect-gossip/lease/Lease"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Exit, Fiber, FileSystem, Layer, Logger, Scope } from "effect"
import { layerNode, Plain } from "./application.ts"

const cell = new Int32Array(new SharedArrayBuffer(4))

/** Starts a runner whose handlers call `onRun`, and then block the process. */
const start = Effect.fnUntraced(function*(onRun: () => void, options?: { readonly mailboxCapacity: number }) {
  const block = (millis: number): void => {
    if (millis > 0) onRun()
    Atomics.wait(cell, 0, 0, millis)
  }
  const directory = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
  const App = Plain.toLayer({
    Run: ({ payload }) => Effect.sync(() => block(payload.millis)),
    RunAtOnce: ({ payload }) => Effect.succeed(block(payload.millis))
  }, options).pipe(
    Layer.provideMerge(GossipCluster.layer({ storage: "leases", shardingConfig: { shardsPerGroup: 1 } })),
    Layer.provideMerge(Lease.layer()),
    Gossip.provideNode(layerNode(directory))
  )
  const scope = yield* Scope.fork(yield* Effect.scope)
  const services = yield* Layer.buildWithScope(App, scope)
  const entityOf = yield* Effect.provideContext(Plain.client, services)
  const entity = entityOf("a")
  yield* entity.Run({ millis: 0 })
  // The reply arrives before the handler has freed the entity for the next call.
  yield* Effect.yieldNow
  return { entity, entityOf, lease: Context.get(services, Lease.Lease), stop: Scope.close(scope, Exit.void) }
})

const Platform = Layer.merge(NodeServices.layer, Logger.layer([]))
const atOnce = { concurrency: "unbounded" } as const

it.live("a stop runs the calls that wait for a break", () =>
  Effect.gen(function*() {
    let runs = 0
    const { entity, stop } = yield* start(() => runs++)
    const calls = yield* Effect.forkChild(Effect.replicateEffect(entity.RunAtOnce({ millis: 50 }), 20, atOnce))
    yield* Effect.repeat(Effect.yieldNow, { until: () => runs > 2 })
    yield* stop

    assert.isTrue(Exit.isSuccess(yield* Fiber.await(calls)))
    assert.strictEqual(runs, 20)
  }).pipe(Effect.provide(Platform)), 60_000)

it.live.each(["Run", "RunAtOnce"] as const)(
  "a burst of %s does not overflow the mailbox",
  (tag) =>
    Effect.gen(function*() {
      let runs = 0
      const { entity } = yield* start(() => runs++, { mailboxCapacity: 20 })
      yield* Effect.replicateEffect(entity[tag]({ millis: 5 }), 100, atOnce)
      assert.strictEqual(runs, 100)
    }).pipe(Effect.provide(Platform)),
  60_000
)

it.live("a loop of calls does not starve another caller", () =>
  Effect.gen(function*() {
    let runs = 0
    const { entity, entityOf } = yield* start(() => runs++)
    const others = Array.from({ length: 40 }, (_, index) => entityOf(`other-${index}`))
    const callEach = (millis: number) => Effect.forEach(others, (other) => other.Run({ millis }))
    yield* Effect.andThen(callEach(0), Effect.yieldNow)
    yield* Effect.forkChild(callEach(50))
    yield* Effect.repeat(Effect.yieldNow, { until: () => runs > 2 })
    yield* entity.Run({ millis: 0 })
    assert.isBelow(runs, 20)
  }).pipe(Effect.provide(Platform)), 60_000)

it.live("a lock that is lost during its break is taken again", () =>
  Effect.gen(function*() {
    const { lease } = yield* start(() => {})
    const hadLock: Array<boolean> = []
    const lock = (name: string) =>
      lease.withLease(
        name,
        Effect.sync(() => Atomics.wait(cell, 0, 0, hadLock.push(lease.holds(name)) === 2 ? lease.duration + 500 : 110))
      )
    yield* Effect.forEach(["a", "b", "c", "d", "e", "f"], (name) => Effect.exit(lock(name)), atOnce)
    assert.deepStrictEqual(hadLock, [true, true, true, true, true, true])
  }).pipe(Effect.provide(Platform)), 60_000)

it.live("no handler starts if the lock has expired during its break", () =>
  Effect.gen(function*() {
    const hadLock: Array<boolean> = []
    // The timer fires in the last turn of the second call's break, so the runner has no time to notice the loss.
    const freezeAfter = (turns: number): void => {
      if (turns > 0) return void setImmediate(() => freezeAfter(turns - 1))
      setTimeout(() => Atomics.wait(cell, 0, 0, 4000), 1)
      Atomics.wait(cell, 0, 0, 3)
    }
    const { entity, lease } = yield* start(() => {
      if (hadLock.push(lease.holds("default:1")) === 2) freezeAfter(2)
    })
    yield* Effect.replicateEffect(Effect.exit(entity.RunAtOnce({ millis: 110 })), 5, atOnce)
    assert.isAtLeast(hadLock.length, 3)
    assert.notInclude(hadLock, false)
  }).pipe(Effect.provide(Platform)), 60_000)
