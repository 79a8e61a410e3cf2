/** Random choices for state machines, which cannot run the effects of Effect's `Random`. */

interface RandomSource {
  readonly nextDoubleUnsafe: () => number
}

/** Returns a random integer from 0 to `bound - 1`. */
export const randomInt = (random: RandomSource, bound: number): number => Math.floor(random.nextDoubleUnsafe() * bound)

/** Returns a random unsigned 32-bit integer, for example a salt. */
export const randomUint32 = (random: RandomSource): number => randomInt(random, 0x1_0000_0000)

/** Puts the items into a random order with a Fisher-Yates shuffle, and returns the same array. */
export const shuffleInPlace = <A>(random: RandomSource, items: Array<A>): Array<A> => {
  for (let index = items.length - 1; index > 0; index--) {
    const other = randomInt(random, index + 1)
    const item = items[index]!
    items[index] = items[other]!
    items[other] = item
  }
  return items
}

/** Returns a copy that begins at a random item and wraps around. For example, `[a, b, c]` can become `[c, a, b]`. */
export const rotateAtRandom = <A>(random: RandomSource, items: ReadonlyArray<A>): Array<A> => {
  const start = randomInt(random, items.length)
  return [...items.slice(start), ...items.slice(0, start)]
}
