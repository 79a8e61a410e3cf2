import * as Simulation from "@effect-gossip/testkit/Simulation"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { type Cause, Deferred, Effect, Layer, Queue, Schema, type Scope, Stream } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import type { RpcClientError } from "effect/rpc/RpcClientError"
import * as MemberRpc from "../../src/rpc/MemberRpc.ts"
import { recordServerLogs } from "../support/rpcLogs.ts"

const Shared = RpcGroup.make(
  Rpc.make("Die"),
  Rpc.make("Throw"),
  Rpc.make("DieLater"),
  Rpc.make("NoEffect"),
  Rpc.make("NoResult"),
  Rpc.make("Lines", { success: Schema.String, stream: true }),
  Rpc.make("Half", { success: Schema.Int }),
  Rpc.make("Huge", { success: Schema.Uint8Array }),
  Rpc.make("Fail", { error: Schema.String }),
  Rpc.make("Hang"),
  Rpc.make("Add", { payload: { amount: Schema.Int } })
)
const Served = Shared.add(
  Rpc.make("Write", { payload: { key: Schema.String } }),
  Rpc.make("Read", { success: Schema.String })
)
/** The group of another release. */
const Called = Shared.add(
  Rpc.make("Write", { payload: {} }),
  Rpc.make("Read", { success: Schema.Int }),
  Rpc.make("Evict")
)

const planted = new Error("planted defect")

const Handlers = Served.toLayer({
  Die: () => Effect.die(planted),
  Throw: (): Effect.Effect<void> => {
    throw planted
  },
  DieLater: () =>
    Effect.tap(Deferred.make<void>(), (result) => Effect.forkDetach(Effect.delay(Deferred.die(result, planted), 100))),
  NoEffect: (): Effect.Effect<void> => Promise.resolve() as never,
  NoResult: (): Effect.Effect<void> => undefined as never,
  Lines: () => Stream.concat(Stream.make("first"), Stream.die(planted)),
  Half: () => Effect.succeed(0.5),
  Huge: () => Effect.succeed(new Uint8Array(17_000_000)),
  Fail: () => Effect.fail("sold out"),
  Hang: () => Effect.never,
  Add: () => Effect.void,
  Write: () => Effect.void,
  Read: () => Effect.succeed("text")
})

type Client = MemberRpc.Client<RpcGroup.Rpcs<typeof Called>>
type CallError = RpcClientError | Cause.Done | Cause.TimeoutError
type Call = (n1: ReturnType<Client["to"]>, client: Client) => Effect.Effect<unknown, CallError, Scope.Scope>

/** Makes a call from n0. Returns its error, if any, the log lines of the servers, and the counted outcomes. */
const run = (call: Call) => {
  const { layer: logger, lines } = recordServerLogs()
  const layer = MemberRpc.layerServer(Served).pipe(Layer.provide([Handlers, logger]))
  return Simulation.runSync({ nodes: 2, layer, allowDefects: true }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const client = yield* sim.on("n0", MemberRpc.client(Called))
      const error = yield* sim.on(
        "n0",
        Effect.match(call(client.to("n1"), client), {
          onSuccess: () => undefined,
          onFailure: (error) => error as RpcClientError
        })
      )
      yield* sim.advance("1 second")
      const outcomes = sim.metrics().flatMap((metric) =>
        metric.id === MemberRpc.Metrics.calls.id && metric.type === "Counter"
          ? [`${metric.attributes?.["node"]} ${metric.attributes?.["outcome"]} ${metric.state.count}`]
          : []
      )
      return { error, lines, outcomes }
    }))
}

describe("the log of a server", () => {
  it.each<[string, Call, RegExp]>([
    ["a call", (n1) => n1.Die(), /Die has a defect.*planted/],
    ["a call with discard", (n1) => n1.Die(undefined, { discard: true }), /Die has a defect.*planted/],
    ["a stream", (n1) => Stream.runDrain(n1.Lines()), /Lines has a defect.*planted/],
    ["a handler that throws", (n1) => n1.Throw(), /Throw has a defect.*planted/],
    ["a handler that returns a Deferred", (n1) => n1.DieLater(), /DieLater has a defect.*planted/],
    ["a handler that returns no Effect", (n1) => n1.NoEffect(), /NoEffect has a defect/],
    ["a handler that returns nothing", (n1) => n1.NoResult(), /NoResult has a defect.*must return an Effect/],
    ["a result that violates its schema", (n1) => n1.Half(), /Half has a defect.*integer/s],
    ["a result that is too large", (n1) => n1.Huge(), /Huge has a defect.*16777216/]
  ])("logs the defect of %s", (_, call, expected) => {
    const { lines } = run(call)
    assert.lengthOf(lines, 1)
    assert.match(lines[0]!, expected)
  })

  it("has at most 10 defects per minute", () => {
    assert.lengthOf(run((n1) => Effect.replicateEffect(Effect.ignore(n1.Die()), 15)).lines, 10)
  })

  it("has no line for a declared error or an interruption", () => {
    assert.isEmpty(run((n1) => Effect.andThen(Effect.ignore(n1.Fail()), Effect.timeout(n1.Hang(), 500))).lines)
  })

  it("names an invalid call and its caller", () => {
    assert.match(run((n1) => n1.Write({})).lines.join(), /^refused the call Write from n0: .*key/s)
  })
})

