/**
 * Tests how a transport opens an address, and what happens when it closes.
 */
import * as Address from "@effect-gossip/core/Address"
import { assert } from "@effect/vitest"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Option from "effect/Option"
import * as Scope from "effect/Scope"
import { connectedPair, echo, roundTrip } from "./ends.ts"
import type { Register } from "./fixture.ts"
import { bytes, numbers, reasonOf, take } from "./helpers.ts"
import { close, waitFor } from "./waits.ts"

export const lifecycle = (test: Register): void => {
  test("a transport has an address and a size limit", ({ open }) =>
    Effect.gen(function*() {
      const a = yield* open({ maxDatagramSize: 500 })
      const b = yield* open()
      assert.isTrue(Option.isSome(Address.fromStringOption(a.address)))
      assert.strictEqual(a.maxDatagramSize, 500)
      assert.isAtLeast(b.maxDatagramSize, 1)
      assert.notStrictEqual(a.address, b.address)
    }))

  test("an IP address resolves to itself", ({ open }) =>
    Effect.gen(function*() {
      const a = yield* open()
      const b = yield* open()
      assert.deepStrictEqual(yield* waitFor("resolve", a.resolve(b.address)), [b.address])
    }))

  test("opening a used address fails and does not affect the other transport", ({ open }) =>
    Effect.gen(function*() {
      const a = yield* open()
      const b = yield* open()
      const reason = yield* reasonOf("addressInUse", Effect.scoped(open({ address: b.address })))
      assert.strictEqual(reason._tag, "AddressInUse")
      yield* b.accept(echo)
      const receiver = yield* b.datagrams
      assert.deepStrictEqual(numbers(yield* roundTrip(a, b.address, bytes(1))), [1])
      yield* a.send(b.address, bytes(2))
      const [packet] = yield* take(receiver, 1)
      assert.deepStrictEqual(numbers(packet.payload), [2])
    }))

  test("an address can be opened again after its scope has closed", ({ open }) =>
    Effect.gen(function*() {
      const a = yield* open()
      const scope = yield* Scope.make()
      const first = yield* Scope.provide(open(), scope)
      yield* first.accept(echo).pipe(Scope.provide(scope))
      yield* roundTrip(a, first.address, bytes(0))
      yield* close(scope)
      const second = yield* open({ address: first.address })
      assert.strictEqual(second.address, first.address)
      const receiver = yield* second.datagrams
      yield* second.accept(echo)
      assert.deepStrictEqual(numbers(yield* roundTrip(a, second.address, bytes(2))), [2])
      yield* a.send(second.address, bytes(3))
      const [packet] = yield* take(receiver, 1)
      assert.deepStrictEqual(numbers(packet.payload), [3])
    }))

  test("a closed transport is unreachable", ({ open }) =>
    Effect.gen(function*() {
      const a = yield* open()
      const scope = yield* Scope.make()
      const b = yield* Scope.provide(open(), scope)
      yield* b.accept(echo)
      yield* roundTrip(a, b.address, bytes(0))
      yield* close(scope)
      assert.strictEqual((yield* reasonOf("unreachable", a.connect(b.address)))._tag, "Unreachable")
    }))

  test("operations of a closed transport fail with Closed", ({ open }) =>
    Effect.gen(function*() {
      const a = yield* open()
      const scope = yield* Scope.make()
      const b = yield* Scope.provide(open(), scope)
      yield* close(scope)
      assert.strictEqual((yield* reasonOf("closed", b.send(a.address, bytes(1))))._tag, "Closed")
      assert.strictEqual((yield* reasonOf("closed", b.connect(a.address)))._tag, "Closed")
      assert.strictEqual((yield* reasonOf("closed", b.datagrams))._tag, "Closed")
      assert.strictEqual((yield* reasonOf("closed", b.accept(echo)))._tag, "Closed")
    }))

  test("closing a transport ends all waiting operations", ({ open, settle }) =>
    Effect.gen(function*() {
      const scope = yield* Scope.make()
      const b = yield* Scope.provide(open(), scope)
      yield* b.datagrams
      yield* b.accept(echo)
      const waiting = [
        yield* Effect.forkChild(reasonOf("closed", Effect.scoped(b.datagrams))),
        yield* Effect.forkChild(reasonOf("closed", Effect.scoped(b.accept(echo))))
      ]
      yield* settle
      yield* close(scope)
      const reasons = yield* waitFor("closed", Fiber.joinAll(waiting))
      assert.deepStrictEqual(reasons.map((reason) => reason._tag), ["Closed", "Closed"])
    }))

  test("closing a transport interrupts its handlers", (fixture) =>
    Effect.gen(function*() {
      const { handlerEnded, server } = yield* connectedPair(fixture)
      yield* server.closeTransport
      yield* waitFor("handlerEnd", Deferred.await(handlerEnded))
    }))
}
