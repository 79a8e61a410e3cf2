/** Measures the real time that each simulated node spends in its state machines and its link layer. */
import * as Effect from "effect/Effect"
import { Actor } from "../../../packages/core/src/node/internal/actor.ts"

// a simulation forbids the host's clock, so take the function before any simulation runs
const realMillis = performance.now.bind(performance)

/** Runs an effect, and returns the milliseconds that each node has worked meanwhile, by its id. */
export const stepTimesDuring = <E, R>(effect: Effect.Effect<unknown, E, R>) =>
  Effect.suspend(() => {
    const times = new Map<string, number>()
    const measured = <Args extends Array<unknown>>(step: (...args: Args) => void) =>
      function(this: Actor, ...args: Args) {
        const start = realMillis()
        step.apply(this, args)
        const { id } = this.options
        times.set(id, (times.get(id) ?? 0) + realMillis() - start)
      }
    const { runDueTimers, flush, handle } = Actor.prototype
    Object.assign(Actor.prototype, {
      runDueTimers: measured(runDueTimers),
      flush: measured(flush),
      handle: measured(handle)
    })
    const restore = Effect.sync(() => Object.assign(Actor.prototype, { runDueTimers, flush, handle }))
    return Effect.as(Effect.ensuring(effect, restore), times)
  })
