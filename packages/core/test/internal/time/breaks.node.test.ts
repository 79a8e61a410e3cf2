/** A node with a real event loop. Its handlers only move its wall clock forward, so that the tests are quick. */
import { assert, describe, it } from "@effect/vitest"
import {
  Clock,
  Context,
  Deferred,
  Effect,
  Fiber,
  Layer,
  Logger,
  Metric,
  Schedule,
  Schema,
  type Scope,
  Stream
} from "effect"
import { constVoid } from "effect/Function"
import { Rpc, RpcGroup } from "effect/rpc"
import { Address, Gossip, MemoryTransport, ReplicatedMap, Swim, Topic } from "../../../src/index.ts"
import { Listeners, type WatchedListener } from "../../../src/internal/application/listeners.ts"
import { LocalNode } from "../../../src/node/LocalNode.ts"
import * as MemberRpc from "../../../src/rpc/MemberRpc.ts"

class Chat extends Topic.Service<Chat>()("Chat", { payload: Schema.String, capacity: 16 }) {}

class Rows extends ReplicatedMap.Service<Rows>()("Rows", { key: Schema.Int, value: Schema.Int }) {}

const Jobs = RpcGroup.make(Rpc.make("Run"))

const Node = Gossip.layer({ name: "a" }).pipe(
  Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:7946") })]),
  Layer.provide([MemoryTransport.layerNetwork, Logger.layer([])])
)

const withNode = <A, E>(
  program: (
    compute: (millis: number) => Effect.Effect<void>,
    computeNow: (millis: number) => void
  ) => Effect.Effect<A, E, Gossip.Services | Chat | Scope.Scope>
) =>
  Clock.clockWith((real) => {
    let computed = 0
    const clock: Clock.Clock = Object.assign(Object.create(real), {
      currentTimeMillisUnsafe: () => real.currentTimeMillisUnsafe() + computed
    })
    const computeNow = (millis: number): void => {
      computed += millis
    }
    const compute = (millis: number) => Effect.sync(() => computeNow(millis))
    return Effect.scoped(program(compute, computeNow)).pipe(
      Effect.provide(Gossip.provideNode(Chat.layer, Node)),
      Effect.provideService(Clock.Clock, clock)
    )
  })

const until = (isDone: () => boolean) => Effect.repeat(Effect.void, { until: isDone, schedule: Schedule.spaced(5) })

describe("a listener that waits for a break", () => {
  it.live("does not count as handling an event, so it cannot look stuck", () =>
    withNode(Effect.fnUntraced(function*(compute) {
      const { breaks, id } = yield* LocalNode
      const watched: Array<WatchedListener> = []
      const watchListener = (listener: WatchedListener) => {
        watched.push(listener)
        return constVoid
      }
      const listeners = yield* Listeners.make({ id, breaks, watchListener }, "test")
      const handling: Array<number> = []
      const count = Effect.sync(() => handling.push(watched.filter(({ isHandling }) => isHandling).length))
      const handle = () => Effect.andThen(count, compute(100))
      yield* Effect.replicateEffect(listeners.startStream(Stream.make(1, 2), { handle }), 3)
      yield* until(() => handling.length === 6)
      assert.deepStrictEqual(handling, [1, 1, 1, 1, 1, 1])
    })))

  it.live("slows a publisher down instead of getting a gap", () =>
    withNode(Effect.fnUntraced(function*(compute) {
      const chat = yield* Chat
      const seen = { messages: 0, gaps: 0 }
      const onMessage = () => Effect.map(compute(100), () => seen.messages++)
      yield* chat.listen({ onMessage, onGap: () => Effect.sync(() => seen.gaps++) })
      yield* Effect.replicateEffect(chat.publish("x".repeat(60)), 12_000, { discard: true })
      yield* until(() => seen.messages === 12_000 || seen.gaps > 0)
      assert.deepStrictEqual(seen, { messages: 12_000, gaps: 0 })
    })))

  it.live("of a map does not lag behind the writes during its breaks", () =>
    withNode(Effect.fnUntraced(function*(compute) {
      const rows = Context.get(yield* Layer.build(Rows.layer), Rows)
      const seen = { lags: 0, hasLast: false }
      yield* rows.listen((change) =>
        Effect.map(compute(20), () => {
          if (change._tag === "Lagged") seen.lags++
          else seen.hasLast ||= change._tag === "Set" && change.key === 3999
        })
      )
      for (let key = 0; key < 4000; key++) yield* Effect.andThen(rows.set(key, key), rows.delete(key - 100))
      yield* until(() => seen.hasLast)
      assert.strictEqual(seen.lags, 0)
    })))
})

