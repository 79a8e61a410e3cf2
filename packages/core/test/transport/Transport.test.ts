import * as TransportSuite from "@effect-gossip/testkit/TransportSuite"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Queue from "effect/Queue"
import * as Stream from "effect/Stream"
import * as TestClock from "effect/testing/TestClock"
import * as Address from "../../src/Address.ts"
import { AddressInUse, TransportError } from "../../src/transport/errors.ts"
import { decodeAll, encode, encodeAll, kinds } from "../../src/transport/internal/messageConnection.ts"
import { type Connection, fromMessages, Transport } from "../../src/transport/Transport.ts"
import { reasonTagOf } from "../support/failures.ts"
import { unprintableErrors } from "../support/unprintableErrors.ts"

type Message = readonly [from: Address.Address, message: Uint8Array]

const frozen = Address.fromStringUnsafe("frozen:1")

/** Returns the messages in a batch, each encoded on its own. */
const split = (bytes: Uint8Array) => decodeAll(bytes).map((message) => encode(message.kind, message))

/** A transport that sends messages to other transports of the test through queues. */
const open = (peers: Map<Address.Address, Queue.Queue<Message>>) => (options: TransportSuite.OpenOptions) =>
  Layer.effect(
    Transport,
    Effect.gen(function*() {
      const address = options.address ?? Address.makeUnsafe({ host: "channel", port: options.index + 1 })
      if (peers.has(address)) return yield* new TransportError({ reason: new AddressInUse({ address }) })
      const queue = yield* Queue.unbounded<Message>()
      yield* Effect.acquireRelease(
        Effect.sync(() => peers.set(address, queue)),
        () => Effect.sync(() => peers.delete(address))
      )
      const { maxDatagramSize } = options
      return yield* fromMessages({
        address,
        send: (to, message) => {
          if (to === frozen) return Effect.never
          const peer = peers.get(to)
          return peer === undefined ? Effect.fail("nobody is there") : Queue.offer(peer, [address, message] as const)
        },
        messages: Stream.fromQueue(queue),
        maxDatagramSize
      })
    })
  )

TransportSuite.suite("Transport.fromMessages", {
  layer: open(new Map()),
  unreachable: Address.fromStringUnsafe("channel:9999"),
  unresponsive: Effect.succeed(frozen),
  time: "TestClock"
})

describe("Transport.fromMessages on a faulty channel", () => {
  const address = Address.fromStringUnsafe("channel:1")

  /**
   * A transport that talks to itself. The channel splits each batch, and delivers the result of `change` in place of
   * each message.
   */
  const loopback = Effect.fnUntraced(function*(change: (message: Uint8Array) => Array<Uint8Array> = Array.of) {
    const queue = yield* Queue.unbounded<Message>()
    const transport = yield* fromMessages({
      address,
      send: (_, bytes) =>
        Queue.offerAll(
          queue,
          split(bytes).flatMap((message) => change(message)).map((changed) => [address, changed] as const)
        ),
      messages: Stream.fromQueue(queue)
    })
    const accepted = yield* Queue.unbounded<Connection>()
    yield* transport.accept((_, connection) => Effect.andThen(Queue.offer(accepted, connection), Effect.never))
    return { connect: transport.connect(address), accepted: Queue.take(accepted) }
  })

  const assertReset = Effect.fnUntraced(function*(connection: Connection) {
    const { reason } = yield* Effect.flip(Effect.forever((yield* connection.reader).pull))
    assert.deepInclude(reason, { _tag: "SocketCloseError", code: 1006 })
  })

  const faults: Record<string, (message: Uint8Array) => Array<Uint8Array>> = {
    "is lost": () => [],
    "arrives twice": (message) => [message, message],
    "has no complete header": (message) => [message.subarray(0, 5)],
    "exceeds the limit of unread bytes": (message) => [Uint8Array.from([...message, ...new Uint8Array(256 * 1024)])]
  }
  for (const [name, fault] of Object.entries(faults)) {
    it.effect(`resets a connection at both ends if a message ${name}`, () =>
      Effect.gen(function*() {
        const { accepted, connect } = yield* loopback((message) => message.at(-1) === 77 ? fault(message) : [message])
        const connection = yield* connect
        const writer = yield* connection.writer
        for (const byte of [77, 78]) yield* Effect.ignore(writer.write(Uint8Array.of(byte)))
        yield* assertReset(connection)
        yield* assertReset(yield* accepted)
      }))
  }

  it.effect("resets a closed connection if the peer does not read for 5 seconds", () =>
    Effect.gen(function*() {
      const { accepted, connect } = yield* loopback()
      yield* Effect.scoped(Effect.gen(function*() {
        const writer = yield* (yield* connect).writer
        yield* Effect.forkScoped(writer.write(new Uint8Array(1_000_000)), { startImmediately: true })
      }))
      yield* TestClock.adjust("6 seconds")
      yield* assertReset(yield* accepted)
    }))

  it.effect("refuses a connection while 4,096 are open", () =>
    Effect.gen(function*() {
      const { connect } = yield* loopback()
      // the transport has both ends of each connection
      yield* Effect.replicateEffect(connect, 2048, { concurrency: "unbounded" })
      assert.strictEqual(yield* reasonTagOf(connect), "NotAccepted")
    }))
})

