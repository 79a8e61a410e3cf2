/** The virtual time of a cluster that `simulate` has started. */
import { setImmediate as nextTurn } from "node:timers/promises"
import { GossipError } from "../GossipError.ts"
import type { Wait } from "./bridge.ts"

/** While the test waits, virtual time advances in steps of this many milliseconds. */
const stepMillis = 10

/** How long after its limit the condition of `until` may still end, in milliseconds. Its last poll begins at the limit. */
const lastPollTimeout = 100

interface WaitingCall {
  /**
   * The virtual time by which the `TimeKeeper` has advanced the clock while this call waited, in milliseconds. The
   * time of operations such as `advance` does not count.
   */
  waited: number
  readonly giveUp: () => void
}

/**
 * Advances virtual time while the test waits for a node.
 *
 * A call such as `limit` needs the answer of another node, and that answer arrives only when time passes. The test
 * cannot advance the time itself, because it is waiting for the call, perhaps deep inside a request handler. So this
 * class advances the time, until each call has settled or has waited for `atMost`.
 */
export class TimeKeeper {
  readonly #advance: (milliseconds: number) => Promise<void>
  readonly #now: () => number
  readonly #atMost: number
  readonly #calls = new Set<WaitingCall>()
  /** The number of running operations that control the time themselves. This class takes no step meanwhile. */
  #controllers = 0
  #isStepping = false

  constructor(advance: (milliseconds: number) => Promise<void>, now: () => number, atMost: number) {
    this.#now = now
    this.#advance = advance
    this.#atMost = atMost
  }

  /**
   * Runs an operation that controls the time itself, such as `advance`. Its time does not count towards the limit of a
   * waiting call. So a test can let a call wait for a lock, and advance the time by an hour.
   */
  async control<A>(operation: () => Promise<A>): Promise<A> {
    this.#controllers++
    try {
      return await operation()
    } finally {
      this.#controllers--
    }
  }

  /** Advances the time until the promise has settled. Rejects with `NotSettled` after `atMost` milliseconds. */
  readonly wait: Wait = (name, promise) =>
    new Promise((resolve, reject) => {
      const call = { waited: 0, giveUp: () => reject(notSettled(`the call "${name}"`, this.#atMost)) }
      this.#calls.add(call)
      promise.finally(() => this.#calls.delete(call)).then(resolve, reject)
      if (!this.#isStepping) this.#stepWhileCallsWait().catch(reject)
    })

  /** Advances the time until `condition` returns a truthy value. `name` describes the wait in the error message. */
  async until<A>(name: string, condition: () => A | PromiseLike<A>, atMost: number): Promise<NonNullable<A>> {
    const deadline = this.#now() + atMost
    while (true) {
      const isLastPoll = this.#now() >= deadline
      const value = await condition()
      // The condition itself can take time, for example if it reads a map that waits for its first sync.
      const isInTime = this.#now() <= deadline + lastPollTimeout
      if (value && isInTime) return value
      if (isLastPoll || !isInTime) throw notSettled(name, atMost)
      await this.control(() => this.#advance(stepMillis))
    }
  }

  async #stepWhileCallsWait(): Promise<void> {
    this.#isStepping = true
    try {
      while (this.#calls.size > 0) {
        // Let the event loop run first, because many calls settle without any virtual time.
        await nextTurn()
        if (this.#calls.size > 0 && this.#controllers === 0) await this.#step()
      }
    } finally {
      this.#isStepping = false
    }
  }

  async #step(): Promise<void> {
    await this.#advance(stepMillis)
    for (const call of this.#calls) {
      call.waited += stepMillis
      if (call.waited < this.#atMost) continue
      this.#calls.delete(call)
      call.giveUp()
    }
  }
}

const notSettled = (subject: string, atMost: number) =>
  new GossipError(
    "NotSettled",
    `${subject} still waits after ${atMost} ms of virtual time. Check that the nodes that it needs are running and ` +
      "connected. If it waits for a real timer or for I/O of your application, raise the option atMost"
  )
