/** Holds the messages of a socket.io namespace until its topic accepts them. */
import { Broadcast } from "@effect-gossip/core/Broadcast"
import type * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as MutableList from "effect/MutableList"
import { GossipError } from "../../GossipError.ts"
import type { Bridge } from "../bridge.ts"
import { toError } from "../errors.ts"

/** A call of `publish` that has not started yet. */
export interface Call {
  readonly publish: Effect.Effect<void, Error>
  /** The memory that the call needs while it waits, in bytes. */
  readonly size: number
}

/** An estimate of the memory that a `Call` needs besides its message, in bytes. */
export const callOverhead = 256

/** The total size of the waiting calls of each node. All namespaces share one limit, because there can be many. */
const backlogs = new WeakMap<Bridge, { bytes: number }>()

/**
 * Runs calls of `publish` one after the other, in one fiber.
 *
 * `io.emit` does not wait, so a loop of the application can start many calls at once. If each call had its own fiber,
 * every call would have to wait until the node accepts its message. When the calls run one after the other, only the
 * call that begins a new batch of the topic waits. The topic adds the following messages to that batch at once.
 *
 * The topic sees only one of these calls at a time, so this queue applies the limit `maxQueuedBytes` itself.
 */
export class SendQueue {
  readonly #bridge: Bridge
  readonly #report: (error: unknown) => void
  readonly #calls = MutableList.make<Call>()
  readonly #backlog: { bytes: number }
  readonly #maxBytes: number
  /**
   * - `Idle`: no call waits. `add` leads to `Running`, and `addAfter` to `Held`.
   * - `Held`: the calls wait until the action of `addAfter` has ended. The queue is then `Running`.
   * - `Running`: a fiber runs the calls. The queue is `Idle` again when no call is left.
   */
  #state: "Idle" | "Held" | "Running" = "Idle"

  constructor(bridge: Bridge, report: (error: unknown) => void) {
    this.#bridge = bridge
    this.#report = report
    this.#maxBytes = bridge.service(Broadcast).settings.maxQueuedBytes
    this.#backlog = backlogs.get(bridge) ?? { bytes: 0 }
    backlogs.set(bridge, this.#backlog)
  }

  add(call: Call): void {
    this.#enqueue(call)
    if (this.#state === "Idle") this.#run()
  }

  /**
   * Runs `action`, and adds the call unless `action` throws. The call takes its place in the queue first, so that it
   * stays ahead of the calls that `action` adds.
   */
  addAfter(action: () => void, { publish, size }: Call): void {
    let hasSucceeded = false
    this.#enqueue({ publish: Effect.suspend(() => hasSucceeded ? publish : Effect.void), size })
    const wasIdle = this.#state === "Idle"
    // Keep `action` from starting the queue, because its result is not known yet.
    if (wasIdle) this.#state = "Held"
    try {
      action()
      hasSucceeded = true
    } finally {
      if (wasIdle) this.#run()
    }
  }

  /** Queues a call, or reports its loss. An idle queue takes any call, because that call starts at once. */
  #enqueue(call: Call): void {
    if (this.#state !== "Idle" && this.#backlog.bytes + call.size > this.#maxBytes) {
      const text = `the waiting messages have reached the limit of ${this.#maxBytes} bytes, so this message is lost. ` +
        "Emit less, or look for a slow server"
      return this.#report(new GossipError("PublishQueueFull", text))
    }
    this.#backlog.bytes += call.size
    MutableList.append(this.#calls, call)
  }

  #run(): void {
    this.#state = "Running"
    const reportCause = (cause: Cause.Cause<Error>) => Effect.sync(() => this.#report(toError(cause)))
    const runRest = (): Effect.Effect<void> => {
      const call = MutableList.take(this.#calls)
      if (call === MutableList.Empty) {
        this.#state = "Idle"
        return Effect.void
      }
      this.#backlog.bytes -= call.size
      return Effect.flatMap(Effect.catchCause(call.publish, reportCause), runRest)
    }
    this.#bridge.write("a broadcast of socket.io", Effect.suspend(runRest)).catch((error) => {
      // The node has stopped, so the remaining calls would fail too.
      for (const { size } of MutableList.takeAll(this.#calls)) this.#backlog.bytes -= size
      this.#state = "Idle"
      this.#report(error)
    })
  }
}
