/**
 * Sends each rate limit check to the node that owns its key. `../../README.md` defines the terms _check_, _owner_ and
 * _count_.
 *
 * ```text
 * caller              another peer            owner
 *   check  ---------------------------------> consumes the tokens, and answers
 * if the owner does not answer:
 *   check  ---------> check ----------------> answers; or the peer finds that it cannot reach the owner either
 * ```
 *
 * For example, the option `timeout` is 1 s, and the owner of a key has crashed. The caller waits 500 ms for the owner,
 * and then sends the check to another peer, because the fault could be in the caller's own link. That peer waits 250 ms
 * for the owner. It then treats the next node on the hash ring as the owner, and gets the answer from there.
 *
 * If a check still has no answer at its deadline, the node that is waiting for the answer decides by itself. It uses
 * the last count that it has seen for the key.
 *
 * The checks that begin in the same iteration of the event loop travel together, and share their timers.
 */
import * as Arr from "effect/Array"
import * as Effect from "effect/Effect"
import { monotonicTime } from "../monotonicTime.ts"
import { uniqueId } from "../uniqueId.ts"
import { makeWorker } from "../worker.ts"
import type { Counts } from "./counts.ts"
import type { CountHandoff } from "./handoff.ts"
import type { KeyOwners } from "./keyOwners.ts"
import { type Answer, answerSize, type Check, maxBatch, maxHops } from "./messages.ts"
import { answerReader, type NumberedCheck, packAnswers, packChecks } from "./packing.ts"
import type { Peers } from "./peers.ts"
import { maxCountsPerKey, rateOf } from "./rates.ts"
import { RecentAnswers } from "./recentAnswers.ts"

interface WaitingCheck extends NumberedCheck {
  readonly complete: (answer: Answer) => void
}

type Batch = ReadonlyArray<WaitingCheck>

/**
 * Describes a batch of checks that have started together. The id stays the same when checks are forwarded, and `hops`
 * counts the nodes that they have travelled to.
 */
interface Trip {
  readonly id: string
  readonly hops: number
  readonly deadline: number
}

/**
 * The time limits along the way of a check, as fractions of the option `timeout`. With a `timeout` of 1 s, the caller
 * waits 500 ms for a peer (`call`). That peer must answer within 400 ms (`serving`). If it has to call another node to
 * forward checks or to read counts, it waits 250 ms for that node (`nestedCall`).
 *
 * The fractions decrease, so that a peer gives up before its caller does. Otherwise, if a peer forwarded a check to a
 * dead owner, the caller would time out first, and would mark the healthy peer as unreachable.
 */
export const timeoutFractions = { call: 0.5, serving: 0.4, nestedCall: 0.25 }

const concurrently = { concurrency: "unbounded", discard: true } as const

/**
 * Collects the checks of this node into batches, and passes each batch to `route`. When the scope closes, the checks
 * that still wait are answered from the counts of this node.
 */
const makeQueue = Effect.fnUntraced(
  function*(counts: Counts, route: (batch: Batch, trip: Trip) => Effect.Effect<void>, timeout: number) {
    const now = yield* monotonicTime
    const scope = yield* Effect.scope
    const queue: Array<WaitingCheck> = []
    const unanswered = new Set<WaitingCheck>()
    const origin = (yield* uniqueId).toString(36)
    let tripCount = 0
    let isClosed = false
    yield* Effect.addFinalizer(() =>
      Effect.sync(() => {
        isClosed = true
        for (const { check, complete } of unanswered) complete(counts.consume(check, now()))
      })
    )
    const newTrip = (): Trip => {
      const id = `${origin} ${tripCount}`
      tripCount++
      return { id, hops: 0, deadline: now() + timeout }
    }
    const scheduleFlush = yield* makeWorker(Effect.suspend(() => {
      const start = (batch: Batch) => Effect.forkIn(route(batch, newTrip()), scope, { startImmediately: true })
      return Effect.forEach(Arr.chunksOf(queue.splice(0), maxBatch), start)
    }))

    const enqueue = (check: Check) =>
      Effect.callback<Answer>((resume) => {
        const waiting: WaitingCheck = {
          // The position that the check will have in its batch.
          index: queue.length % maxBatch,
          check,
          complete: (answer) => {
            const isFirstAnswer = unanswered.delete(waiting)
            if (isFirstAnswer) resume(Effect.succeed(answer))
          }
        }
        unanswered.add(waiting)
        queue.push(waiting)
        scheduleFlush()
      })

    return { enqueue, isClosed: () => isClosed }
  }
)

export type Router = Effect.Success<ReturnType<typeof make>>

