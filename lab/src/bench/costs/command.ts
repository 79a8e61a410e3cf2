/** The command `costs`, for a list of experiments. */
import { Console, Effect, Option } from "effect"
import { Command, Flag } from "effect/cli"
import { int, json, oneOrAll } from "../../shared/commonFlags.ts"
import type { Experiment } from "./experiment.ts"
import { measure } from "./measure.ts"

export const costsCommand = (experiments: ReadonlyArray<Experiment>, duration: string) =>
  Command.make(
    "costs",
    {
      against: Flag.String("against").pipe(
        Flag.withDescription("Compare each row with this commit. A row holds if it is at most 10% worse"),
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
    Command.withDescription(`Measures the costs of the built packages.

  Without --against, a row prints its own figure. Some rows also have a bound against a
  peer, such as the start of a program that only imports Effect. With --against, each row
  is compared with that commit instead, and holds if it is at most 10% worse.

  Each round measures both sides once, in new processes. A row holds if the geometric mean
  of the ratios is within its bound. No round is dropped.

  If only some rounds are within the bound, the row says "within noise" and "roundsAgree"
  is false. Repeat such a row with more rounds.`),
    Command.withShortDescription(`CPU time and memory: ${duration}, and longer with --against`)
  )
