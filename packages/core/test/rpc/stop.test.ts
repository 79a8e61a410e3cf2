import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { Clock, Effect, Fiber, Layer, Schema, type Scope, Stream } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import type { RpcClientError } from "effect/rpc/RpcClientError"
import * as MemberRpc from "../../src/rpc/MemberRpc.ts"
import { recordServerLogs } from "../support/rpcLogs.ts"

class Api extends RpcGroup.make(
  Rpc.make("Work", {
    payload: { millis: Schema.Int, size: Schema.optionalKey(Schema.Int) },
    success: Schema.Uint8Array
  }),
  Rpc.make("Watch", { success: Schema.Int, stream: true })
) {}

type Peer = ReturnType<MemberRpc.Client<RpcGroup.Rpcs<typeof Api>>["to"]>

interface Fixture {
  readonly sim: Simulation.Simulation<never>
  readonly handlers: { started: number; finished: number; interrupted: number }
  readonly lines: ReadonlyArray<string>
  /** Starts calls from n0 to a server of n1. */
  readonly start: <A, E>(
    calls: (n1: Peer) => Effect.Effect<A, E>,
    endpoint?: string
  ) => Effect.Effect<Fiber.Fiber<A, E>>
}

/** Runs two nodes. Each has a server for the default endpoint, and one for the endpoint `serial`. */
const cluster = <E>(test: (fixture: Fixture) => Effect.Effect<void, E, Scope.Scope>) => {
  const handlers = { started: 0, finished: 0, interrupted: 0 }
  const Handlers = Api.toLayer({
    Work: Effect.fnUntraced(function*({ millis, size = 0 }) {
      handlers.started++
      yield* Effect.onInterrupt(Effect.sleep(millis), () => Effect.sync(() => handlers.interrupted++))
      handlers.finished++
      return new Uint8Array(size)
    }),
    Watch: () => Stream.never
  })
  const { layer: logger, lines } = recordServerLogs()
  const layer = MemberRpc.layerServer(Api).pipe(
    Layer.provide(MemberRpc.layerServer(Api, { endpoint: "serial", concurrency: 1 })),
    Layer.provide([Handlers, logger])
  )
  Simulation.runSync({ nodes: 2, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const start: Fixture["start"] = (calls, endpoint) =>
        sim.on(
          "n0",
          Effect.flatMap(MemberRpc.client(Api, { endpoint }), (client) => Effect.forkScoped(calls(client.to("n1"))))
        ).pipe(Effect.orDie)
      yield* test({ sim, handlers, lines, start })
    }))
}

const outcomeOf = (call: Effect.Effect<unknown, RpcClientError>) =>
  Effect.match(call, { onSuccess: () => "done", onFailure: (error) => error.reason._tag })

/** Stops n1, and returns the milliseconds that this has taken. */
const timeStop = Effect.fnUntraced(function*(sim: Fixture["sim"]) {
  const before = yield* sim.on("n0", Clock.currentTimeMillis)
  yield* sim.stop("n1")
  return (yield* sim.on("n0", Clock.currentTimeMillis)) - before
})

