/**
 * A cached copy of the database's list of runners. Effect Cluster cannot be notified of a change, so it reads this copy
 * often. Gossip never changes the list itself: a membership event about a runner only causes an early query.
 */
import { Membership } from "@effect-gossip/core/membership/Membership"
import type { RunnerStorage } from "effect/cluster/RunnerStorage"
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import { RunnerInfo } from "../runner/runnerInfo.ts"
import { poll } from "./polling.ts"

type Query = RunnerStorage["Service"]["getRunners"]

/** A query on a broken connection must not block the next queries. */
const queryTimeout = "10 seconds"

/** @param interval the time between two regular queries, in milliseconds */
export const make = Effect.fnUntraced(function*(query: Query, interval: number) {
  const membership = yield* Membership
  const info = yield* RunnerInfo
  let queries = 0
  let latest: { readonly number: number; readonly runners: Effect.Success<Query> } | undefined

  const reload = Effect.gen(function*() {
    const number = ++queries
    const runners = yield* query
    if (latest === undefined || latest.number < number) latest = { number, runners }
    return latest.runners
  })

  const { runSoon } = yield* poll(Effect.asVoid(Effect.timeout(reload, queryTimeout)), interval)
  yield* membership.changes.pipe(
    Stream.filter((event) => event._tag !== "Conflict" && info.of(event.member)._tag === "Some"),
    Stream.runForEach(() => runSoon),
    Effect.ignore,
    Effect.forkScoped
  )

  return { reload, get: Effect.suspend(() => latest === undefined ? reload : Effect.succeed(latest.runners)) }
})
