/** `pnpm lab hops`: six degrees of separation. Counts the hops of one update for several fan-outs. */
import { Effect } from "effect"
import { Command } from "effect/cli"
import { json, print, seed, several, threads, wholeNumbers } from "../shared/flags.ts"
import { table } from "../shared/table.ts"
import * as Columns from "./columns.ts"
import * as Flags from "./flags.ts"
import { printed, run } from "./runs.ts"
import * as Spread from "./spread.ts"

interface Key {
  readonly fanOut: number
  readonly nodes: number
}

const theory = ({ fanOut, nodes }: Key): number => Math.log(nodes) / Math.log(fanOut)

export const command = Command.make(
  "hops",
  {
    fanOut: several("fanOut", "Peers that each node tells", wholeNumbers({ min: 2, max: 1000 }), [2, 5, 64]),
    nodes: Flags.sizes([100, 1000, 10_000]),
    seed,
    threads,
    json
  },
  Effect.fnUntraced(function*({ fanOut: fanOuts, json, nodes: sizes, seed, threads }) {
    const cells = yield* run(
      fanOuts.flatMap((fanOut) => sizes.map((nodes): Key => ({ fanOut, nodes }))),
      ({ fanOut, nodes }) => ({
        ...Spread.defaults,
        nodes,
        strategy: { name: "direct-mail-with-repair", options: { fanOut } }
      }),
      // without losses, each run takes the same paths
      { runs: 1, seed, threads }
    )
    const text = table({
      title: "The hops that one update needs to reach all nodes, if each node tells a few others",
      rows: cells,
      columns: [
        { name: "fan-out", unit: "peers", figure: (cell) => cell.fanOut },
        { ...Columns.nodes, name: "size n" },
        { name: "longest path", unit: "hops", figure: (cell) => cell.figures.hopsMax },
        { name: "log n / log fan-out", unit: "hops", figure: (cell) => theory(cell).toFixed(1) },
        { name: "busiest node", unit: "messages", figure: (cell) => cell.figures.busiest }
      ],
      howToRead: "The longest path follows log n / log fan-out, so a higher fan-out saves hops, but loads the " +
        "busiest node."
    })
    yield* print([text], printed({ seed }, cells, (cell) => ({ theory: theory(cell) })), json)
  })
).pipe(
  Command.withDescription(`Count the hops of an update: if each node tells f others, h hops reach about f^h nodes.

  So n nodes need about log n / log f hops. The nodes run the default strategy,
  DirectMailWithRepair, with f as its option fanOut. No datagram is lost.`),
  Command.withShortDescription("Count the hops of an update, for several fan-outs"),
  Command.withExamples([
    { command: "lab hops", description: "Three fan-outs in clusters of three sizes" },
    { command: "lab hops --nodes 1000 --fanOut 999,5", description: "A central sender, and nodes that share the work" }
  ])
)
