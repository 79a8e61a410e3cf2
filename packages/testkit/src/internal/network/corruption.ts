/** Simulates bit errors in datagrams. */
import type * as Random from "effect/Random"

/** Maximum number of flipped bits in a datagram. */
export const maxFlips = 4

/** Draws 1 to {@link maxFlips} random bit positions. Each position is a fraction of the datagram's length. */
export const draw = (random: Random.Random): ReadonlyArray<number> =>
  Array.from({ length: 1 + Math.floor(random.nextDoubleUnsafe() * maxFlips) }, () => random.nextDoubleUnsafe())

/** Returns a copy in which the bits at these positions are flipped. */
export const flip = (payload: Uint8Array, positions: ReadonlyArray<number>): Uint8Array => {
  const copy = new Uint8Array(payload)
  for (const bit of new Set(positions.map((position) => Math.floor(position * payload.length * 8)))) {
    copy[bit >>> 3]! ^= 1 << (bit & 7)
  }
  return copy
}
