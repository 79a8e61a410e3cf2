/** `pnpm lab ring`: each node contacts only its successor. */
import { Effect } from "effect"
import { Command } from "effect/cli"
import { json, plot, print, seed, several, someOf, threads, write } from "../shared/flags.ts"
import { table } from "../shared/table.ts"
import * as Columns from "./columns.ts"
import * as Flags from "./flags.ts"
import * as Plots from "./plots.ts"
import { printed, run } from "./runs.ts"
import * as Spread from "./spread.ts"
import * as Theory from "./theory.ts"

/** The parameters that differ between the settings of this experiment. */
export interface Key {
  readonly nodes: number
  readonly mode: "mail" | Theory.Mode
}

const modes = ["mail", "push", "pull", "pushPull"] as const

export const command = Command.make(
  "ring",
  {
    nodes: Flags.sizes([100]),
    mode: several("mode", "How a node passes the rumor on", someOf(modes), ["mail"]),
    timing: Flags.timing("synchronous"),
    loss: Flags.loss,
    runs: Flags.runs(10),
    seed,
    threads,
    plot,
    json
  },
  Effect.fnUntraced(function*({ json, loss, mode, nodes: sizes, plot, runs, seed, threads, timing }) {
    const cells = yield* run(
      mode.flatMap((mode) => sizes.map((nodes): Key => ({ nodes, mode }))),
      ({ mode, nodes }): Spread.Setting => ({
        ...Spread.defaults,
        nodes,
        loss,
        timing,
        selection: "ring",
        atMost: 20 * nodes,
        ...(mode === "mail"
          ? {
            strategy: {
              name: "rumor-mongering",
              options: { mode: "push", interest: "blind", k: 1, eager: false }
            }
          }
          : { strategy: { name: "none" }, antiEntropy: { mode, settling: 0 }, untilAllKnow: true })
      }),
      { runs, seed, threads }
    )
    yield* write(plot, Effect.suspend(() => Plots.ring(cells)))
    const text = table({
      title: `One rumor in a ring, where each node contacts only its successor ${Columns.conditions(runs, loss)}`,
      rows: cells,
      columns: [
        { name: "mode", words: (cell) => cell.mode },
        Columns.nodes,
        Columns.delayLast,
        { name: "limit without loss", unit: "rounds", figure: (cell) => Theory.ringBound(cell.nodes) },
        Columns.traffic,
        Columns.control,
        Columns.residue,
        Columns.incomplete
      ],
      howToRead: "The rumor moves one node per round (with pushPull, in both directions), so the last arrival grows " +
        "in proportion to the size."
    })
    yield* print(
      [text],
      printed({ seed, timing, loss }, cells, (cell) => ({ bound: Theory.ringBound(cell.nodes) })),
      json
    )
  })
).pipe(
  Command.withDescription(`Simulate a ring: every node tells its successor in the order of names.

  A rumor reaches n nodes within n - 1 rounds. But one lost message stops it,
  unless the nodes use anti-entropy.

    mail                  each node tells its successor once
    push, pull, pushPull  anti-entropy: each node compares its data with its successor in each round
${Flags.legend}`),
  Command.withShortDescription("Spread a rumor around a ring, which is predictable but slow"),
  Command.withExamples([
    {
      command: "lab ring --nodes 10,100,1000 --mode mail,push,pull,pushPull",
      description: "The time grows with the size"
    },
    {
      command: "lab ring --loss 0.05 --mode mail,pushPull --runs 100",
      description: "One loss stops mail, but not anti-entropy"
    }
  ])
)
