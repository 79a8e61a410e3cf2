/** `pnpm lab compare`: compares all strategies. */
import * as Broadcast from "@effect-gossip/core/Broadcast"
import { Effect } from "effect"
import { Command, Flag } from "effect/cli"
import { json, plot, print, seed, several, someOf, threads, write } from "../shared/flags.ts"
import { count, table } from "../shared/table.ts"
import * as Columns from "./columns.ts"
import { get, type Name, names, published, roundMillis } from "./contenders.ts"
import * as Flags from "./flags.ts"
import * as Plots from "./plots.ts"
import { printed, run } from "./runs.ts"
import * as Spread from "./spread.ts"
import type { AntiEntropySetting } from "./strategies.ts"

/** The parameters that differ between the settings of this experiment. */
export interface Key {
  readonly nodes: number
  readonly strategy: Name
  readonly loss: number
}

const defaultAntiEntropy: AntiEntropySetting = {
  mode: "pushPull",
  interval: Broadcast.defaults.antiEntropy.interval / roundMillis,
  settling: Broadcast.defaults.antiEntropy.settling / roundMillis
}

export const command = Command.make(
  "compare",
  {
    strategies: several("strategies", "The strategies to compare", someOf(names), published),
    nodes: Flags.sizes([1000]),
    loss: Flags.losses([0]),
    antiEntropy: Flag.Boolean("antiEntropy").pipe(
      Flag.withDescription(
        "Repair losses by anti-entropy, as real nodes do. Without this flag, the strategy works alone"
      ),
      Flag.withDefault(false)
    ),
    eager: Flag.Boolean("eager").pipe(
      Flag.withDescription(
        "Whether rumor mongering makes its contacts without waiting for a round, and also tells two neighbors in a ring"
      ),
      Flag.withDefault(true)
    ),
    timing: Flags.timing("asynchronous"),
    selection: Flags.selection,
    runs: Flags.runs(20),
    seed,
    threads,
    plot,
    json
  },
  Effect.fnUntraced(function*(
    { antiEntropy, eager, json, loss: losses, nodes: sizes, plot, runs, seed, selection, strategies, threads, timing }
  ) {
    const cells = yield* run(
      strategies.flatMap((strategy) =>
        sizes.flatMap((nodes) => losses.map((loss): Key => ({ nodes, strategy, loss })))
      ),
      ({ loss, nodes, strategy }) => ({
        ...Spread.defaults,
        nodes,
        loss,
        selection,
        timing,
        roundMillis,
        strategy: get(strategy).setting(eager),
        antiEntropy: antiEntropy ? defaultAntiEntropy : undefined
      }),
      { runs, seed, threads }
    )
    yield* write(plot, Effect.suspend(() => Plots.compare(cells)))
    const text = table({
      title: `One rumor of 100 bytes${sizes.length > 1 ? "" : ` among ${count(sizes[0]!, "node")}`}, ` +
        `${antiEntropy ? "with" : "without"} anti-entropy ${
          Columns.conditions(runs, losses.length > 1 ? 0 : losses[0])
        }`,
      rows: cells,
      columns: [
        { name: "strategy", words: ({ strategy }) => get(strategy).row ?? strategy },
        ...sizes.length > 1 ? [Columns.nodes] : [],
        ...losses.length > 1 ? [Columns.loss] : [],
        Columns.traffic,
        Columns.control,
        {
          name: "sent per node",
          unit: "bytes",
          figure: ({ figures }) => Math.round(figures.payloadBytes + figures.controlBytes)
        },
        { name: "busiest node", unit: "messages", figure: ({ figures }) => Math.round(figures.busiest) },
        { name: "last arrival", unit: "ms", figure: ({ figures }) => Math.round(figures.delayLast * roundMillis) },
        Columns.residue
      ],
      howToRead: "Lower is better in each result: an ideal strategy sends one copy per node, has no busy node, and " +
        "misses no node."
    })
    yield* print(
      [text],
      printed({ seed, antiEntropy, eager, timing, selection }, cells),
      json
    )
  })
).pipe(
  Command.withDescription(
    `Compare the strategies with their defaults: their costs, their speed, and the nodes that they miss.

  A round takes ${roundMillis} ms. The table has the last arrival in milliseconds, and --json has it in rounds.

${names.map((name) => `    ${name.padEnd(25)}${get(name).about}`).join("\n")}
${Flags.legend}`
  ),
  Command.withShortDescription("Compare the costs and the speed of all strategies"),
  Command.withExamples([
    { command: "lab compare", description: "The strategies among 1000 nodes" },
    {
      command: "lab compare --loss 0,0.01,0.05,0.1,0.2,0.3 --plot compare.svg",
      description: "With growing packet loss"
    },
    {
      command: "lab compare --strategies push-then-pull,median-counter --timing synchronous --nodes 100,1000,10000",
      description: "In synchronous rounds, as in the papers"
    }
  ])
)
