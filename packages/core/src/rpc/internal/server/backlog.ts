/**
 * The `concurrency` of a pool's server: its slots, and the calls that wait for one, in the order of their arrival.
 *
 * Effect's own limit does not fit, because Effect calls a handler's function before it waits for a slot, to see whether
 * the result is `Rpc.fork`. That function can have side effects, so the call could no longer go to another member. Here a
 * call waits in one of two states:
 *
 * | state        | what waits                                 | at a stop                                            |
 * | ------------ | ------------------------------------------ | ---------------------------------------------------- |
 * | `Returnable` | the request, before Effect's server has it | It goes back to its caller, if another member stays. |
 * | `Called`     | the effect that the function has returned  | It stays.                                            |
 *
 * A request is returnable if its caller has marked it as movable, and its RPC has run here without ever forking.
 */
import * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import type * as Headers from "effect/http/Headers"
import * as Latch from "effect/Latch"
import type { Breaks } from "../../../internal/time/breaks.ts"
import { DeadlockWatch, describeDeadlock } from "../deadlock.ts"

/**
 * A worker gives no call back in this many milliseconds after its stop has begun. Workers that stop together have heard of
 * each other by then, and keep their calls. Meanwhile the slots keep working, or a short call would wait for this long.
 */
const returnDelay = 1000

export interface Returnable {
  readonly _tag: "Returnable"
  /** Passes the request to Effect's server, and ends when that server has called the handler's function. */
  readonly start: Effect.Effect<void>
  readonly giveBack: () => void
}

interface Called {
  readonly _tag: "Called"
  readonly hasSlot: Latch.Latch
}

export interface Options {
  readonly pool: string
  readonly limit: number
  readonly breaks: Breaks
  readonly doesAnyMemberStay: () => boolean
  readonly warn: (text: string) => void
}

export class Backlog {
  readonly #limit: number
  readonly #breaks: Breaks
  readonly #doesAnyMemberStay: () => boolean
  readonly #deadlockWatch: DeadlockWatch
  #running = 0
  readonly #waiting = new Set<Returnable | Called>()
  /** The returnable calls that Effect's server is decoding, which can take any time. Each reserves a slot. */
  readonly #starting = new Map<Returnable, Fiber.Fiber<void>>()
  readonly #changed = Latch.makeUnsafe()
  /** Whether an RPC has ever forked, by its tag. An RPC has no entry until its function has returned once. */
  readonly #hasForked = new Map<string, boolean>()
  /** Identifies a call by its headers: Effect passes the same object to the handler and to the hook `onRequest`. */
  readonly #forkedCalls = new WeakSet<Headers.Headers>()

  constructor({ breaks, doesAnyMemberStay, limit, pool, warn }: Options) {
    this.#limit = limit
    this.#breaks = breaks
    this.#doesAnyMemberStay = doesAnyMemberStay
    this.#deadlockWatch = new DeadlockWatch(pool, (handlers) => {
      if (handlers >= Math.floor(limit) && this.size > 0) warn(describeDeadlock(pool))
    })
  }

  /** The number of calls that wait for a slot. */
  get size(): number {
    return this.#waiting.size
  }

  /** Records what the function of a handler has returned. */
  recordResult(tag: string, headers: Headers.Headers, isFork: boolean): void {
    this.#hasForked.set(tag, isFork || this.#hasForked.get(tag) === true)
    if (isFork) this.#forkedCalls.add(headers)
  }

  /** Returns whether a movable request must wait here. */
  mustKeep(tag: string): boolean {
    const mustWait = !this.#hasFreeSlot() || this.#waiting.size > 0 || this.#breaks.check()
    return mustWait && this.#hasForked.get(tag) === false
  }

  add(call: Returnable): void {
    this.#waiting.add(call)
    this.wake()
  }

  /** Removes a call whose caller no longer waits. */
  remove(call: Returnable): void {
    this.#waiting.delete(call)
    this.#starting.get(call)?.interruptUnsafe()
  }

  /** Lets a handler wait for a slot, unless it has forked. The slot is free again when the handler's fiber has ended. */
  withSlot<A, E, R>(headers: Headers.Headers, handler: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    if (this.#forkedCalls.has(headers)) return handler
    return Effect.withFiber((fiber) => {
      const inSlot = this.#deadlockWatch.inSlot(fiber, handler)
      if (this.#hasFreeSlot()) {
        this.#running++
        fiber.addObserver(this.#freeSlot)
        return inSlot
      }
      const call: Called = { _tag: "Called", hasSlot: Latch.makeUnsafe() }
      this.#waiting.add(call)
      fiber.addObserver(() => {
        const wasWaiting = this.#waiting.delete(call)
        if (!wasWaiting) this.#freeSlot()
      })
      return Effect.andThen(call.hasSlot.await, inSlot)
    })
  }

  /** Gives back all returnable calls. */
  giveBack(): void {
    for (const call of this.#waiting) {
      if (call._tag !== "Returnable") continue
      this.#waiting.delete(call)
      call.giveBack()
    }
  }

  /** Makes `run` look at the calls again. */
  readonly wake = (): void => {
    this.#changed.openUnsafe()
  }

  /** Starts the waiting calls as slots become free, or gives them back at a stop. */
  run(isStopping: () => boolean): Effect.Effect<never> {
    let phase: "Serving" | "Delaying" | "Returning" = "Serving"
    const endDelay = Effect.sync(() => {
      phase = "Returning"
      this.wake()
    })
    const step = Effect.suspend(() => {
      if (!isStopping() || this.size === 0) phase = "Serving"
      else if (phase === "Serving") {
        phase = "Delaying"
        return Effect.forkChild(Effect.delay(endDelay, returnDelay))
      }
      if (phase === "Returning" && this.#doesAnyMemberStay()) this.giveBack()
      return this.#startNext()
    })
    return Effect.forever(step, { disableYield: true })
  }

  #startNext(): Effect.Effect<unknown> {
    const [next] = this.#waiting
    if (next === undefined || !this.#hasFreeSlot(this.#starting.size)) {
      this.#changed.closeUnsafe()
      // If a caller cancels a batch, the cancellation of the next call arrives together with the one that has freed the slot.
      return Effect.andThen(this.#changed.await, Effect.yieldNow)
    }
    if (this.#breaks.check()) return this.#breaks.wait
    this.#waiting.delete(next)
    if (next._tag === "Returnable") return this.#start(next)
    this.#running++
    return next.hasSlot.open
  }

  #start(call: Returnable): Effect.Effect<void> {
    return Effect.map(Effect.forkChild(call.start, { startImmediately: true }), (fiber) => {
      this.#starting.set(call, fiber)
      fiber.addObserver(() => {
        this.#starting.delete(call)
        this.wake()
      })
    })
  }

  #hasFreeSlot(reserved = 0): boolean {
    return this.#running + reserved + 1 <= this.#limit
  }

  readonly #freeSlot = (): void => {
    this.#running--
    if (this.#waiting.size > 0) this.wake()
  }
}
