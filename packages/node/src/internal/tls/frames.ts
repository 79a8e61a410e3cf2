/**
 * Splits the bytes of a TLS connection into frames. A frame is a length of 2 bytes, big-endian, followed by the
 * payload. The payload is a datagram, or the greeting that follows the TLS handshake.
 */
import * as Effect from "effect/Effect"
import { Buffer } from "node:buffer"
import type * as Net from "node:net"

const headerSize = 2

export const frame = (payload: Uint8Array): Uint8Array =>
  Buffer.concat([Uint8Array.of(payload.length >> 8, payload.length), payload])

const startsWithWholeFrame = (bytes: Buffer): boolean =>
  bytes.length >= headerSize && bytes.length >= headerSize + bytes.readUInt16BE()

/**
 * Reads frames until `onFrame` returns "Stop", or the stream closes. All later bytes stay in the stream. If `onFrame`
 * throws, the effect dies.
 */
export const readFrames = (stream: Net.Socket, onFrame: (payload: Uint8Array) => "Continue" | "Stop") =>
  Effect.callback<void>((resume) => {
    if (stream.destroyed) return resume(Effect.void)
    let unread: Buffer = Buffer.alloc(0)
    const detach = () => stream.pause().off("data", receive).off("close", succeed)
    const endWith = (result: Effect.Effect<void>) => {
      detach()
      if (unread.length > 0 && !stream.destroyed) stream.unshift(unread)
      resume(result)
    }
    const succeed = () => endWith(Effect.void)
    const receive = (chunk: Buffer): void => {
      unread = unread.length === 0 ? chunk : Buffer.concat([unread, chunk])
      while (startsWithWholeFrame(unread)) {
        const payload = new Uint8Array(unread.subarray(headerSize, headerSize + unread.readUInt16BE()))
        unread = unread.subarray(headerSize + payload.length)
        try {
          const next = onFrame(payload)
          if (next === "Stop") return succeed()
        } catch (defect) {
          // Turn the exception into a defect, because an exception in an event listener would end the process.
          return endWith(Effect.die(defect))
        }
      }
    }
    stream.on("data", receive).on("close", succeed).resume()
    return Effect.sync(detach)
  })
