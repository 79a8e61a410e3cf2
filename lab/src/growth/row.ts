/** The parts of `pnpm lab growth`: rows compare a cost with its target, and curves show how a cost grows. */
import type * as Effect from "effect/Effect"

/** Options of all measurements. */
export interface Options {
  readonly seed: string
  /** Uses small sizes, so that a measurement takes seconds. The targets apply to the full sizes. */
  readonly quick: boolean
}

/** The result of a row. */
export interface Result {
  /** The situation, with the sizes that were used. */
  readonly work: string
  /** The main figure, with its unit. */
  readonly measured: string
  readonly target: string
  readonly holds: boolean
  /** All figures, for `--json`. Each name ends with its unit. */
  readonly figures: object
}

/** A cost that has a target. */
export interface Row {
  /** Name for `--only`, and key in the JSON. */
  readonly name: string
  /** The name of another row. If `--only` has that name, it selects this row too. */
  readonly group?: string
  readonly measure: (options: Options) => Effect.Effect<Result>
}

/** A point of a curve. */
export interface Point {
  /** The workload, as the legend names it. */
  readonly series: string
  readonly x: number
  /** Traffic that one node sends. */
  readonly bytesPerSecond: number
}

/** The cost per node against the age or the size of the cluster. */
export interface Curve {
  /** Name for `--only`, and key in the JSON. */
  readonly name: string
  readonly title: string
  /** The meaning of `Point.x`. The scale is logarithmic. */
  readonly axis: string
  readonly unit: string
  readonly measure: (options: Options) => Effect.Effect<ReadonlyArray<Point>>
}
