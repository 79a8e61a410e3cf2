/** Keeps each entity of a type in memory while calls or timers hold it. After a lost claim, the next use loads it again. */
import type { PersistenceError } from "effect/cluster/ClusterError"
import type * as Context from "effect/Context"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import type { Scope } from "effect/Scope"
import { type Activation, repeat } from "./activation.ts"

interface Resident {
  readonly activation: Pick<Activation<unknown, unknown, unknown>, "isLost" | "isExpiring" | "lose" | "awaitLoss">
}

interface Slot<A> {
  holders: number
  /** Owns the scope of the resident. */
  fiber?: Fiber.Fiber<unknown, unknown>
  loading?: Deferred.Deferred<A, PersistenceError> | undefined
  resident?: A
}

export interface Hold<A> {
  readonly get: Effect.Effect<A, PersistenceError>
  readonly release: Effect.Effect<void>
}

export const make = <A extends Resident, R>(load: (key: string) => Effect.Effect<A, PersistenceError, R | Scope>) => {
  const slots = new Map<string, Slot<A>>()

  const start = (key: string, slot: Slot<A>, context: Context.Context<R>) => {
    const loading = slot.loading = Deferred.makeUnsafe<A, PersistenceError>()
    const finish = (exit: Exit.Exit<A, PersistenceError>) => {
      slot.loading = undefined
      if (Exit.isSuccess(exit)) slot.resident = exit.value
      return Deferred.done(loading, exit)
    }
    // the finalizers of the former handlers run before the new ones are built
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
    const slot = slots.get(key) ?? { holders: 0 }
    slots.set(key, slot)
    slot.holders++
    let isHeld = true
    return {
      get: Effect.suspend(() => {
        if (!isHeld) return repeat
        const { resident } = slot
        if (resident?.activation.isExpiring() === true) resident.activation.lose()
        if (resident?.activation.isLost() === false) return Effect.succeed(resident)
        return Deferred.await(slot.loading ?? start(key, slot, context))
      }),
      release: Effect.suspend(() => {
        isHeld = false
        if (--slot.holders > 0) return Effect.void
        slots.delete(key)
        slot.resident?.activation.lose()
        if (slot.loading !== undefined) Deferred.doneUnsafe(slot.loading, repeat)
        return slot.fiber === undefined ? Effect.void : Fiber.interrupt(slot.fiber)
      })
    }
  }

  return { hold, size: () => slots.size }
}
