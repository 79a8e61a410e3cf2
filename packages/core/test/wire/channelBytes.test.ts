/**
 * Compares the bytes that `Transport.fromMessages` sends on its channel with those in `test/formats`. A difference means
 * that nodes of two releases may not understand each other on such a channel.
 */
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { encode as hex } from "effect/encoding/Hex"
import * as Queue from "effect/Queue"
import * as Random from "effect/Random"
import * as Record from "effect/Record"
import * as Socket from "effect/socket/Socket"
import * as Stream from "effect/Stream"
import * as Address from "../../src/Address.ts"
import { wireVersion } from "../../src/internal/encoding/formatVersion.ts"
import { kinds } from "../../src/transport/internal/messageConnection.ts"
import { type Connection, fromMessages } from "../../src/transport/Transport.ts"
import { assertCommitted } from "../formats/committed.ts"

const address = Address.fromStringUnsafe("channel:1")

/** Fixes the id of the first connection. The bytes of this id all differ, so that a change of their order shows. */
const fixedRandom = { nextIntUnsafe: () => 0, nextDoubleUnsafe: () => 0x01020304050607 / 2 ** 52 }

/** Makes a transport send each kind of message to itself. Returns the bytes that its channel has got for each kind. */
const sendEachKind = Effect.gen(function*() {
  const sent = yield* Queue.unbounded<Uint8Array>()
  const nextSent = Queue.take(sent)
  const channel = yield* Queue.unbounded<readonly [Address.Address, Uint8Array]>()
  const transport = yield* fromMessages({
    address,
    send: (to, bytes) => Effect.andThen(Queue.offer(sent, bytes), Queue.offer(channel, [to, bytes])),
    messages: Stream.fromQueue(channel)
  })
  const accepted = yield* Queue.unbounded<Connection>()
  yield* transport.accept((_, connection) => Effect.andThen(Queue.offer(accepted, connection), Effect.never))

  transport.send(address, Uint8Array.of(1))
  const datagram = yield* nextSent

  transport.send(address, Uint8Array.of(2))
  transport.send(address, Uint8Array.of(3, 4))
  const batch = yield* nextSent

  const writer = yield* (yield* transport.connect(address)).writer
  const reader = yield* (yield* Queue.take(accepted)).reader
  const open = yield* nextSent
  const accept = yield* nextSent

  yield* writer.write(Uint8Array.of(5, 6))
  const data = yield* nextSent
  yield* reader.pull

  // The writer fills its window, so the credit shows the size of the window, on which both ends must agree.
  yield* Effect.forkScoped(writer.write(new Uint8Array(1_000_000)))
  yield* nextSent
  yield* reader.pull
  const credit = yield* nextSent
  // Skip the data that the credit has allowed.
  yield* nextSent

  yield* writer.write(new Socket.CloseEvent(1006))
  const reset = yield* nextSent

  // Close a second connection normally, and skip its `open` and `accept`.
  yield* Effect.scoped(Effect.andThen(transport.connect(address), Queue.takeN(sent, 2)))
  const close = yield* nextSent

  return { datagram, batch, open, accept, data, credit, reset, close }
}).pipe(Effect.provideService(Random.Random, fixedRandom))

it.effect("each kind of message on a channel has the committed bytes", () =>
  Effect.gen(function*() {
    const messages = yield* sendEachKind
    assert.deepStrictEqual(Record.map(messages, (bytes) => bytes[0]), kinds, "each kind needs a message")
    const entries = Record.map(messages, (bytes) => hex(bytes))
    yield* Effect.promise(() => assertCommitted(`wire-${wireVersion.written}/channel.txt`, entries))
  }))
