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

export interface Variant {
  readonly repeat: Repeat
  /** The CPU time of the server that works for this variant, in microseconds. */
  readonly serverCpu?: Effect.Effect<number> | undefined
}

/** The microseconds of one call. */
export interface Cost {
  readonly elapsed: number
  /** The CPU time of all threads of this process, and of the variant's server. */
  readonly cpu: number
}

const measureTurn = Effect.fnUntraced(
  function*({ repeat, serverCpu = Effect.succeed(0) }: Variant, count: number): Effect.fn.Return<Cost> {
    const serverBefore = yield* serverCpu
    const before = process.cpuUsage()
    const millis = yield* timeTurn(repeat, count)
    const { system, user } = process.cpuUsage(before)
    const server = (yield* serverCpu) - serverBefore
    return { elapsed: 1000 * millis / count, cpu: (system + user + server) / count }
  }
)

/** Gives each variant one turn in each round, and returns the medians of its turns. */
export const compare = Effect.fnUntraced(function*(
  variants: Readonly<Record<string, Variant>>,
  { millis, rounds }: Turns
): Effect.fn.Return<Record<string, Cost>> {
  const planTurns = Effect.forEach(
    Record.toEntries(variants),
    ([name, variant]) => Effect.map(findCount(variant.repeat, millis), (count) => ({ name, variant, count }))
  )
  // Warm up with turns that are not measured, because an operation is slow until V8 has compiled it.
  const coldTurns = yield* planTurns
  const warmUpEnd = performance.now() + rounds * coldTurns.length * millis
  while (performance.now() < warmUpEnd) {
    for (const { count, variant } of coldTurns) yield* timeTurn(variant.repeat, count)
  }
  // Count again, because the calls that have filled a turn before the warm-up now take only a part of it.
  const turns = yield* planTurns
  const costs = Record.map(variants, (): Array<Cost> => [])
  for (let round = 0; round < rounds; round++) {
    for (const { count, name, variant } of turns) costs[name]!.push(yield* measureTurn(variant, count))
  }
  return Record.map(costs, (all) => ({
    elapsed: median(all.map(({ elapsed }) => elapsed)),
    cpu: median(all.map(({ cpu }) => cpu))
  }))
})
