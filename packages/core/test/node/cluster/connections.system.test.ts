import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Duration, Effect, Fiber, Layer, Schema, type Scope, Stream } from "effect"
import { Rpc, RpcGroup, RpcSerialization } from "effect/rpc"
import { reasonTagOf } from "../../support/failures.ts"
import { logTo } from "../../support/logs.ts"

class Api extends RpcGroup.make(
  Rpc.make("Put", { payload: { text: Schema.String } }),
  Rpc.make("Get", { payload: { size: Schema.Int }, success: Schema.Uint8Array }),
  Rpc.make("Hang"),
  Rpc.make("Feed", { success: Schema.Int, stream: true })
) {}

interface Seen {
  puts: number
  produced: number
  readonly warnings: Array<string>
}

const connect = Effect.fnUntraced(function*(sim: Simulation.Simulation, seen: Seen) {
  yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
  const peer = (yield* sim.on("n0", MemberRpc.client(Api))).to("n1")
  const put = (size: number) => sim.on("n0", peer.Put({ text: "x".repeat(size) }))
  return { sim, seen, peer, put }
})

/** Runs three nodes, of which n0 has a client for n1. */
const run = <E>(
  link: NonNullable<Simulation.Options["link"]>,
  test: (fixture: Effect.Success<ReturnType<typeof connect>>) => Effect.Effect<void, E, Scope.Scope>,
  seed = 1
) => {
  const seen: Seen = { puts: 0, produced: 0, warnings: [] }
  const handlers = Api.toLayer({
    Put: () => Effect.sync(() => void seen.puts++),
    Get: ({ size }) => Effect.succeed(new Uint8Array(size)),
    Hang: () => Effect.never,
    Feed: () => Stream.fromEffectRepeat(Effect.sync(() => seen.produced++))
  })
  Simulation.runSync({
    nodes: 3,
    seed,
    link,
    layer: Layer.provide(MemberRpc.layerServer(Api), handlers),
    parts: logTo(seen.warnings),
    minimumLogLevel: "Warn"
  }, (sim) => Effect.flatMap(connect(sim, seen), test))
}

const millis = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.map(Effect.timed(effect), ([time]) => Duration.toMillis(time))

/** Starts calls `gap` milliseconds apart, and returns their sorted durations. */
const series = <A, E, R>(call: Effect.Effect<A, E, R>, count: number, gap: number) =>
  Effect.all(Array.from({ length: count }, (_, i) => Effect.delay(millis(call), i * gap)), { concurrency: "unbounded" })
    .pipe(Effect.map((times) => times.toSorted((a, b) => a - b)))

describe("the speed of calls", () => {
  it.each([false, true])(
    "20 kB take one round trip on an open connection (UDP blocked: %s)",
    (isBlocked) =>
      run(
        { latency: 15 },
        Effect.fnUntraced(function*({ put, sim }) {
          if (isBlocked) yield* sim.inject(Fault.blockUdp(["n1"]))
          yield* sim.advance("30 seconds")
          yield* put(20_000)
          const before = sim.network.totals().connections
          for (let i = 0; i < 50; i++) assert.closeTo(yield* millis(put(20_000)), 30, 1)
          assert.isAtMost(sim.network.totals().connections - before, 5)
        })
      )
  )

  it.each([[1000, 100, 0, 320], [1000, 100, 2, 160], [1, 10_000_000, 0, 2000]])(
    "between regions, %i calls of %i bytes that start %i ms apart have a median of at most %i ms",
    (count, size, gap, limit) =>
      run(
        { latency: 40, bandwidth: 125_000_000 },
        Effect.fnUntraced(function*({ put }) {
          yield* put(0)
          assert.isAtMost((yield* series(put(size), count, gap))[count >> 1]!, limit)
        })
      )
  )

  it.each([1, 2, 3])(
    "a lost packet delays few other calls, seed %i",
    (seed) =>
      run(
        { latency: 0.5, loss: 0.01 },
        Effect.fnUntraced(function*({ put }) {
          yield* put(0)
          const times = yield* series(put(100), 1000, 2)
          assert.isBelow(times[900]!, 10)
          assert.isAbove(times[999]!, 1.5)
        }),
        seed
      )
  )

  it("the quota against amplification does not delay large responses", () =>
    run(
      { latency: 0.5 },
      Effect.fnUntraced(function*({ peer, sim }) {
        const calls = Effect.replicateEffect(millis(peer.Get({ size: 10_000 })), 300, { concurrency: 4 })
        assert.isBelow(Math.max(...yield* sim.on("n0", calls)), 30)
      })
    ))

  it("an unread stream delays no other call", () =>
    run(
      {},
      Effect.fnUntraced(function*({ peer, put, seen, sim }) {
        yield* sim.on("n0", Effect.forkScoped(Stream.runForEach(peer.Feed(), () => Effect.never)))
        yield* sim.advance("2 minutes")
        assert.isBelow(yield* millis(put(0)), 10)
        assert.isTrue(seen.produced > 0 && seen.produced < 100)
      })
    ))

  it("a message can take minutes on a slow link, in both directions", () =>
    run(
      { latency: 20, bandwidth: 8000 },
      Effect.fnUntraced(function*({ peer, put, sim }) {
        assert.isAbove(yield* millis(put(1_200_000)), 140_000)
        assert.isAbove(yield* millis(sim.on("n0", peer.Get({ size: 1_200_000 }))), 140_000)
      })
    ))
})