describe("a server that stops", () => {
  it.each([0, 200])(
    "answers each call that has started, and refuses all others (handlers of %i ms)",
    (millis) =>
      cluster(Effect.fnUntraced(function*({ handlers, lines, sim, start }) {
        // With this latency, some calls are on their way when the server closes.
        yield* sim.inject(Fault.link(["n0"], { latency: 30 }))
        const delays = Array.from({ length: 100 }, (_, index) => 10 * index)
        const calls = yield* start((n1) =>
          Effect.forEach(delays, (delay) => Effect.delay(outcomeOf(n1.Work({ millis })), delay), {
            concurrency: "unbounded"
          })
        )
        yield* sim.advance("500 millis")
        yield* sim.stop("n1")
        yield* sim.advance("15 seconds")
        const outcomes = yield* Fiber.join(calls)
        assert.sameMembers([...new Set(outcomes)], ["done", "SocketOpenError"])
        assert.lengthOf(outcomes.filter((outcome) => outcome === "done"), handlers.started)
        assert.isEmpty(lines)
      }))
  )

  it("refuses a call on a new connection while it waits", () =>
    cluster(Effect.fnUntraced(function*({ sim, start }) {
      yield* start((n1) => n1.Work({ millis: 3000 }))
      const late = yield* start((n1) => Effect.delay(Effect.flip(Effect.asVoid(n1.Work({ millis: 0 }))), 1000))
      yield* sim.advance("500 millis")
      yield* sim.stop("n1")
      assert.match((yield* Fiber.join(late)).message, /^SocketOpenError.*n1.*is stopping.*Work/)
    })))

  it("waits for a call with discard", () =>
    cluster(Effect.fnUntraced(function*({ handlers, sim, start }) {
      yield* start((n1) => n1.Work({ millis: 3000 }, { discard: true }))
      yield* sim.advance("500 millis")
      yield* sim.stop("n1")
      assert.strictEqual(handlers.finished, 1)
    })))

  it("answers the calls that wait because of `concurrency`", () =>
    cluster(Effect.fnUntraced(function*({ sim, start }) {
      const calls = yield* start(
        (n1) => Effect.replicateEffect(outcomeOf(n1.Work({ millis: 1000 })), 3, { concurrency: 3 }),
        "serial"
      )
      yield* sim.advance("500 millis")
      yield* sim.stop("n1")
      yield* sim.advance("1 second")
      assert.deepStrictEqual(yield* Fiber.join(calls), ["done", "done", "done"])
    })))

  it("sends a large answer to its end", () =>
    cluster(Effect.fnUntraced(function*({ sim, start }) {
      yield* sim.inject(Fault.link(["n0"], { bandwidth: 2_000_000, latency: 5 }))
      const call = yield* start((n1) => outcomeOf(n1.Work({ millis: 1000, size: 6_000_000 })))
      yield* sim.advance("500 millis")
      yield* sim.stop("n1")
      yield* sim.advance("15 seconds")
      assert.strictEqual(yield* Fiber.join(call), "done")
    })))

  it("does not wait for a stream", () =>
    cluster(Effect.fnUntraced(function*({ lines, sim, start }) {
      const stream = yield* start((n1) => outcomeOf(Stream.runDrain(n1.Watch())))
      yield* sim.advance("500 millis")
      assert.isBelow(yield* timeStop(sim), 1000)
      yield* sim.advance("1 second")
      assert.strictEqual(yield* Fiber.join(stream), "SocketCloseError")
      assert.isEmpty(lines)
    })))

  it("the servers of a node share one wait of 5 s, and log how many calls they interrupt", () =>
    cluster(Effect.fnUntraced(function*({ handlers, lines, sim, start }) {
      const call = yield* start((n1) => Effect.flip(Effect.asVoid(n1.Work({ millis: 60_000 }))))
      yield* start((n1) => n1.Work({ millis: 60_000 }, { discard: true }))
      yield* start((n1) => n1.Work({ millis: 60_000 }), "serial")
      yield* sim.advance("500 millis")
      yield* Effect.forkScoped(sim.stop("n1"), { startImmediately: true })
      yield* sim.advance("4990 millis")
      assert.strictEqual(handlers.interrupted, 0)
      yield* sim.advance("20 millis")
      assert.strictEqual(handlers.interrupted, 3)
      yield* sim.advance("2 seconds")
      assert.match((yield* Fiber.join(call)).message, /^SocketCloseError.*the call Work to n1 was lost/)
      assert.lengthOf(lines, 2)
      assert.include(lines[0], "rpc stops, and interrupts 2 calls")
      assert.include(lines[1], "serial stops, and interrupts 1 call ")
    })))

  it.each([false, true])(
    "ends all handlers at once in a crash (during the wait: %s)",
    (isStopping) =>
      cluster(Effect.fnUntraced(function*({ handlers, lines, sim, start }) {
        yield* start((n1) => n1.Work({ millis: 3000 }))
        yield* start((n1) => n1.Work({ millis: 3000 }, { discard: true }))
        yield* sim.advance("500 millis")
        if (isStopping) yield* Effect.forkScoped(sim.stop("n1"), { startImmediately: true })
        yield* sim.advance("500 millis")
        yield* sim.crash("n1")
        yield* sim.advance("1 millis")
        assert.deepStrictEqual(handlers, { started: 2, finished: 0, interrupted: 2 })
        assert.isEmpty(lines)
      }))
  )
})
