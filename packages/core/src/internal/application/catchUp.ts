/**
 * Tells a listener when it has caught up with a collection, which is a map, a CRDT or a presence service.
 *
 * A subscriber has _caught up_ when it has taken all events that were in its buffer at the end of the first sync, or at
 * the subscription if that came later. After `Lagged`, it must catch up again. Later changes do not count, so a steady
 * load cannot keep a subscriber behind. The source marks that point with the element `caughtUp`:
 *
 * ```text
 * Set a, Set b, caughtUp, Set c, Lagged, Set a, Set b, Set c, caughtUp
 * ```
 *
 * A listener handles one element after another, so its handler has finished all earlier events when the marker arrives.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import type * as Scheduler from "effect/Scheduler"
import { type Ended, fail, type GossipError, type PermanentFailure } from "../errors/gossipError.ts"
import type { Batch, EventSource } from "./eventSource.ts"
import { batchSize, type Buffer, Subscriber, type Subscriptions } from "./subscription.ts"

export const caughtUp: unique symbol = Symbol("caughtUp")

export type CaughtUp = typeof caughtUp

/** The part of `SyncGate` that tells whether the first sync is complete. */
export interface FirstSync {
  readonly isSynced: () => boolean
  /** Waits for the first sync. Fails if the collection ends before. */
  readonly eventually: Effect.Effect<void, { readonly reason: Ended | { readonly _tag: "CollectionClosed" } }>
}

/** The changes of a collection. `A` is an event in a buffer, and `B` is an event for the application. */
export interface Feed<A, B> {
  readonly subscriptions: Subscriptions<A>
  readonly firstSync: FirstSync
  /** Whether a listener subscribes only after the first sync. */
  readonly waitForSync: boolean
  /** A closed collection has no entries, so its events are hidden: each key would seem to be deleted. */
  readonly isClosed: () => boolean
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

type MarkingSubscriber<A, B> = Subscriber<A, B | CaughtUp, never, never, A | CaughtUp, MarkingBuffer<A>>

/** Emits the events of a feed, with `caughtUp` after the existing entries, and again after each `Lagged`. */
export class FeedSource<A, B> implements EventSource<B | CaughtUp, GossipError<PermanentFailure>> {
  readonly #feed: Feed<A, B>
  readonly #dispatcher: Scheduler.SchedulerDispatcher
  readonly #onEnd: Effect.Effect<void>
  /** Made by the first pull. */
  #subscriber: MarkingSubscriber<A, B> | undefined

  /** @param onEnd runs when the listener has ended */
  constructor(feed: Feed<A, B>, dispatcher: Scheduler.SchedulerDispatcher, onEnd: Effect.Effect<void>) {
    this.#feed = feed
    this.#dispatcher = dispatcher
    this.#onEnd = onEnd
  }

  pull(): Batch<B | CaughtUp, GossipError<PermanentFailure>> {
    if (this.#subscriber !== undefined) return this.#subscriber.pull()
    const { firstSync, waitForSync } = this.#feed
    if (!waitForSync || firstSync.isSynced()) return this.#subscribe()
    return Effect.matchEffect(firstSync.eventually, {
      onSuccess: () => this.#subscribe(),
      onFailure: ({ reason }): Batch<never, GossipError<PermanentFailure>> =>
        reason._tag === "PermanentFailure" ? fail(reason) : Cause.done()
    })
  }

  unsubscribe(): void {
    this.#subscriber?.unsubscribe()
  }

  release(): Effect.Effect<void> {
    return this.#onEnd
  }

  #subscribe(): Batch<B | CaughtUp, GossipError<PermanentFailure>> {
    // Fill the buffer and add the subscriber in the same step, so that no event is lost or repeated.
    const buffer = new MarkingBuffer(this.#feed.makeBuffer())
    this.#subscriber = new Subscriber(this.#feed.subscriptions, buffer, this.#dispatcher, this.#read.bind(this))
    return Effect.flatMap(this.#markAfterSync(buffer), () => this.pull())
  }

  #read(batch: ReadonlyArray<A | CaughtUp>, buffer: MarkingBuffer<A>): Effect.Effect<ReadonlyArray<B | CaughtUp>> {
    const { isClosed, isLagged, read } = this.#feed
    if (batch[0] === caughtUp) return Effect.succeed(isClosed() ? [] : [caughtUp])
    const events = batch as ReadonlyArray<A>
    const values = Effect.map(read(events), (values) => isClosed() ? [] : values)
    const hasLagged = isLagged !== undefined && events.some(isLagged)
    return hasLagged ? Effect.andThen(this.#markAfterSync(buffer), values) : values
  }

  #markAfterSync(buffer: MarkingBuffer<A>): Effect.Effect<unknown> {
    const { firstSync } = this.#feed
    const mark = Effect.sync(() => {
      buffer.mark()
      this.#subscriber?.wake()
    })
    return Effect.suspend((): Effect.Effect<unknown> => {
      if (firstSync.isSynced()) return mark
      buffer.unmark()
      return firstSync.eventually.pipe(Effect.andThen(mark), Effect.ignore, Effect.forkChild)
    })
  }
}
