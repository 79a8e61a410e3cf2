/**
 * Keeps the loaded entities of one type, the **residents**, in memory. Two counts decide how long an entity stays:
 *
 * - A **holder** may need the entity. Effect Cluster holds it from its first call until its idle time has ended, and
 *   the runner holds it while its timers run. An entity without a holder is removed.
 * - A **user** needs the entity now: it is an open call, an open stream or a run of due timers. An entity without a
 *   user is **idle**.
 *
 * If more than `limit` entities are loaded, the one that has been idle for the longest time is unloaded. It then gives
 * up its claim (see `README.md`). If an entity has lost its claim for any reason, its next use loads it again.
 */
import type { PersistenceError } from "effect/cluster/ClusterError"
import type * as Context from "effect/Context"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import { addFinalizer, Scope } from "effect/Scope"
import type { EntityLimit } from "../entities/capacity.ts"
import { askCallerToRepeat } from "../messages/repeats.ts"
import type { DurableActivation } from "./activation.ts"

interface Resident {
  readonly activation: Pick<
    DurableActivation<unknown, unknown, unknown>,
    "isLost" | "isExpiring" | "giveUpClaim" | "awaitLoss"
  >
}

/**
 * An entity that has a holder. It starts without `loading` and without `resident`, and then changes in these ways:
 *
 * - A user that finds no resident with a claim starts a load, which sets `loading`.
 * - The end of the load clears `loading`. A success also sets `resident`. After a failure, the next user loads again.
 * - `unload` clears `resident`.
 */
interface Entry<A> {
  holders: number
  users: number
  /** The fiber that loads the entity, and keeps its scope open until the claim is lost. */
  fiber?: Fiber.Fiber<unknown, unknown>
  /** The result of the running load, for which all users wait. */
  loading?: Deferred.Deferred<A, PersistenceError> | undefined
  /** The result of the last successful load, until the entity is unloaded. It may have lost its claim. */
  resident?: A | undefined
}

export interface Hold<A> {
  /**
   * Returns the entity, and loads it if necessary. The entity counts as in use until the scope closes. Each request has
   * a scope of its own.
   */
  readonly get: Effect.Effect<A, PersistenceError, Scope>
  readonly release: Effect.Effect<void>
}

interface Loader<A, R> {
  readonly load: (key: string) => Effect.Effect<A, PersistenceError, NoInfer<R> | Scope>
  /** The context of the load, and of the handlers that it builds. */
  readonly context: Context.Context<R>
}

export const make = <A extends Resident>({ limit, onReached }: EntityLimit) => {
  const entries = new Map<string, Entry<A>>()
  /**
   * The entries that count against the limit. An entry counts from its first user until `unload`, so it also counts
   * while it loads, and after its load has failed.
   */
  const counted = new Set<Entry<A>>()
  /** The counted entries that have neither a user nor a running load, in the order of their last use. */
  const idle = new Set<Entry<A>>()

  const unload = (entry: Entry<A>) => {
    counted.delete(entry)
    idle.delete(entry)
    entry.resident?.activation.giveUpClaim()
    entry.resident = undefined
  }

  /**
   * Updates `counted` and `idle`, and unloads idle entities above the limit. Call it after each change of an entry. An
   * entity that is in use is never unloaded, so the limit makes no call fail.
   */
  const update = (entry: Entry<A>) => {
    if (entry.holders === 0) return
    idle.delete(entry)
    counted.add(entry)
    if (entry.users === 0 && entry.loading === undefined) idle.add(entry)
    if (counted.size <= limit) return
    onReached()
    for (const oldest of idle) {
      unload(oldest)
      if (counted.size <= limit) break
    }
  }

  /** Counts a user until the current scope closes. */
  const addUser = (entry: Entry<A>) => {
    const count = (change: number) =>
      Effect.sync(() => {
        entry.users += change
        update(entry)
      })
    // This avoids `acquireRelease`, which would copy the context for each call.
    return Effect.uninterruptible(Effect.andThen(count(1), Scope.use((scope) => addFinalizer(scope, count(-1)))))
  }

  const startLoad = <R>(key: string, entry: Entry<A>, { context, load }: Loader<A, R>) => {
    const loading = Deferred.makeUnsafe<A, PersistenceError>()
    entry.loading = loading
    const finish = (exit: Exit.Exit<A, PersistenceError>) => {
      entry.loading = undefined
      if (Exit.isSuccess(exit)) entry.resident = exit.value
      update(entry)
      return Deferred.done(loading, exit)
    }
    // Wait for the former fiber, so that the finalizers of its handlers run before the new handlers are built.
    const awaitFormerFiber = entry.fiber === undefined ? Effect.void : Fiber.await(entry.fiber)
    const loadAndKeep = Effect.andThen(awaitFormerFiber, load(key)).pipe(
      Effect.onExit(finish),
      Effect.flatMap(({ activation }) => activation.awaitLoss)
    )
    entry.fiber = Effect.runForkWith(context)(Effect.scoped(Effect.andThen(Effect.yieldNow, loadAndKeep)))
    return loading
  }

  /** Holds an entity until `release`. The hold uses `loader` whenever it finds the entity unloaded. */
  const hold = <R>(key: string, loader: Loader<A, R>): Hold<A> => {
    const entry = entries.getOrInsert(key, { holders: 0, users: 0 })
    entry.holders++
    let isHeld = true
    return {
      get: Effect.flatMap(addUser(entry), () => {
        if (!isHeld) return askCallerToRepeat
        const { resident } = entry
        if (resident !== undefined) {
          const { activation } = resident
          // The store may soon delete an expiring row. So load the entity again, because a new claim renews the row.
          if (activation.isExpiring()) activation.giveUpClaim()
          if (!activation.isLost()) return Effect.succeed(resident)
        }
        const loading = entry.loading ?? startLoad(key, entry, loader)
        return Deferred.await(loading)
      }),
      release: Effect.suspend(() => {
        isHeld = false
        entry.holders--
        if (entry.holders > 0) return Effect.void
        entries.delete(key)
        unload(entry)
        if (entry.loading !== undefined) Deferred.doneUnsafe(entry.loading, askCallerToRepeat)
        return entry.fiber === undefined ? Effect.void : Fiber.interrupt(entry.fiber)
      })
    }
  }

  return { hold, size: () => counted.size }
}
