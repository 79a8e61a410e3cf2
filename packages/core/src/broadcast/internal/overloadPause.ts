/**
 * Pauses anti-entropy while a node is behind with its inputs, and ends each pause before a lost rumor expires.
 *
 * The digest of such a node leaves out the rumors that still wait in its socket. So the peer sends those rumors again,
 * and the node falls further behind. But a steady load can keep a node behind for ever, and only anti-entropy brings a
 * lost rumor whose publisher has ended. So a node that is behind follows these rules:
 *
 * - In the first half of the retention after its start, the node compares nothing. A process needs the most CPU time
 *   then, and the rumors that it must deliver are too young to expire.
 * - Later, the node pauses after each comparison that it has started, and after each one that it has accepted. The two
 *   pauses are separate, because nodes that are all behind would otherwise only start comparisons, and accept none.
 *   The node always continues a running comparison, however late it reads the peer's answer. It also always answers
 *   a peer that has so few rumors that one digest lists them all.
 */
import { maxCatchUpTime } from "../upperLayer.ts"
import type { Environment } from "./environment.ts"
import { maxAgeDifference } from "./rumorClock.ts"

export class OverloadPause {
  readonly #environment: Environment
  readonly pausedUntil: Record<"start" | "accept" | "continue", number>

  constructor(environment: Environment, startedAt: number) {
    this.#environment = environment
    const firstEnd = startedAt + environment.options.retention / 2
    this.pausedUntil = { start: firstEnd, accept: firstEnd, continue: firstEnd }
  }

  /** Returns whether the node may take this step of a comparison now. If so, the next pause begins. */
  admit(step: "start" | "accept" | "continue"): boolean {
    const { clock: { now }, context, options: { retention } } = this.#environment
    if (context.timeBehind() <= maxAgeDifference) return true
    if (now < this.pausedUntil[step]) return false
    // Pause for half of the time in which the node must fetch a lost rumor, and leave the other half to the comparison.
    if (step !== "continue") this.pausedUntil[step] = now + Math.min(maxCatchUpTime, retention / 2) / 2
    return true
  }
}
