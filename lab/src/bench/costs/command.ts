/** The command `costs`, for a list of experiments. */
import { Console, Effect, Option } from "effect"
import { Command, Flag } from "effect/cli"
import { int, json, oneOrAll } from "../../flags/commonFlags.ts"
import type { Experiment } from "./experiment.ts"
import { measure } from "./measure.ts"

export const costsCommand = (experiments: ReadonlyArray<Experiment>, duration: string) =>
  Command.make(
    "costs",
    {
      against: Flag.String("against").pipe(
        Flag.withDescription("The commit to compare with. Each row has its own default"),
        Flag.optional
      ),
      only: oneOrAll(
        "only",
        "Measure only this row. Repeat the flag for more rows",
        experiments.flatMap(({ rows }) => Object.keys(rows))
      ),
      rounds: int("rounds", "How often each row is measured. With 0, each row has its own number", 0, 100, 0),
      keys: int(
        "keys",
        "Keys of a map. The rate of writes is measured with at most 200,000",
        100,
        1_000_000,
        1_000_000
      ),
      json
    },
    Effect.fn(function*({ against, json, keys, only, rounds }) {
      const options = { only, keys, against: Option.getOrUndefined(against), rounds: rounds || undefined }
      const figures = yield* measure(experiments, options)
      if (json) yield* Console.log(JSON.stringify(figures))
    })
  ).pipe(
    Command.withDescription(`Compares the costs of the built packages with a reference, usually another commit.

  Each round measures the reference and the working tree once, in new processes. A row
  holds if the geometric mean of the ratios is within its bound. No round is dropped, and
  there is no allowance for noise: with a bound of 1, equal code holds in half of the runs.

  If only some rounds are within the bound, the row says "within noise" and "roundsAgree"
  is false. Repeat such a row with more rounds.`),
    Command.withShortDescription(`CPU time and memory, compared with another commit: ${duration}`)
  )
