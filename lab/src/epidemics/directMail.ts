/** `pnpm lab direct-mail`: how many nodes direct mail misses if messages are lost, with and without anti-entropy. */
import { Effect } from "effect"
import { Command } from "effect/cli"
import { json, plot, print, seed, threads, write } from "../shared/flags.ts"
import { count, table } from "../shared/table.ts"
import * as Columns from "./columns.ts"
import * as Flags from "./flags.ts"
import * as Plots from "./plots.ts"
import { type Cell, printed, run } from "./runs.ts"
import * as Spread from "./spread.ts"

/** The parameters that differ between the settings of this experiment. */
export interface Key {
  readonly nodes: number
  readonly loss: number
  readonly antiEntropy: boolean
}

export const command = Command.make(
  "direct-mail",
  {
    nodes: Flags.nodes(1000),
    loss: Flags.losses([0.05]),
    timing: Flags.timing("synchronous"),
    runs: Flags.runs(100),
    seed,
    threads,
    plot,
    json
  },
  Effect.fnUntraced(function*({ json, loss: losses, nodes, plot, runs, seed, threads, timing }) {
    const cells = yield* run(
      [false, true].flatMap((antiEntropy) => losses.map((loss): Key => ({ nodes, loss, antiEntropy }))),
      ({ antiEntropy, loss, nodes }) => ({
        ...Spread.defaults,
        nodes,
        loss,
        timing,
        strategy: { name: "direct-mail", options: {} },
        antiEntropy: antiEntropy ? { mode: "pushPull", settling: 1 } : undefined
      }),
      { runs, seed, threads }
    )
    yield* write(plot, Effect.suspend(() => Plots.directMail(cells)))
    const alone = cells.filter(({ antiEntropy }) => !antiEntropy)
    const backed = ({ loss }: Cell<Key>) => cells.find((cell) => cell.antiEntropy && cell.loss === loss)!
    const text = table({
      title: `Direct mail: the origin sends a rumor once to each of the other nodes ` +
        `(${count(nodes, "node")}, ${count(runs, "run")})`,
      rows: alone.flatMap((cell) => [cell, backed(cell)]),
      columns: [
        Columns.loss,
        { name: "repair", words: (cell) => cell.antiEntropy ? "anti-entropy" : "none" },
        Columns.residue,
        Columns.traffic,
        Columns.control,
        Columns.delayLast
      ],
      howToRead: "Without repair, the share of missed nodes is about the packet loss; anti-entropy reaches these " +
        "nodes too, with more messages and rounds."
    })
    yield* print(
      [text],
      printed({ seed, timing }, alone.map(({ antiEntropy: _, ...cell }) => cell), (cell) => ({
        theory: { residue: cell.loss * (nodes - 1) / nodes },
        withAntiEntropy: backed({ ...cell, antiEntropy: false }).figures
      })),
      json
    )
  })
).pipe(
  Command.withDescription(`Simulate direct mail: the origin sends the rumor once to each of the other nodes.

  Demers et al. 1987 §1.2. A lost datagram stays lost, so 5% packet loss misses
  5% of the nodes. Anti-entropy repairs this: in each round, each node compares
  its data with a random peer.
${Flags.legend}`),
  Command.withShortDescription("Count the nodes that direct mail misses, with and without repair"),
  Command.withExamples([
    { command: "lab direct-mail --loss 0,0.01,0.05,0.1,0.2,0.5", description: "With growing packet loss" },
    { command: "lab direct-mail --loss 0.1 --json", description: "For a script" }
  ])
)
