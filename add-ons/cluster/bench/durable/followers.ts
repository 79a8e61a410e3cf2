/** Checks that many followers of one entity get each event once and in order. */
import { Effect, Number } from "effect"
import type { Create } from "./databases.ts"
import { percentile, report } from "./figures.ts"
import { startRunners } from "./runner.ts"

/** The number of followers in each process. */
const shares = [1667, 1667, 1666]

const events = 100
const perSecond = 20

const together = { concurrency: "unbounded" } as const

export const measure = Effect.fnUntraced(function*(create: Create) {
  const runners = yield* startRunners(yield* create("followers"), shares.length)
  yield* Effect.forEach(runners, (ask, index) => ask("follow", shares[index]!), together)
  yield* runners[0]!("announce", { events, perSecond })
  const results = yield* Effect.forEach(runners, (ask, index) => ask("awaitEvents", events * shares[index]!), together)

  const followers = Number.sumAll(shares)
  const lost = followers * events - Number.sumAll(results.map(({ delivered }) => delivered))
  const wrong = Number.sumAll(results.map(({ wrong }) => wrong))
  const delays = results.flatMap(({ delays }) => delays)
  const [p50Millis, p99Millis] = [percentile(delays, 0.5), percentile(delays, 0.99)]
  const holds = lost === 0 && wrong === 0
  yield* report(
    holds,
    `${followers} followers of ${events} events: ${lost} lost, ${wrong} repeated or out of order, `
      + `the last follower of a process has an event after ${p50Millis} ms (p99 ${p99Millis} ms)`
  )
  return { followers, events, perSecond, lost, wrong, p50Millis, p99Millis, holds }
}, Effect.scoped)
