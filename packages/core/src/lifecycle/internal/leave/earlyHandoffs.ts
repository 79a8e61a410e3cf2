/**
 * Speeds up a shutdown by running the handoffs of several layers in parallel.
 *
 * A layer runs its handoff when it closes. Layers close one after another, so each handoff would wait for the round
 * trips of the previous one.
 *
 * Suppose that the layers A, B, C and D close in this order. A hands off alone, because the application may be closing
 * only this one layer. B begins right after A has finished, which suggests a shutdown. So this module hands off the
 * data of C and D together with that of B. These are the early handoffs. When C and D close, they usually have nothing
 * left to do.
 *
 * But C is still open after its early handoff, and does not report itself as leaving. So it can get more data, for
 * example from another leaving node. To notice this, each handoff has a `revision`, a text that changes with its data.
 * If the revision has changed since the early handoff, C hands off its data again when it closes.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import { monotonicMillis } from "../../../internal/time/monotonicTime.ts"
import type { Handoff } from "../../Lifecycle.ts"
import type { HandoffResult } from "./handoff.ts"

/** Maximum number of early handoffs that one handoff starts. */
const maxEarly = 64

/**
 * A handoff starts early handoffs only if the previous handoff has ended less than this many milliseconds ago.
 */
const maxGap = 100

/**
 * The result of an early handoff counts for this many milliseconds after it has ended. A layer that closes
 * later hands off its data again, because the receiver may have crashed meanwhile. While the result counts, no second
 * early handoff starts for that layer.
 */
const lifetime = 1000

/** An early handoff, with the revision that the data had at its start. */
interface EarlyHandoff {
  readonly revision: string
  readonly fiber: Fiber.Fiber<HandoffResult | undefined>
  readonly expiresAt: () => number
}

/**
 * Returns a function that performs a handoff by running `attempt`. The function skips `attempt` if an early handoff of
 * the same revision has succeeded.
 */
export const makeEarlyHandoffs = Effect.fnUntraced(
  function*(handoffs: ReadonlySet<Handoff>, handOff: (handoff: Handoff) => Effect.Effect<HandoffResult | undefined>) {
    const clock = yield* Clock.Clock
    const scope = yield* Effect.scope
    const now = () => monotonicMillis(clock)
    const started = new WeakMap<Handoff, EarlyHandoff>()
    let lastEnd = -Infinity

    const current = (handoff: Handoff) => {
      const early = started.get(handoff)
      return early !== undefined && now() < early.expiresAt() ? early : undefined
    }

    const start = Effect.fnUntraced(function*(handoff: Handoff) {
      const revision = handoff.revision!()
      let expiresAt = Infinity
      const startLifetime = Effect.sync(() => {
        expiresAt = now() + lifetime
      })
      const run = Effect.ensuring(handOff(handoff), startLifetime)
      started.set(handoff, { revision, fiber: yield* Effect.forkIn(run, scope), expiresAt: () => expiresAt })
    })

    /**
     * Returns the handoffs to run early, in the order in which their layers will probably close. These were added
     * before `handoff`, because layers close in the reverse order of their start.
     */
    const closingAfter = (handoff: Handoff) => {
      const all = [...handoffs]
      return all.slice(0, Math.max(0, all.indexOf(handoff)))
        .filter((other) => other.revision !== undefined && !other.isEmpty() && current(other) === undefined)
        .slice(-maxEarly)
        .reverse()
    }

    return Effect.fnUntraced(
      function*<A>(handoff: Handoff, attempt: Effect.Effect<A>) {
        const isInChain = now() - lastEnd < maxGap
        const early = current(handoff)
        const exit = early && (yield* Fiber.await(early.fiber))
        const isHandedOff = exit !== undefined && Exit.isSuccess(exit) && exit.value === "HandedOff"
        if (isHandedOff && early?.revision === handoff.revision?.()) return "HandedOff" as const
        // Ignore a defect in another handoff, so that it does not stop this one. The other handoff reports
        // the defect later.
        if (isInChain) yield* Effect.exit(Effect.suspend(() => Effect.forEach(closingAfter(handoff), start)))
        return yield* attempt
      },
      Effect.ensuring(Effect.sync(() => {
        lastEnd = now()
      }))
    )
  }
)
