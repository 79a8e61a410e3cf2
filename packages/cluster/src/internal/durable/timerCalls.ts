/**
 * The calls to entities in one attempt of a timer.
 *
 * Each attempt gives its calls the same idempotency keys, so it gets the same answers and takes the same branches. If a
 * refused call could succeed in a later attempt, the timer would have both paid and refunded.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { isAnswer } from "./answers.ts"
import { escape } from "./names.ts"
import type { StoredTimer } from "./row.ts"

const prefix = "timer:"

export const isTimerKey = (key: string): boolean => key.startsWith(prefix)

export class TimerCalls {
  readonly #timer: StoredTimer
  /** The number of calls to each target, which is one RPC of one entity. */
  readonly #counts = new Map<string, number>()
  /** The targets with a call that has ended without an answer. */
  readonly #unanswered = new Set<string>()
  /** The errors that have arrived since the last call began, by the name of their call. */
  readonly #lastErrors = new Map<string, unknown>()

  constructor(timer: StoredTimer) {
    this.#timer = timer
  }

  /** Makes a call. An error of the cluster becomes a defect, so that the handler cannot take it for a refusal. */
  run<A, E>(call: Effect.Effect<A, E>): Effect.Effect<A, E> {
    this.#lastErrors.clear()
    return Effect.catchIf(call, (error) => !isAnswer(Exit.fail(error)), Effect.die)
  }

  /** Makes a call with an automatic key. */
  runWithKey<A, E>(entity: string, tag: string, send: (key: string) => Effect.Effect<A, E>): Effect.Effect<A, E> {
    const target = `${entity} ${tag}`
    // the call can be a retry or a new one, so neither the old key nor the next one is safe
    if (this.#unanswered.has(target)) {
      return Effect.die(new Error(`an earlier call of ${tag} to ${entity} has no result, so the timer must run again`))
    }
    const number = this.#counts.get(target) ?? 0
    this.#counts.set(target, number + 1)
    const name = `${target} ${number}`
    const { id, retries } = this.#timer
    const call = this.run(send(`${prefix}${id}/${escape(tag)}/${number}/${retries?.[name] ?? 0}`))
    return Effect.onError(call, (cause) =>
      Effect.sync(() => {
        if (isAnswer(Exit.failCause(cause))) this.#lastErrors.set(name, Cause.squash(cause))
        else this.#unanswered.add(target)
      }))
  }

  /** Returns the field `retries` after a failure. A refused call gets a new key if the timer has only passed on its error. */
  retriesAfter(cause: Cause.Cause<unknown>): StoredTimer["retries"] {
    const retries = { ...this.#timer.retries }
    for (const [name, error] of this.#lastErrors) {
      if (error === Cause.squash(cause)) retries[name] = (retries[name] ?? 0) + 1
    }
    return retries
  }
}
