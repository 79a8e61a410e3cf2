/**
 * Runs the **turns** of one durable entity: the handler of a timer, or the `finish` of a task. A turn has the entity's
 * mutex like a call, and its commit also removes the timer or the task from the row.
 */
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import type { Scope } from "effect/Scope"
import { supervise } from "../../messages/abandonment.ts"
import { fail } from "../../messages/answers.ts"
import type { DurableActivation } from "../activation.ts"
import { Mutex } from "../mutex.ts"
import { type Change, Draft } from "../state/draft.ts"
import { type Drafts, runWithDraft } from "../state/state.ts"
import { kindOf, type StoredWork } from "../state/storedWork.ts"

/** The type omits the errors of the application, because they are only logged. */
export type Handler = Effect.Effect<unknown, never, Scope>

/** Fails an attempt that has exceeded its timeout. */
class TooSlow extends Data.TaggedError("TooSlow")<{ readonly message: string }> {}

export type AttemptError = PersistenceError | TooSlow

/** Gives a handler its scope, its timeout, and a fiber with which its child fibers end. */
export const limit = <A>(
  handler: Effect.Effect<A, never, Scope>,
  duration: number,
  problem: string
): Effect.Effect<A, TooSlow> =>
  Effect.timeoutOrElse(supervise(Effect.scoped(handler)), {
    duration,
    orElse: () => Effect.fail(new TooSlow({ message: `after ${duration / 1000} s, ${problem}` }))
  })

export interface Turns<S = never> {
  /** Returns the present form of a timer or a task, unless it has been removed. */
  readonly find: (id: string) => StoredWork | undefined
  readonly hasTask: (name: string) => boolean
  /** Commits a change of stored work, which can share its write with the waiting turns. The caller must hold the mutex. */
  readonly commit: (change: Change<S>) => void
  /**
   * Runs the turn that ends this work. `handlerOf` gets the work as it is when the turn begins. Returns `"Removed"`, and
   * runs nothing, if another handler has removed the work by then.
   */
  readonly run: (
    id: string,
    handlerOf: (work: StoredWork) => Handler
  ) => Effect.Effect<"Committed" | "Removed", AttemptError>
}

/**
 * Each write has all work of the entity, so one write for each turn would cost quadratic bytes. While further turns are
 * waiting, a write therefore starts only when it has one change for this number of stored timers and tasks. A shorter list
 * is written after each turn, and a call always starts a write.
 */
const workPerChange = 64

const blocksEntity = "the handler still blocks its entity. Move slow work into `onTask`, before `finish`, " +
  "or raise `timer.timeout`"

export const make = <S, T, E>(
  activation: DurableActivation<S, T, E>,
  drafts: Drafts<S>,
  awaitShardLock: Effect.Effect<void>
): Turns<S> => {
  const { host: { definition, store }, key, mutex } = activation
  /** Only one turn at a time waits for the mutex, so that a call never waits behind many timers. */
  const queue = new Mutex()
  /** The number of turns that are waiting or running. */
  let openTurns = 0
  let unflushedChanges = 0

  const find: Turns["find"] = (id) =>
    activation.isLost() ? undefined : activation.current().timers.find((work) => work.id === id)

  const runAlone = Effect.fnUntraced(function*(id: string, handlerOf: (work: StoredWork) => Handler) {
    // The lock can expire while the turn waits for the mutex.
    yield* awaitShardLock
    const work = find(id)
    if (work === undefined) return "Removed" as const
    const draft = new Draft(definition, activation.current(), work)
    const handler = limit(Effect.suspend(() => handlerOf(work)), definition.timerTimeout, blocksEntity)
    yield* runWithDraft(drafts, { occupies: key, isRetried: true }, draft, handler)
    const finished = draft.finish(key, store.newId)
    if (finished._tag === "Failure") return yield* fail(finished.failure)
    activation.apply({ change: finished.success })
    unflushedChanges++
    return "Committed" as const
  })

  const flushUnlessShared = (): void => {
    const canShare = openTurns > 0 && unflushedChanges * workPerChange < activation.current().timers.length
    if (canShare) return
    unflushedChanges = 0
    activation.flush()
  }

  const endTurn = Effect.sync(() => {
    openTurns--
    flushUnlessShared()
  })

  return {
    find,
    commit: (change) => {
      activation.apply({ change })
      unflushedChanges++
      flushUnlessShared()
    },
    hasTask: (name) =>
      activation.current().timers.some((work) => work.name === name && kindOf(definition, work) === "task"),
    run: (id, handlerOf) =>
      Effect.acquireUseRelease(
        Effect.sync(() => openTurns++),
        () => queue.run(mutex.run(runAlone(id, handlerOf))),
        () => endTurn
      )
  }
}
