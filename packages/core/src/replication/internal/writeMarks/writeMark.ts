/**
 * Lets an add-on order some work after the writes of earlier work on another node, as a lock does for its next holder.
 *
 * The first node collects the _marks_ of its work with a `WriteObserver`. The add-on carries them to the second node, which
 * waits for them (`arrivals.ts`).
 */
import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"

/** Stands for all writes that one process has made to one map or CRDT, up to a time. */
export interface WriteMark {
  /** The hash of the collection's name. A node refuses two collections with the same hash. */
  readonly collection: number
  readonly node: string
  readonly incarnation: number
  readonly millis: number
  readonly counter: number
}

/** A mark for which a node waits. */
export interface AwaitedMark extends WriteMark {
  /** Whether the writer's process has ended. If so, its writes are at other members, or are lost. */
  readonly hasWriterEnded: boolean
}

/** The result of a wait for marks. A collection that is not open lacks no write. */
export type Arrival =
  | { readonly _tag: "Arrived" }
  | { readonly _tag: "TimedOut"; readonly collection: string; readonly writer: string }
  /** This node cannot take the writes. `problem` is a clause with the cause and the remedy. */
  | { readonly _tag: "Refused"; readonly option: string; readonly problem: string }

/** Waits until this node has the marked writes, but at most for `timeout` milliseconds. */
export type AwaitMarks = (marks: ReadonlyArray<AwaitedMark>, timeout: number) => Effect.Effect<Arrival>

export interface WriteObserver {
  /** Is called in the node's fiber after each write, so it should only record the mark. */
  readonly onWrite: (mark: WriteMark) => void
  /** Runs after a collection has opened, and before its first use. A failure with a problem refuses the collection. */
  readonly onOpen: Effect.Effect<void, string>
}

/** Returns the observer of the code that is running now, if it has one. */
export type FindObserver = () => WriteObserver | undefined

/** Observes what the fibers with this reference do to maps and CRDTs. */
export const WriteObserver: Context.Reference<WriteObserver | undefined> = Context.Reference(
  "@effect-gossip/core/replication/internal/writeMarks/writeMark/WriteObserver",
  { defaultValue: (): WriteObserver | undefined => undefined }
)
