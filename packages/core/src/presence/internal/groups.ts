/**
 * The groups of one presence service, such as the users in each room, and their subscribers. A _subscriber_ is a
 * running stream of one group: `changes`, `liveEntries` or `liveCount`. A change reaches only the subscribers of its
 * own group.
 *
 * To find the group of an entry, the node must run the schemas and the group function. These are application code,
 * which must not run in the node's main loop. Changes are recorded in that loop, so they first wait in a buffer. A
 * background fiber or the next read then puts them into the index of the groups.
 */
import * as Effect from "effect/Effect"
import * as Predicate from "effect/Predicate"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import { batchSize, KeepNewest, Subscriptions } from "../../internal/application/subscription.ts"
import type { Ended, GossipError, PermanentFailure } from "../../internal/errors/gossipError.ts"
import { GroupIndex } from "./groupIndex.ts"
import { LiveValue } from "./liveValue.ts"
import { ChangedEntries, type SlotChange } from "./presenceChanges.ts"
import type { Slot } from "./slot.ts"

/** Handling this many entries of `liveEntries` costs a subscriber about as much time as waking up once. */
const entriesPerWakeUp = 100

/** Converts slots, which hold encoded entries, to the values of the application. */
export interface Readers<G, Entry, Change> {
  readonly groupOf: (slot: Slot) => G | undefined
  readonly readable: (slot: Slot) => Entry | undefined
  readonly toChanges: (change: SlotChange) => ReadonlyArray<Change>
}

/** The subscribers of one group. */
interface Subscribers<Entry> {
  streams: number
  readonly changes: Subscriptions<SlotChange>
  readonly entries: LiveValue<ReadonlyArray<Entry>>
  readonly count: LiveValue<number>
}

const endSubscribers = <Entry>({ changes, count, entries }: Subscribers<Entry>, reason: Ended | undefined): void => {
  for (const subscriptions of [changes, entries.subscriptions, count.subscriptions]) subscriptions.end(reason)
}

export class Groups<G, Entry, Change> {
  readonly #readers: Readers<G, Entry, Change>
  readonly #scope: Scope.Scope
  readonly #index: GroupIndex<G>
  readonly #pending = new ChangedEntries([])
  readonly #hasPending = new Subscriptions<void>()
  readonly #subscribers = new Map<G, Subscribers<Entry>>()
  /** The live values that the current batch of changes has affected. Their subscribers are updated after the batch. */
  readonly #changed = new Set<LiveValue<unknown>>()
  #end: { readonly reason: Ended | undefined } | undefined

  constructor(readers: Readers<G, Entry, Change>, scope: Scope.Scope) {
    this.#readers = readers
    this.#scope = scope
    this.#index = new GroupIndex(readers.groupOf, (group, change) => this.#publish(group, change))
  }

  /** Whether no memory is held for any group. */
  get isEmpty(): boolean {
    return this.#index.isEmpty && this.#subscribers.size === 0
  }

  /** Records a change. The node can call this function in a step. */
  add(change: SlotChange): void {
    this.#pending.add(change)
    this.#hasPending.publish()
  }

  /** Keeps the subscribers up to date. Their streams end when the scope closes or the node ends. */
  start(failure: Effect.Effect<never, GossipError<Ended>>): Effect.Effect<void, never, Scope.Scope> {
    const updates = this.#hasPending.stream(() => new KeepNewest<void>(undefined), Effect.succeed)
    return Effect.all([
      Effect.addFinalizer(() => Effect.sync(() => this.#endAll(undefined))),
      Effect.forkScoped(Effect.catch(failure, ({ reason }) => Effect.sync(() => this.#endAll(reason)))),
      Effect.forkScoped(Stream.runForEach(updates, () => this.#catchUp))
    ], { discard: true })
  }

  /** Returns the reads and the streams of a group. They hold memory only while they run. */
  get(group: G) {
    const { toChanges } = this.#readers
    const changes = ({ changes }: Subscribers<Entry>) =>
      changes.stream(
        () => new ChangedEntries(this.#index.slots(group), ({ key }) => key),
        (changes) => Effect.sync(() => changes.flatMap(toChanges))
      )
    return {
      entries: Effect.map(this.#catchUp, () => this.#entries(group)),
      count: Effect.map(this.#catchUp, () => this.#index.count(group)),
      changes: this.#subscribe(group, changes),
      liveEntries: this.#subscribe(group, ({ entries }) => entries.stream),
      liveCount: this.#subscribe(group, ({ count }) => Stream.changes(count.stream))
    }
  }

  #entries(group: G): ReadonlyArray<Entry> {
    return this.#index.slots(group).map(this.#readers.readable).filter(Predicate.isNotUndefined)
  }

  /**
   * Applies as many changes as are in the buffer when the effect starts. It does not wait for the buffer to become
   * empty, because constant writes could then delay a read for ever.
   */
  readonly #catchUp: Effect.Effect<void> = Effect.gen({ self: this }, function*() {
    for (let left = this.#pending.size; left > 0 && this.#pending.size > 0; left -= batchSize) {
      // A batch is uninterruptible, because it can contain changes of any group. Otherwise an interrupted read could
      // leave the subscribers of other groups without their update.
      yield* Effect.uninterruptible(Effect.suspend(() => this.#applyBatch()))
      if (left > batchSize) yield* Effect.yieldNow
    }
  })

  #applyBatch(): Effect.Effect<void> {
    for (const change of this.#pending.take()) this.#index.apply(change)
    const changed = [...this.#changed]
    this.#changed.clear()
    return Effect.forEach(changed, (value) => value.changed(this.#scope), { discard: true })
  }

  #publish(group: G, change: SlotChange): void {
    const subscribers = this.#subscribers.get(group)
    if (subscribers === undefined) return
    subscribers.changes.publish(change)
    this.#changed.add(subscribers.entries)
    if (change.before === undefined || change.after === undefined) this.#changed.add(subscribers.count)
  }

  #subscribe<A>(
    group: G,
    stream: (subscribers: Subscribers<Entry>) => Stream.Stream<A, GossipError<PermanentFailure>>
  ): Stream.Stream<A, GossipError<PermanentFailure>> {
    const join = Effect.sync(() => {
      const subscribers = this.#subscribers.get(group) ?? this.#addSubscribers(group)
      subscribers.streams++
      return subscribers
    })
    const leave = (subscribers: Subscribers<Entry>) =>
      Effect.sync(() => {
        subscribers.streams--
        if (subscribers.streams === 0) this.#subscribers.delete(group)
      })
    return Stream.unwrap(this.#catchUp.pipe(Effect.andThen(Effect.acquireRelease(join, leave)), Effect.map(stream)))
  }

  #addSubscribers(group: G): Subscribers<Entry> {
    const count = () => this.#index.count(group)
    const subscribers: Subscribers<Entry> = {
      streams: 0,
      changes: new Subscriptions(),
      entries: new LiveValue({
        read: () => this.#entries(group),
        weight: () => 1 + count() / entriesPerWakeUp,
        isCheap: false
      }),
      count: new LiveValue({ read: count, weight: () => 1, isCheap: true })
    }
    if (this.#end !== undefined) endSubscribers(subscribers, this.#end.reason)
    this.#subscribers.set(group, subscribers)
    return subscribers
  }

  #endAll(reason: Ended | undefined): void {
    this.#end ??= { reason }
    for (const subscribers of this.#subscribers.values()) endSubscribers(subscribers, reason)
  }
}
