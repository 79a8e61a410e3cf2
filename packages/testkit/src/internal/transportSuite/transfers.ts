/** Tests how one end of a connection writes, closes and resets. */
import { assert } from "@effect/vitest"
import * as Bytes from "effect/Bytes"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import { CloseEvent } from "effect/socket/Socket"
import { codeOf, connectedPair, type End } from "./ends.ts"
import type { Fixture, Register } from "./fixture.ts"
import { bytes, pattern } from "./helpers.ts"
import { waitFor } from "./waits.ts"

/** A transport must make a writer wait before this many bytes of one connection are unread. */
const maxUnread = 64 * 1024 * 1024

/**
 * Writes chunks until one write blocks because the peer does not read. Returns the fiber of the blocked write, and the
 * number of bytes in all writes.
 */
const fill = Effect.fnUntraced(function*(end: End, { settle }: Fixture) {
  const chunk = new Uint8Array(256 * 1024)
  for (let size = chunk.length; size < maxUnread; size += chunk.length) {
    const writing = yield* Effect.forkScoped(end.write(chunk), { startImmediately: true })
    yield* Effect.raceFirst(Fiber.join(writing), settle)
    if (writing.pollUnsafe() === undefined) return { writing, size }
  }
  return assert.fail(`no write has waited, although ${maxUnread} bytes are unread`)
})

export const transfers = (test: Register, side: "client" | "server"): void => {
  /** Returns the end under test, and its peer. */
  const connect = (fixture: Fixture) =>
    Effect.map(connectedPair(fixture), (pair) => [pair[side], side === "client" ? pair.server : pair.client] as const)

  test("bytes arrive in order, also from views, strings and empty chunks", (fixture) =>
    Effect.gen(function*() {
      const [end, peer] = yield* connect(fixture)
      yield* end.write(bytes(0, 1, 2, 0).subarray(1, 3))
      yield* end.write(bytes())
      yield* end.writeAll([bytes(3), bytes(), "é", bytes(4)])
      assert.deepStrictEqual(yield* waitFor("bytes", peer.read(6)), bytes(1, 2, 3, 0xc3, 0xa9, 4))
    }))

  test("concurrent large writes arrive one after the other", (fixture) =>
    Effect.gen(function*() {
      const [end, peer] = yield* connect(fixture)
      const sent = pattern(1_000_000)
      for (const half of [sent.subarray(0, 500_000), sent.subarray(500_000)]) {
        yield* Effect.forkChild(end.write(half), { startImmediately: true })
      }
      assert.isTrue(Bytes.Equivalence(yield* waitFor("bytes", peer.read(sent.length)), sent))
    }))

  test("an interrupted read loses no bytes", (fixture) =>
    Effect.gen(function*() {
      const [end, peer] = yield* connect(fixture)
      yield* Fiber.interrupt(yield* Effect.forkChild(end.read(1), { startImmediately: true }))
      yield* peer.write(bytes(1))
      yield* fixture.settle
      assert.deepStrictEqual(yield* waitFor("bytes", end.read(1)), bytes(1))
    }))

  test("a write waits until the peer reads", (fixture) =>
    Effect.gen(function*() {
      const [end, peer] = yield* connect(fixture)
      const { size, writing } = yield* fill(end, fixture)
      assert.strictEqual((yield* waitFor("bytes", peer.read(size))).length, size)
      yield* waitFor("write", Fiber.join(writing))
    }))

  for (const how of ["its scope", "a CloseEvent"]) {
    test(`after a connection closes with ${how}, the peer gets all bytes and the code 1000`, (fixture) =>
      Effect.gen(function*() {
        const [end, peer] = yield* connect(fixture)
        const sent = pattern(10_000)
        // Leave unread bytes at the side that closes. The transport must still close the connection normally, and not
        // reset it.
        yield* peer.write(sent)
        yield* end.write(sent)
        yield* how === "its scope" ? end.release : end.write(new CloseEvent())
        yield* fixture.settle
        assert.deepStrictEqual(yield* peer.readToEnd, { bytes: sent, code: 1000 })
      }))
  }

  test("a closed connection fails reads and writes at both ends", (fixture) =>
    Effect.gen(function*() {
      const [end, peer] = yield* connect(fixture)
      const reading = yield* Effect.forkChild(end.read(1), { startImmediately: true })
      yield* end.write(new CloseEvent())
      for (const operation of [Fiber.join(reading), end.write(bytes(1)), peer.read(1), peer.write(bytes(1))]) {
        assert.strictEqual(yield* codeOf<unknown>(operation), 1000)
      }
    }))

  test("closing does not wait for a peer that does not read", (fixture) =>
    Effect.gen(function*() {
      const [end, peer] = yield* connect(fixture)
      const { writing } = yield* fill(end, fixture)
      yield* end.release
      assert.strictEqual((yield* peer.readToEnd).code, 1000)
      // The waiting write may succeed or fail, but it must not have a defect.
      const exit = yield* waitFor("write", Fiber.await(writing))
      if (Exit.hasDies(exit)) yield* exit
    }))

  test("a reset fails reads and writes at both ends with the code 1006", (fixture) =>
    Effect.gen(function*() {
      const [end, peer] = yield* connect(fixture)
      const reading = yield* Effect.forkChild(end.read(1), { startImmediately: true })
      yield* end.write(bytes(1))
      yield* end.write(new CloseEvent(4000))
      for (const operation of [Fiber.join(reading), end.write(bytes(1)), peer.read(2), peer.write(bytes(1))]) {
        assert.strictEqual(yield* codeOf<unknown>(operation), 1006)
      }
    }))

  test("a reset fails a waiting write and discards the unsent bytes", (fixture) =>
    Effect.gen(function*() {
      const [end, peer] = yield* connect(fixture)
      const { size, writing } = yield* fill(end, fixture)
      yield* waitFor("write", end.write(new CloseEvent(1006)))
      assert.strictEqual(yield* codeOf(Fiber.join(writing)), 1006)
      yield* fixture.settle
      const received = yield* peer.readToEnd
      assert.strictEqual(received.code, 1006)
      assert.isBelow(received.bytes.length, size)
    }))

  test("a reset fails a waiting write of the peer", (fixture) =>
    Effect.gen(function*() {
      const [end, peer] = yield* connect(fixture)
      const { writing } = yield* fill(peer, fixture)
      yield* end.write(new CloseEvent(1006))
      assert.strictEqual(yield* codeOf(Fiber.join(writing)), 1006)
    }))

  test("closing the transport ends the connection at both ends", (fixture) =>
    Effect.gen(function*() {
      const [end, peer] = yield* connect(fixture)
      yield* end.closeTransport
      assert.oneOf((yield* end.readToEnd).code, [1000, 1006])
      assert.oneOf((yield* peer.readToEnd).code, [1000, 1006])
    }))
}
