/** Flags of the commands that simulate epidemics. */
import { Flag } from "effect/cli"
import { int, lossShares, several, wholeNumbers } from "../shared/flags.ts"
import * as Spread from "./spread.ts"

export const sizes = (initial: ReadonlyArray<number>) =>
  several("nodes", "Nodes", wholeNumbers({ min: 2, max: 100_000 }), initial)

export const losses = (initial: ReadonlyArray<number>) =>
  several("loss", "Share of datagrams that are lost", lossShares, initial)

export const nodes = (initial: number) => int("nodes", "Nodes", { min: 2, max: 100_000, default: initial })

export const loss = Flag.Finite("loss").pipe(
  Flag.filter((loss) => loss >= 0 && loss <= 0.95, () => "a share from 0 to 0.95"),
  Flag.withDescription("Share of datagrams that are lost: 0 to 0.95"),
  Flag.withDefault(0)
)

export const runs = (initial: number) =>
  int("runs", "Repetitions, each with its own seed", { min: 1, max: 1_000_000, default: initial })

const timings: ReadonlyArray<Spread.Timing> = ["synchronous", "asynchronous"]

export const aboutTimings =
  "synchronous: all rounds begin at once, and messages take no time, as in the papers. asynchronous: each node has " +
  "its own rounds, and a message takes about a twentieth of a round"

export const timing = (initial: Spread.Timing) =>
  Flag.Literals("timing", timings as ["synchronous", "asynchronous"]).pipe(
    Flag.withDescription(aboutTimings),
    Flag.withDefault(initial)
  )

export const selection = Flag.Literals("selection", Object.keys(Spread.selections) as [Spread.Selection]).pipe(
  Flag.withDescription("How peers are chosen"),
  Flag.withDefault("uniform" as Spread.Selection)
)

/** Explains the columns and their keys in the JSON, as a part of `--help`. */
export const legend = `
    column           key in --json   meaning
    missed nodes     residue         share of the nodes that never get the rumor
    copies sent      traffic         messages with the rumor, per node
    needless copies  redundant       copies for nodes that already had the rumor, per node
    other messages   control         messages without the rumor, such as requests, per node
    mean arrival     delayAverage    rounds until a node gets the rumor, on average
    last arrival     delayLast       rounds until the last node gets the rumor
    missed any node  incompleteRuns  runs in which the rumor did not reach all nodes`
