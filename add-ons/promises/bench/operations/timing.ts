/** Times the variants of an operation in turns, so that a machine that slows down favours none of them. */
import { Effect, Record } from "effect"
import { median } from "../../../../lab/src/shared/statistics.ts"
import type { Repeat } from "./inputs.ts"

export interface Turns {
  readonly rounds: number
  /** The least length of a turn. */
  readonly millis: number
}

/** Returns the elapsed milliseconds. The sleep lets the timers of the nodes run between two turns. */
export const timeTurn = Effect.fnUntraced(function*(repeat: Repeat, count: number) {
  yield* Effect.sleep(1)
  const startedAt = performance.now()
  yield* repeat(count)
  return performance.now() - startedAt
})

/** Returns the number of calls that fills a turn. */
const findCount = Effect.fnUntraced(function*(repeat: Repeat, millis: number) {
  let count = 1
  while ((yield* timeTurn(repeat, count)) < millis) count *= 2
  return count
})

/** Gives each variant one turn in each round, and returns the median of its microseconds for one call. */
export const compare = Effect.fnUntraced(function*<Variant extends string>(
  variants: { readonly [name in Variant]?: Repeat | undefined },
  { millis, rounds }: Turns
) {
  const turns: Array<{ name: string; repeat: Repeat; count: number; micros: Array<number> }> = []
  for (const [name, repeat] of Object.entries<Repeat | undefined>(variants)) {
    if (repeat !== undefined) turns.push({ name, repeat, count: yield* findCount(repeat, millis), micros: [] })
  }
  // Warm up with turns that are not measured, because an operation is slow until V8 has compiled it.
  const warmUpEnd = performance.now() + rounds * turns.length * millis
  while (performance.now() < warmUpEnd) {
    for (const { count, repeat } of turns) yield* timeTurn(repeat, count)
  }
  for (let round = 0; round < rounds; round++) {
    for (const { count, micros, repeat } of turns) micros.push(1000 * (yield* timeTurn(repeat, count)) / count)
  }
  return Record.fromEntries(turns.map(({ micros, name }) => [name, median(micros)])) as { [name in Variant]?: number }
})
