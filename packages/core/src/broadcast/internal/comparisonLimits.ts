/**
 * Decides when a node may start or answer a comparison of anti-entropy (`antiEntropy.ts`). Quotas bound its work in each
 * interval. And a node that is behind with its inputs pauses, but ends each pause before a lost rumor expires.
 *
 * The digest of such a node leaves out the rumors that still wait in its socket. So the peer sends those rumors again,
 * and the node falls further behind. But a steady load can keep a node behind for ever, and only anti-entropy brings a
 * lost rumor whose publisher has ended. So a node that is behind follows these rules:
 *
 * - In the first half of the retention after its start, the node compares nothing. A process needs the most CPU time
 *   then, and the rumors that it must deliver are too young to expire.
 * - Later, the node pauses after each comparison that it has started, and after each one that it has accepted. The two
 *   pauses are separate, because nodes that are all behind would otherwise only start comparisons, and accept none.
 *   These pauses do not stop a running comparison, however late the node reads the peer's answer. Nor do they stop the
 *   answer to a peer that has so few rumors that one digest lists them all.
 */
import type { Address } from "../../Address.ts"
import { isFireAndForget } from "../fireAndForget.ts"
import { maxCatchUpTime } from "../upperLayer.ts"
import type { RumorDigest } from "./comparisonMessages.ts"
import type { Environment } from "./environment.ts"
import { Quota } from "./pull/quota.ts"
import { maxAgeDifference } from "./rumorClock.ts"
import { antiEntropyOnly } from "./strategies/kinds.ts"

/** Maximum number of digests that a node answers in an interval. `maxAnswersPerPeer` is the limit for a single peer. */
const maxAnswers = 1024
const maxAnswersPerPeer = 64

/** Maximum number of comparisons that `compareNow` starts in one interval. */
const maxExtraComparisons = 4

/** A node can `start` a comparison, `accept` one that a peer has started, or `continue` one that is running. */
type Step = "start" | "accept" | "continue"

export class ComparisonLimits {
  /** The time until which a node that is behind refuses each step. */
  readonly pausedUntil: Record<Step, number>
  readonly #environment: Environment
  readonly #answers = new Quota(maxAnswers, maxAnswersPerPeer)
  #extraComparisons = 0
  #intervalStart = -Infinity

  constructor(environment: Environment, startedAt: number) {
    this.#environment = environment
    const firstEnd = startedAt + environment.options.retention / 2
    this.pausedUntil = { start: firstEnd, accept: firstEnd, continue: firstEnd }
  }

  /**
   * Whether the node starts comparisons even while it has no rumors. In the mode `pushPull`, it does so only with
   * `AntiEntropy.only`. Any other strategy brings the first rumor by itself, so an idle node can save these datagrams.
   */
  get comparesWhileEmpty(): boolean {
    const { antiEntropy: { mode }, strategy, topics } = this.#environment.options
    if (mode !== "pushPull") return mode === "pull"
    if (strategy.kind === antiEntropyOnly) return true
    return [...topics ?? []].some(([topic, { kind }]) => kind === antiEntropyOnly && !isFireAndForget(topic))
  }

  /** Like `admitStep("start")`, but also refuses while the option `pacing` has paused anti-entropy. */
  admitStart(): boolean {
    if (this.#environment.options.pacing?.isAntiEntropyPaused?.() === true) return false
    return this.admitStep("start")
  }

  /** Returns whether the store has rumors, and `compareNow` is within its quota. If so, the call counts against that quota. */
  admitExtraComparison(): boolean {
    this.#resetQuotasIfDue()
    if (this.#environment.store.isEmpty || this.#extraComparisons >= maxExtraComparisons) return false
    this.#extraComparisons++
    return true
  }

  /** Returns whether the node may answer this digest now. If so, the digest counts against the quota of the peer. */
  admitAnswer(digest: RumorDigest, peer: Address): boolean {
    // A digest with ranges continues a comparison, or opens a small one that lists all ids.
    if (!this.admitStep(digest.ranges === undefined ? "accept" : "continue")) return false
    this.#resetQuotasIfDue()
    if (this.#answers.take(peer)) return true
    this.#environment.context.drop("DigestsFull")
    return false
  }

  /**
   * Returns whether the node may take this step of a comparison now. A node that keeps up with its inputs always may. If a
   * node that is behind may `start` or `accept` a comparison, its next pause for that step begins.
   */
  admitStep(step: Step): boolean {
    const { clock: { now }, context, options: { retention } } = this.#environment
    if (context.timeBehind() <= maxAgeDifference) return true
    if (now < this.pausedUntil[step]) return false
    // Pause for half of the time in which the node must fetch a lost rumor, and leave the other half to the comparison.
    if (step !== "continue") this.pausedUntil[step] = now + Math.min(maxCatchUpTime, retention / 2) / 2
    return true
  }

  /** Resets the quotas if a new interval has begun. */
  #resetQuotasIfDue(): void {
    const { clock: { now }, options } = this.#environment
    if (now - this.#intervalStart < options.antiEntropy.interval) return
    this.#intervalStart = now
    this.#answers.reset()
    this.#extraComparisons = 0
  }
}
