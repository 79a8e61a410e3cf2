/**
 * Framing for streams. A frame is the payload size as a four-byte big-endian integer, followed by the payload. A stream
 * carries one frame in each direction.
 */
import type { NonEmptyReadonlyArray } from "effect/Array"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"

/** Size of the header in bytes. */
export const headerSize = 4

/** The largest payload size that the header can express, in bytes. */
export const maxPayloadSize = 0xffff_ffff

/** Returns the header for a payload of `size` bytes. */
export const header = (size: number): Uint8Array => {
  const bytes = new Uint8Array(headerSize)
  new DataView(bytes.buffer).setUint32(0, size)
  return bytes
}

/** The peer announced a payload above the limit. */
export class FrameTooLarge extends Data.TaggedError("FrameTooLarge")<{ readonly size: number }> {}

/** The peer sent more bytes than it had announced. */
export class FrameOverrun extends Data.TaggedError("FrameOverrun")<{}> {}

/** The state of a {@link Decoder}. After `TooLarge` or `Overrun`, the decoder must not be used again. */
export type Progress = "Incomplete" | "Complete" | "TooLarge" | "Overrun"

const empty = new Uint8Array(0)

/**
 * Decodes one frame from the pieces in which it arrives.
 *
 * The decoder never uses more memory than twice the received bytes, even if the peer announces a huge size or sends
 * tiny pieces.
 */
export class Decoder {
  readonly limit: number
  /** Size of the payload, as soon as the header has arrived. */
  size: number | undefined = undefined
  /** The payload, as soon as the whole frame has arrived. */
  payload: Uint8Array = empty
  /** Number of bytes of the payload that have arrived. */
  received = 0
  private announced = 0
  private headerReceived = 0

  constructor(limit: number) {
    this.limit = limit
  }

  push(piece: Uint8Array): Progress {
    let offset = 0
    while (this.headerReceived < headerSize && offset < piece.length) {
      this.announced = this.announced * 256 + piece[offset++]!
      this.headerReceived++
    }
    if (this.headerReceived < headerSize) return "Incomplete"
    const size = this.size = this.announced
    if (size > this.limit) return "TooLarge"
    const received = this.received + piece.length - offset
    if (received > size) return "Overrun"
    if (received > this.payload.length) {
      const grown = new Uint8Array(Math.min(size, Math.max(received, this.payload.length * 2)))
      grown.set(this.payload)
      this.payload = grown
    }
    this.payload.set(offset === 0 ? piece : piece.subarray(offset), this.received)
    this.received = received
    return received === size ? "Complete" : "Incomplete"
  }
}

/** Waits for the next bytes of a stream. */
export type Pull<E> = Effect.Effect<NonEmptyReadonlyArray<Uint8Array>, E>

/**
 * Reads until `count` bytes of the payload have arrived, or the whole payload. Fails with the error of `pull` if the
 * stream ends before.
 */
export const readAtLeast = Effect.fnUntraced(function*<E>(count: number, decoder: Decoder, pull: Pull<E>) {
  while (decoder.size === undefined || decoder.received < Math.min(count, decoder.size)) {
    for (const piece of yield* pull) {
      const progress = decoder.push(piece)
      if (progress === "TooLarge") return yield* new FrameTooLarge({ size: decoder.size! })
      if (progress === "Overrun") return yield* new FrameOverrun()
    }
  }
  return decoder.payload
})

/** Reads one frame with a payload of at most `limit` bytes. */
export const read = <E>(pull: Pull<E>, limit: number): Effect.Effect<Uint8Array, E | FrameTooLarge | FrameOverrun> =>
  Effect.suspend(() => readAtLeast(Infinity, new Decoder(limit), pull))
