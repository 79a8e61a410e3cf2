/**
 * Compares the last rounds of a simple epidemic with the theory. In these rounds, only a few nodes still lack the
 * rumor.
 */
import type { Key as AntiEntropy } from "./antiEntropy.ts"
import { type Estimate, estimate } from "./figures.ts"
import type { Cell } from "./runs.ts"
import * as Theory from "./theory.ts"

/** The share of nodes without the rumor, before a round (`p`) and after it (`next`). */
export interface Step {
  /** Mean of all rounds that started with a similar share. */
  readonly p: number
  readonly next: number
  readonly error: number
  readonly recurrence: number
}

/** Takes the rounds in which at least half of the nodes already have the rumor, and groups them by similar shares. */
export const lastRounds = ({ mode, nodes, runs }: Cell<AntiEntropy>): ReadonlyArray<Step> => {
  const bins = new Map<number, Array<readonly [p: number, next: number]>>()
  for (const { curve } of runs) {
    for (const [at, heard] of curve.entries()) {
      const left = nodes - heard
      const after = curve[at + 1]
      if (after === undefined || left === 0 || left > nodes / 2) continue
      // neighbouring groups differ in share by a factor of √2
      const bin = Math.round(2 * Math.log2(left / nodes))
      const steps = bins.get(bin)
      const step = [left / nodes, (nodes - after) / nodes] as const
      if (steps === undefined) bins.set(bin, [step])
      else steps.push(step)
    }
  }
  return [...bins.values()].filter((steps) => steps.length >= 10).map((steps) => {
    const p = estimate(steps.map(([p]) => p)).mean
    const next: Estimate = estimate(steps.map(([, next]) => next))
    // apply the recurrence to each share and then take the mean, because the recurrence is not linear
    const recurrence = estimate(steps.map(([p]) => Theory.next(mode, p, nodes))).mean
    return { p, next: next.mean, error: next.error, recurrence }
  }).sort((a, b) => b.p - a.p)
}
