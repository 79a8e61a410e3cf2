/**
 * A **durable activation** is a durable entity in the memory of a runner. It begins when the runner **claims** the
 * entity's row in the store, and thereby gets the fencing token that each write needs. It ends when the runner loses
 * that claim. In this folder, "activation" always has this meaning.
 *
 * ```text
 * runner                                 store
 *   claim, with a new token         ->
 *                                   <-   the row
 *   write, with token and version   ->
 *                                   <-   applied, or refused because a newer claim exists
 * ```
 *
 * The handlers of the entity run one at a time. For this, a handler holds the entity's **mutex**.
 *
 * A change takes effect in memory immediately, so the next handler does not wait for the store. Instead, the result of
 * a call is held back until all earlier changes are stored. This wait is called the **gate**.
 *
 * For example, one call raises a counter to 5, and a second call reads the 5 while the write is in flight. Both replies
 * wait for that write. If the store refuses it, because another runner has claimed the row, no caller sees the 5. Both
 * calls are then sent again.
 */
import type { ActionObserver } from "@effect-gossip/core/AddOn"
import { monotonicMillis } from "@effect-gossip/lease/internal"
import * as Cause from "effect/Cause"
import type { Clock } from "effect/Clock"
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Queue from "effect/Queue"
import * as Stream from "effect/Stream"
import type { Receipt, StoredEvent, Write } from "../../EntityStore.ts"
import { fail } from "../messages/answers.ts"
import type { CallId } from "../messages/callIds.ts"
import { StoreUnavailable, TooLarge } from "../messages/errors.ts"
import { repeatMark } from "../messages/repeats.ts"
import { exceeds, maxIdSize, sizeOf, typeOf } from "../names.ts"
import { RecentCalls } from "./calls/recentCalls.ts"
import type { Definition } from "./definition.ts"
import type { EntityMonitor } from "./entityMonitor.ts"
import { Mutex } from "./mutex.ts"
import type { Change } from "./state/draft.ts"
import { readPart } from "./state/format.ts"
import * as Row from "./state/row.ts"
import * as Steps from "./steps.ts"
import type { StoreClient } from "./storeClient.ts"
import { isTimerKey } from "./timers/timerCalls.ts"

/** The things that all entities of one type share in a process. */
export interface Host<S, T, E> {
  readonly definition: Definition<S, T, E>
  readonly store: StoreClient
  readonly clock: Clock
  readonly monitor: EntityMonitor
  readonly observer: ActionObserver | undefined
  /** The size of the changes that wait for the store: see the option `maxUncommitted`. */
  uncommitted: number
}

/** Everything that one handler adds to a commit. A receipt is the stored reply of a call with an idempotency key. */
export interface Outcome<S> {
  readonly change?: Change<S> | undefined
  readonly call?: { readonly id: CallId; readonly reply: string | null } | undefined
  readonly receipt?: Omit<Receipt, "expires"> | undefined
}

/** The search for the receipt of one call. Run `end` when the call no longer needs the result. */
export interface Lookup {
  /** The receipt, if there is one. Hold the mutex while you run this effect, so that no new receipt can appear. */
  readonly value: Effect.Effect<string | undefined, PersistenceError>
  readonly end: Effect.Effect<unknown>
}

/** The outcomes that were committed in memory between two attempts to write. The same write stores all of them. */
interface Group {
  readonly isStored: Deferred.Deferred<void, PersistenceError>
  readonly events: Array<StoredEvent>
  readonly receipts: Array<Receipt>
  size: number
}

/** Ends a call with a special interruption, which makes the caller's client send the call again. */
export const repeat: Effect.Effect<never> = Effect.failCause(Cause.interrupt(repeatMark))

/** The approximate number of bytes that a waiting call occupies in memory. */
const callSize = 1024

/**
 * The minimum time for which the receipt of a timer's call is kept, in milliseconds. The receipt must outlast the pause
 * between two attempts of the timer, and also a time in which all processes are stopped.
 */
const minTimerRetention = 7 * 24 * 3600 * 1000

