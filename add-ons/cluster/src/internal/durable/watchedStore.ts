/**
 * Watches the operations of an entity store. It traces the commits, and raises a problem while the store fails.
 *
 * For example, all writes fail from second 0 on, and are repeated. From second 4 on, the status of the node shows the
 * problem `EntityStoreFails`. The problem ends when a write succeeds, or after 10 s without another attempt.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import { Clock } from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type { EntityStore } from "../../EntityStore.ts"
import { CurrentRunner } from "../shards/currentRunner.ts"

/** Milliseconds for which an operation must fail or hang until the node reports it. */
const gracePeriod = 4000

/** A failed operation no longer counts as failing if it is not tried again within this many milliseconds. */
const failureRetention = 10_000

/** Tracks for how long one operation of the store has failed or hung. Times are those of the monotonic clock. */
class OperationHealth {
  #running = 0
  #failedAt: number | undefined
  /** The start of the first attempt since the last success. */
  #tryingSince: number | undefined

  onStart(now: number): void {
    const continuesEarlierAttempts = this.#tryingSince !== undefined && this.#lastTriedAt(now) !== undefined
    if (!continuesEarlierAttempts) this.#tryingSince = now
    this.#running++
  }

  onEnd(exit: Exit.Exit<unknown, unknown>, now: number): void {
    this.#running--
    if (Exit.isSuccess(exit)) this.#tryingSince = undefined
    else this.#failedAt = now
  }

  isFailing(now: number): boolean {
    const lastTriedAt = this.#lastTriedAt(now)
    if (lastTriedAt === undefined || this.#tryingSince === undefined) return false
    return lastTriedAt - this.#tryingSince >= gracePeriod
  }

  /** Returns `now` while an attempt runs, and otherwise the time of the last failure, if that is recent. */
  #lastTriedAt(now: number): number | undefined {
    if (this.#running > 0) return now
    const hasFailedRecently = this.#failedAt !== undefined && now - this.#failedAt < failureRetention
    return hasFailedRecently ? this.#failedAt : undefined
  }
}

export const make = Effect.fnUntraced(function*(store: EntityStore["Service"]) {
  const clock = yield* Clock
  const node = yield* CurrentRunner
  const operations: Array<OperationHealth> = []

  /**
   * Wraps one operation, and tracks its failures. Each operation is tracked separately, because a database with a full
   * disk, or a read-only standby server, still answers reads while writes fail.
   */
  const watch = <Args extends ReadonlyArray<unknown>, A, E>(operation: (...args: Args) => Effect.Effect<A, E>) => {
    const health = new OperationHealth()
    operations.push(health)
    return (...args: Args) =>
      Effect.suspend(() => {
        health.onStart(monotonicMillis(clock))
        return Effect.onExit(
          operation(...args),
          (exit) => Effect.sync(() => health.onEnd(exit, monotonicMillis(clock)))
        )
      })
  }

  const isFailing = () => operations.some((health) => health.isFailing(monotonicMillis(clock)))
  if (node !== undefined) {
    const problem = {
      nodes: [node.id],
      // The message omits the error, because that can contain data of the application.
      message: "The entity store fails or does not answer, so durable entities cannot load, commit or run timers.",
      remedy: "Check that the database runs, can be reached, and accepts writes."
    }
    yield* node.status.addProblems({ kind: "EntityStoreFails", severity: "Error" }, () => isFailing() ? [problem] : [])
  }

  const write: typeof store.write = (writes) =>
    Effect.withSpan(
      Effect.tap(
        store.write(writes),
        (keys) => Effect.annotateCurrentSpan("commits.refused", writes.length - keys.length)
      ),
      "DurableEntity.commit",
      { root: true, attributes: { commits: writes.length }, captureStackTrace: false }
    )

  const { claim, due, events, receipts } = store
  return {
    ...store,
    claim: watch(claim),
    write: watch(write),
    receipts: watch(receipts),
    events: watch(events),
    due: watch(due),
    isFailing
  }
})

export type WatchedStore = Effect.Success<ReturnType<typeof make>>
