/**
 * A **durable activation** is a durable entity in the memory of a runner. It begins when the runner claims the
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
 * A mutex lets the handlers of the entity run one at a time. `README.md` defines the terms _claim_ and _receipt_.
 *
 * A change takes effect in memory immediately, so the next handler does not wait for the store. Instead, the result of
 * a call is held back until all earlier changes are stored. This wait is called the **gate**.
 *
 * For example, one call raises a counter to 5, and a second call reads the 5 while the write is in flight. Both replies
 * wait for that write. If the store refuses it, because another runner has claimed the row, no caller sees the 5. Both
 * calls are then sent again.
 */
import type { ActionObserver } from "@effect-gossip/core/AddOn"
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import type { Clock } from "effect/Clock"
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Queue from "effect/Queue"
import * as Stream from "effect/Stream"
import type { Receipt, Write } from "../../EntityStore.ts"
import { fail } from "../messages/answers.ts"
import type { CallId } from "../messages/callIds.ts"
import { StoreUnavailable, TooLarge } from "../messages/errors.ts"
import { askCallerToRepeat } from "../messages/repeats.ts"
import { exceeds, maxIdSize, sizeOf, startOf, typeOf } from "../names.ts"
import * as ReceiptLookups from "./calls/receiptLookups.ts"
import { RecentCalls } from "./calls/recentCalls.ts"
import type { Definition } from "./definition.ts"
import type { EntityMonitor } from "./entityMonitor.ts"
import { Mutex } from "./mutex.ts"
import type { Change } from "./state/draft.ts"
import { readPart } from "./state/format.ts"
import * as Row from "./state/row.ts"
import { earliest } from "./state/storedWork.ts"
import * as Steps from "./steps.ts"
import type { StoreClient } from "./storeClient.ts"
import { isTaskKey } from "./tasks/taskCalls.ts"
import { type Group, UnstoredChanges } from "./unstoredChanges.ts"

/** The things that all entities of one type share in a process. */
export interface Host<S, T, E> {
  readonly definition: Definition<S, T, E>
  readonly store: StoreClient
  readonly clock: Clock
  readonly monitor: EntityMonitor
  readonly observer: ActionObserver | undefined
  /** Whether this process shuts down. */
  readonly isStopping: Effect.Effect<boolean>
  /** The size of the changes that wait for the store: see the option `maxUncommitted`. */
  uncommitted: number
}

/** Everything that one handler adds to a commit. */
export interface Outcome<S> {
  readonly change?: Change<S> | undefined
  /** The record with which the entity recognizes a repeat of the call. Its reply is `null` if none is kept. */
  readonly call?: { readonly id: CallId; readonly reply: string | null } | undefined
  readonly receipt?: Omit<Receipt, "expires"> | undefined
}

/** The approximate number of bytes that a waiting call occupies in memory. */
const callSize = 1024

/**
 * The minimum time for which the receipt of a task's call is kept, in milliseconds. The receipt must outlast the pause
 * between two attempts of the task, and also a time in which all processes are stopped.
 */
const minTaskRetention = 7 * 24 * 3600 * 1000

/** The number of commits that can wait for one reader of `commits`. */
const maxUnreadCommits = 16

/** Returns the approximate number of bytes that an outcome and its waiting call occupy in memory, without the row. */
const sizeOfOutcome = <S>({ call, change, receipt }: Outcome<S>): number => {
  const eventsSize = (change?.events ?? []).reduce((size, event) => size + event.value.length, 0)
  return callSize + (call?.reply?.length ?? 0) + eventsSize + (receipt?.value.length ?? 0)
}

/**
 * Claims the row of an entity, and returns its activation. The activation ends when the scope closes. `onStored` runs
 * after each write that the store has applied.
 */