/** Claims the row of an entity, and returns its activation. The activation ends when the scope closes. */
export const make = Effect.fnUntraced(function*<S, T, E>(
  host: Host<S, T, E>,
  key: string,
  shard: string,
  onStored: () => void
) {
  const { clock, definition, observer, store } = host
  const { callRetention, timeout } = definition
  if (exceeds(key, maxIdSize)) {
    return yield* fail(new TooLarge({ entity: key.slice(0, 100), part: "id", size: sizeOf(key), limit: maxIdSize }))
  }

  const askedAt = monotonicMillis(clock)
  const claimed = yield* store.claim({ key, type: typeOf(key), keepFor: Math.ceil(2 * callRetention) }, timeout)
  const answeredAt = monotonicMillis(clock)
  /** The current time of the store's clock lies between `earliestNow()` and `latestNow()`. */
  const earliestNow = () => claimed.now + monotonicMillis(clock) - answeredAt
  const latestNow = () => claimed.now + monotonicMillis(clock) - askedAt

  const calls = yield* readPart(key, "row", () => new RecentCalls(claimed.calls))
  const mutex = new Mutex()
  const lost = Deferred.makeUnsafe<never>()
  const listeners = new Set<Queue.Queue<Change<S>>>()
  const groups: Array<Group> = []
  const lookups = new Set<{ readonly id: string; value: Lookup["value"] }>()
  let current = yield* Row.read(definition, key, claimed.value)
  let stored = current
  let version = claimed.version
  let usedAt = askedAt
  let submittedAt = askedAt
  /** The row of the newest attempt to write, and the number of entries of `groups` that this attempt contains. */
  let sent = { row: current, groups: 0 }

  const isLost = () => Deferred.isDoneUnsafe(lost)

  const endGroups = (ended: ReadonlyArray<Group>, result: Effect.Effect<void, PersistenceError>) => {
    for (const { size } of ended) host.uncommitted -= size
    for (const { isStored } of ended) Deferred.doneUnsafe(isStored, result)
  }

  /** Gives up the claim. The calls that still wait for their changes to be stored end with `result`. */
  const lose = (result: Effect.Effect<never, PersistenceError> = repeat) => {
    const open = groups.splice(0)
    Deferred.doneUnsafe(lost, repeat)
    endGroups(open, result)
  }
  yield* Effect.addFinalizer(() => Effect.sync(() => lose()))

  const toWrite = (): Write => {
    sent = { row: current, groups: groups.length }
    calls.prune(earliestNow(), definition.maxSize)
    const trim = current.history.trimmed
    const expires = latestNow() + 2 * callRetention
    const receipts = new Map(groups.flatMap(({ receipts }) => receipts).map((receipt) => [receipt.id, receipt]))
    return {
      key,
      owner: claimed.owner,
      version,
      value: current.text,
      calls: calls.encode(),
      isEmpty: Row.isEmpty(current),
      // Round the expiry time up to a multiple of `callRetention`, so that it rarely changes. The database then rarely
      // has to update its index.
      expires: Math.ceil(Math.ceil(expires / callRetention) * callRetention),
      shard,
      wake: Row.earliest(current.timers),
      events: groups.flatMap(({ events }) => events).filter(({ position }) => position > trim),
      trim,
      trimmed: stored.history.trimmed,
      receipts: [...receipts.values()]
    }
  }

  const onResult = (isWritten: boolean) => {
    host.monitor.onWrite(isWritten, submittedAt)
    if (!isWritten && observer !== undefined) Steps.refusal(observer, key)
    if (!isWritten || isLost()) return lose()
    const written = groups.splice(0, sent.groups)
    stored = sent.row
    sent = { row: stored, groups: 0 }
    if (groups.length > 0) submit()
    const change = { row: stored, events: written.flatMap(({ events }) => events) }
    if (observer !== undefined) Steps.commit(observer, key, change)
    for (const listener of listeners) Queue.offerUnsafe(listener, change)
    onStored()
    endGroups(written, Effect.void)
  }

  const submit = (): void => {
    submittedAt = monotonicMillis(clock)
    store.writes.submit({
      key,
      timeout,
      input: () => isLost() ? undefined : toWrite(),
      onResult,
      onTimeout: () => lose(fail(new StoreUnavailable({ entity: key })))
    })
  }

  /** Applies an outcome, and starts its write. The caller must hold the mutex. */
  const commit = ({ call, change, receipt }: Outcome<S>): void => {
    if (isLost()) return
    current = change?.row ?? current
    version++
    usedAt = monotonicMillis(clock)
    if (call !== undefined) calls.add(call.id, call.reply, Math.ceil(latestNow() + 2 * callRetention))

    const isFirst = groups.length === 0
    if (groups.length === sent.groups) {
      groups.push({ isStored: Deferred.makeUnsafe(), events: [], receipts: [], size: 0 })
    }
    const group = groups.at(-1)!
    let size = callSize + (isFirst ? current.text.length : 0) + (call?.reply?.length ?? 0)
    for (const event of change?.events ?? []) {
      group.events.push(event)
      size += event.value.length
    }
    if (receipt !== undefined) {
      const retention = Math.max(definition.keyRetention, isTimerKey(receipt.id) ? minTimerRetention : 0)
      group.receipts.push({ ...receipt, expires: Math.ceil(latestNow() + retention) })
      size += receipt.value.length
      for (const lookup of lookups) if (lookup.id === receipt.id) lookup.value = Effect.succeed(receipt.value)
    }
    group.size += size
    host.uncommitted += size
    if (isFirst) submit()
  }

  /** Returns an effect that waits until all changes up to now are stored. */
  const gate = (): Effect.Effect<void, PersistenceError> => {
    const newest = groups.at(-1)
    if (isLost()) return repeat
    return newest === undefined ? Effect.void : Deferred.await(newest.isStored)
  }

  /**
   * Starts the search for a receipt. The query is submitted before the call has the mutex, so that the queries of all
   * waiting calls can share one batch. The store's answer can therefore be outdated when the handler starts. So if the
   * entity commits a receipt with this id meanwhile, that receipt replaces the answer.
   */
  const findReceipt = (id: string): Lookup => {
    const waiting = groups.flatMap(({ receipts }) => receipts).findLast((receipt) => receipt.id === id)
    const answer = Deferred.makeUnsafe<string | undefined, PersistenceError>()
    const lookup = { id, value: waiting === undefined ? Deferred.await(answer) : Effect.succeed(waiting.value) }
    lookups.add(lookup)
    store.receipts.submit({
      key,
      timeout,
      input: () => waiting === undefined && lookups.has(lookup) ? { key, id } : undefined,
      onResult: (value) => Deferred.doneUnsafe(answer, Effect.succeed(value)),
      onTimeout: () => Deferred.doneUnsafe(answer, fail(new StoreUnavailable({ entity: key })))
    })
    return { value: Effect.suspend(() => lookup.value), end: Effect.sync(() => lookups.delete(lookup)) }
  }

  /** Emits the stored row, and then each commit once it is stored. A slow reader skips the older commits. */
  const commits = (): Stream.Stream<Change<S>> => Stream.unwrap(Effect.gen(function*() {
    const queue = yield* Queue.sliding<Change<S>>(16)
    yield* Effect.acquireRelease(
      Effect.sync(() => {
        listeners.add(queue)
        Queue.offerUnsafe(queue, { row: stored, events: [] })
      }),
      () => Effect.sync(() => listeners.delete(queue))
    )
    return Stream.fromQueue(queue)
  }))

  return {
    host,
    key,
    mutex,
    calls,
    commit,
    gate,
    findReceipt,
    commits,
    lose,
    isLost,
    /** Waits until the claim is lost, and then ends with the same interruption as `repeat`. */
    awaitLoss: Deferred.await(lost),
    /** Returns an upper bound for the current time of the store's clock. */
    latestNow,
    current: () => current,
    stored: () => stored,
    /**
     * Whether the store may soon delete the row, because it is empty and has not been written for `callRetention`. The
     * entity then needs a new claim before its next write.
     */
    isExpiring: () =>
      Row.isEmpty(current) && !mutex.isTaken && groups.length === 0 && monotonicMillis(clock) - usedAt > callRetention
  }
})

export type DurableActivation<S, T, E> = Effect.Success<ReturnType<typeof make<S, T, E>>>
