/**
 * Decides when `publish` waits (`whyWait`), and which state a member has on a topic (`stateOf`). `progress.ts` measures
 * the facts about each member.
 *
 * `../README.md` defines the terms _batch_, _log_, _push_, _window_ and _gap_.
 *
 * ## When `publish` waits
 *
 * A message that fits into the open batch of its topic never waits, unless earlier messages of the topic do. Any other
 * message needs a step of the node, and a new batch:
 *
 * 1. The node runs no command of the application while its send queue is half full (`node/internal/mailbox.ts`). This
 *    holds up all topics. So does a restart of the protocol after a defect.
 * 2. The topic opens no new batch while `whyWait` returns a reason. The messages then wait in the order of their calls.
 *    If the waiting messages of all topics exceed `maxQueuedBytes`, further calls on this topic fail with
 *    `PublishQueueFull` (`publishQueue.ts`).
 *
 * Rule 2 has one exception. Under low load, `machine.ts` sends the first message of a turn of the event loop at once,
 * and opens a batch for the further messages of that turn without asking `whyWait` again.
 *
 * ## The states of a member
 *
 * A short delay of one member should not cost it any messages, but a member that stays slow must not slow the others
 * down. For example, a member's link becomes slow during a flood. The member falls behind, and is `Lagging`. When the
 * log is about to evict batches that the member lacks, `publish` waits. If the member catches up, it has lost nothing.
 * If it is still far behind after 4 s, it becomes `Overloaded`. `publish` then continues, and the member's subscribers
 * get a gap for the batches that it cannot fetch in time.
 *
 * | state        | the member                                 | gets pushes | `publish` waits to prevent a loss |
 * | ------------ | ------------------------------------------ | ----------- | --------------------------------- |
 * | `Silent`     | owes an ack, and has sent none for 1 s     | no          | no                                |
 * | `Stuck`      | owes an ack, and has not advanced for 10 s | no          | no                                |
 * | `InSync`     | is not far behind                          | yes         | not needed                        |
 * | `Overloaded` | is far behind, and has used up its time    | no          | no                                |
 * | `Lagging`    | is far behind                              | no          | yes                               |
 *
 * A member has used up its time if its oldest missing batch is 4 s old, if it has held up `publish` for 4 s, or if it
 * was too slow in the last 10 s.
 *
 * The first row that fits applies, whatever the state was before. For example, a member goes from `InSync` directly to
 * `Overloaded` if its oldest missing batch is already 4 s old, and any ack ends `Silent`.
 *
 * A member is _stalled_ if it is `Silent` or `Stuck`. It is _too slow_ if it is `Overloaded` or `Stuck`.
 *
 * All times are in milliseconds, on the monotonic clock.
 *
 * @pure
 */
import { windowsPerAck } from "./log.ts"

export type State = "InSync" | "Lagging" | "Overloaded" | "Silent" | "Stuck"

export const isStalled = (state: State): boolean => state === "Silent" || state === "Stuck"

export const isTooSlow = (state: State): boolean => state === "Overloaded" || state === "Stuck"

/** A publisher's facts about one member on one topic, for as long as that member is alive. */
export interface MemberFacts {
  /**
   * The last result of `stateOf`. Each ack renews it, and so does each tick while the member owes an ack. A new batch
   * renews only `InSync`.
   */
  readonly state: State
  /** How many windows the batches fill that the member has not acknowledged. Evicted batches do not count. */
  readonly missingWindows: number
  /** The fraction of the store's limits that these batches take, and the fraction that the log can fill. */
  readonly missingShare: number
  readonly logCapacity: number
  /** The time at which the oldest of these batches was published. It has no meaning if there is none. */
  readonly oldestMissingAt: number
  /**
   * Time since the last ack, and since the last ack with a higher number. Both advance only at the ticks of a timer,
   * while the member owes an ack. So a member does not seem stalled after a pause of the publisher's own process.
   */
  readonly silentFor: number
  readonly stuckFor: number
  /**
   * Time for which the member has held up `publish`. While the member is `Lagging`, the value rises at each tick in
   * which `publish` waits for it, and falls at the other ticks. `InSync` resets it.
   */
  readonly heldUpFor: number
  /** The last time at which the member was too slow. */
  readonly tooSlowAt: number
  /** The last time at which the member was too slow, although another member kept up, or had done so recently. */
  readonly outpacedAt: number
}

/** A member that owes an ack is `Silent` after this time without one. */
export const silenceTimeout = 1000

