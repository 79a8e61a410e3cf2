/** `pnpm lab growth`: checks that costs stay flat while a cluster gets older and larger. */
import { Command, Flag } from "effect/cli"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { mark, report } from "../shared/checks.ts"
import { BadArguments, json, oneOrAll, plot, seed, write } from "../shared/flags.ts"
import { rate, table } from "../shared/table.ts"
import * as Counts from "./counts.ts"
import * as Crdts from "./crdts.ts"
import * as Membership from "./membership.ts"
import * as Plots from "./plots.ts"
import type { Result, Row } from "./row.ts"
import * as Size from "./size.ts"
import * as Stability from "./stability.ts"
import * as Writers from "./writers.ts"

const allRows = [...Writers.rows, ...Crdts.rows, ...Stability.rows, ...Membership.rows, ...Counts.rows]
const allCurves = [...Writers.curves, ...Size.curves]
const names = [...allRows, ...allCurves].map(({ name }) => name)

const formatRows = (rows: ReadonlyArray<Result>) =>
  table({
    title: "Costs that must stay low in an old or large cluster",
    rows,
    section: (row) => `${row.work[0]!.toUpperCase()}${row.work.slice(1)}`,
    columns: [
      { name: "", words: (row) => mark(row.holds) },
      { name: "measured", words: (row) => row.measured },
      { name: "target", words: (row) => row.target }
    ],
    howToRead: "Each situation has one measured cost, which meets its target (✓) or misses it (✗)."
  })

const formatCurve = ({ axis, points, title, unit }: Plots.Measured) =>
  table({
    title: `${title}: the traffic of its replicated map`,
    rows: points.toSorted((a, b) => a.series.localeCompare(b.series)),
    columns: [
      { name: "workload", words: (point) => point.series },
      { name: axis, unit, figure: (point) => point.x },
      { name: "sent by one node", unit: "bytes/s", figure: (point) => rate(point.bytesPerSecond) }
    ],
    howToRead: `Compare the rows of one workload: the less its traffic grows with the ${axis}, the better.`
  })

const command = Command.make(
  "growth",
  {
    only: oneOrAll("only", "The rows and curves to measure", names),
    quick: Flag.Boolean("quick").pipe(
      Flag.withDescription("Use small sizes. The targets apply to the full sizes"),
      Flag.withDefault(false)
    ),
    seed,
    plot,
    json
  },
  Effect.fnUntraced(function*({ json, only, plot, ...options }) {
    const isChosen = ({ group, name }: Pick<Row, "group" | "name">) =>
      only.includes(name) || (group !== undefined && only.includes(group))
    if (Option.isSome(plot) && !allCurves.some(isChosen)) {
      const choices = allCurves.map(({ name }) => name).join(", ")
      return yield* new BadArguments({ problem: `--plot needs a curve. Add one of these to --only: ${choices}` })
    }
    const rows = yield* Effect.forEach(
      allRows.filter(isChosen),
      ({ measure, name }) => Effect.map(measure(options), (result) => ({ name, ...result }))
    )
    const curves = yield* Effect.forEach(
      allCurves.filter(isChosen),
      (curve) => Effect.map(curve.measure(options), (points) => ({ ...curve, points }))
    )
    yield* write(plot, Plots.growth(curves))
    const tables = [...rows.length > 0 ? [formatRows(rows)] : [], ...curves.map(formatCurve)]
    const figures = {
      ...options,
      rows: Object.fromEntries(rows.map(({ figures, name, ...row }) => [name, { ...row, ...figures }])),
      curves: Object.fromEntries(curves.map(({ name, points }) => [name, points]))
    }
    yield* report({ tables, figures, holds: rows.every(({ holds }) => holds) }, json)
  })
).pipe(
  Command.withDescription(`Check that costs stay flat while a cluster gets older and larger.

  A row compares one cost with its target. A curve shows the traffic of one node
  against the age or the size of the cluster, and --plot draws the curves.
  If a row misses its target, the exit status is 1, and "holds" in the JSON is false.`),
  Command.withShortDescription("Check that costs stay flat while a cluster gets older and larger"),
  Command.withExamples([
    { command: "lab growth --quick", description: "Everything, at small sizes" },
    { command: "lab growth --only leave,suspect --json", description: "Two rows, for a script" },
    { command: "lab growth --only age,size --plot growth.svg", description: "The plots" }
  ])
)

/** The commands that measure growth. */
export const commands = [command] as const
