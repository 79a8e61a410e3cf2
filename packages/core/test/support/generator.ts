/** Random numbers from a seed, for tests with generated input. */
import { varySeed } from "../../../testkit/src/internal/seedPrefix.ts"
import { fnv1a, mix } from "../../src/internal/numbers/hash.ts"
import type { RandomSource } from "../../src/node/Protocol.ts"

export interface Generator extends RandomSource {
  /** Returns a random whole number from 0 up to, but not including, `bound`. */
  readonly int: (bound: number) => number
  readonly bytes: (length: number) => Uint8Array
  readonly pick: <A>(values: ReadonlyArray<A>) => A
}

export const generator = (seed: string): Generator => {
  let state = fnv1a(varySeed(seed))
  const next = () => {
    state = (state + 0x9e3779b9) >>> 0
    return mix(state, 0)
  }
  const int = (bound: number) => Math.floor((next() / 0x1_0000_0000) * bound)
  return {
    nextDoubleUnsafe: () => next() / 0x1_0000_0000,
    int,
    bytes: (length) => Uint8Array.from({ length }, () => next() & 0xff),
    pick: (values) => values[int(values.length)]!
  }
}
