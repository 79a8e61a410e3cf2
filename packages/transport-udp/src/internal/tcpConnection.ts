/**
 * Implements `Transport.Connection` on a TCP socket.
 *
 * A connection can end in two ways. `close` sends the remaining bytes, and then lets the socket "linger": it stays open
 * for up to 5 s, until the peer has closed its end too. `reset` ends the connection at once, and discards the unsent
 * bytes.
 *
 * Effect's `NodeSocket` is not used, because it cannot reset a connection, and because its close never finishes if the
 * peer stops reading.
 */
import type { Connection } from "@effect-gossip/core/Transport"
import { isArrayNonEmpty, type NonEmptyReadonlyArray } from "effect/Array"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Socket from "effect/socket/Socket"
import type * as Net from "node:net"
import { clearTimeout, setTimeout } from "node:timers"
import type { TcpSocket } from "../TcpEndpoint.ts"
import { codeOf } from "./errors.ts"

/**
 * After `close`, the time that the peer gets to read the last bytes and to close its end, in milliseconds. The
 * connection is then reset.
 */
const lingerTimeout = 5000

/** A closed connection discards the bytes that still arrive. It stops reading after this number of bytes. */
const maxDiscarded = 16 * 1024

type Chunks = NonEmptyReadonlyArray<Uint8Array>
type Failure = Effect.Effect<never, Socket.SocketError>
type Resume<A> = (result: Effect.Effect<A, Socket.SocketError>) => void

const failure = (code: number): Failure =>
  Effect.fail(new Socket.SocketError({ reason: new Socket.SocketCloseError({ code }) }))

/** The codes of a `Socket.CloseEvent` for a close and for a reset, as in WebSocket (RFC 6455 §7.4.1). */
const closeCodes = { normal: 1000, abnormal: 1006 }

const closed = failure(closeCodes.normal)
const broken = failure(closeCodes.abnormal)

export class TcpConnection implements TcpSocket {
  readonly raw: Net.Socket
  readonly admitted = Latch.makeUnsafe()
  isHandshakeAborted = false
  /** The raw socket, or the stream that wraps it. */
  #socket: Net.Socket
  readonly #onLinger: () => void
  readonly #writers = new Set<Resume<void>>()
  #reader: Resume<Chunks> | undefined
  #unread: Array<Uint8Array> = []
  #discarded = 0
  /** The result of all operations after the connection has ended. */
  #failure: Failure | undefined

  /** @param onLinger called when this end has closed, and begins to wait for the peer */
  constructor(socket: Net.Socket, onLinger: () => void) {
    this.raw = socket
    this.#socket = socket
    this.#onLinger = onLinger
    this.wrap(socket)
  }

  wrap(stream: Net.Socket): void {
    this.#socket = stream
    stream.on("end", () => {
      if (stream === this.#socket) this.#receiveEnd()
    })
    stream.on("error", () => this.#fail(broken))
    stream.on("close", () => this.#fail(broken))
  }

  admit(): void {
    this.admitted.openUnsafe()
  }

  open(): Connection {
    this.admit()
    this.#socket.on("data", (chunk: Uint8Array) => this.#receive(chunk))
    this.#socket.on("drain", () => this.#resumeWriters(Effect.void))
    return this.#connection
  }

  readonly #connection: Connection = Socket.make({
    reader: Effect.as(Effect.addFinalizer(() => Effect.sync(() => this.close())), {
      pull: Effect.callback<Chunks, Socket.SocketError>((resume) => this.#pull(resume)),
      upgrade: Socket.SocketUpgradeError.unsupported
    }),
    writer: Effect.succeed({
      write: (chunk) => {
        if (!Socket.isCloseEvent(chunk)) return this.#write([chunk])
        return Effect.sync(() => chunk.code === closeCodes.normal ? this.close() : this.reset())
      },
      writeAll: (chunks) => this.#write(chunks)
    })
  })

  // ---------------------------------------------------------------------------
  // reading
  // ---------------------------------------------------------------------------

  #pull(resume: Resume<Chunks>): Effect.Effect<void> | void {
    const unread = this.#unread
    if (isArrayNonEmpty(unread)) {
      this.#unread = []
      return resume(Effect.succeed(unread))
    }
    if (this.#failure !== undefined) return resume(this.#failure)
    this.#reader = resume
    this.#socket.resume()
    return this.#cancelPull
  }

  readonly #cancelPull = Effect.sync(() => {
    this.#reader = undefined
  })

