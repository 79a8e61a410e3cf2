/** `pnpm bench costs`: compares the CPU time of the working tree with that of another commit, in the same run. */
import { Console, Effect, FileSystem } from "effect"
import * as Path from "node:path"
import { run } from "../../../../scripts/release/run.ts"
import { figures, type Name } from "./workloads.ts"

const workloads = Path.join(import.meta.dirname, "workloads.ts")

/** Measures a workload in a new process with these environment variables. */
export const measureAlone = (name: Name, env: Record<string, string> = {}, program = workloads) =>
  Effect.map(run(process.execPath, [program, name], { env }), (output) => Number(output.trim().split("\n").at(-1)))

/** Installs a commit in a temporary folder. Returns the path of a copy of the workloads that uses its packages. */
const checkOut = Effect.fnUntraced(function*(commit: string) {
  const fs = yield* FileSystem.FileSystem
  const cwd = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-costs-" })
  yield* run("git", ["archive", "--output", Path.join(cwd, "tree.tar"), commit])
  yield* run("tar", ["-xf", "tree.tar"], { cwd })
  const { packageManager } = JSON.parse(yield* fs.readFileString(Path.join(cwd, "package.json")))
  yield* run("npx", ["--yes", packageManager, "install", "--frozen-lockfile", "--ignore-scripts"], { cwd })
  const copy = Path.join(cwd, "workloads.ts")
  yield* fs.copyFile(workloads, copy)
  return copy
})

/** The CPU times of the other commit and of the working tree, measured directly after each other. */
interface Round {
  readonly before: number
  readonly now: number
}

const geometricMean = (values: ReadonlyArray<number>): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length)

/** Summarizes the rounds of a workload. The help of the command explains `holds` and `roundsAgree`. */
export const compare = (rounds: ReadonlyArray<Round>) => {
  const ratios = rounds.map(({ before, now }) => now / before)
  const ratio = geometricMean(ratios)
  return {
    before: geometricMean(rounds.map(({ before }) => before)),
    now: geometricMean(rounds.map(({ now }) => now)),
    ratio,
    ratios,
    roundsAgree: Math.max(...ratios) <= 1 || Math.min(...ratios) > 1,
    holds: ratio <= 1
  }
}

type Comparison = ReturnType<typeof compare>

const line = (name: Name, { before, holds, now, ratio, ratios, roundsAgree }: Comparison): string => {
  const { title, unit } = figures[name]
  const times = `${[before, now].map((time) => Number(time.toPrecision(3))).join(" → ")} ${unit}`
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`
  const noise = roundsAgree ? "" : ", within noise"
  return `${holds ? "✓" : "✗"} ${title.padEnd(38)}${times.padEnd(20)} × ${ratio.toFixed(3)} (${range}${noise})`
}

/** Measures the workloads in both trees, and prints one line for each workload. */
export const measure = Effect.fnUntraced(function*(against: string, names: ReadonlyArray<Name>, rounds: number) {
  yield* Console.log(`CPU time at ${against} → in the working tree, in ${rounds} rounds`)
  const other = yield* checkOut(against)
  const rows: Record<string, Comparison> = {}
  for (const name of names) {
    const before = measureAlone(name, {}, other)
    const now = measureAlone(name)
    const results: Array<Round> = []
    for (let round = 0; round < rounds; round++) {
      // the order alternates, so that a machine that slows down favours neither tree
      results.push(yield* Effect.all(round % 2 === 0 ? { before, now } : { now, before }))
    }
    rows[name] = compare(results)
    yield* Console.log(line(name, rows[name]))
  }
  return { against, rounds, ...rows, holds: Object.values(rows).every(({ holds }) => holds) }
}, Effect.scoped)