describe("a defect", () => {
  it.each<[string, Call]>([
    ["an exception", (n1) => n1.Throw()],
    ["a stream", (n1) => Stream.runDrain(n1.Lines())],
    ["a handler that returns nothing", (n1) => n1.NoResult()],
    ["a result that violates its schema", (n1) => n1.Half()],
    ["a result that is too large", (n1) => n1.Huge()]
  ])("fails its own call with RpcClientDefect, and no other call on the connection: %s", (_, call) => {
    const { error } = run(Effect.fnUntraced(function*(n1, client) {
      const other = yield* Effect.forkScoped(n1.Hang(), { startImmediately: true })
      const exit = yield* Effect.exit(call(n1, client))
      yield* Effect.sleep("1 second")
      assert.isUndefined(other.pollUnsafe())
      return yield* exit
    }))
    assert.strictEqual(error?.reason._tag, "RpcClientDefect")
  })
})

describe("the message of a failed call", () => {
  it.each<[string, Call, RegExp]>([
    ["an unknown member", (_, client) => client.to("n9").Die(), /^SocketOpenError.*n9.*not a live member.*call Die/],
    ["a defect", (n1) => n1.Die(), /the handler of Die at n1 has a defect: planted defect/],
    ["a defect of a stream", (n1) => Stream.runDrain(n1.Lines()), /Lines at n1 has a defect: planted defect/],
    [
      "a defect of a stream that is read as a queue",
      (n1) => Effect.flatMap(n1.Lines(undefined, { asQueue: true }), (queue) => Effect.forever(Queue.take(queue))),
      /Lines at n1 has a defect: planted defect/
    ],
    ["an async handler", (n1) => n1.NoEffect(), /NoEffect at n1 has a defect: .*has returned a promise/],
    ["an unknown call", (n1) => n1.Evict(), /n1 has refused the call Evict: .*does not know this call/],
    ["an unknown call with discard", (n1) => n1.Evict(undefined, { discard: true }), /n1 has refused the call Evict/],
    ["an invalid payload", (n1) => n1.Add({ amount: 0.5 }), /Add to n1 was not sent.*integer.*amount/s],
    ["a payload that the server cannot decode", (n1) => n1.Write({}), /n1 has refused the call Write: .*decode.*key/s],
    ["a result that the server cannot encode", (n1) => n1.Half(), /Half at n1 has a defect: .*encode.*integer/s],
    ["a result that the caller cannot decode", (n1) => n1.Read(), /could not decode the answer of n1 to the call Read/]
  ])("explains %s", (_, call, expected) => {
    assert.match(run(call).error!.message, expected)
  })
})

describe("the metric of calls", () => {
  it.each<[string, string, Call]>([
    ["an answer", "Succeeded", (n1) => n1.Add({ amount: 1 })],
    ["a call with discard", "Succeeded", (n1) => n1.Hang(undefined, { discard: true })],
    ["a stream that its caller ends early", "Succeeded", (n1) => Stream.runHead(n1.Lines())],
    ["a declared error", "Failed", (n1) => Effect.ignore(n1.Fail())],
    ["a call to an unknown member", "NotCalled", (_, client) => client.to("n9").Hang()],
    ["a defect of the handler", "Defect", (n1) => n1.Die()],
    ["a defect of a stream", "Defect", (n1) => Stream.runDrain(n1.Lines())],
    ["a timeout", "Interrupted", (n1) => Effect.timeout(n1.Hang(), 500)]
  ])("counts %s as %s", (_, outcome, call) => {
    assert.deepStrictEqual(run(call).outcomes, [`n0 ${outcome} 1`])
  })

  it("counts a call to a member that crashes as Lost", () =>
    Simulation.runSync(
      { nodes: 2, layer: Layer.provide(MemberRpc.layerServer(Served), Handlers) },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
          const client = yield* sim.on("n0", MemberRpc.client(Called))
          yield* sim.on("n0", Effect.forkScoped(Effect.ignore(client.to("n1").Hang())))
          yield* sim.advance("1 second")
          yield* sim.crash("n1")
          yield* sim.advance("20 seconds")
          assert.strictEqual(sim.count("n0", MemberRpc.Metrics.calls, { outcome: "Lost" }), 1)
        })
    ))
})

it.each(["n0", "n1"])(
  "a call from n0 to %s, which has no server, fails with an error that names `layerServer`",
  (id) => {
    const error = Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const client = yield* sim.on("n0", MemberRpc.client(Called))
        return yield* sim.on("n0", Effect.flip(client.to(id).Evict()))
      }))
    assert.include(error.message, `the member "${id}" was not called: it has no server for this endpoint`)
    assert.include(error.message, "`MemberRpc.layerServer`")
  }
)

const PingApi = RpcGroup.make(Rpc.make("Ping"), Rpc.make("Lines", { success: Schema.String, stream: true }))
const PingHandlers = PingApi.toLayer({ Ping: () => Effect.void, Lines: () => Stream.empty })

it.simulation(
  "a call on a closed client says that it has not run",
  { nodes: 2, layer: Layer.provide(MemberRpc.layerServer(PingApi), PingHandlers) },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      const closed = yield* sim.on("n0", Effect.scoped(MemberRpc.client(PingApi)))
      for (const call of [closed.to("n1").Ping(), Stream.runDrain(closed.to("n1").Lines())]) {
        const error = yield* sim.on("n0", Effect.flip(call))
        assert.strictEqual(error.reason._tag, "SocketOpenError")
        assert.include(error.message, "was not called: the client was closed")
      }
    })
)