  #receive(buffer: Uint8Array): void {
    if (this.#failure !== undefined) {
      this.#discarded += buffer.length
      if (this.#discarded > maxDiscarded) this.#socket.pause()
      return
    }
    // Convert the `Buffer` to a plain `Uint8Array`, because callers expect `slice` to copy.
    const chunk = new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length)
    if (this.#reader !== undefined) return this.#resumeReader(Effect.succeed([chunk]))
    this.#unread.push(chunk)
    this.#socket.pause()
  }

  #resumeReader(result: Effect.Effect<Chunks, Socket.SocketError>): void {
    const resume = this.#reader
    this.#reader = undefined
    resume?.(result)
  }

  #receiveEnd(): void {
    const finish = (error?: Error | null) => {
      this.#socket.destroy()
      this.#fail(codeOf(error) === "ECONNRESET" ? broken : closed)
    }
    if (this.#failure !== undefined || this.#socket.writableLength > 0) return finish()
    // Write an empty string to learn whether the peer has closed or reset the connection. libuv reports a reset that
    // directly follows data as a normal end, but the next write then fails with `ECONNRESET`.
    this.#socket.write("", finish)
  }

  // ---------------------------------------------------------------------------
  // writing
  // ---------------------------------------------------------------------------

  #write(chunks: NonEmptyReadonlyArray<Uint8Array | string>): Effect.Effect<void, Socket.SocketError> {
    return Effect.suspend(() => {
      if (this.#failure !== undefined) return this.#failure
      const socket = this.#socket
      if (chunks.length === 1) socket.write(chunks[0])
      else {
        // a corked socket passes all chunks to one system call
        socket.cork()
        for (const chunk of chunks) socket.write(chunk)
        socket.uncork()
      }
      return this.#isFull() ? this.#awaitDrain : Effect.void
    })
  }

  #isFull(): boolean {
    return this.#socket.writableNeedDrain && this.#socket.writableLength > 0
  }

  readonly #awaitDrain = Effect.callback<void, Socket.SocketError>((resume) => {
    if (this.#failure !== undefined || !this.#isFull()) return resume(this.#failure ?? Effect.void)
    this.#writers.add(resume)
    return Effect.sync(() => this.#writers.delete(resume))
  })

  #resumeWriters(result: Effect.Effect<void, Socket.SocketError>): void {
    const writers = [...this.#writers]
    this.#writers.clear()
    for (const resume of writers) resume(result)
  }

  // ---------------------------------------------------------------------------
  // closing
  // ---------------------------------------------------------------------------

  /**
   * Closes the connection once the written bytes are sent. The socket stays open until the peer has closed too. If the
   * socket were freed earlier and the peer sent more bytes, the kernel would answer with a reset, and would discard
   * this node's unsent bytes.
   */
  close(): void {
    this.#unread = []
    if (this.#failure !== undefined) return
    // This timer watches a real socket, so it uses real time and not the `Clock`.
    const timer = setTimeout(() => this.reset(), lingerTimeout).unref()
    this.#socket.once("close", () => clearTimeout(timer))
    this.#socket.end().resume().unref()
    this.#onLinger()
    this.#fail(closed)
  }

  /** Sends a TCP reset, which also discards the unsent bytes in the kernel. */
  reset(): void {
    const socket = this.#socket
    // While libuv is shutting a socket down, which takes a moment, it refuses a reset. In that case, destroy the socket
    // without a reset.
    const isShuttingDown = socket.writableEnded && !socket.writableFinished && socket.writableLength === 0
    if (!socket.destroyed && !this.raw.destroyed && !socket.connecting && !isShuttingDown) this.raw.resetAndDestroy()
    socket.destroy()
    this.#unread = []
    this.#fail(broken)
  }

  /**
   * Frees the socket immediately. If all written bytes have already reached the kernel, the kernel still sends them.
   * Otherwise the connection is reset.
   */
  release(): void {
    if (this.#socket.writableLength === 0) this.#socket.destroy()
    this.reset()
  }

  #fail(failure: Failure): void {
    if (this.#failure !== undefined) return
    this.#failure = failure
    this.#resumeReader(failure)
    this.#resumeWriters(failure)
  }
}
