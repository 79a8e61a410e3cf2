/**
 * Makes each `resetShards` of a `MessageStorage` complete, however slow the database is.
 *
 * Suppose that a runner reads a stored message, and dies before it has handled it. The storage has marked the message
 * as read, and hides it for 10 minutes. So the next owner of the shard **resets** the shard, which marks its unfinished
 * messages as unread. But Effect Cluster tries the reset only once, with a timeout. This layer runs the reset in the
 * background, and repeats it until it succeeds.
 */
import * as MessageStorage from "effect/cluster/MessageStorage"
import type { ShardId } from "effect/cluster/ShardId"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Schedule from "effect/Schedule"
import * as Semaphore from "effect/Semaphore"

/**
 * A read of messages waits at most this long for a reset. If the reset takes longer, the next regular read finds its
 * messages.
 */
const readDelay = "10 seconds"

const make = Effect.gen(function*() {
  const storage = yield* MessageStorage.MessageStorage
  // Do not wrap the no-op storage, because Effect Cluster recognizes it by its identity.
  if (storage === MessageStorage.noop) return storage
  const scope = yield* Effect.scope
  const resetting = yield* Semaphore.make(1)
  /** The shards of the next reset. That reset takes them all when it starts, which is after the running one ends. */
  const pending = new Map<string, ShardId>()
  /** Waits until the latest reset has ended, or until `readDelay` has passed since it was queued. */
  let awaitResets: Effect.Effect<unknown> = Effect.void

  const resetPending = resetting.withPermit(Effect.suspend(() => {
    const shards = [...pending.values()]
    pending.clear()
    return Effect.retry(Effect.sandbox(storage.resetShards(shards)), Schedule.spaced("500 millis"))
  }))

  const resetShards: typeof storage.resetShards = Effect.fnUntraced(function*(shards) {
    // Whoever adds the first pending shard queues a reset. Later shards join that reset, until it starts.
    const isResetQueued = pending.size > 0
    for (const shard of shards) pending.set(String(shard), shard)
    const needsNewReset = !isResetQueued && pending.size > 0
    if (!needsNewReset) return
    const reset = yield* Effect.forkIn(resetPending, scope)
    const awaitResetOrTimeout = Effect.timeoutOption(Fiber.await(reset), readDelay)
    // Wait in one fiber, so that all reads share one deadline.
    const sharedWait = yield* Effect.forkIn(awaitResetOrTimeout, scope)
    awaitResets = Fiber.await(sharedWait)
  })

  return MessageStorage.MessageStorage.of({
    ...storage,
    resetShards,
    // `shards` is the runner's own mutable set, so a retry leaves out the shards that have moved in the meantime.
    unprocessedMessages: (shards, options) =>
      Effect.suspend(() => Effect.flatMap(awaitResets, () => storage.unprocessedMessages(shards, options))).pipe(
        // Reset the shards, because the database may have marked messages as read before its answer was lost.
        Effect.tapError(() => resetShards(shards)),
        // Retry here, because Effect Cluster would read again only after `entityMessagePollInterval`.
        Effect.retry({ times: 5, schedule: Schedule.spaced("100 millis") })
      )
  })
})

export const layer = Layer.effect(MessageStorage.MessageStorage, make)
