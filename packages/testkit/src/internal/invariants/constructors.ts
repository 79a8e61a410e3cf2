/** The constructors of invariants. `Invariant.ts` exports them, and the built-in invariants use them. */
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import type { Check, Invariant } from "../../Invariant.ts"
import { millis } from "../faults/faultFields.ts"

/**
 * Makes an invariant that must always hold.
 *
 * @category constructors
 * @since 0.1.0
 */
export const always = <R = never>(name: string, check: Check<R>): Invariant<R> => ({
  name,
  within: 0,
  watch: (simulation) => Effect.succeed(Effect.suspend(() => check(simulation))),
  ended: undefined
})

/**
 * Creates an invariant that must hold once there has been no fault for a given time. It must then hold until the next
 * fault. `within` must be finite, because a run continues until it has checked the invariant.
 *
 * @category constructors
 * @since 0.1.0
 */
export const eventually = <R = never>(
  name: string,
  options: { readonly within: Duration.Input },
  check: Check<R>
): Invariant<R> => ({ ...always(name, check), within: millis(options.within) })

/**
 * Makes an invariant with state. `watch` runs at the start of each run, so that runs of a search do not share the
 * state.
 *
 * @category constructors
 * @since 0.1.0
 */
export const watching = <R = never>(
  name: string,
  watch: Invariant<R>["watch"],
  options?: { readonly within?: Duration.Input }
): Invariant<R> => ({ name, within: millis(options?.within ?? 0), watch, ended: undefined })
