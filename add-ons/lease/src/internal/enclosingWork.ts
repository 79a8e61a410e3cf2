/**
 * Tells the node inside which lock or job the application makes a call, also across an `await` and `Effect.runPromise`. A
 * lock thus learns which maps its async function writes, and whether that function takes the same lock again.
 */
import { WriteObserver } from "@effect-gossip/core/AddOn"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import { AsyncLocalStorage } from "node:async_hooks"
import type { JobCall } from "./runningJobs.ts"

/** The locks inside whose work the current fiber runs. Some of them may have ended since. */
export const EnclosingLocks: Context.Reference<ReadonlyArray<JobCall>> = Context.Reference(
  "@effect-gossip/lease/internal/enclosingWork/EnclosingLocks",
  { defaultValue: (): ReadonlyArray<JobCall> => [] }
)

const enclosing = new AsyncLocalStorage<Context.Context<never> | undefined>()

/** Calls the function of a lock or a job. `context` is that of the job's fiber. */
export const enterWork = <A>(context: Context.Context<never>, work: () => A): A =>
  enclosing.run(Context.pick(WriteObserver, EnclosingLocks)(context), work)

/** Returns the value that a reference had when the function that is running now was called. */
export const ofCurrentWork = <A>(reference: Context.Reference<A>): A =>
  Context.get(enclosing.getStore() ?? Context.empty(), reference)

/** Returns a function that lets an effect count as a part of the work that is running now. */
export const currentWork = (): <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.Effect<A, E, R> => {
  const context = enclosing.getStore()
  return (effect) => context === undefined ? effect : Effect.provideContext(effect, context)
}

/** Runs code of the node outside of all work. A listener would otherwise count as a part of the work that has started it. */
export const outsideWork = <A>(run: () => A): A =>
  enclosing.getStore() === undefined ? run() : enclosing.run(undefined, run)
