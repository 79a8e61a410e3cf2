/**
 * Applies the invalidations of other senders. It also tells a `LossDetector` about their key batches, and about the
 * senders that `Presence` lists. If the detector finds a loss, the subscriber drops everything. `../../README.md`
 * defines the terms _key batch_ and _drop everything_.
 */
import { ReportDefect } from "@effect-gossip/core/AddOn"
import { type Member, Membership } from "@effect-gossip/core/Membership"
import type * as Presence from "@effect-gossip/core/Presence"
import type * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Metric from "effect/Metric"
import * as Schedule from "effect/Schedule"
import * as Stream from "effect/Stream"
import { LossDetector } from "../lossDetector.ts"
import { monotonicTime } from "../monotonicTime.ts"
import { makeWorker } from "../worker.ts"
import { Batches, type Sender, Senders } from "./messages.ts"

/** Timeout for one call of `onKeys`. A subscriber that takes longer drops everything instead. */
const maxApplyTime = "5 seconds"

const everySecond = Schedule.spaced("1 second")

/** The pause after each look at the members, so that a burst of changes costs only one further look. */
const membersInterval = "1 second"

const drops = Metric.counter("gossip_invalidation_resets_total", {
  description: "Times that a node has dropped a cache or rerun all queries, because it may have missed invalidations",
  incremental: true
})

export interface Subscriber<E> {
  /** Receives the keys of other senders. If the effect fails, `onMissed` runs. */
  readonly onKeys: (keys: ReadonlyArray<string>) => Effect.Effect<unknown, E>
  /**
   * Runs when this node may have missed keys, and again after a failure. With `hasJustJoined`, the keys may have been
   * invalidated before the start of this node.
   */
  readonly onMissed: (loss: { readonly hasJustJoined: boolean }) => Effect.Effect<unknown, E>
}

/**
 * Returns the members whose invalidations may not reach this node. The subscriber treats the senders on these members
 * as if they had left `Presence`, and so soon drops everything.
 *
 * While most members are alive, the result is empty. A suspect member is then no problem: either other nodes still
 * forward its invalidations, or they soon declare it dead.
 *
 * Without such a majority, the result contains all suspect and dead members. Suspects must be included, because the
 * membership protocol `ClusterBus` never declares a member dead without a majority.
 */
const absentMembers = (members: ReadonlyArray<Member>): ReadonlySet<string> => {
  const alive = members.filter(({ status }) => status === "Alive")
  const failing = members.filter(({ status }) => status === "Suspect" || status === "Dead")
  const hasMajority = alive.length > failing.length
  return new Set(hasMajority ? [] : failing.map(({ id }) => id))
}

/**
 * Runs a task until the scope closes. Ignores its error, because the tasks fail only when the node has ended or has
 * closed the list of senders, and no invalidation can arrive then.
 */
const runInBackground = <E>(task: Effect.Effect<unknown, E>) =>
  Effect.forkScoped(Effect.ignore(task), { startImmediately: true })

/**
 * Passes the invalidations on the channel of `self` to a subscriber, until the scope closes. `self` is the sender that
 * belongs to the same cache, so its own batches are skipped.
 */
export const subscribe = Effect.fnUntraced(function*<E>(self: Sender, { onKeys, onMissed }: Subscriber<E>) {
  const batches = yield* (yield* Batches).channel(self.channel).subscribe({ onGap: () => Effect.void })
  const senders = yield* Senders
  const now = yield* monotonicTime
  const membership = yield* Membership
  const { id: ownName } = yield* membership.self
  const { channel } = self
  const detector = new LossDetector()
  const reportDefect = yield* ReportDefect
  const isOtherSender = (node: string, sender: Sender) =>
    sender.channel === channel && (sender.id !== self.id || node !== ownName)

  /** Runs `onKeys` or `onMissed`. A failure counts as a loss, so `onMissed` runs after the next check for losses. */
  const runHandler = (handle: () => Effect.Effect<unknown, E | Cause.TimeoutError>) =>
    Effect.catchCause(Effect.suspend(handle), (cause) => {
      detector.markMissed()
      reportDefect(`an invalidation of ${channel}`, cause)
      return Effect.logWarning(`could not apply an invalidation to ${channel}. The node tries again`, cause)
    })

  const applyBatches = Stream.runForEachArray(batches, (messages) => {
    const keys: Array<string> = []
    for (const { origin, payload } of messages) {
      if (!isOtherSender(origin, { channel, id: payload.id })) continue
      const mustApply = detector.receive(origin, payload.id, payload, now())
      if (!mustApply) continue
      for (const key of payload.keys) keys.push(key)
    }
    return keys.length === 0 ? Effect.void : runHandler(() => Effect.timeout(onKeys(keys), maxApplyTime))
  })

  const markListed = ({ key, owner, value }: Presence.Entry<Sender, number>): void => {
    if (isOtherSender(owner, key)) detector.list(owner, key.id, value, now())
  }
  const markUnlisted = ({ key, owner }: { readonly key: Sender; readonly owner: string }): void => {
    if (isOtherSender(owner, key)) detector.unlist(owner, key.id, now())
  }

  const followSenders = Stream.runForEachArray(senders.changes, (changes) => Effect.sync(() => {
    for (const change of changes) {
      if (change._tag === "Left") markUnlisted(change)
      else markListed(change)
    }
  }))

  const followMembers = Stream.runForEachArray(
    membership.changes,
    Effect.fnUntraced(function*() {
      const absent = absentMembers(yield* membership.knownMembers)
      for (const entry of yield* senders.entries) {
        if (absent.has(entry.owner)) markUnlisted(entry)
        else markListed(entry)
      }
      yield* Effect.sleep(membersInterval)
    })
  )

  yield* runInBackground(applyBatches)
  yield* runInBackground(followSenders)
  yield* runInBackground(followMembers)

  const scheduleDrop = yield* makeWorker(
    Effect.andThen(
      Metric.update(Metric.withAttributes(drops, { channel }), 1),
      runHandler(() => onMissed({ hasJustJoined: detector.hasJustJoined(now()) }))
    )
  )
  const checkForLoss = Effect.gen(function*() {
    yield* Effect.retry(senders.awaitSynced, everySecond)
    for (const entry of yield* senders.entries) markListed(entry)
    detector.markSynced(now())
    const dropIfMissed = Effect.sync(() => {
      const hasMissed = detector.takeLoss(now())
      if (hasMissed) scheduleDrop()
    })
    yield* Effect.repeat(dropIfMissed, everySecond)
  })
  yield* runInBackground(checkForLoss)
})