export const make = Effect.fnUntraced(function*(counts: Counts, peers: Peers, handoff: CountHandoff, timeout: number) {
  const now = yield* monotonicTime
  const recent = new RecentAnswers()
  const timeFor = (fraction: number, { deadline }: Trip) => Math.min(fraction * timeout, deadline - now())

  const nextHop = ({ key }: Check, hops: number): string => {
    if (hops === 0) return peers.owners().firstHopOf(key)
    return hops < maxHops ? peers.owners().ownerOf(key) : peers.self
  }

  const answerFromOwnCounts = (batch: Batch, trip: Trip): void => {
    const time = now()
    const answers = recent.reserve(trip.id, batch.length)
    for (const { check, complete, index } of batch) {
      const answer = answers.getOrInsertComputed(index, () => counts.consume(check, time))
      complete(answer)
    }
  }

  /** Answers checks on this node in place of their owners, and schedules sending the changed counts to the owners. */
  const answerForOwners = (batch: Batch, trip: Trip): void => {
    answerFromOwnCounts(batch, trip)
    handoff.scheduleSending()
  }

  const mergeCountsOf = Effect.fnUntraced(function*(source: string, keys: ReadonlyArray<string>, trip: Trip) {
    const found = yield* peers.call(
      source,
      timeFor(timeoutFractions.nestedCall, trip),
      (peer, role) => peer.read({ role, keys })
    )
    for (const count of found) counts.merge(count.key, count, source, now())
  }, Effect.ignore())

  /**
   * Answers checks on this node. Shortly after keys have moved to this node, their former owners may still have newer
   * counts, so the function first reads and merges those. If the keys were assigned anew during that read, it routes
   * the checks again.
   */
  const refreshAndAnswer = Effect.fnUntraced(function*(batch: Batch, trip: Trip, owners: KeyOwners) {
    const sources = handoff.sources()
    if (sources.length > 0) {
      // All counts of the keys of one call must fit into its answer.
      const pages = Arr.chunksOf(new Set(batch.map(({ check }) => check.key)), maxBatch / maxCountsPerKey)
      const reads = Arr.cartesianWith(sources, pages, (source, keys) => mergeCountsOf(source, keys, trip))
      yield* Effect.all(reads, concurrently)
    }
    if (owners !== peers.owners()) return yield* route(batch, trip)
    // After the last hop, this node answers even for keys that it does not own.
    return trip.hops === maxHops ? answerForOwners(batch, trip) : answerFromOwnCounts(batch, trip)
  })

  /** Sends checks to a peer. If the call fails, that peer counts as unreachable, and the checks are routed again. */
  const forward = (owner: string, batch: Batch, trip: Trip) => {
    const checks = packChecks(batch)
    const millis = timeFor(trip.hops === 0 ? timeoutFractions.call : timeoutFractions.nestedCall, trip)
    const call = peers.call(owner, millis, (peer, role) =>
      Effect.filterOrFail(
        peer.check({ role, trip: trip.id, hops: trip.hops + 1, checks }),
        (rows) => rows.length === batch.length * answerSize,
        () => ({ message: "it has sent the wrong number of answers" })
      ))
    const accept = (rows: Uint8Array) => {
      const time = now()
      const next = answerReader(rows)
      for (const { check, complete } of batch) {
        const answer = next()
        counts.merge(check.key, { ...answer, rate: rateOf(check) }, owner, time)
        complete(answer)
      }
    }
    return Effect.catch(Effect.map(call, accept), () => route(batch, trip))
  }

  /** Answers or forwards each check of a batch. Ends when all checks have their answers. */
  const route = (batch: Batch, trip: Trip): Effect.Effect<void> =>
    Effect.suspend(() => {
      if (now() >= trip.deadline) return Effect.succeed(answerForOwners(batch, trip))
      const owners = peers.owners()
      return Effect.forEach(
        Object.entries(Arr.groupBy(batch, ({ check }) => nextHop(check, trip.hops))),
        ([next, group]) => next === peers.self ? refreshAndAnswer(group, trip, owners) : forward(next, group, trip),
        concurrently
      )
    })

  const queue = yield* makeQueue(counts, route, timeout)

  return {
    /** Answers a check of this node within the timeout. */
    check: (check: Check): Effect.Effect<Answer> =>
      Effect.suspend(() => {
        const hasLatestCount = nextHop(check, 0) === peers.self && handoff.sources().length === 0
        return hasLatestCount || queue.isClosed() ? Effect.succeed(counts.consume(check, now())) : queue.enqueue(check)
      }),

    /** Answers the checks of a peer. */
    serve: Effect.fnUntraced(function*(id: string, checks: ReadonlyArray<NumberedCheck>, hops: number) {
      const answers: Array<Answer> = []
      const batch = checks.map(({ check, index }, at): WaitingCheck => ({
        index,
        check,
        complete: (answer) => {
          answers[at] = answer
        }
      }))
      yield* route(batch, { id, hops, deadline: now() + timeoutFractions.serving * timeout })
      return packAnswers(answers)
    })
  }
})
