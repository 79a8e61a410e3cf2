/**
 * Splits a TLS stream into frames. A frame is a length of 2 bytes, big-endian, followed by the payload. The payload is
 * a datagram, or the greeting that follows the TLS handshake.
 */
import * as Effect from "effect/Effect"
import { Buffer } from "node:buffer"
import type * as Net from "node:net"

export const frame = (payload: Uint8Array): Uint8Array =>
  Buffer.concat([Uint8Array.of(payload.length >> 8, payload.length), payload])

/**
 * Reads frames until `onFrame` returns false, or the stream closes. All later bytes stay in the stream. If `onFrame`
 * throws, the effect dies.
 */
export const readFrames = (stream: Net.Socket, onFrame: (payload: Uint8Array) => boolean) =>
  Effect.callback<void>((resume) => {
    if (stream.destroyed) return resume(Effect.void)
    let unread: Buffer = Buffer.alloc(0)
    const detach = () => stream.pause().off("data", receive).off("close", finish)
    const end = (result: Effect.Effect<void>) => {
      detach()
      if (unread.length > 0 && !stream.destroyed) stream.unshift(unread)
      resume(result)
    }
    const finish = () => end(Effect.void)
    const receive = (chunk: Buffer): void => {
      unread = unread.length === 0 ? chunk : Buffer.concat([unread, chunk])
      while (unread.length >= 2 && unread.length >= 2 + unread.readUInt16BE()) {
        const payload = new Uint8Array(unread.subarray(2, 2 + unread.readUInt16BE()))
        unread = unread.subarray(2 + payload.length)
        try {
          if (!onFrame(payload)) return finish()
        } catch (defect) {
          // Turn the exception into a defect, because an exception in an event listener would end the process.
          return end(Effect.die(defect))
        }
      }
    }
    stream.on("data", receive).on("close", finish).resume()
    return Effect.sync(detach)
  })