/**
 * A member is `Stuck` if the number in its acks has not risen for this time. The time is long, because one missing
 * batch keeps that number from rising. On a slow link, the missing batch can take several seconds to arrive, although
 * later batches arrive all the time.
 */
export const stuckTimeout = 10_000

/** The longest time for which one slow member can delay the others. */
export const maxDelay = 4000

/**
 * After a member was too slow, `publish` does not wait for it again for this time. The reason is that a slow member
 * seems to have caught up whenever it skips the batches that it has lost. Without this probation, it would then hold up
 * the others again and again.
 */
export const probationTime = 10_000

/**
 * A member is far behind if it lacks too many windows. The limit depends on the age of its oldest missing batch:
 *
 * - If that batch is at least 1 s old (`lateAfter`), the limit is 4 windows.
 * - If it is younger, the limit is 16 windows, because in a flood a healthy member often lacks 4 for a moment.
 */
export const lagWindows = 4
export const burstWindows = 16
export const lateAfter = 1000

/** A member is also far behind if it lacks this fraction of the log's capacity. */
export const lagFraction = 1 / 4

/** A member is about to lose batches if it lacks this fraction of the log's capacity. */
export const dangerFraction = 3 / 4

/** A member may lack up to 1.25 windows, because it acknowledges only after each quarter of a window. */
export const maxMissingWindows = 1 + windowsPerAck

// -----------------------------------------------------------------------------
// why `publish` waits
// -----------------------------------------------------------------------------

export type WaitReason = "LocalSubscriber" | "LaggingMember" | "WindowsFull"

export interface TopicFacts {
  readonly now: number
  /** Whether a subscriber on this node is behind, and needs the CPU to catch up (`streams/inbox.ts`). */
  readonly hasBackPressure: boolean
  readonly members: Iterable<MemberFacts>
}

/** Returns why a topic may not open a new batch, or `undefined` if it may. */
export const whyWait = ({ hasBackPressure, members, now }: TopicFacts): WaitReason | undefined => {
  // 1. A flood would otherwise fill the buffer of a healthy subscriber.
  if (hasBackPressure) return "LocalSubscriber"

  let hasPaceSetter = false
  let hasRoom = false
  for (const member of members) {
    // 2. The log is about to evict a batch that this member lacks. The wait ends after about 4 s at the latest, because
    // the member is then `Overloaded`.
    if (holdsUpPublisher(member)) return "LaggingMember"
    if (!canSetPace(member, now)) continue
    hasPaceSetter = true
    hasRoom ||= member.missingWindows < maxMissingWindows
  }

  // 3. The publisher runs at the pace of the fastest member that can set it. Without such a member, nothing limits it.
  return hasPaceSetter && !hasRoom ? "WindowsFull" : undefined
}

/** Returns whether the log would soon evict a batch that a lagging member lacks. */
export const holdsUpPublisher = (member: MemberFacts): boolean =>
  member.state === "Lagging" && member.missingShare >= dangerFraction * member.logCapacity

/**
 * A stalled member does not set the pace. Neither does a member that was outpaced in the last 10 s. If the fast members
 * were away, for example in a deploy, that member would otherwise slow the topic down to its own pace.
 */
const canSetPace = (member: MemberFacts, now: number): boolean => !isStalled(member.state) && !wasOutpaced(member, now)

export const wasOutpaced = (member: MemberFacts, now: number): boolean => now - member.outpacedAt < probationTime

// -----------------------------------------------------------------------------
// the state of a member
// -----------------------------------------------------------------------------

export const stateOf = (member: Omit<MemberFacts, "state">, now: number): State => {
  if (member.silentFor >= silenceTimeout) return "Silent"
  if (member.stuckFor >= stuckTimeout) return "Stuck"
  if (!isFarBehind(member, now)) return "InSync"
  const hasUsedUpItsTime = member.heldUpFor >= maxDelay || now - member.oldestMissingAt >= maxDelay
  const isOnProbation = now - member.tooSlowAt < probationTime
  return hasUsedUpItsTime || isOnProbation ? "Overloaded" : "Lagging"
}

export const isFarBehind = (member: Omit<MemberFacts, "state">, now: number): boolean => {
  const { missingWindows } = member
  // A member that lacks less than one window is never far behind. This check must come first: with many busy topics,
  // each log is small, so even less than a window can exceed `lagFraction` of a log.
  if (missingWindows < 1) return false
  const maxWindows = now - member.oldestMissingAt >= lateAfter ? lagWindows : burstWindows
  return missingWindows >= maxWindows || member.missingShare >= lagFraction * member.logCapacity
}
