import type { Message } from "@effect-gossip/core/internal/testing"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as TestClock from "effect/testing/TestClock"
import { reasonTagOf } from "../support/failures.ts"
import * as Frame from "../support/wire.ts"
import { answering, broken, cluster, here, makeProtocol, never, type Probe, setup, syncRequest } from "./probedNode.ts"

describe("LocalNode: defects and the end of a node", () => {
  it.effect("passes the kept state to the new state machine, and tells `saveState` of a second defect in a row", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      for (const defects of [1, 2]) {
        yield* fixture.send({ _tag: "Ack", nonce: 13 })
        yield* TestClock.adjust("1 second")
        assert.strictEqual(fixture.machine().defects, defects)
        assert.strictEqual(fixture.machine().previous !== undefined, defects === 1)
      }
    }))

  it.effect("restarts a protocol after a defect, and drops the messages for the protocol until then", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const first = fixture.machine()
      const frame = Frame.assemble(cluster, [
        Frame.encodeMessage({ _tag: "Ack", nonce: 1 }),
        Frame.encodeMessage({ _tag: "Ack", nonce: 13 }),
        Frame.encodeMessage({ _tag: "Ack", nonce: 2 })
      ])
      yield* fixture.remote.send(here, frame)
      yield* fixture.settle
      assert.deepStrictEqual(fixture.events, ["started", "got Ack"])
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(fixture.events, ["started", "got Ack", "started"])
      yield* fixture.send({ _tag: "Ack", nonce: 2 })
      assert.deepStrictEqual(fixture.events, ["started", "got Ack", "started", "got Ack"])
      assert.strictEqual(fixture.restarts.length, 1)
      assert.strictEqual(fixture.restarts[0]![0], first)
      assert.strictEqual(fixture.restarts[0]![1], fixture.machine())
      assert.strictEqual(fixture.machine().previous, first)
      assert.strictEqual(fixture.count("gossip_protocol_restarts_total"), 1)
      assert.strictEqual(fixture.count("gossip_drops_total", "Defect"), 1)
    }))

  it.effect("a defect fails the pending commands, and the restart does not repeat them", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const waiting = yield* Effect.forkChild(Effect.flip(fixture.askCallback(never)))
      const breaking = yield* Effect.forkChild(Effect.flip(fixture.askCallback(broken)))
      yield* TestClock.adjust("1 second")
      const error = yield* Fiber.join(breaking)
      assert.strictEqual(error.reason._tag, "ProtocolDefect")
      assert.strictEqual((yield* Fiber.join(waiting)).reason._tag, "ProtocolDefect")
      assert.notInclude(fixture.machine().inputs, "never")
      const echo = yield* Effect.forkChild(fixture.askCallback(answering("still here")))
      yield* fixture.settle
      assert.strictEqual(yield* Fiber.join(echo), "still here")
    }))

  it.effect("a defect in a command fails no other command of the same turn", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const ran: Array<number> = []
      const command = (number: number) => fixture.askCallback<number>((_, complete) => complete(ran.push(number)))
      const callers = yield* Effect.forEach(
        [command(0), fixture.askCallback(broken), command(1), command(2)],
        (effect) => Effect.forkChild(Effect.isSuccess(effect), { startImmediately: true })
      )
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(yield* Effect.forEach(callers, Fiber.join), [true, false, true, true])
      assert.deepStrictEqual(ran, [0, 1, 2])
    }))

  it.effect("a defect in a command that has waited for the restart fails those behind it", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const callers = yield* Effect.forEach(
        [broken, broken, broken, never],
        (action) => Effect.forkChild(Effect.flip(fixture.askCallback(action)), { startImmediately: true })
      )
      yield* TestClock.adjust("1 minute")
      for (const caller of callers) assert.strictEqual((yield* Fiber.join(caller)).reason._tag, "ProtocolDefect")
      assert.strictEqual(fixture.count("gossip_protocol_restarts_total"), 2)
    }))

  it.effect("the retry policy is reset when the node has run without a defect for some time", () =>
    Effect.gen(function*() {
      const fixture = yield* setup({ defectRetryPolicy: Schedule.recurs(2) })
      for (let life = 0; life < 4; life++) {
        yield* fixture.send({ _tag: "Ack", nonce: 13 })
        for (let i = 0; i < 150; i++) {
          yield* fixture.remote.send(here, Frame.encode(cluster, { _tag: "Ack", nonce: 1000 + i }))
        }
        yield* fixture.settle
      }
      assert.strictEqual(fixture.count("gossip_protocol_restarts_total"), 4)
      const echo = yield* Effect.forkChild(fixture.askCallback(answering("alive")))
      yield* fixture.settle
      assert.strictEqual(yield* Fiber.join(echo), "alive")
    }))

  it.effect("a node that cannot restart any more sends its last messages and fails all commands", () =>
    Effect.gen(function*() {
      const fixture = yield* setup({ defectRetryPolicy: Schedule.recurs(2) })
      const failure = yield* Effect.forkChild(Effect.flip(fixture.node.failure))
      const waiting = yield* Effect.forkChild(Effect.flip(fixture.askCallback(never)))
      for (let i = 0; i < 3; i++) yield* fixture.send({ _tag: "Ack", nonce: 13 })
      const error = yield* Fiber.join(failure)
      assert(error.reason._tag === "PermanentFailure")
      assert.strictEqual(error.reason.restarts, 2)
      assert.strictEqual((yield* Fiber.join(waiting)).reason._tag, "ProtocolDefect")
      assert.strictEqual(yield* reasonTagOf(fixture.askCallback(answering(""))), "PermanentFailure")
      assert.deepInclude(fixture.received, { _tag: "Ack", nonce: 99 })
    }))

  it.effect("a node that cannot restart any more closes its connections, and refuses new ones", () =>
    Effect.gen(function*() {
      const fixture = yield* setup({ defectRetryPolicy: Schedule.recurs(0) })
      const { ask } = yield* fixture.connect()
      yield* fixture.send({ _tag: "Ack", nonce: 13 })
      yield* Effect.flip(ask(syncRequest))
      yield* Effect.flip(fixture.connect())
    }))

  it.effect("a node that closes sends its last messages, fails all commands and removes its metrics", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const waiting = yield* Effect.forkChild(Effect.flip(fixture.askCallback(never)))
      yield* fixture.settle
      assert.isAbove(fixture.series(), 0)
      yield* Scope.close(fixture.nodeScope, Exit.void)
      yield* fixture.settle
      assert.strictEqual((yield* Fiber.join(waiting)).reason._tag, "Stopped")
      assert.deepInclude(fixture.received, { _tag: "Ack", nonce: 99 })
      assert.strictEqual(fixture.series(), 0)
      assert.strictEqual(yield* reasonTagOf(fixture.askCallback(answering(""))), "Stopped")
    }))

  it.effect("when the scope of a protocol closes, its commands fail", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const scope = yield* Scope.make()
      const other = { ...makeProtocol([]), name: "other", messages: Schema.Union([Frame.PingRequest]) } as const
      const attached = yield* Scope.provide(fixture.node.attach<Message, Probe>(other), scope)
      const waiting = yield* Effect.forkChild(Effect.flip(attached.askCallback(never)))
      yield* fixture.settle
      yield* Scope.close(scope, Exit.void)
      assert.strictEqual((yield* Fiber.join(waiting)).reason._tag, "Stopped")
      const late = yield* Effect.forkChild(Effect.flip(attached.askCallback(never)))
      yield* fixture.settle
      assert.strictEqual((yield* Fiber.join(late)).reason._tag, "Stopped")
      assert.deepStrictEqual(attached.machine().inputs, ["never"])
    }))
})
