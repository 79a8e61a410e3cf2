/** `pnpm lab rumor`: rumor mongering, compared with the tables of Demers et al. 1987. */
import { Effect } from "effect"
import { Command, Flag } from "effect/cli"
import { int, json, plot, print, seed, several, threads, wholeNumbers, write } from "../shared/flags.ts"
import { count, table } from "../shared/table.ts"
import * as Columns from "./columns.ts"
import * as Flags from "./flags.ts"
import * as Plots from "./plots.ts"
import { publishedOf } from "./published.ts"
import { type Cell, printed, run } from "./runs.ts"
import * as Spread from "./spread.ts"
import type * as Theory from "./theory.ts"

/** The parameters that differ between the settings of this experiment. */
export interface Key {
  readonly nodes: number
  readonly mode: Theory.Mode
  readonly interest: "feedback" | "blind"
  readonly stop: "counter" | "coin"
  readonly k: number
  /** 0 means no limit. */
  readonly connectionLimit: number
  readonly hunting: number
  readonly eager: boolean
  readonly selection: Spread.Selection
  readonly loss: number
  readonly timing: Spread.Timing
}

const timings = (text: "synchronous" | "asynchronous" | "both"): ReadonlyArray<Spread.Timing> =>
  text === "both" ? ["synchronous", "asynchronous"] : [text]

const published = (key: Key): object => {
  const row = publishedOf(key)
  if (row === undefined) return {}
  const { delayAverage, delayLast, residue, table, traffic } = row
  return { published: { source: `Demers et al. 1987, table ${table}`, residue, traffic, delayAverage, delayLast } }
}

const text = (cells: ReadonlyArray<Cell<Key>>) => {
  const { interest, loss, mode, nodes, runs, stop } = cells[0]!
  const contact = interest === "feedback" ? "needless contact" : "contact"
  const rule = stop === "counter" ? `after k ${contact}s` : `with probability 1/k after each ${contact}`
  return table({
    title: `Rumor mongering by ${mode} among ${count(nodes, "node")}: a node stops ${rule} ` +
      Columns.conditions(runs.length, loss),
    rows: cells.flatMap((cell) => {
      const figures = publishedOf(cell)
      const paper = figures === undefined ? [] : [{ k: cell.k, source: "Demers et al.", figures }]
      return [{ ...cell, source: cell.timing }, ...paper]
    }),
    columns: [
      { name: "k", unit: "contacts", figure: (row) => row.k },
      { name: "simulation or paper", words: (row) => row.source },
      Columns.residue,
      Columns.traffic,
      Columns.delayAverage,
      Columns.delayLast,
      Columns.control,
      Columns.incomplete
    ],
    howToRead: "With a higher k, nodes spread the rumor for longer, so they send more copies and miss fewer nodes."
  })
}

export const command = Command.make(
  "rumor",
  {
    nodes: Flags.nodes(1000),
    mode: Flag.Literals("mode", ["push", "pull", "pushPull"]).pipe(
      Flag.withDescription(
        "push: a node with the rumor tells a peer in each round. pull: each node asks a peer in each round. pushPull: " +
          "both in one contact"
      ),
      Flag.withDefault("push")
    ),
    interest: Flag.Literals("interest", ["feedback", "blind"]).pipe(
      Flag.withDescription(
        "Which contacts make a node lose interest: those with peers that had the rumor (feedback), or all (blind)"
      ),
      Flag.withDefault("feedback")
    ),
    stop: Flag.Literals("stop", ["counter", "coin"]).pipe(
      Flag.withDescription(
        "Stop after k such contacts (counter), or after each with probability 1/k (coin)"
      ),
      Flag.withDefault("counter")
    ),
    k: several("k", "The number of such contacts", wholeNumbers({ min: 1, max: 100 }), [4]),
    connectionLimit: int("connectionLimit", "Contacts that a node accepts in a round, where 0 means no limit", {
      min: 0,
      max: 1000,
      default: 0
    }),
    hunting: int("hunting", "Other peers that are tried when a contact was refused", { min: 0, max: 100, default: 0 }),
    eager: Flag.Boolean("eager").pipe(
      Flag.withDescription(
        "Push without waiting for a round, with feedback also to two neighbors in a ring, as nodes do by default"
      ),
      Flag.withDefault(false)
    ),
    timing: Flag.Literals("timing", ["synchronous", "asynchronous", "both"]).pipe(
      Flag.withDescription(Flags.aboutTimings),
      Flag.withDefault("synchronous")
    ),
    selection: Flags.selection,
    loss: Flags.loss,
    runs: Flags.runs(100),
    seed,
    threads,
    plot,
    json
  },
  Effect.fnUntraced(function*({ json, k: ks, plot, runs, seed, threads, timing, ...setting }) {
    const keys = timings(timing).flatMap((timing) => ks.map((k): Key => ({ ...setting, k, timing })))
    const cells = yield* run(keys, ({ connectionLimit, k, nodes, stop, ...key }) => ({
      ...Spread.defaults,
      nodes,
      loss: key.loss,
      selection: key.selection,
      timing: key.timing,
      strategy: {
        name: "rumor-mongering",
        options: {
          mode: key.mode,
          interest: key.interest,
          stop,
          k,
          connectionLimit: connectionLimit === 0 ? Infinity : connectionLimit,
          hunting: key.hunting,
          eager: key.eager
        }
      }
    }), { runs, seed, threads })
    yield* write(plot, Effect.suspend(() => Plots.rumor(cells)))
    yield* print([text(cells)], printed({ seed }, cells, published), json)
  })
).pipe(
  Command.withDescription(`Simulate rumor mongering: a node spreads a rumor until it loses interest.

  Demers et al. 1987 §1.4. A node with the rumor tells one peer in each round. It
  stops after k contacts with peers that already had the rumor. The traffic ends
  by itself, but some nodes never get the rumor. With 1000 nodes and a setting of
  the paper, the table also has the published figures.
${Flags.legend}`),
  Command.withShortDescription("Compare rumor mongering with the tables of Demers et al. 1987"),
  Command.withExamples([
    { command: "lab rumor --k 1,2,3,4,5", description: "The paper's table 1" },
    { command: "lab rumor --interest blind --stop coin --k 1,2,3,4,5", description: "Table 2" },
    { command: "lab rumor --mode pull --k 1,2,3 --runs 1000", description: "Table 3" },
    {
      command: "lab rumor --k 2 --timing both --loss 0.1 --plot rumor.svg",
      description: "With latency and packet loss"
    },
    { command: "lab rumor --nodes 10000 --k 4 --runs 1 --json", description: "For a script" }
  ])
)
