/** Finds a lock that is taken inside the same lock, which is a deadlock if the outer work waits for it. */
import type { LocalNode } from "@effect-gossip/core/LocalNode"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { EnclosingLocks, ofCurrentWork } from "./enclosingWork.ts"
import type { JobCall } from "./runningJobs.ts"

/** The running locks around the current fiber, and around the async function that has started it. */
const runningLocks: Effect.Effect<ReadonlyArray<JobCall>> = Effect.map(
  EnclosingLocks,
  (locks) => [...new Set([...ofCurrentWork(EnclosingLocks), ...locks])].filter((call) => call.isRunning())
)

/** Runs the work of a lock. */
export const inside = <A, E, R>(lock: JobCall, work: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Effect.flatMap(runningLocks, (locks) => Effect.provideService(work, EnclosingLocks, [...locks, lock]))

/**
 * Runs a call of `withLease`, and warns if it has waited `delay` milliseconds for the lock around it. The call is not
 * refused, because the outer work need not wait for it. For example, that work emits an event, whose handler takes the lock.
 */
export const warnOfDeadlock = Effect.fnUntraced(function*<A, E, R>(
  { delay, name, node }: { readonly node: LocalNode["Service"]; readonly name: string; readonly delay: number },
  locked: Effect.Effect<A, E, R>
): Effect.fn.Return<A, E, R> {
  const outer = (yield* runningLocks).findLast((call) => call.name === name)
  if (outer === undefined) return yield* locked
  const warn = Effect.sync(() => {
    if (!outer.isRunning()) return
    node.warn(
      "lock inside itself",
      `the lock ${name} is taken inside the same lock. If the outer work waits for that call, both wait forever. `
        + "Take the lock only once, or do not wait for the inner call"
    )
  })
  const timer = yield* Effect.forkChild(Effect.delay(warn, delay))
  return yield* Effect.ensuring(locked, Fiber.interrupt(timer))
})
