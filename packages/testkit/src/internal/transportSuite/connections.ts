/** Tests how a transport opens and accepts connections. */
import * as Address from "@effect-gossip/core/Address"
import { assert } from "@effect/vitest"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Option from "effect/Option"
import * as References from "effect/References"
import { closable, connectedPair, echo, endOf, handlerOf, roundTrip } from "./ends.ts"
import type { Register } from "./fixture.ts"
import { bytes, pattern, reasonOf } from "./helpers.ts"
import type { Peer } from "./peer.ts"
import { waitFor } from "./waits.ts"

/** Asserts that the peer refuses a connection, or closes it without a response. */
const assertRefused = (from: Peer, to: Peer) =>
  Effect.map(Effect.orDie(Effect.flip(roundTrip(from, to.address, bytes(1)))), (error) => {
    if (error._tag === "TimeoutError") throw error
    assert.include(["NotAccepted", "SocketCloseError"], error.reason._tag)
  })

export const connections = (test: Register): void => {
  test("a transport can connect to itself", ({ open }) =>
    Effect.gen(function*() {
      const a = yield* open()
      yield* a.accept(echo)
      assert.deepStrictEqual(yield* roundTrip(a, a.address, bytes(1, 2)), bytes(1, 2))
    }))

  test("the handler gets a valid source address", (fixture) =>
    Effect.map(connectedPair(fixture), ({ from }) => assert.isTrue(Option.isSome(Address.fromStringOption(from)))))

  test("concurrent connections between two transports carry their own bytes", ({ open }) =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      yield* a.accept(echo)
      yield* b.accept(echo)
      const both = Effect.forEach([a.connect(b.address), b.connect(a.address)], Effect.flatMap(endOf))
      const ends = (yield* waitFor("connection", Effect.replicateEffect(both, 5))).flat()
      yield* waitFor("write", Effect.forEach(ends, (end, index) => end.write(pattern(100, index))))
      const responses = yield* waitFor("bytes", Effect.forEach(ends, (end) => end.read(100)))
      assert.deepStrictEqual(responses, ends.map((_, index) => pattern(100, index)))
    }))

  test("a connection to an unused address fails with Unreachable", ({ open, unreachable }) =>
    Effect.gen(function*() {
      const a = yield* open()
      assert.strictEqual((yield* reasonOf("unreachable", a.connect(unreachable)))._tag, "Unreachable")
    }))

  test("a transport refuses connections while it has no handler", ({ open }) =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      yield* assertRefused(a, b)
      yield* Effect.scoped(Effect.andThen(b.accept(echo), roundTrip(a, b.address, bytes(1))))
      yield* assertRefused(a, b)
    }))

  const failures = {
    dies: () => Effect.die("a planned defect"),
    "interrupts itself": () => Effect.interrupt,
    throws: () => {
      throw new Error("a planned defect")
    }
  }
  for (const [name, fail] of Object.entries(failures)) {
    test(`a handler that ${name} closes only its own connection`, ({ open }) =>
      Effect.gen(function*() {
        const [a, b] = [yield* open(), yield* open()]
        let calls = 0
        yield* b.accept((from, connection) => {
          calls++
          return calls === 1 ? fail() : echo(from, connection)
        })
        yield* assertRefused(a, b)
        assert.deepStrictEqual(yield* roundTrip(a, b.address, bytes(1)), bytes(1))
      }).pipe(Effect.provideService(References.MinimumLogLevel, "None")))
  }

  test("a second handler waits until the scope of the first one closes", ({ open, settle }) =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      const answer = (byte: number) => handlerOf((end) => Effect.andThen(end.read(1), end.write(bytes(byte))))
      const [, closeFirst] = yield* closable(b.accept(answer(1)))
      const second = yield* Effect.forkChild(b.accept(answer(2)))
      yield* settle
      assert.deepStrictEqual(yield* roundTrip(a, b.address, bytes(0)), bytes(1))
      assert.isUndefined(second.pollUnsafe())
      yield* closeFirst
      yield* waitFor("turn", Fiber.join(second))
      assert.deepStrictEqual(yield* roundTrip(a, b.address, bytes(0)), bytes(2))
    }))

  test("closing the scope of accept interrupts the handlers and closes their connections", (fixture) =>
    Effect.gen(function*() {
      const { client, handlerEnded, stopAccepting } = yield* connectedPair(fixture)
      yield* stopAccepting
      assert.isTrue(yield* Deferred.isDone(handlerEnded))
      assert.strictEqual((yield* client.readToEnd).code, 1000)
    }))

  test("closing the scope of the reader closes the connection", ({ open }) =>
    Effect.gen(function*() {
      const a = yield* open()
      yield* a.accept(echo)
      const [end, close] = yield* closable(endOf(yield* waitFor("connection", a.connect(a.address))))
      const reading = yield* Effect.forkChild(end.readToEnd, { startImmediately: true })
      yield* close
      assert.strictEqual((yield* Fiber.join(reading)).code, 1000)
    }))

  test("a handler keeps running after the peer has closed the connection", (fixture) =>
    Effect.gen(function*() {
      const { client, handlerEnded, server } = yield* connectedPair(fixture)
      yield* client.release
      yield* server.readToEnd
      yield* fixture.settle
      assert.isFalse(yield* Deferred.isDone(handlerEnded))
    }))
}
