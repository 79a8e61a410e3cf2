/**
 * Detects a _split_: two or more members have become unreachable at the same time. They may still be running on the
 * other side of a partition. The loss of a single member is no split, because the crash of one node must not cause a gap
 * at all others. A node cannot tell a partition from a crash of the members behind it, so such a crash can cause a
 * needless gap.
 *
 * The node does not know exactly when a member became unreachable. It was between the last message from the member and
 * its death. So any two members form a split if these periods overlap. For example, A was last heard at 10 s and
 * declared dead at 18 s. If B was last heard at 12 s, one partition may hide both. If B was heard at 19 s, it cannot.
 *
 * A suspicion does not end this period, because other nodes may still reach the member, and pass on its messages. For
 * example, `ClusterBus` suspects a member for as long as the one link to that member is down.
 *
 * Each unreachable member has a state, which begins as `Lost`. These are all the transitions:
 *
 * | event                                          | from                | to         | the split   |
 * | ---------------------------------------------- | ------------------- | ---------- | ----------- |
 * | it and another member are unreachable too long | `Lost`              | `Split`    | is long     |
 * | a new member appears, and may have replaced it | `Split`             | `Replaced` | ends        |
 * | it answers again, or has left                  | `Split`, `Replaced` | removed    | ends        |
 * | it answers again, or has left                  | `Lost`              | removed    |             |
 *
 * The members of a split return one after the other. So the listener does not hear of an end that closely follows the
 * last one (see `onReturn` and `onNewMember`).
 */
import { maxCatchUpTime } from "../../../broadcast/upperLayer.ts"
import { RecentMap } from "../../../internal/collections/recentMap.ts"

/** Maximum number of unreachable members that the node remembers. */
const maxLosses = 256

/** A member that is suspected or dead. It has become unreachable between `earliest` and `latest`. */
interface Loss {
  readonly earliest: number
  /** The time at which the member was declared dead, or `Infinity` while it is only suspected. */
  latest: number
  readonly noticedAt: number
  state: "Lost" | "Split" | "Replaced"
}

const areSimultaneous = (a: Loss, b: Loss): boolean => a.earliest <= b.latest && b.earliest <= a.latest

export interface SplitSettings {
  /** A split is long if it lasts for longer than this. */
  readonly maxOutage: number
  /** The time between two calls of `check`. */
  readonly checkInterval: number
}

export interface SplitListener {
  /** Called once for each member of a split that has become long, with the time at which the node noticed its loss. */
  readonly onLong: (noticedAt: number) => void
  /** Called when a long split has ended. */
  readonly onEnd: () => void
}

/** All times are in milliseconds. */
export class SplitDetector {
  readonly #settings: SplitSettings
  readonly #listener: SplitListener
  /** The unreachable members, by name. */
  readonly #losses = new RecentMap<string, Loss>(maxLosses)
  #lastCheckAt = Infinity
  /** The last period in which this process did not run. */
  #lastPause: { readonly from: number; readonly to: number } | undefined
  /** The last time at which the listener was told of the end of a split. */
  #lastEndAt = -Infinity

  constructor(settings: SplitSettings, listener: SplitListener) {
    this.#settings = settings
    this.#listener = listener
  }

  /**
   * Called when a reachable member is suspected or declared dead.
   *
   * @param lastContact the time of the last message from this member
   * @param detectionTime the longest time until this node suspects a failed member
   */
  onLoss(id: string, now: number, lastContact: number, detectionTime: number): void {
    // The last contact can be much older than the failure, because in a large cluster two healthy members rarely talk
    // to each other. So the time of a detection is a second limit.
    let earliest = Math.max(lastContact, now - detectionTime)
    // Both limits fail after a pause: the process has detected nothing meanwhile, and then reads old datagrams.
    this.#noticePause(now)
    const pause = this.#lastPause
    if (pause !== undefined && earliest < pause.to + this.#settings.checkInterval) {
      earliest = Math.min(earliest, pause.from)
    }
    this.#losses.set(id, { earliest, latest: Infinity, noticedAt: now, state: "Lost" })
  }

  onDeath(id: string, now: number): void {
    const loss = this.#losses.get(id)
    if (loss?.latest === Infinity) loss.latest = now
  }

  /** Called when a member answers again, or when this node has learned of its leave. */
  onReturn(id: string, now: number): void {
    const loss = this.#losses.get(id)
    if (loss === undefined) return
    // The split may have become long since the last check.
    this.#findLongSplits(now)
    this.#losses.delete(id)
    // The members of a split return one after the other, and share one gap.
    if (loss.state !== "Lost" && now - this.#lastEndAt > maxCatchUpTime) this.#end(now)
  }

  /**
   * Treats a new member as the end of a long split. A deploy on the other side of the partition may have replaced the
   * lost members, so that they never return under their own names.
   *
   * Each lost member is replaced only once. Otherwise, two crashes would cause gaps in all later deploys.
   */
  onNewMember(now: number): void {
    const loss = [...this.#losses.values()].find(({ state }) => state === "Split")
    if (loss === undefined) return
    loss.state = "Replaced"
    if (now - this.#lastEndAt > this.#settings.maxOutage) this.#end(now)
  }

  /** Call this function after each `checkInterval`. */
  check(now: number): void {
    this.#noticePause(now)
    this.#lastCheckAt = now
    this.#findLongSplits(now)
  }

  /** Records a pause of this process if a check is overdue. */
  #noticePause(now: number): void {
    const isOverdue = now - this.#lastCheckAt > 2 * this.#settings.checkInterval
    if (isOverdue) this.#lastPause = { from: this.#lastCheckAt, to: now }
  }

  #findLongSplits(now: number): void {
    const longLosses = [...this.#losses.values()].filter(({ earliest }) => now - earliest > this.#settings.maxOutage)
    for (const loss of longLosses) {
      if (loss.state !== "Lost") continue
      const isPartOfSplit = longLosses.some((other) => other !== loss && areSimultaneous(loss, other))
      if (!isPartOfSplit) continue
      loss.state = "Split"
      this.#listener.onLong(loss.noticedAt)
    }
  }

  #end(now: number): void {
    this.#lastEndAt = now
    this.#listener.onEnd()
  }
}
