/**
 * Tells a listener when it has caught up with a collection, which is a map, a CRDT or a presence service.
 *
 * A subscriber has _caught up_ when it has taken all events that were in its buffer at the end of the first sync, or at
 * the subscription if that came later. After `Lagged`, it must catch up again. Later changes do not count, so a steady
 * load cannot keep a subscriber behind. The stream marks that point with the element `caughtUp`:
 *
 * ```text
 * Set a, Set b, caughtUp, Set c, Lagged, Set a, Set b, Set c, caughtUp
 * ```
 *
 * A listener handles one element after another, so its handler has finished all earlier events when the marker arrives.
 */
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import type { GossipError, PermanentFailure } from "../errors/gossipError.ts"
import { batchSize, type Buffer, type Subscriptions } from "./subscription.ts"

export const caughtUp: unique symbol = Symbol("caughtUp")

export type CaughtUp = typeof caughtUp

/** The part of `SyncGate` that tells whether the first sync is complete. */
export interface FirstSync {
  readonly isSynced: () => boolean
  /** Waits for the first sync. Fails if the collection ends before. */
  readonly eventually: Effect.Effect<void, Error>
}

/** The changes of a collection. `A` is an event in a buffer, and `B` is an event for the application. */
export interface Feed<A, B> {
  readonly subscriptions: Subscriptions<A>
  readonly firstSync: FirstSync
  /** Returns a buffer that has an event for each current entry, and that emits its oldest events first. */
  readonly makeBuffer: () => Buffer<A>
  readonly read: (events: ReadonlyArray<A>) => Effect.Effect<ReadonlyArray<B>>
  /** Whether the buffer starts again with all entries after this event. Leave it out if a buffer never does. */
  readonly isLagged?: (event: A) => boolean
}

/** `Syncing` -> `Behind` at the first sync, -> `CaughtUp` with the marker. `Lagged` leads back to `Syncing`. */
type Position =
  | { readonly _tag: "Syncing" }
  | { readonly _tag: "Behind"; readonly events: number }
  | { readonly _tag: "CaughtUp" }

/** Adds the marker to the events of another buffer. The marker is always alone in its batch. */
class MarkingBuffer<A> implements Buffer<A, A | CaughtUp> {
  readonly #inner: Buffer<A>
  #position: Position = { _tag: "Syncing" }

  constructor(inner: Buffer<A>) {
    this.#inner = inner
  }

  get size(): number {
    return this.#inner.size + (this.#position._tag === "Behind" ? 1 : 0)
  }

  add(event: A): void {
    this.#inner.add(event)
  }

  /** Places the marker after the events that are in the buffer now. */
  mark(): void {
    this.#position = { _tag: "Behind", events: this.#inner.size }
  }

  unmark(): void {
    this.#position = { _tag: "Syncing" }
  }

  take(): ReadonlyArray<A | CaughtUp> {
    const position = this.#position
    if (position._tag !== "Behind") return this.#inner.take()
    // The buffer can be empty before the count is reached, because events can cancel each other.
    if (position.events === 0 || this.#inner.size === 0) {
      this.#position = { _tag: "CaughtUp" }
      return [caughtUp]
    }
    const events = this.#inner.take(Math.min(position.events, batchSize))
    this.#position = { _tag: "Behind", events: position.events - events.length }
    return events
  }
}

/** Returns the events of a feed, with `caughtUp` after the existing entries, and again after each `Lagged`. */
export const streamWithCatchUp = <A, B>(
  { firstSync, isLagged, makeBuffer, read, subscriptions }: Feed<A, B>
): Stream.Stream<B | CaughtUp, GossipError<PermanentFailure>> =>
  Stream.unwrap(Effect.gen(function*() {
    const scope = yield* Effect.scope

    const readBatch = (batch: ReadonlyArray<A | CaughtUp>): Effect.Effect<ReadonlyArray<B | CaughtUp>> => {
      if (batch[0] === caughtUp) return Effect.succeed([caughtUp])
      const events = batch as ReadonlyArray<A>
      const hasLagged = isLagged !== undefined && events.some(isLagged)
      return hasLagged ? Effect.andThen(markAfterSync, read(events)) : read(events)
    }

    // Fill the buffer and add the subscriber in the same step, so that no event is lost or repeated.
    const open = Effect.withFiber((fiber) => {
      const buffer = new MarkingBuffer(makeBuffer())
      return Effect.succeed({ buffer, ...subscriptions.open(buffer, fiber.currentDispatcher, readBatch) })
    })
    const { buffer, stream, wake } = yield* Effect.acquireRelease(open, ({ close }) => Effect.sync(close))

    const mark = Effect.sync(() => {
      buffer.mark()
      wake()
    })
    const markAfterSync: Effect.Effect<void> = Effect.suspend(() => {
      if (firstSync.isSynced()) return mark
      buffer.unmark()
      return firstSync.eventually.pipe(Effect.andThen(mark), Effect.ignore, Effect.forkIn(scope), Effect.asVoid)
    })
    yield* markAfterSync
    return stream
  }))
