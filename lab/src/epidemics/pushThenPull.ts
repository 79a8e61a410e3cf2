/** `pnpm lab push-then-pull`: payloads and rounds of push-then-pull. */
import { Effect } from "effect"
import { Command, Flag } from "effect/cli"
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
  /** The option `pull` of push-then-pull, or the median-counter algorithm for comparison. */
  readonly variant: "announced" | "always" | "median-counter"
}

export const command = Command.make(
  "push-then-pull",
  {
    nodes: Flags.sizes([1000]),
    pull: several(
      "pull",
      "announced: a node requests the rumor from a peer that has announced it. always: each node asks a random peer " +
        "in each round, as in the paper",
      someOf(["announced", "always"]),
      ["announced"]
    ),
    medianCounter: Flag.Boolean("medianCounter").pipe(
      Flag.withDescription("Show the median-counter algorithm (Karp et al. 2000) as well"),
      Flag.withDefault(false)
    ),
    timing: Flags.timing("synchronous"),
    selection: Flags.selection,
    loss: Flags.loss,
    runs: Flags.runs(100),
    seed,
    threads,
    plot,
    json
  },
  Effect.fnUntraced(function*(
    { json, loss, medianCounter, nodes: sizes, plot, pull, runs, seed, selection, threads, timing }
  ) {
    const variants: ReadonlyArray<Key["variant"]> = medianCounter ? [...pull, "median-counter"] : pull
    const cells = yield* run(
      variants.flatMap((variant) => sizes.map((nodes): Key => ({ nodes, variant }))),
      ({ nodes, variant }): Spread.Setting => ({
        ...Spread.defaults,
        nodes,
        loss,
        selection,
        timing,
        strategy: variant === "median-counter"
          ? { name: variant, options: {} }
          : { name: "push-then-pull", options: { pull: variant } }
      }),
      { runs, seed, threads }
    )
    yield* write(plot, Effect.suspend(() => Plots.pushThenPull(cells)))
    const text = table({
      title: "Push-then-pull: nodes push a rumor while it is new, and the others then request it " +
        Columns.conditions(runs, loss),
      rows: cells,
      columns: [
        { name: "variant", words: (cell) => cell.variant },
        Columns.nodes,
        Columns.traffic,
        Columns.redundant,
        Columns.control,
        Columns.delayLast,
        { name: "last arrival in theory", unit: "rounds", figure: (cell) => Theory.ofVariant(cell).rounds.toFixed(1) },
        Columns.incomplete
      ],
      howToRead:
        "One copy per node is the minimum, and push-then-pull stays close to it at the price of other, small " +
        "messages; the theory omits a constant number of rounds."
    })
    yield* print(
      [text],
      printed({ seed, timing, selection, loss }, cells, (cell) => ({ theory: Theory.ofVariant(cell) })),
      json
    )
  })
).pipe(
  Command.withDescription(`Simulate push-then-pull: each node gets about one copy of the rumor.

  Mercier, Hayez, Matos 2017. Nodes push the rumor while few have it, so few get
  it twice. Then they only announce its id, and the others request it.
${Flags.legend}`),
  Command.withShortDescription("Count the copies and the rounds of push-then-pull"),
  Command.withExamples([
    {
      command:
        "lab push-then-pull --nodes 100,1000,10000 --pull announced,always --medianCounter --plot push-then-pull.svg",
      description: "At three sizes, with a plot"
    },
    {
      command: "lab push-then-pull --pull always --runs 1000 --json",
      description: "The variant of the paper, for a script"
    },
    { command: "lab push-then-pull --timing asynchronous --loss 0.05", description: "On a network that loses messages" }
  ])
)
