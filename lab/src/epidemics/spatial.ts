/** `pnpm lab spatial`: anti-entropy between two networks that share one link (Demers et al. 1987, §3). */
import { Effect } from "effect"
import { Command } from "effect/cli"
import { int, json, plot, print, seed, threads, write } from "../shared/flags.ts"
import { count, table } from "../shared/table.ts"
import * as Columns from "./columns.ts"
import { linkComparisons, showEstimate } from "./figures.ts"
import * as Flags from "./flags.ts"
import * as Plots from "./plots.ts"
import * as Published from "./published.ts"
import { printed, run } from "./runs.ts"
import * as Spread from "./spread.ts"

/** The parameters that differ between the settings of this experiment. */
export interface Key {
  readonly nodes: number
  /** Number of the nodes that are behind the link. */
  readonly remote: number
  readonly choice: keyof typeof Published.spatial
}

export const settingOf = ({ choice, nodes, remote }: Key): Spread.Setting => ({
  ...Spread.defaults,
  nodes,
  remote,
  selection: choice === "uniform" ? "uniform" : "spatial",
  strategy: { name: "none" },
  antiEntropy: { mode: "pushPull", settling: 0 },
  untilAllKnow: true
})

export const command = Command.make(
  "spatial",
  {
    local: int("local", "Nodes in the network in which the update begins", { min: 1, max: 2000, default: 400 }),
    remote: int("remote", "Nodes in the network behind the link", { min: 1, max: 2000, default: 40 }),
    runs: Flags.runs(100),
    seed,
    threads,
    plot,
    json
  },
  Effect.fnUntraced(function*({ json, local, plot, remote, runs, seed, threads }) {
    const keys = (["uniform", "by distance"] as const).map((choice): Key => ({ nodes: local + remote, remote, choice }))
    const cells = yield* run(keys, settingOf, { runs, seed, threads })
    yield* write(plot, Effect.suspend(() => Plots.spatial(cells)))
    const text = table({
      title: `One update spreads over two networks that share one link, with ${local} and ${count(remote, "node")} ` +
        Columns.conditions(runs),
      rows: cells,
      columns: [
        { name: "choice of peers", words: (cell) => cell.choice },
        {
          name: "comparisons on the link",
          unit: "per round",
          figure: (cell) => showEstimate(linkComparisons(cell.runs))
        },
        { name: "in the paper", unit: "per round", figure: (cell) => Published.spatial[cell.choice].linkComparisons },
        Columns.delayLast,
        { name: "in the paper", unit: "rounds", figure: (cell) => Published.spatial[cell.choice].delayLast }
      ],
      howToRead: "Lower is better; the paper (Demers et al.) measured another network, so compare the change between " +
        "the rows."
    })
    yield* print(
      [text],
      printed({ seed }, cells, ({ choice, runs }) => ({
        linkComparisons: linkComparisons(runs),
        published: Published.spatial[choice]
      })),
      json
    )
  })
).pipe(
  Command.withDescription(
    `Simulate two networks that share one link. In each round, each node compares its data with one peer.

  Demers et al. 1987 §3: a uniform choice of peers overloads the link. If nodes
  prefer near peers, the link carries far less, and an update takes a little
  longer. Both rows use push-pull anti-entropy.

    uniform       PeerSelection.uniform
    by distance   PeerSelection.spatial, with each network as a zone
    paper         table 4 of the paper: the transatlantic link of Xerox's network`
  ),
  Command.withShortDescription("Measure how a preference for near peers relieves the link between two networks"),
  Command.withExamples([
    { command: "lab spatial --plot spatial.svg", description: "Networks of about the size of those in the paper" },
    { command: "lab spatial --local 10 --remote 10", description: "Two small zones" }
  ])
)
