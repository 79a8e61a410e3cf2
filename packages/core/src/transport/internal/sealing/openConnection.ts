/**
 * Helpers for a connection of the inner transport, which is the one that `SealedTransport` wraps. The reader and the
 * writer are acquired only once, so that the handshake and the later traffic can both use them.
 */
import type { NonEmptyReadonlyArray } from "effect/Array"
import * as Effect from "effect/Effect"
import * as Socket from "effect/socket/Socket"
import { ByteQueue } from "../../../internal/collections/byteQueue.ts"
import { closeCodes } from "../../../internal/connections/connectionEnd.ts"
import type { Connection } from "../../Transport.ts"

export interface OpenConnection extends Pick<Connection, "certifies"> {
  /** The bytes that have arrived, and that no caller has read yet. */
  readonly received: ByteQueue
  readonly pull: Socket.Reader<Uint8Array>["pull"]
  readonly writer: Socket.Writer
}

export const open = Effect.fnUntraced(function*(socket: Connection) {
  return {
    received: new ByteQueue(),
    pull: yield* Socket.readerBytes(socket),
    writer: yield* socket.writer,
    certifies: socket.certifies
  }
})

/** Reads exactly `count` bytes. */
export const read = Effect.fnUntraced(function*({ pull, received }: OpenConnection, count: number) {
  while (received.size < count) {
    for (const chunk of yield* pull) received.push(chunk)
  }
  return received.take(count)
})

/** Discards the unsent bytes, and closes the connection. */
export const reset = ({ writer }: OpenConnection): Effect.Effect<void> =>
  Effect.ignore(writer.write(new Socket.CloseEvent(closeCodes.abnormal)))

/** Makes a socket, which closes with the scope of its reader. */
export const toSocket = (pull: Socket.Reader["pull"], writer: Socket.Writer): Socket.Socket =>
  Socket.make({
    reader: Effect.acquireRelease(
      Effect.succeed({ pull, upgrade: Socket.SocketUpgradeError.unsupported }),
      () => Effect.ignore(writer.write(new Socket.CloseEvent()))
    ),
    writer: Effect.succeed(writer)
  })

/**
 * Returns the connection without encryption. Puts `bytes`, which the caller has already read, back in front of the
 * unread bytes.
 */
export const unread = ({ certifies, pull, received, writer }: OpenConnection, bytes: Uint8Array): Connection => {
  const firstBatch: NonEmptyReadonlyArray<Uint8Array> = [bytes, received.take(received.size)]
  let nextRead: typeof pull = Effect.succeed(firstBatch)
  const read = Effect.suspend(() => {
    const result = nextRead
    nextRead = pull
    return result
  })
  const socket = toSocket(read, writer)
  return { ...socket, certifies }
}
