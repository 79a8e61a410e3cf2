/** For each experiment, the parameters that differ between its settings. */
import * as Published from "./published.ts"
import type { Selection, Timing } from "./spread.ts"
import * as Theory from "./theory.ts"

// -----------------------------------------------------------------------------
// rumor
// -----------------------------------------------------------------------------

export interface Rumor {
  readonly nodes: number
  readonly mode: Theory.Mode
  readonly interest: "feedback" | "blind"
  readonly stop: "counter" | "coin"
  readonly k: number
  /** 0 means no limit. */
  readonly connectionLimit: number
  readonly hunting: number
  readonly eager: boolean
  readonly selection: Selection
  readonly loss: number
  readonly timing: Timing
}

/** Returns the published results for these parameters. */
export const publishedOf = (key: Rumor): ReturnType<typeof Published.find> => {
  const isPlain = key.connectionLimit === 0 && !key.eager && key.selection === "uniform" && key.loss === 0
  return isPlain && key.timing === "synchronous" ? Published.find(key) : undefined
}

// -----------------------------------------------------------------------------
// anti-entropy
// -----------------------------------------------------------------------------

export interface AntiEntropy {
  readonly nodes: number
  readonly mode: Theory.Mode
}

// -----------------------------------------------------------------------------
// direct mail
// -----------------------------------------------------------------------------

export interface DirectMail {
  readonly nodes: number
  readonly loss: number
  readonly antiEntropy: boolean
}

// -----------------------------------------------------------------------------
// push-then-pull
// -----------------------------------------------------------------------------

export interface PushThenPull {
  readonly nodes: number
  /** The option `pull` of push-then-pull, or the median-counter algorithm for comparison. */
  readonly variant: "announced" | "always" | "median-counter"
}

/** Number of rounds in theory, without the constant term. */
export const theoryOf = ({ nodes, variant }: PushThenPull): { readonly rounds: number; readonly formula: string } =>
  variant === "median-counter"
    ? { rounds: Theory.rounds("pushPull", nodes), formula: Theory.formulas.pushPull }
    : { rounds: Theory.pushThenPullRounds(variant, nodes), formula: Theory.pushThenPullFormulas[variant] }

// -----------------------------------------------------------------------------
// ring
// -----------------------------------------------------------------------------

export interface Ring {
  readonly nodes: number
  readonly mode: "mail" | Theory.Mode
}

/** Maximum number of rounds in a ring of `nodes` nodes, if no message is lost. */
export const ringBound = (nodes: number): number => nodes - 1

// -----------------------------------------------------------------------------
// spatial
// -----------------------------------------------------------------------------

export interface Spatial {
  readonly nodes: number
  /** Number of the nodes that are behind the link. */
  readonly remote: number
  readonly choice: keyof typeof Published.spatial
}

// -----------------------------------------------------------------------------
// compare
// -----------------------------------------------------------------------------

export interface Compare<Name extends string = string> {
  readonly nodes: number
  readonly strategy: Name
  readonly loss: number
}
