/** A node with a real event loop. Its handlers only move its wall clock forward, so that the tests are quick. */
import { assert, describe, it } from "@effect/vitest"
import { Clock, Deferred, Effect, Fiber, Layer, Logger, Schedule, Schema, type Scope, Stream } from "effect"
import { constVoid } from "effect/Function"
import { Rpc, RpcGroup } from "effect/rpc"
import { Address, Gossip, MemoryTransport, Swim, Topic } from "../../../src/index.ts"
import { Listeners, type WatchedListener } from "../../../src/internal/application/listeners.ts"
import { LocalNode } from "../../../src/node/LocalNode.ts"
import * as MemberRpc from "../../../src/rpc/MemberRpc.ts"

class Chat extends Topic.Service<Chat>()("Chat", { payload: Schema.String, capacity: 16 }) {}

const Jobs = RpcGroup.make(Rpc.make("Run"))

const Node = Gossip.layer({ name: "a" }).pipe(
  Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:7946") })]),
  Layer.provide([MemoryTransport.layerNetwork, Logger.layer([])])
)

const withNode = <A, E>(
  program: (
    compute: (millis: number) => Effect.Effect<void>
  ) => Effect.Effect<A, E, Gossip.Services | Chat | Scope.Scope>
) =>
  Clock.clockWith((real) => {
    let computed = 0
    const clock: Clock.Clock = Object.assign(Object.create(real), {
      currentTimeMillisUnsafe: () => real.currentTimeMillisUnsafe() + computed
    })
    const compute = (millis: number) =>
      Effect.sync(() => {
        computed += millis
      })
    return Effect.scoped(program(compute)).pipe(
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
      yield* Effect.replicateEffect(chat.publish("x".repeat(60)), 3000, { discard: true })
      yield* until(() => seen.messages === 3000 || seen.gaps > 0)
      assert.deepStrictEqual(seen, { messages: 3000, gaps: 0 })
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