export const make = Effect.fnUntraced(function*<S, T, E>(
  host: Host<S, T, E>,
  key: string,
  shard: string,
  onStored: () => void
) {
  const { clock, definition, observer, store } = host
  const { callRetention, timeout } = definition
  if (exceeds(key, maxIdSize)) {
    return yield* fail(new TooLarge({ entity: startOf(key), part: "id", size: sizeOf(key), limit: maxIdSize }))
  }

  /**
   * How long the store keeps the records of calls, and an empty row. A caller may send a repeat for `callRetention`, and
   * the network may delay that repeat by another `callRetention`.
   */
  const recordLifetime = 2 * callRetention
  const askedAt = monotonicMillis(clock)
  const claimed = yield* store.claim({ key, type: typeOf(key), keepFor: Math.ceil(recordLifetime) }, timeout)
  const answeredAt = monotonicMillis(clock)
  /** The current time of the store's clock lies between `earliestNow()` and `latestNow()`. */
  const earliestNow = () => claimed.now + monotonicMillis(clock) - answeredAt
  const latestNow = () => claimed.now + monotonicMillis(clock) - askedAt

  const calls = yield* readPart(key, "row", () => new RecentCalls(claimed.calls))
  const mutex = new Mutex()
  const lost = Deferred.makeUnsafe<never>()
  const listeners = new Set<Queue.Queue<Change<S>>>()
  const unstored = new UnstoredChanges()
  const lookups = ReceiptLookups.make(store, key, timeout, unstored)
  // Each change passes through three versions of the row: `current`, then `sent`, and then `stored`.
  /** The row with all changes. */
  let current = yield* Row.read(definition, key, claimed.value)
  /** The row of the newest attempt to write. */
  let sent = current
  /** The newest row that the store has confirmed. */
  let stored = current
  let version = claimed.version
  /** The time of the claim or of the last commit. Both extend the lifetime of an empty row. */
  let renewedAt = askedAt

  const isLost = () => Deferred.isDoneUnsafe(lost)

  /** `OpenAndBehind` means that a further write must follow the open one. */
  let writing: "Idle" | "Open" | "OpenAndBehind" = "Idle"

  /** Ends the wait at the gate for these groups. A group holds the changes between two attempts to write. */
  const endGroups = (ended: ReadonlyArray<Group>, result: Effect.Effect<void, PersistenceError>) => {
    for (const { size } of ended) host.uncommitted -= size
    for (const { done } of ended) Deferred.doneUnsafe(done, result)
  }

  /** Gives up the claim. The calls that still wait for their changes to be stored end with `result`. */
  const giveUpClaim = (result: Effect.Effect<never, PersistenceError> = askCallerToRepeat) => {
    const open = unstored.takeAll()
    Deferred.doneUnsafe(lost, askCallerToRepeat)
    endGroups(open, result)
  }
  yield* Effect.addFinalizer(() => Effect.sync(() => giveUpClaim()))

  /** Begins an attempt to write, and returns its data: all changes that the store has not confirmed. */
  const beginWrite = (): Write => {
    sent = current
    writing = "Open"
    unstored.beginAttempt()
    calls.prune(earliestNow(), definition.maxSize)
    const trim = current.history.trimmed
    const expires = latestNow() + recordLifetime
    const receipts = new Map(unstored.receipts().map((receipt) => [receipt.id, receipt]))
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
      wake: earliest(current.timers),
      events: unstored.events().filter(({ position }) => position > trim),
      trim,
      trimmed: stored.history.trimmed,
      receipts: [...receipts.values()]
    }
  }

  const onRefused = () => {
    host.monitor.onRefusedWrite()
    if (observer !== undefined) Steps.reportRefusal(observer, key)
    giveUpClaim()
  }

  const onWritten = (submittedAt: number) => {
    host.monitor.onWrite(submittedAt)
    if (isLost()) return giveUpClaim()
    const written = unstored.takeInFlight()
    stored = sent
    const needsNextWrite = writing === "OpenAndBehind"
    writing = "Idle"
    if (needsNextWrite) flush()
    const change = { row: stored, events: written.flatMap(({ events }) => events) }
    if (observer !== undefined) Steps.reportCommit(observer, definition, key, change)
    for (const listener of listeners) Queue.offerUnsafe(listener, change)
    onStored()
    endGroups(written, Effect.void)
  }

  const submit = (): void => {
    writing = "Open"
    const submittedAt = monotonicMillis(clock)
    store.writes.submit({
      key,
      timeout,
      input: () => isLost() ? undefined : beginWrite(),
      onResult: (isWritten) => isWritten ? onWritten(submittedAt) : onRefused(),
      onGiveUp: () => giveUpClaim(fail(new StoreUnavailable({ entity: key })))
    })
  }

  /** Starts the write of all changes. If a write is already open, its next attempt or the following write has them. */
  const flush = (): void => {
    if (unstored.isEmpty || isLost()) return
    if (writing === "Idle") submit()
    else writing = "OpenAndBehind"
  }

  /** Applies an outcome without starting its write. The caller must hold the mutex, and must call `flush` later. */
  const apply = (outcome: Outcome<S>): void => {
    const { call, change, receipt } = outcome
    if (isLost()) return
    current = change?.row ?? current
    if (change?.hasDroppedFields) host.monitor.onDroppedFields(key)
    version++
    renewedAt = monotonicMillis(clock)
    if (call !== undefined) calls.add(call.id, call.reply, Math.ceil(latestNow() + recordLifetime))

    const isFirstChange = unstored.isEmpty
    const group = unstored.openGroup()
    for (const event of change?.events ?? []) group.events.push(event)
    if (receipt !== undefined) {
      const retention = Math.max(definition.keyRetention, isTaskKey(receipt.id) ? minTaskRetention : 0)
      group.receipts.push({ ...receipt, expires: Math.ceil(latestNow() + retention) })
      lookups.onCommit(receipt)
    }
    const size = sizeOfOutcome(outcome) + (isFirstChange ? current.frame.length + current.workSize : 0)
    group.size += size
    host.uncommitted += size
  }

  /** Applies an outcome, and starts its write. The caller must hold the mutex. */
  const commit = (outcome: Outcome<S>): void => {
    apply(outcome)
    flush()
  }

  /** Returns an effect that waits until all changes up to now are stored. It leaves `flush` to others. */
  const awaitFlush = (): Effect.Effect<void, PersistenceError> => {
    const newest = unstored.newest
    if (isLost()) return askCallerToRepeat
    return newest === undefined ? Effect.void : Deferred.await(newest.done)
  }

  /** Returns an effect that waits until all changes up to now are stored. */
  const gate = (): Effect.Effect<void, PersistenceError> => {
    flush()
    return awaitFlush()
  }

  /** Emits the stored row, and then each commit once it is stored. A slow reader skips the older commits. */
  const commits = (): Stream.Stream<Change<S>> => Stream.unwrap(Effect.gen(function*() {
    const queue = yield* Queue.sliding<Change<S>>(maxUnreadCommits)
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
    apply,
    flush,
    commit,
    awaitFlush,
    gate,
    findReceipt: lookups.start,
    commits,
    giveUpClaim,
    isLost,
    /** Waits until the claim is lost, and then ends with the same interruption as `askCallerToRepeat`. */
    awaitLoss: Deferred.await(lost),
    /** Returns an upper bound for the current time of the store's clock. */
    latestNow,
    current: () => current,
    stored: () => stored,
    /**
     * Whether the store may soon delete the row, because it is empty and has not been written for `callRetention`. The
     * entity then needs a new claim before its next write.
     */
    isExpiring: () => {
      const isIdle = !mutex.isTaken && unstored.isEmpty
      return isIdle && Row.isEmpty(current) && monotonicMillis(clock) - renewedAt > callRetention
    }
  }
})

export type DurableActivation<S, T, E> = Effect.Success<ReturnType<typeof make<S, T, E>>>
