import * as Effect from "effect/Effect"
import * as Random from "effect/Random"

/** Returns a function that picks a random element of a list. The same seed gives the same choices. */
export const makePick = (seed: number | string) => {
  const random = Effect.runSync(Random.withSeed(Effect.service(Random.Random), seed))
  return <const A>(values: ReadonlyArray<A>): A => values[Math.floor(random.nextDoubleUnsafe() * values.length)]!
}
