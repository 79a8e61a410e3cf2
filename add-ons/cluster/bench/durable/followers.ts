/** Checks that many followers of one entity get each event once and in order. */
import { Array, Effect, Number, Schedule, Stream } from "effect"
import type { Check } from "../../../../lab/src/shared/checks.ts"
import { quantile } from "../../../../lab/src/shared/statistics.ts"
import type { Create } from "./databases.ts"
import { Counter, Counters } from "./entities.ts"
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
  const [p50Millis, p99Millis] = [quantile(delays, 0.5), quantile(delays, 0.99)]
  const checks: ReadonlyArray<Check> = [
    { title: `lost by ${followers} followers`, value: lost, unit: "events", atLeast: 0, atMost: 0 },
    { title: "repeated or out of order", value: wrong, unit: "events", atMost: 0 },
    { title: "delay at the last follower of a process, median", value: p50Millis, unit: "ms" },
    { title: "the same, p99", value: p99Millis, unit: "ms" }
  ]
  return { checks, followers, events, perSecond, lost, wrong, p50Millis, p99Millis }
}, Effect.scoped)

// -----------------------------------------------------------------------------
// the work of a runner, which runs in its own process
// -----------------------------------------------------------------------------

const room = "room"

const until = (condition: () => boolean) =>
  Effect.repeat(Effect.void, { until: condition, schedule: Schedule.spaced("50 millis") })

const announce = Effect.fnUntraced(function*(options: { readonly events: number; readonly perSecond: number }) {
  const counter = (yield* Counter.client)(room)
  const schedule = Schedule.fixed(1000 / options.perSecond)
  yield* Effect.repeat(Effect.suspend(() => counter.Announce()), { schedule, times: options.events - 1 })
})

export const makeOrders = () => {
  const followed = {
    /** Events that have arrived once and in order. */
    delivered: 0,
    /** Any other element after the first state. */
    wrong: 0,
    /** For each event: the time until the last follower in this process had it, in milliseconds. */
    delays: Array.empty<number>()
  }

  /** Starts followers, and waits until each has the state. */
  const follow = Effect.fnUntraced(function*(followers: number) {
    let started = 0
    const follower = Effect.suspend(() => {
      let last: number | undefined
      return Stream.runForEach(Counters.follow(room), (update) =>
        Effect.sync(() => {
          if (update._tag === "State" && last === undefined) {
            last = update.state.count
            started++
          } else if (update._tag === "Event" && update.event.count - 1 === last) {
            followed.delays[last] = Date.now() - update.event.time
            last++
            followed.delivered++
          } else followed.wrong++
        }))
    })
    yield* Effect.replicateEffect(Effect.forkScoped(follower), followers)
    yield* until(() => started === followers)
  })

  /** Waits for this number of deliveries, or for 30 s. */
  const awaitEvents = Effect.fnUntraced(function*(deliveries: number) {
    yield* Effect.timeoutOption(until(() => followed.delivered >= deliveries), "30 seconds")
    return followed
  })

  return { follow, announce, awaitEvents }
}
