/** The command `costs`, for a list of experiments. */
import { Effect, Option } from "effect"
import { Command, Flag } from "effect/cli"
import { report } from "../../shared/checks.ts"
import { int, json, oneOrAll } from "../../shared/flags.ts"
import { settle } from "../settle.ts"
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
        "Measure only these rows",
        experiments.flatMap(({ rows }) => Object.keys(rows))
      ),
      rounds: int("rounds", "How often each row is measured. With 0, each row has its own number", {
        min: 0,
        max: 100,
        default: 0
      }),
      keys: int("keys", "Keys of a map. The rate of writes is measured with at most 200,000", {
        min: 100,
        max: 1_000_000,
        default: 1_000_000
      }),
      settle,
      json
    },
    Effect.fn(function*({ against, json, keys, only, rounds, settle }) {
      const options = { only, keys, settle, against: Option.getOrUndefined(against), rounds: rounds || undefined }
      yield* report(yield* measure(experiments, options), json)
    })
  ).pipe(
    Command.withDescription(`Measure the costs of the built packages.

  Without --against, a row prints its own figure. Some rows have a bound, either for that
  figure or against a peer, such as the start of a program that only imports Effect. In a
  row without a bound, "holds" is null. With --against, each row is compared with that
  commit instead, and holds if it is at most 10% worse.

  Each round measures both sides once, in new processes. A row holds if the geometric mean
  of the ratios is within its bound. No round is dropped.

  If only some rounds are within the bound, the row says "within noise" and "roundsAgree"
  is false. Repeat such a row with more rounds.`),
    Command.withShortDescription(`Measure CPU time, memory and rates: ${duration}, and longer with --against`)
  )
