/** `pnpm lab anti-entropy`: simple epidemics, compared with the theory. */
import * as Broadcast from "@effect-gossip/core/Broadcast"
import { uniform } from "@effect-gossip/core/PeerSelection"
import { Effect } from "effect"
import { Command } from "effect/cli"
import * as BroadcastMachine from "../../../packages/core/src/broadcast/internal/machine.ts"
import { json, plot, print, seed, several, someOf, threads, write } from "../shared/flags.ts"
import { round } from "../shared/statistics.ts"
import { count, table } from "../shared/table.ts"
import * as Columns from "./columns.ts"
import * as Experiment from "./Experiment.ts"
import { showEstimate } from "./figures.ts"
import * as Flags from "./flags.ts"
import { lastRounds } from "./lastRounds.ts"
import * as Plots from "./plots.ts"
import { printed, run } from "./runs.ts"
import * as Spread from "./spread.ts"
import * as Strategies from "./strategies.ts"
import * as Theory from "./theory.ts"

/** The parameters that differ between the settings of this experiment. */
export interface Key {
  readonly nodes: number
  readonly mode: Theory.Mode
}

const modes = ["push", "pull", "pushPull"] as const

// -----------------------------------------------------------------------------
// messages of an anti-entropy exchange
// -----------------------------------------------------------------------------

/**
 * Returns the number of datagrams that one anti-entropy exchange needs when each of two nodes lacks a rumor that the
 * other one has.
 */
export const messagesPerExchange = (mode: Theory.Mode): number => {
  const experiment = Experiment.makeUnsafe({
    nodes: 2,
    seed: "exchange",
    machine: (context, index) =>
      BroadcastMachine.makeProtocol({
        ...Broadcast.defaults,
        selection: uniform,
        strategy: Strategies.make({ name: "none" }),
        retention: Infinity,
        dedupWindow: Infinity,
        // only the first node starts an exchange, after a second
        antiEntropy: { mode, interval: index === 0 ? 1000 : 3_600_000, settling: 0, asksPublishers: false },
        pacing: { phase: index === 0 ? 0 : 0.5 },
        onRumor: () => {}
      }).make(context, undefined)
  })
  for (const node of [0, 1]) {
    experiment.step(node, (machine) => machine.publish("lab", new Uint8Array(1)))
  }
  experiment.run({ until: 1500 })
  return experiment.counters.datagrams
}

// -----------------------------------------------------------------------------
// command
// -----------------------------------------------------------------------------

export const theoryOf = ({ mode, nodes }: Key) => ({
  rounds: Number(Theory.rounds(mode, nodes).toFixed(3)),
  formula: Theory.formulas[mode]
})

export const command = Command.make(
  "anti-entropy",
  {
    nodes: Flags.sizes([1000]),
    mode: several("mode", "The direction of the data", someOf(modes), ["pushPull"]),
    timing: Flags.timing("synchronous"),
    selection: Flags.selection,
    loss: Flags.loss,
    runs: Flags.runs(100),
    seed,
    threads,
    plot,
    json
  },
  Effect.fnUntraced(function*({ json, loss, mode, nodes: sizes, plot, runs, seed, selection, threads, timing }) {
    const cells = yield* run(
      mode.flatMap((mode) => sizes.map((nodes): Key => ({ nodes, mode }))),
      ({ mode, nodes }): Spread.Setting => ({
        ...Spread.defaults,
        nodes,
        loss,
        selection,
        timing,
        strategy: { name: "none" },
        antiEntropy: { mode, settling: 0 },
        untilAllKnow: true
      }),
      { runs, seed, threads }
    )
    yield* write(plot, Effect.suspend(() => Plots.antiEntropy(cells)))
    const rounds = table({
      title: `Anti-entropy: in each round, each node compares its data with one peer ${Columns.conditions(runs, loss)}`,
      rows: cells,
      columns: [
        { name: "mode", words: (cell) => cell.mode },
        Columns.nodes,
        Columns.delayAverage,
        Columns.delayLast,
        { name: "last arrival in theory", unit: "rounds", figure: (cell) => theoryOf(cell).rounds.toFixed(1) },
        Columns.traffic,
        Columns.control,
        { name: "one exchange", unit: "datagrams", figure: (cell) => messagesPerExchange(cell.mode) }
      ],
      howToRead: "Ten times the size delays the last arrival by only a few rounds, as in the theory, which omits a " +
        "small constant."
    })
    const largest = Math.max(...sizes)
    const steps = cells.filter(({ nodes }) => nodes === largest)
      .flatMap((cell) => lastRounds(cell).map((step) => ({ ...step, mode: cell.mode })))
    const share = (mean: number, error = 0) => showEstimate({ mean: 100 * mean, error: 100 * error })
    const last = table({
      title: `How fast the last of ${count(largest, "node")} get the rumor`,
      rows: steps,
      columns: [
        { name: "mode", words: (step) => step.mode },
        { name: "lack it before a round", unit: "% of nodes", figure: (step) => share(step.p) },
        { name: "lack it after the round", unit: "% of nodes", figure: (step) => share(step.next, step.error) },
        { name: "after the round in theory", unit: "% of nodes", figure: (step) => share(step.recurrence) }
      ],
      howToRead: "A row is the mean of similar rounds: in theory, push misses about a third of the last nodes again, " +
        "and pull turns 10% into 1%."
    })
    yield* print(
      // with few runs, chance decides the last rounds
      runs >= 20 && steps.length > 0 ? [rounds, last] : [rounds],
      printed({ seed, timing, selection, loss }, cells, (cell) => ({
        theory: theoryOf(cell),
        messagesPerExchange: messagesPerExchange(cell.mode),
        lastRounds: lastRounds(cell).map((step) => ({
          p: round(step.p, 4),
          next: round(step.next, 4),
          error: round(step.error, 4),
          recurrence: round(step.recurrence, 4)
        }))
      })),
      json
    )
  })
).pipe(
  Command.withDescription(`Simulate anti-entropy alone: in each round, each node compares its data with a random peer.

  Demers et al. 1987 §1.3. The rumor always reaches all nodes in the end. Push is
  fast while few nodes have the rumor, and pull is fast when few nodes lack it.
  With at least 20 runs, a second table shows these last rounds.

    mode      the node that starts an exchange  rounds for n nodes, in theory
    push      sends its rumors                  ${Theory.formulas.push}
    pull      requests the rumors it lacks      ${Theory.formulas.pull}
    pushPull  does both                         ${Theory.formulas.pushPull}
${Flags.legend}`),
  Command.withShortDescription("Compare the rounds of anti-entropy with the theory"),
  Command.withExamples([
    {
      command: "lab anti-entropy --mode push,pull,pushPull --nodes 100,1000,10000 --plot anti-entropy.svg",
      description: "All modes at three sizes, with a plot"
    },
    { command: "lab anti-entropy --mode pull --nodes 1000 --runs 1000 --json", description: "For a script" }
  ])
)
