/**
 * Runs the due timers of an entity.
 *
 * A timer holds the turn only from a use of the state until its fiber waits. It keeps a list of its operations, and
 * applies them again if another handler has changed the entity in between.
 */
import type * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import { PreventSchedulerYield } from "effect/References"
import type { Scope } from "effect/Scope"
import type { Timer } from "../../DurableEntity.ts"
import { fail, TooLarge } from "../../DurableEntityError.ts"
import type { Activation } from "./activation.ts"
import { Draft } from "./draft.ts"
import { pauseAfter } from "./failingTimers.ts"
import { CurrentOrigin, type Run } from "./origin.ts"
import * as Row from "./row.ts"
import type { Editor, Editors } from "./state.ts"
import type { Ticket } from "./turns.ts"
import type { Wakeups } from "./wakeups.ts"

/** Number of timers of one entity that can run at once. */
const maxRunning = 64

/** The errors of the handler only reach the log, so their type does not matter. */
export type OnTimer<T> = (timer: Timer<T>) => Effect.Effect<unknown, never, Scope>

export const make = <S, T, E>(
  activation: Activation<S, T, E>,
  editors: Editors<S>,
  wakeups: Wakeups,
  onTimer: OnTimer<T>
) => {
  const { host: { clock, definition, monitor, store }, key, turns } = activation
  const running = new Set<Row.StoredTimer>()
  const isSet = (timer: Row.StoredTimer) => !activation.isLost() && activation.current().timers.includes(timer)

  const attempt = Effect.fnUntraced(function*(timer: Row.StoredTimer) {
    const { failures, id, name } = timer
    const operations: Array<(draft: Draft<S>) => unknown> = [(draft) => draft.removeTimer((other) => other === timer)]
    let draft: Draft<S> | undefined
    let held: Ticket | undefined

    const currentDraft = () => {
      if (draft?.base === activation.current()) return draft
      const fresh = new Draft(activation.current())
      for (const operation of operations) operation(fresh)
      return draft = fresh
    }

    /** `before` runs in the turn, unless the timer already has it. */
    const inTurn = <A, X>(before: Effect.Effect<void>, use: () => Effect.Effect<A, X>) =>
      Effect.suspend(() =>
        held !== undefined ? use() : Effect.acquireUseRelease(
          Effect.sync(() => turns.join()),
          (ticket) =>
            Effect.flatMap(Effect.andThen(ticket.awaitTurn, before), () => {
              if (!isSet(timer)) return Effect.interrupt
              held = ticket
              return use()
            }),
          // the new fiber starts when this one waits
          (ticket) =>
            Effect.forkDetach(Effect.suspend(() => {
              if (held === ticket) held = undefined
              return ticket.leave
            }))
        )
      )

    // the timer can pass the state to other systems, so it may only see stored state
    const awaitStored = Effect.catch(Effect.suspend(activation.gate), () => Effect.interrupt)
    const edit: Editor<S> = (operation) =>
      inTurn(awaitStored, () =>
        Effect.sync(() => {
          const result = operation(currentDraft())
          operations.push(operation)
          return result
        }))

    const { value: payload } = yield* definition.timer.read(key, timer.payload)
    const run: Run = { occupies: undefined }
    editors.set(run, edit)
    yield* Effect.suspend(() => onTimer({ id, name, payload, failures })).pipe(
      Effect.scoped,
      Effect.provideService(CurrentOrigin, { run, timer: { id, failures, keys: new Set<string>() } }),
      Effect.ensuring(Effect.sync(() => editors.delete(run)))
    )
    yield* inTurn(Effect.void, () => {
      const change = currentDraft().finish(definition, key, store.newId)
      return change instanceof TooLarge ? fail(change) : Effect.sync(() => activation.commit({ change }))
    })
    wakeups.failing.delete(id)
  }, Effect.provideService(PreventSchedulerYield, true))

  const postpone = (timer: Row.StoredTimer, cause: Cause.Cause<unknown>) =>
    turns.run(Effect.suspend(() => {
      if (!isSet(timer)) return Effect.void
      const failures = timer.failures + 1
      const pause = pauseAfter(failures)
      const at = Math.ceil(clock.currentTimeMillisUnsafe() + pause)
      const { history, state, timers } = activation.current()
      const postponed = timers.map((other) => other === timer ? { ...timer, at, failures } : other)
      activation.commit({ change: { row: Row.make(state, postponed, history), events: [] } })
      wakeups.failing.set(timer.id, { key, failures, nextAttempt: at })
      return Effect.logWarning(`a timer of ${key} has failed, and runs again in ${pause / 1000} s`, cause)
    }))

  /** The timers that are stored, still set, and not running. */
  const waiting = () => {
    const [stored, current] = [activation.stored().timers, activation.current().timers]
    const set = stored === current ? undefined : new Set(current)
    return stored.filter((timer) => !running.has(timer) && (set?.has(timer) ?? true))
  }

  /** Asks for a wake-up at the time of the next timer. */
  const schedule = () => {
    if (running.size >= maxRunning || activation.stored().timers.length === 0) return
    const at = Row.earliest(waiting())
    if (at !== null) wakeups.schedule(key, at)
  }

  const fire = (timer: Row.StoredTimer) =>
    Effect.suspend(() => isSet(timer) ? monitor.traceTimer(key, timer, attempt(timer)) : Effect.void).pipe(
      Effect.timeout(definition.timerTimeout),
      Effect.catchCause((cause) => postpone(timer, cause)),
      Effect.andThen(Effect.suspend(activation.gate)),
      Effect.map(() => {
        running.delete(timer)
        schedule()
      })
    )

  /** Starts the due timers, and waits until their results are stored. */
  const wake = Effect.acquireUseRelease(
    Effect.sync(() => {
      const now = clock.currentTimeMillisUnsafe()
      const due = waiting().filter(({ at }) => at <= now).sort((a, b) => a.at - b.at).slice(
        0,
        maxRunning - running.size
      )
      for (const timer of due) running.add(timer)
      schedule()
      return due
    }),
    (due) => Effect.forEach(due, fire, { concurrency: "unbounded", discard: true }),
    (due) => Effect.sync(() => due.forEach((timer) => running.delete(timer)))
  )

  return { wake, schedule }
}