describe("Transport.fromMessages with a `send` that waits", () => {
  const healthy = Address.fromStringUnsafe("healthy:1")

  /**
   * A transport whose `send` runs `wait` for the frozen peer. For each call, `calls` has the peer and the last
   * byte of each message, and `sizes` has the number of bytes.
   */
  const withWait = Effect.fnUntraced(function*(wait: Effect.Effect<void, string | object | symbol>) {
    const calls: Array<string> = []
    const sizes: Array<number> = []
    const transport = yield* fromMessages({
      address: Address.fromStringUnsafe("channel:1"),
      maxDatagramSize: 256 * 1024,
      messages: Stream.never,
      send: (to, message) => {
        calls.push(`${to} ${split(message).map((part) => part.at(-1))}`)
        sizes.push(message.length)
        return to === frozen ? wait : Effect.void
      }
    })
    /** Sends a datagram for each byte. The datagrams are too large to share a batch, so each needs its own call. */
    const sendAll = (to: Address.Address, ...bytes: Array<number>) => {
      for (const byte of bytes) transport.send(to, new Uint8Array(64 * 1024).fill(byte))
    }
    return { calls, sendAll, sizes, transport }
  })

  it.effect("sends the messages of a slow peer in order, one at a time, and gives each of them 5 s", () =>
    Effect.gen(function*() {
      const { calls, sendAll } = yield* withWait(Effect.sleep("4900 millis"))
      sendAll(frozen, 1, 2, 3, 4)
      sendAll(healthy, 9)
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(calls.splice(0), ["frozen:1 1", "healthy:1 9"])
      yield* TestClock.adjust("20 seconds")
      assert.deepStrictEqual(calls, ["frozen:1 2", "frozen:1 3", "frozen:1 4"])
    }))

  it.effect("interrupts `send` after 5 s, fails the queued messages of that peer, and tries later ones", () =>
    Effect.gen(function*() {
      let interruptions = 0
      const wait = Effect.onInterrupt(Effect.never, () => Effect.sync(() => interruptions++))
      const { calls, sendAll, transport } = yield* withWait(wait)
      sendAll(frozen, 1, 2)
      const connecting = yield* Effect.forkChild(Effect.flip(transport.connect(frozen)))
      yield* TestClock.adjust("5100 millis")
      assert.strictEqual(interruptions, 1)
      assert.include((yield* Fiber.join(connecting)).message, "has not returned within 5 s")

      yield* TestClock.adjust("1 minute")
      sendAll(frozen, 3)
      yield* TestClock.adjust("1 second")
      assert.notInclude(calls, "frozen:1 2")
      assert.include(calls, "frozen:1 3")
    }))

  it.effect("keeps no backlog for a peer whose dials fail slowly", () =>
    Effect.gen(function*() {
      const { calls, sendAll } = yield* withWait(Effect.delay(Effect.fail("no route"), "3 seconds"))
      sendAll(frozen, 1, 2, 3, 4)
      yield* TestClock.adjust("1 minute")
      assert.deepStrictEqual(calls, ["frozen:1 1", "frozen:1 2"])
    }))

  it.effect.each([Effect.fail("refused"), Effect.die("broken"), Effect.interrupt])(
    "sends the next message after `send` has failed, died or interrupted itself: %#",
    Effect.fnUntraced(function*(failure) {
      const { calls, sendAll } = yield* withWait(failure)
      sendAll(frozen, 1, 2)
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(calls, ["frozen:1 1", "frozen:1 2"])
    })
  )

  it.effect("sends a message at once, and those that wait for it together", () =>
    Effect.gen(function*() {
      const { calls, transport } = yield* withWait(Effect.sleep("5 millis"))
      transport.send(frozen, Uint8Array.of(1))
      yield* TestClock.adjust(0)
      assert.deepStrictEqual(calls, ["frozen:1 1"])
      for (const byte of [2, 3, 4]) transport.send(frozen, Uint8Array.of(byte))
      yield* TestClock.adjust("5 millis")
      assert.deepStrictEqual(calls, ["frozen:1 1", "frozen:1 2,3,4"])
    }))

  it.effect("keeps the order of messages of all sizes, and passes at most 257 KiB to a call", () =>
    Effect.gen(function*() {
      const { calls, sizes, transport } = yield* withWait(Effect.void)
      const kibibytes = [1, 30, 30, 30, 256, 1, 1, 256]
      kibibytes.forEach((size, index) => transport.send(frozen, new Uint8Array(size * 1024).fill(index)))
      yield* TestClock.adjust(0)
      assert.deepStrictEqual(calls, ["0,1,2", "3", "4", "5,6", "7"].map((bytes) => `frozen:1 ${bytes}`))
      assert.isAtMost(Math.max(...sizes), 257 * 1024)
    }))

  it.effect.each(Object.keys(unprintableErrors))(
    "fails each connection of a batch, and sends again, after `send` has failed or thrown with %s",
    Effect.fnUntraced(function*(name) {
      const error = unprintableErrors[name]!
      const throwing = Effect.sync(() => {
        throw error
      })
      for (const failure of [Effect.fail(error), throwing]) {
        const { calls, sendAll, transport } = yield* withWait(failure)
        const connect = Effect.flip(transport.connect(frozen))
        const errors = yield* Effect.all([connect, connect], { concurrency: 2 })
        for (const { message } of errors) assert.include(message, "frozen:1 cannot be reached: ")
        sendAll(frozen, 9)
        yield* TestClock.adjust(0)
        assert.strictEqual(calls.at(-1), "frozen:1 9")
      }
    })
  )

  it.effect("goes on after `send` has returned a value that is no effect", () =>
    Effect.gen(function*() {
      const { calls, sendAll } = yield* withWait(Object.create(null))
      sendAll(frozen, 1, 2)
      yield* TestClock.adjust(0)
      assert.deepStrictEqual(calls, ["frozen:1 1", "frozen:1 2"])
    }))

  it.effect("goes on after a `send` that never ends and cannot be interrupted", () =>
    Effect.gen(function*() {
      const { calls, sendAll, transport } = yield* withWait(Effect.uninterruptible(Effect.never))
      const connecting = yield* Effect.forkChild(Effect.flip(transport.connect(frozen)))
      yield* TestClock.adjust("5 seconds")
      assert.include((yield* Fiber.join(connecting)).message, "has not returned within 5 s")
      yield* TestClock.adjust("1 minute")
      sendAll(frozen, 9)
      yield* TestClock.adjust(0)
      assert.strictEqual(calls.at(-1), "frozen:1 9")
    }))

  it.effect("lets an interrupted `send` clean up before the next call", () =>
    Effect.gen(function*() {
      const { calls, sendAll } = yield* withWait(Effect.onInterrupt(Effect.never, () => Effect.sleep("500 millis")))
      sendAll(frozen, 1)
      yield* TestClock.adjust("5100 millis")
      sendAll(frozen, 2)
      yield* TestClock.adjust("300 millis")
      assert.deepStrictEqual(calls, ["frozen:1 1"])
      yield* TestClock.adjust("100 millis")
      assert.deepStrictEqual(calls, ["frozen:1 1", "frozen:1 2"])
    }))

  it.effect("interrupts a waiting `send` when the transport closes", () =>
    Effect.gen(function*() {
      let interruptions = 0
      const wait = Effect.onInterrupt(Effect.never, () => Effect.sync(() => interruptions++))
      yield* Effect.scoped(Effect.map(withWait(wait), ({ sendAll }) => sendAll(frozen, 1)))
      assert.strictEqual(interruptions, 1)
    }))

  it.effect("still sends to other peers after a stuck peer has filled the buffer", () =>
    Effect.gen(function*() {
      const { calls, sendAll, transport } = yield* withWait(Effect.never)
      const large = new Uint8Array(256 * 1024)
      for (let count = 0; count < 300; count++) transport.send(frozen, large)
      assert.include((yield* Effect.flip(transport.connect(frozen))).message, "too many messages")
      sendAll(healthy, 9)
      yield* TestClock.adjust("1 second")
      assert.include(calls, "healthy:1 9")
    }))

  it.effect("refuses messages for a further peer while 4096 peers have unsent messages", () =>
    Effect.gen(function*() {
      const { calls, transport } = yield* withWait(Effect.void)
      // The queues stay full until this fiber yields, because the transport calls `send` from other fibers.
      for (let port = 1; port <= 4096; port++) {
        transport.send(Address.fromStringUnsafe(`peer:${port}`), Uint8Array.of(1))
      }
      transport.send(healthy, Uint8Array.of(2))
      transport.send(Address.fromStringUnsafe("peer:1"), Uint8Array.of(3))
      yield* TestClock.adjust("1 second")
      assert.notInclude(calls, "healthy:1 2")
      assert.include(calls, "peer:1 1,3", "a peer that has a queue gets further messages")
      assert.lengthOf(calls, 4096)

      transport.send(healthy, Uint8Array.of(4))
      yield* TestClock.adjust("1 second")
      assert.strictEqual(calls.at(-1), "healthy:1 4")
    }))
})

