/**
 * Keeps the loaded entities of one type, the **residents**, in memory while Effect Cluster or a timer's wake-up holds
 * them.
 *
 * If more than `limit` entities are loaded, the one that has been idle for the longest time is unloaded, and gives up
 * its claim (the right to write its row). If an entity has lost its claim for any reason, its next use loads it again.
 */
import type { PersistenceError } from "effect/cluster/ClusterError"
import type * as Context from "effect/Context"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import { addFinalizer, Scope } from "effect/Scope"
import type { EntityLimit } from "../entities/capacity.ts"
import { type Activation, repeat } from "./activation.ts"

interface Resident {
  readonly activation: Pick<Activation<unknown, unknown, unknown>, "isLost" | "isExpiring" | "lose" | "awaitLoss">
}

interface Slot<A> {
  holders: number
  /** The number of open calls, streams and wake-ups that use the entity. */
  users: number
  /** The fiber that loads the entity, and keeps its scope open until the claim is lost. */
  fiber?: Fiber.Fiber<unknown, unknown>
  loading?: Deferred.Deferred<A, PersistenceError> | undefined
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

export const make = <A extends Resident, R>(
  { limit, onReached }: EntityLimit,
  load: (key: string) => Effect.Effect<A, PersistenceError, R | Scope>
) => {
  const slots = new Map<string, Slot<A>>()
  const loaded = new Set<Slot<A>>()
  /** The loaded entities without a user, in the order of their last use. */
  const idle = new Set<Slot<A>>()

  const unload = (slot: Slot<A>) => {
    loaded.delete(slot)
    idle.delete(slot)
    slot.resident?.activation.lose()
    slot.resident = undefined
  }

  /**
   * Updates `loaded` and `idle`, and unloads idle entities above the limit. Call it after each change of a slot. An
   * entity that is in use is never unloaded, so the limit makes no call fail.
   */
  const update = (slot: Slot<A>) => {
    if (slot.holders === 0) return
    idle.delete(slot)
    loaded.add(slot)
    if (slot.users === 0 && slot.loading === undefined) idle.add(slot)
    if (loaded.size <= limit) return
    onReached()
    for (const oldest of idle) {
      unload(oldest)
      if (loaded.size <= limit) break
    }
  }

  const use = (slot: Slot<A>) => {
    const count = (change: number) =>
      Effect.sync(() => {
        slot.users += change
        update(slot)
      })
    // This avoids `acquireRelease`, which would copy the context for each call.
    return Effect.uninterruptible(Effect.andThen(count(1), Scope.use((scope) => addFinalizer(scope, count(-1)))))
  }

  const start = (key: string, slot: Slot<A>, context: Context.Context<R>) => {
    const loading = Deferred.makeUnsafe<A, PersistenceError>()
    slot.loading = loading
    const finish = (exit: Exit.Exit<A, PersistenceError>) => {
      slot.loading = undefined
      if (Exit.isSuccess(exit)) slot.resident = exit.value
      update(slot)
      return Deferred.done(loading, exit)
    }
    // Wait for the former fiber, so that the finalizers of its handlers run before the new handlers are built.
    const former = slot.fiber === undefined ? Effect.void : Fiber.await(slot.fiber)
    const live = Effect.andThen(former, load(key)).pipe(
      Effect.onExit(finish),
      Effect.flatMap(({ activation }) => activation.awaitLoss)
    )
    slot.fiber = Effect.runForkWith(context)(Effect.scoped(Effect.andThen(Effect.yieldNow, live)))
    return loading
  }

  /** Holds an entity until `release`. If this hold loads the entity, its handlers get the given context. */
  const hold = (key: string, context: Context.Context<R>): Hold<A> => {
    const slot = slots.get(key) ?? { holders: 0, users: 0 }
    slots.set(key, slot)
    slot.holders++
    let isHeld = true
    return {
      get: Effect.flatMap(use(slot), () => {
        if (!isHeld) return repeat
        const { resident } = slot
        if (resident?.activation.isExpiring() === true) resident.activation.lose()
        if (resident?.activation.isLost() === false) return Effect.succeed(resident)
        return Deferred.await(slot.loading ?? start(key, slot, context))
      }),
      release: Effect.suspend(() => {
        isHeld = false
        slot.holders--
        if (slot.holders > 0) return Effect.void
        slots.delete(key)
        unload(slot)
        if (slot.loading !== undefined) Deferred.doneUnsafe(slot.loading, repeat)
        return slot.fiber === undefined ? Effect.void : Fiber.interrupt(slot.fiber)
      })
    }
  }

  return { hold, size: () => loaded.size }
}