it("a call of an RPC that the server lacks fails, and other open calls go on", () =>
  run(
    {},
    Effect.fnUntraced(function*({ sim }) {
      const newer = (yield* sim.on("n0", MemberRpc.client(Api.add(Rpc.make("Added"))))).to("n1")
      const open = yield* sim.on("n0", Effect.forkScoped(newer.Hang()))
      yield* sim.advance("1 second")
      assert.strictEqual((yield* sim.on("n0", Effect.flip(newer.Added()))).reason._tag, "RpcClientDefect")
      yield* sim.advance("1 second")
      assert.isUndefined(open.pollUnsafe())
    })
  ))

describe("calls over a broken link", () => {
  it.each(["the link is missing", "TCP is blocked"])(
    "fail within 15 s, and log the link, if %s",
    (fault) =>
      run(
        {},
        Effect.fnUntraced(function*({ put, seen, sim }) {
          yield* put(0)
          if (fault === "TCP is blocked") yield* sim.inject(Fault.blockTcp(["n1"]))
          else yield* sim.partition(["n0"], ["n1"])
          for (const reason of ["SocketCloseError", "SocketOpenError"]) {
            const start = sim.now()
            assert.strictEqual(yield* reasonTagOf(put(0)), reason)
            assert.isAtMost(sim.now() - start, 15_000)
          }
          assert.strictEqual((yield* sim.knownMembers("n0")).find(({ id }) => id === "n1")?.status, "Alive")
          assert.lengthOf(
            seen.warnings.filter((line) => line.startsWith("calls from n0 do not reach the member n1")),
            1
          )
        })
      )
  )

  it("warn without a repetition if a firewall rejects their connection", () =>
    run(
      {},
      Effect.fnUntraced(function*({ put, seen, sim }) {
        yield* sim.inject(Fault.rejectTcp(["n1"]))
        yield* Effect.ignore(put(0))
        const warning = seen.warnings.find((line) => line.startsWith("calls from n0 do not reach the member n1"))!
        assert.lengthOf(warning.match(/reach/g)!, 1, warning)
        assert.lengthOf(warning.match(/:7946/g)!, 1, warning)
      })
    ))

  it("do not run after their timeout, when the link returns after minutes", () =>
    run(
      {},
      Effect.fnUntraced(function*({ peer, put, seen, sim }) {
        yield* put(0)
        const cut = yield* sim.partition(["n0"], ["n1"])
        const call = sim.on("n0", Effect.ignore(Effect.timeout(peer.Put({ text: "" }), "1 second")))
        for (let i = 0; i < 300; i++) yield* Effect.all([call, sim.advance("1 second")], { concurrency: 2 })
        yield* cut.heal
        yield* sim.advance("30 seconds")
        yield* put(0)
        assert.strictEqual(seen.puts, 2)
      })
    ))

  it("fail at a reset, and the next call opens a new connection", () =>
    run(
      {},
      Effect.fnUntraced(function*({ peer, put, sim }) {
        const call = yield* sim.on("n0", Effect.forkScoped(Effect.flip(peer.Hang())))
        yield* sim.advance("1 second")
        yield* sim.inject(Fault.resetConnections(["n1"]))
        assert.strictEqual((yield* Fiber.join(call)).reason._tag, "SocketCloseError")
        yield* put(0)
      })
    ))
})

it.each([["the connection", 0], ["a large call", 1]])(
  "a call never runs if it is interrupted while it waits for %s",
  (_, earlier) =>
    run(
      { latency: 100, bandwidth: 1_000_000 },
      Effect.fnUntraced(function*({ peer, put, seen, sim }) {
        if (earlier > 0) yield* Effect.forkScoped(put(15_000_000))
        yield* sim.advance("1 second")
        yield* sim.on("n0", Effect.timeoutOption(peer.Put({ text: "" }), 100))
        yield* sim.advance("30 seconds")
        assert.strictEqual(seen.puts, earlier)
      })
    )
)

