/**
 * Decides what a node does about a _hole_, which is a range of missing batches of one publisher. For example, the
 * batches 6 and 8 have arrived. The hole is 7, and 8 waits in a buffer. As long as 7 does not arrive, a timer ticks,
 * and each tick finds the hole in one of three stages:
 *
 * | stage      | when                                             | the tick                                   |
 * | ---------- | ------------------------------------------------ | ------------------------------------------ |
 * | `Expected` | at first, and again after each progress          | waits                                      |
 * | `Overdue`  | after `gapTimeout` without progress              | reports a gap, but 8 still waits for 7     |
 * | `Lost`     | it is overdue, and the node no longer expects 7  | reports a gap, skips 7, and delivers 8     |
 *
 * `Overdue` exists because a partition can end, and 7 can then still arrive. The subscribers get only one gap for a
 * hole, however many ticks report it (`Sequence.reportGap`).
 *
 * In each stage, the tick can also send a nack to the publisher, for the missing batches. The first one waits for half
 * a second, because gossip usually brings 7.
 *
 * A download can keep a hole `Expected` beyond `gapTimeout` (rule 3 of `stageOf`).
 *
 * `receiver.ts` collects the facts, and carries the decision out. It also ends a hole without these stages if no
 * subscriber needs it any more, or if the waiting batches take too much memory. All durations are in milliseconds.
 *
 * @pure
 */
import type { Position } from "./sequence.ts"

/**
 * One attempt to get the batches that the node lacked from a publisher at one moment. It ends when all batches up to
 * `upTo` were delivered or skipped. If later ones are missing by then, a new repair begins. A restart of the protocol
 * also begins a new one.
 *
 * The two durations advance only at the ticks, so that a pause of this process does not look like a loss.
 */
export interface Repair {
  /** The newest batch that was known when the repair began. */
  readonly upTo: Position
  /** Time since the last skip, or since the last arrival of a batch that this repair waits for. */
  withoutProgress: number
  /** Time since the last nack, or since the first missing batch has arrived directly from the publisher. */
  sinceNack: number
  /** The highest number in the last nack. Undefined before the first nack. */
  requestedUpTo?: number
  /**
   * The publisher has said with `BatchGap` that it will not send the batches up to this one. Undefined before that, and
   * again as soon as these batches were delivered or skipped.
   */
  refusedUpTo?: Position | undefined
}

/** The facts that the node knows at one tick, in addition to the repair. */
export interface Facts {
  readonly gapTimeout: number
  /** The result of {@link nackDelayOf}. */
  readonly nackDelay: number
  /** Whether bytes from the publisher have arrived on a connection within `nackDelay`. */
  readonly isPublisherSending: boolean
  /** Whether any message of the publisher has arrived within `gapTimeout`. */
  readonly isPublisherReachable: boolean
  /** Whether the node waits for requested rumors, and bytes have arrived on any connection within `gapTimeout`. */
  readonly isDownloading: boolean
  /** Whether anti-entropy can still bring a batch. It cannot if it is off, or if this node is the publisher. */
  readonly canPeersRepair: boolean
  /** The newest batch that is known to be older than the retention, so that no peer has it any more. */
  readonly expiredUpTo: Position | undefined
}

export type Stage =
  | { readonly _tag: "Expected" }
  | { readonly _tag: "Overdue" }
  | { readonly _tag: "Lost"; readonly upTo: Position }

export type Action =
  | { readonly _tag: "Nack" }
  | { readonly _tag: "Gap" }
  | { readonly _tag: "Skip"; readonly upTo: Position }

/** Returns the time before a nack. It shrinks with a short `gapTimeout`, so that several nacks precede the gap. */
export const nackDelayOf = (usualDelay: number, gapTimeout: number): number => Math.min(usualDelay, gapTimeout / 4)

/** Returns what a tick does, in this order. Without an action, the node waits for the next tick. */
export const decideTick = (repair: Readonly<Repair>, facts: Facts): ReadonlyArray<Action> => {
  const actions: Array<Action> = []
  const stage = stageOf(repair, facts)
  if (isNackDue(repair, facts)) actions.push({ _tag: "Nack" })
  if (stage._tag !== "Expected") actions.push({ _tag: "Gap" })
  if (stage._tag === "Lost") actions.push({ _tag: "Skip", upTo: stage.upTo })
  return actions
}

/** The first rule that applies decides. */
const stageOf = (repair: Readonly<Repair>, facts: Facts): Stage => {
  // 1. Until the timeout, even a batch that the publisher has refused can still come from another member.
  if (repair.withoutProgress < facts.gapTimeout) return { _tag: "Expected" }

  // 2. The publisher will not send the batches.
  if (repair.refusedUpTo !== undefined) return { _tag: "Lost", upTo: repair.refusedUpTo }

  // 3. A download postpones the gap, because the missing batch may be part of it, and can take long on a slow link. The
  // downloads of other batches must not postpone the gap for ever. So the node waits only while the publisher is
  // reachable: such a publisher ends the wait with `BatchGap` if the batch is gone.
  if (facts.isDownloading && facts.isPublisherReachable) return { _tag: "Expected" }

  // 4. No peer will bring the batches later.
  if (!facts.canPeersRepair) return { _tag: "Lost", upTo: repair.upTo }

  // 5. The peers have dropped the batches.
  if (facts.expiredUpTo !== undefined) return { _tag: "Lost", upTo: facts.expiredUpTo }

  return { _tag: "Overdue" }
}

const isNackDue = ({ requestedUpTo, sinceNack }: Readonly<Repair>, facts: Facts): boolean => {
  // While bytes from the publisher arrive on a connection, the answer to the last nack may be among them. The node then
  // repeats its nack less often, because copies would slow a slow link down further.
  const mayBeAnswering = requestedUpTo !== undefined && facts.isPublisherSending
  return sinceNack >= (mayBeAnswering ? facts.gapTimeout / 2 : facts.nackDelay)
}