/** Returns the most calls of `countRun` in one turn of the event loop. */
const mostInOneTurn = Effect.fnUntraced(function*<E, R>(burst: (countRun: () => void) => Effect.Effect<unknown, E, R>) {
  let [inThisTurn, most] = [0, 0]
  const nextTurn = Effect.map(Effect.yieldNow, () => {
    inThisTurn = 0
  })
  yield* Effect.forkChild(Effect.forever(nextTurn, { disableYield: true }))
  yield* burst(() => {
    inThisTurn++
    most = Math.max(most, inThisTurn)
  })
  return most
})

describe("calls that have waited for a slot take breaks", () => {
  it.live("at a server, if all slots become free at once", () =>
    withNode(Effect.fnUntraced(function*(compute) {
      const most = yield* mostInOneTurn(Effect.fnUntraced(function*(countRun) {
        const release = yield* Deferred.make<void>()
        let started = 0
        const run = Effect.suspend(() => {
          started++
          return started <= 20 ? Deferred.await(release) : Effect.map(compute(100), countRun)
        })
        yield* Layer.build(
          Layer.provide(MemberRpc.layerServer(Jobs, { concurrency: 20 }), Jobs.toLayer({ Run: () => run }))
        )
        const jobs = (yield* MemberRpc.client(Jobs)).to("a")
        const burst = yield* Effect.forkChild(Effect.replicateEffect(jobs.Run(), 40, { concurrency: "unbounded" }))
        yield* Effect.andThen(until(() => started === 20), Effect.sleep(20))
        yield* Deferred.succeed(release, undefined)
        yield* Fiber.join(burst)
      }))
      assert.isAtMost(most, 2)
    })))

  it.live("in the backlog of a pool, if the function of the handler computes", () =>
    withNode(Effect.fnUntraced(function*(_, computeNow) {
      const gauge = Metric.withAttributes(MemberRpc.Metrics.waitingCalls, { node: "a", pool: "jobs" })
      let mostWaiting = 0
      const most = yield* mostInOneTurn(Effect.fnUntraced(function*(countRun) {
        const Run = () => {
          computeNow(100)
          countRun()
          return Effect.map(Metric.value(gauge), ({ value }) => {
            mostWaiting = Math.max(mostWaiting, value)
          })
        }
        yield* Layer.build(
          Layer.provide(MemberRpc.layerPool("jobs", Jobs, { concurrency: 100 }), Jobs.toLayer({ Run }))
        )
        const jobs = (yield* MemberRpc.pool("jobs", Jobs)).toAny()
        yield* jobs.Run()
        yield* Effect.replicateEffect(jobs.Run(), 40, { concurrency: "unbounded" })
      }))
      assert.isAtMost(most, 2)
      // They wait in the backlog, from which a stop can give them back.
      assert.isAbove(mostWaiting, 0)
    })))
})

describe("a call that waits for a break", () => {
  it.live.each([undefined, 1000])(
    "does not run after its cancellation, with the concurrency %s",
    (concurrency) =>
      withNode(Effect.fnUntraced(function*(compute) {
        let runs = 0
        const hasBegun = yield* Deferred.make<void>()
        const run = Effect.suspend(() => {
          runs++
          return Effect.andThen(compute(100), runs === 3 ? Deferred.succeed(hasBegun, undefined) : Effect.void)
        })
        const Handlers = Jobs.toLayer({ Run: () => Effect.asVoid(run) })
        yield* Layer.build(Layer.provide(MemberRpc.layerPool("jobs", Jobs, { concurrency }), Handlers))
        const jobs = (yield* MemberRpc.pool("jobs", Jobs)).toAny()
        yield* jobs.Run()
        const burst = yield* Effect.forkChild(Effect.replicateEffect(jobs.Run(), 200, { concurrency: "unbounded" }))
        yield* Deferred.await(hasBegun)
        yield* Fiber.interrupt(burst)
        yield* jobs.Run()
        assert.isBelow(runs, 100)
      }))
  )

  it.live("does not hold up the servers of our own packages", () =>
    withNode(Effect.fnUntraced(function*(compute) {
      let runs = 0
      const serve = Effect.fnUntraced(function*(endpoint: string, run: Effect.Effect<void>) {
        yield* Layer.build(Layer.provide(MemberRpc.layerServer(Jobs, { endpoint }), Jobs.toLayer({ Run: () => run })))
        return (yield* MemberRpc.client(Jobs, { endpoint })).to("a")
      })
      const own = yield* serve("@effect-gossip/test", Effect.void)
      const jobs = yield* serve("jobs", Effect.tap(compute(100), Effect.sync(() => runs++)))
      yield* own.Run()
      yield* Effect.forkChild(Effect.replicateEffect(jobs.Run(), 200, { concurrency: "unbounded" }))
      yield* Effect.repeat(Effect.yieldNow, { until: () => runs > 2 })
      yield* own.Run()
      assert.isBelow(runs, 100)
    })))
})
