/** One queue of messages for each member, so that a failed or slow member does not delay the others. */
import * as Effect from "effect/Effect"
import * as FiberSet from "effect/FiberSet"
import * as Latch from "effect/Latch"
import * as Option from "effect/Option"

/** Limits for the messages that wait for one member. The newest message is always kept. */
const maxMessages = 1024
const maxBytes = 8 * 1024 * 1024

/** Maximum number of messages in one call. */
const batchSize = 256

/** A sender waits this long for a member. It then stops waiting for that member, until the member has caught up. */
const patience = "250 millis"

const callTimeout = "10 seconds"

interface Outbox<A> {
  readonly queue: Array<{ readonly message: A; readonly done: Latch.Latch }>
  bytes: number
  isLate: boolean
}

/** Returns a function that sends a message to a member, in order and at most once. */
export const make = Effect.fnUntraced(function*<A extends { readonly payload: Uint8Array }, E>(
  deliver: (member: string, messages: ReadonlyArray<A>) => Effect.Effect<void, E>
) {
  const fork = yield* FiberSet.makeRuntime()
  const outboxes = new Map<string, Outbox<A>>()

  const take = (outbox: Outbox<A>, count: number) => {
    const taken = outbox.queue.splice(0, count)
    for (const { message } of taken) outbox.bytes -= message.payload.length
    return taken
  }

  const isOverfull = ({ bytes, queue }: Outbox<A>) => queue.length > maxMessages || queue.length > 1 && bytes > maxBytes

  const trim = (outbox: Outbox<A>) => {
    while (isOverfull(outbox)) take(outbox, 1)
  }

  const drain = Effect.fnUntraced(function*(member: string, outbox: Outbox<A>) {
    while (outbox.queue.length > 0) {
      const batch = take(outbox, outbox.bytes > maxBytes ? 1 : batchSize)
      yield* Effect.ignoreCause(Effect.timeout(deliver(member, batch.map(({ message }) => message)), callTimeout))
      for (const { done } of batch) done.openUnsafe()
    }
    outboxes.delete(member)
  })

  return Effect.fnUntraced(function*(member: string, message: A) {
    const outbox = outboxes.get(member) ?? { queue: [], bytes: 0, isLate: false }
    const done = Latch.makeUnsafe()
    outbox.queue.push({ message, done })
    outbox.bytes += message.payload.length
    if (!outboxes.has(member)) {
      outboxes.set(member, outbox)
      fork(drain(member, outbox))
    }
    if (!outbox.isLate && Option.isNone(yield* Effect.timeoutOption(done.await, patience))) outbox.isLate = true
    if (outbox.isLate) trim(outbox)
  })
})
