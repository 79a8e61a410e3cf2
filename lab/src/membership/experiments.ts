/** The experiments on membership. An experiment runs several settings, and repeats each setting with several seeds. */
import { Effect } from "effect"
import * as Pool from "../shared/pool.ts"
import * as Figures from "./figures.ts"
import type { Counts } from "./observer.ts"
import * as Protocols from "./protocols.ts"
import * as Trial from "./trial.ts"

/** Options of all experiments. */
export interface Options {
  readonly seed: string
  readonly threads?: number | undefined
}

/** A setting with its results. */
export type Cell<Key> = Key & {
  readonly figures: Figures.Figures
  readonly observations: ReadonlyArray<Trial.Observation>
}

const seedOf = (seed: string, run: number) => `${seed}/${run}`

/** Runs `runs` trials for each setting. All settings use the same seeds, so that they can be compared. */
const run = Effect.fnUntraced(function*<Key extends object>(
  keys: ReadonlyArray<Key>,
  runs: number,
  trialOf: (key: Key) => Omit<Trial.Trial, "seed">,
  { seed, threads }: Options
) {
  const trials = keys.flatMap((key) =>
    Array.from({ length: runs }, (_, index): Trial.Trial => ({ ...trialOf(key), seed: seedOf(seed, index) }))
  )
  const observations = yield* Pool.runAll(Trial.task, trials, { threads, unit: "cluster" })
  return keys.map((key, index): Cell<Key> => {
    const these = observations.slice(index * runs, (index + 1) * runs)
    return { ...key, figures: Figures.figures(these), observations: these }
  })
})

// -----------------------------------------------------------------------------
// one setting
// -----------------------------------------------------------------------------

/** Runs one setting. */
export const detection = (trial: Omit<Trial.Trial, "seed">, runs: number, options: Options) =>
  Effect.map(run([{}], runs, () => trial, options), ([cell]) => cell!.figures)

// -----------------------------------------------------------------------------
// loss
// -----------------------------------------------------------------------------

export interface LossKey {
  readonly protocol: Protocols.Name
  readonly loss: number
}

export const losses: ReadonlyArray<number> = [0, 0.05, 0.1, 0.2, 0.3, 0.4, 0.5]

/** Measures detection times and false positives of the protocols for several loss rates. */
export const loss = (
  what: {
    readonly protocols: ReadonlyArray<Protocols.Name>
    readonly losses: ReadonlyArray<number>
    readonly nodes: number
    readonly crashes: number
    readonly window: number
    readonly runs: number
  },
  options: Options
) =>
  run(
    what.protocols.flatMap((protocol) => what.losses.map((loss): LossKey => ({ protocol, loss }))),
    what.runs,
    ({ loss, protocol }) => ({
      ...Trial.defaults,
      protocol,
      loss,
      nodes: what.nodes,
      crashes: what.crashes,
      window: what.window,
      idle: 0
    }),
    options
  )

// -----------------------------------------------------------------------------
// Lifeguard
// -----------------------------------------------------------------------------

export interface LifeguardKey {
  readonly variant: Protocols.Variant
  readonly paused: number
  readonly pauseFor: number
  readonly pauseGap: number
}

/**
 * Repeats the interval experiment of the Lifeguard paper, in which some nodes stall at the same time again and again.
 */
export const lifeguard = (
  what: {
    readonly variants: ReadonlyArray<Protocols.Variant>
    readonly paused: ReadonlyArray<number>
    readonly pauseFor: ReadonlyArray<number>
    readonly pauseGap: ReadonlyArray<number>
    readonly nodes: number
    readonly stall: Trial.Trial["stall"]
    readonly crashes: number
    readonly window: number
    readonly runs: number
  },
  options: Options
) =>
  run(
    what.variants.flatMap((variant) =>
      what.paused.flatMap((paused) =>
        what.pauseFor.flatMap((pauseFor) =>
          what.pauseGap.map((pauseGap): LifeguardKey => ({ variant, paused, pauseFor, pauseGap }))
        )
      )
    ),
    what.runs,
    ({ paused, pauseFor, pauseGap, variant }) => ({
      ...Trial.defaults,
      protocol: "swim",
      settings: Protocols.variants[variant].settings,
      nodes: what.nodes,
      stall: what.stall,
      paused,
      pauseFor,
      pauseGap,
      crashes: what.crashes,
      window: what.window,
      settle: 10_000,
      idle: 0
    }),
    options
  )

