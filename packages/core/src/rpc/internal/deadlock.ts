/**
 * Notices when each slot of a worker waits for a call to its own pool, which can need those same slots.
 *
 * The worker only logs this, because each way out breaks programs that work. A nested call without a slot ignores the limit,
 * and so does a handler that gives up its slot. If that handler has to take the slot again, its timeouts end late.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import type * as Scope from "effect/Scope"

/** The milliseconds for which a slot must have waited. For a moment, all slots can wait without any harm. */
const patience = 10_000

type Handler = Fiber.Fiber<unknown, unknown>

/** The slot of the handler that runs in this fiber, or has forked it. */
const CurrentSlot = Context.Reference<{ readonly watch: DeadlockWatch; readonly handler: Handler } | undefined>(
  "@effect-gossip/core/rpc/internal/deadlock/CurrentSlot",
  { defaultValue: () => undefined }
)

/** Watches a call until the scope closes, if the handler of a pool makes it to that same pool. */
export const watchNestedCall = (endpoint: string): Effect.Effect<unknown, never, Scope.Scope> =>
  CurrentSlot.use((slot) => slot?.watch.pool === endpoint ? slot.watch.add(slot.handler) : Effect.void)

export class DeadlockWatch {
  readonly pool: string
  readonly #onWaiting: (handlers: number) => void
  /** The calls that have been open for longer than `patience`. */
  readonly #longCalls = new Set<{ readonly handler: Handler }>()

  /** @param onWaiting gets the number of handlers that have waited for long, each time that it may have risen */
  constructor(pool: string, onWaiting: (handlers: number) => void) {
    this.pool = pool
    this.#onWaiting = onWaiting
  }

  /** Marks the effect of a handler that has a slot. */
  inSlot<A, E, R>(handler: Handler, effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    return Effect.provideService(effect, CurrentSlot, { watch: this, handler })
  }

  add(handler: Handler): Effect.Effect<unknown, never, Scope.Scope> {
    const call = { handler }
    const count = Effect.sync(() => {
      this.#longCalls.add(call)
      // A call in a forked fiber can outlive its handler, whose slot is then free.
      const running = this.#longCalls.values().map((long) => long.handler).filter((it) => it.pollUnsafe() === undefined)
      this.#onWaiting(new Set(running).size)
    })
    return Effect.andThen(
      Effect.addFinalizer(() => Effect.sync(() => this.#longCalls.delete(call))),
      Effect.forkScoped(Effect.delay(count, patience))
    )
  }
}

export const describeDeadlock = (pool: string): string =>
  `each slot of the pool ${pool} at this node has waited for a call to its own pool for ${patience / 1000} s. ` +
  "If that is so at all its workers, the pool hangs. Let such a handler return `Rpc.fork(effect)`, " +
  "or serve the inner calls with a second pool"
