/**
 * One end of a connection, for transports that have no sockets of their own.
 *
 * The two ends use credit-based flow control. An end may send `window` bytes at first, and further bytes only after its
 * peer has read some. For example, with a window of 100 bytes:
 *
 * ```text
 * writer, with 130 bytes to send        reader
 *   data, 100 bytes               ->
 *                                 <-    credit 100, after the application has read them
 *   data, 30 bytes                ->
 *   close                         ->
 * ```
 */
import { isArrayNonEmpty, type NonEmptyReadonlyArray } from "effect/Array"
import * as Effect from "effect/Effect"
import * as Socket from "effect/socket/Socket"
import { ByteQueue } from "../collections/byteQueue.ts"
import { toUtf8 } from "../encoding/bytes.ts"

/**
 * The signals that one end of a connection sends to the other end. `data` and `close` must arrive in order.
 *
 * @category models
 * @since 0.1.0
 */
export interface Wire {
  /** Transfers bytes, which then belong to the receiver. */
  data(bytes: Uint8Array): void
  /** Reports that `count` more bytes were read, so that the other end can send `count` more. */
  credit(count: number): void
  /** Ends the connection after all earlier bytes. */
  close(): void
  /** Ends the connection immediately. */
  reset(): void
}

/** The codes of a `Socket.CloseEvent` for a close and for a reset, as in WebSocket (RFC 6455 §7.4.1). */
export const closeCodes = { normal: 1000, abnormal: 1006 }

/**
 * Offers a `Socket` that follows the rules of `Transport.Connection`. As on a TCP connection, `close` and `reset` are
 * the acts of this end. The signals of the other end arrive at `fromPeer`.
 */
export class ConnectionEnd {
  /** Carries signals to the peer. Two ends refer to each other, so the one that is made first gets this later. */
  peer: Wire | undefined
  /** Receives the signals of the peer. They never resume a waiting fiber synchronously, but schedule it. */
  readonly fromPeer: Wire = {
    data: (bytes) => this.#onData(bytes),
    credit: (count) => this.#onCredit(count),
    close: () => this.#finish("Closed"),
    reset: () => this.#finish("Reset")
  }
  readonly socket: Socket.Socket
  readonly #window: number
  readonly #waiting = new Set<() => void>()
  #changes = 0
  #unsent = new ByteQueue()
  #unread: Array<Uint8Array> = []
  #sent = 0
  /** The total number of bytes that this end may send, including those that it has already sent. */
  #credit: number
  /** The number of received bytes for which the peer has no new credit yet. */
  #received = 0
  /** `Closing` means that this end has closed, but still has bytes to send. */
  #state: "Open" | "Closing" | "Closed" | "Reset" = "Open"

  /** @param window the maximum number of unread bytes. Both ends must use the same value. */
  constructor(window: number, peer?: Wire) {
    this.#window = window
    this.#credit = window
    this.peer = peer
    const reader: Socket.Reader = { pull: this.#pull, upgrade: Socket.SocketUpgradeError.unsupported }
    this.socket = Socket.make({
      reader: Effect.acquireRelease(Effect.succeed(reader), () => Effect.sync(() => this.close())),
      writer: Effect.succeed({
        write: (chunk) => {
          if (!Socket.isCloseEvent(chunk)) return this.#write([chunk])
          return Effect.sync(() => chunk.code === closeCodes.normal ? this.close() : this.reset())
        },
        writeAll: (chunks) => this.#write(chunks)
      })
    })
  }

  /** Closes this end. The peer still gets all written bytes. */
  close(): void {
    if (this.#state !== "Open") return
    this.#state = "Closing"
    this.#flush()
    this.#takeUnread()
    this.#wake()
  }

  /** Resets the connection at both ends, unless it has already ended. */
  reset(): void {
    if (this.#hasEnded) return
    this.#finish("Reset")
    this.peer?.reset()
  }

  #onData(bytes: Uint8Array): void {
    if (this.#hasEnded || bytes.length === 0) return
    this.#received += bytes.length
    const exceedsCredit = this.#received > this.#window
    if (exceedsCredit) return this.reset()
    this.#unread.push(bytes)
    // A closing end discards the bytes, but still gives credit for them. Otherwise two closing ends could wait for each
    // other's credit for ever.
    if (this.#state === "Closing") this.#takeUnread()
    this.#wake()
  }

  #onCredit(count: number): void {
    this.#credit += count
    this.#flush()
    this.#wake()
  }

  get #hasEnded(): boolean {
    return this.#state === "Closed" || this.#state === "Reset"
  }

  #finish(state: "Closed" | "Reset"): void {
    if (this.#hasEnded) return
    this.#state = state
    this.#unsent = new ByteQueue()
    if (state === "Reset") this.#unread = []
    this.#wake()
  }

  readonly #pull: Socket.Reader["pull"] = Effect.suspend(() => {
    const chunks = this.#takeUnread()
    return isArrayNonEmpty(chunks) ? Effect.succeed(chunks) : this.#afterChange(this.#pull)
  })

  #takeUnread(): Array<Uint8Array> {
    const chunks = this.#unread.splice(0)
    const count = this.#received
    // Give credit in batches, so that a small read does not cost a signal.
    const isCreditDue = count >= this.#window / 4
    if (isCreditDue && !this.#hasEnded) {
      this.#received = 0
      this.peer?.credit(count)
    }
    return chunks
  }

  #write(chunks: NonEmptyReadonlyArray<Uint8Array | string>): Effect.Effect<void, Socket.SocketError> {
    return Effect.suspend(() => {
      if (this.#state !== "Open") return this.#fail()
      for (const chunk of chunks) this.#unsent.push(typeof chunk === "string" ? toUtf8(chunk) : chunk)
      const total = this.#sent + this.#unsent.size
      this.#flush()
      const drained: Effect.Effect<void, Socket.SocketError> = Effect.suspend(() =>
        this.#sent >= total ? Effect.void : this.#afterChange(drained)
      )
      return drained
    })
  }

  #flush(): void {
    const count = Math.min(this.#credit - this.#sent, this.#unsent.size)
    this.#sent += count
    if (count > 0) this.peer?.data(this.#unsent.take(count).slice())
    if (this.#state !== "Closing" || this.#unsent.size > 0) return
    this.#finish("Closed")
    this.peer?.close()
  }

  #fail(): Effect.Effect<never, Socket.SocketError> {
    const code = this.#state === "Reset" ? closeCodes.abnormal : closeCodes.normal
    return Effect.fail(new Socket.SocketError({ reason: new Socket.SocketCloseError({ code }) }))
  }

  /** Runs `next` after the next signal, on the scheduler of the waiting fiber. Fails if this end is not open. */
  #afterChange<A>(next: Effect.Effect<A, Socket.SocketError>): Effect.Effect<A, Socket.SocketError> {
    if (this.#state !== "Open") return this.#fail()
    const seen = this.#changes
    return Effect.withFiber((fiber) =>
      Effect.callback<A, Socket.SocketError>((resume) => {
        // Check for a signal again, because the fiber may have yielded since it read `#changes`.
        if (this.#changes !== seen) return resume(next)
        const wake = () => fiber.currentDispatcher.scheduleTask(() => resume(next), 0)
        this.#waiting.add(wake)
        return Effect.sync(() => this.#waiting.delete(wake))
      })
    )
  }

  #wake(): void {
    this.#changes++
    for (const wake of this.#waiting) wake()
    this.#waiting.clear()
  }
}