export const pausedCounts: ReadonlyArray<number> = [1, 4, 8, 16, 32]
export const pauses: ReadonlyArray<number> = [128, 8192, 16_384, 32_768]
export const gaps: ReadonlyArray<number> = [64]

/**
 * The results of a variant. A count is the sum over all settings, and the mean over the seeds. `factor` compares it with
 * SWIM without Lifeguard.
 */
export interface LifeguardTotal {
  readonly variant: Protocols.Variant
  /**
   * `aboutHealthy` counts `Died` events about healthy nodes. The next two fields count those reported by healthy nodes,
   * and the `Died` events about stalled nodes.
   */
  readonly aboutHealthy: number
  readonly aboutHealthyAtHealthy: number
  readonly aboutPaused: number
  readonly aboutHealthyPerNodeHour: number
  readonly factor: number | null
  readonly factorAtHealthy: number | null
  readonly firstMillis: Figures.Summary
  readonly allMillis: Figures.Summary
  readonly missed: number
}

/** Combines the settings of each variant. */
export const lifeguardTotals = (cells: ReadonlyArray<Cell<LifeguardKey>>): ReadonlyArray<LifeguardTotal> => {
  const of = (variant: Protocols.Variant) => {
    const observations = cells.filter((cell) => cell.variant === variant).flatMap((cell) => cell.observations)
    return observations.length === 0 ? undefined : Figures.figures(observations)
  }
  const plain = of("plain")?.falsePositives.aboutHealthy
  const factor = (before: number | undefined, now: number) =>
    before === undefined || before === 0 ? null : before / Math.max(1, now)
  return Protocols.variantNames.flatMap((variant) => {
    const figures = of(variant)
    if (figures === undefined) return []
    const { detection, falsePositives } = figures
    const { aboutHealthy, aboutHealthyPerNodeHour, aboutPaused } = falsePositives
    const total = ({ byHealthy, byPaused }: Counts) => byHealthy + byPaused
    const seeds = cells[0]!.observations.length
    return [{
      variant,
      aboutHealthy: total(aboutHealthy) / seeds,
      aboutHealthyAtHealthy: aboutHealthy.byHealthy / seeds,
      aboutPaused: total(aboutPaused) / seeds,
      aboutHealthyPerNodeHour,
      factor: factor(plain && total(plain), total(aboutHealthy)),
      factorAtHealthy: factor(plain?.byHealthy, aboutHealthy.byHealthy),
      firstMillis: detection.firstMillis,
      allMillis: detection.allMillis,
      missed: detection.missedByAny
    }]
  })
}

// -----------------------------------------------------------------------------
// load
// -----------------------------------------------------------------------------

export interface LoadKey {
  readonly protocol: Protocols.Name
  readonly nodes: number
}

export const sizes: ReadonlyArray<number> = [8, 16, 32, 64, 128, 256, 512]

/**
 * Measures the traffic of idle nodes for several cluster sizes. Trials with more than 64 nodes run for less time than
 * `idle`.
 */
export const load = (
  what: {
    readonly protocols: ReadonlyArray<Protocols.Name>
    readonly sizes: ReadonlyArray<number>
    readonly idle: number
    readonly runs: number
  },
  options: Options
) =>
  run(
    what.protocols.flatMap((protocol) => what.sizes.map((nodes): LoadKey => ({ protocol, nodes }))),
    what.runs,
    ({ nodes, protocol }) => ({
      ...Trial.defaults,
      protocol,
      nodes,
      crashes: 0,
      window: 0,
      settle: Protocols.get(protocol).settle,
      // with more nodes, a shorter time is enough for the same precision
      idle: Math.max(10_000, Math.round(what.idle * Math.min(1, 64 / nodes)))
    }),
    options
  )

/** Returns the part of a setting's results that is printed. */
export const printed = <Key>({ observations: _, ...cell }: Cell<Key>) => cell