describe("Transport.fromMessages when a batch arrives", () => {
  const datagram = (byte: number) => encode(kinds.datagram, { payload: Uint8Array.of(byte) })
  const batch = encodeAll([1, 2, 3].map(datagram))

  /** Passes messages to a transport, and returns the bytes of the datagrams that the transport delivers. */
  const deliver = Effect.fnUntraced(function*(...messages: Array<Uint8Array>) {
    const queue = yield* Queue.unbounded<Message>()
    const transport = yield* fromMessages({
      address: frozen,
      send: () => Effect.void,
      messages: Stream.fromQueue(queue)
    })
    const received: Array<number> = []
    yield* transport.listen((_, payload) => received.push(...payload))
    yield* Queue.offerAll(queue, messages.map((message) => [frozen, message] as const))
    yield* TestClock.adjust(0)
    return received
  })

  it.effect("delivers its messages in order", () =>
    Effect.map(deliver(batch, datagram(9)), (received) => assert.deepStrictEqual(received, [1, 2, 3, 9])))

  it.effect("drops the whole batch if it is cut off at any byte", () =>
    Effect.gen(function*() {
      const truncated = Array.from(batch, (_, length) => batch.subarray(0, length))
      assert.deepStrictEqual(yield* deliver(...truncated, datagram(9)), [9])
    }))

  it.effect.each([
    { fault: "a byte after its last message", bytes: Uint8Array.of(...batch, 0) },
    { fault: "a message without a complete header", bytes: encodeAll([datagram(1), new Uint8Array(5)]) },
    { fault: "a message of an unknown kind", bytes: encodeAll([datagram(1), encode(99, {})]) },
    { fault: "another batch", bytes: encodeAll([datagram(1), batch]) }
  ])(
    "drops the whole batch if it contains $fault",
    ({ bytes }) => Effect.map(deliver(bytes, datagram(9)), (received) => assert.deepStrictEqual(received, [9]))
  )
})