describe("a call with `discard`", () => {
  class Jobs extends RpcGroup.make(Rpc.make("Work")) {}

  /** Serves jobs of 90 s at n1, one at a time. */
  const serve = Effect.fnUntraced(function*(sim: Simulation.Simulation) {
    const jobs = { started: 0, finished: 0 }
    const count = (name: keyof typeof jobs) => Effect.sync(() => void jobs[name]++)
    const handlers = Jobs.toLayer({
      Work: () => Effect.andThen(count("started"), Effect.delay(count("finished"), "90 seconds"))
    })
    const options = { endpoint: "jobs", concurrency: 1 }
    yield* sim.on("n1", Layer.build(Layer.provide(MemberRpc.layerServer(Jobs, options), handlers)))
    const peer = (yield* sim.on("n0", MemberRpc.client(Jobs, options))).to("n1")
    return { jobs, work: sim.on("n0", peer.Work(undefined, { discard: true })) }
  })

  it("runs to its end, although the caller closes its idle connection", () =>
    run(
      {},
      Effect.fnUntraced(function*({ sim }) {
        const { jobs, work } = yield* serve(sim)
        assert.isBelow(yield* millis(work), 100)
        yield* sim.advance("91 seconds")
        assert.deepStrictEqual(jobs, { started: 1, finished: 1 })
      })
    ))

  it("delays the stop of its server by only 5 s", () =>
    run(
      {},
      Effect.fnUntraced(function*({ sim }) {
        yield* (yield* serve(sim)).work
        assert.isBelow(yield* millis(sim.stop("n1")), 6000)
      })
    ))

  it.each(["an interruption", "a reset"])("never starts after %s while it waits for its turn", (cause) =>
    run(
      {},
      Effect.fnUntraced(function*({ sim }) {
        const { jobs, work } = yield* serve(sim)
        yield* work
        yield* sim.advance("80 seconds")
        const waiting = yield* Effect.forkScoped(work)
        yield* sim.advance("1 second")
        yield* cause === "a reset" ? sim.inject(Fault.resetConnections(["n1"])) : Fiber.interrupt(waiting)
        yield* sim.advance("15 seconds")
        assert.deepStrictEqual(jobs, { started: 1, finished: 1 })
      })
    ))

  it("ends with its connection if the server's RPC is a stream, which may be infinite", () =>
    run(
      {},
      Effect.fnUntraced(function*({ sim }) {
        const Ticks = RpcGroup.make(Rpc.make("Work", { success: Schema.Void, stream: true }))
        let isRunning = true
        const handlers = Ticks.toLayer({
          Work: () => Stream.ensuring(Stream.tick("1 second"), Effect.sync(() => isRunning = false))
        })
        const options = { endpoint: "jobs" }
        yield* sim.on("n1", Layer.build(Layer.provide(MemberRpc.layerServer(Ticks, options), handlers)))
        const peer = (yield* sim.on("n0", MemberRpc.client(Jobs, options))).to("n1")
        yield* sim.on("n0", peer.Work(undefined, { discard: true }))
        yield* sim.inject(Fault.resetConnections(["n1"]))
        yield* sim.advance("1 second")
        assert.isFalse(isRunning)
      })
    ))

  it("is not remembered by the server if its id is invalid", () =>
    run(
      {},
      Effect.fnUntraced(function*({ sim }) {
        const options = { endpoint: "jobs" }
        const json = Effect.provide(RpcSerialization.layerNdjson)
        const server = yield* sim.on("n1", json(MemberRpc.makeServerProtocol(options)))
        const client = yield* sim.on("n0", json(MemberRpc.makeClientProtocol("n1", options)))
        const tags: Array<string> = []
        yield* Effect.forkScoped(server.run((_, { _tag }) => Effect.sync(() => void tags.push(_tag))))
        const id = {} as string
        yield* sim.on(
          "n0",
          client.send(0, { _tag: "Request", id, tag: "Work", payload: {}, headers: [], discard: true })
        )
        yield* sim.advance("1 second")
        yield* sim.inject(Fault.resetConnections(["n1"]))
        yield* sim.advance("1 second")
        // the server interrupts each call that it remembers
        assert.deepStrictEqual(tags, ["Request", "Eof"])
      })
    ))
})
