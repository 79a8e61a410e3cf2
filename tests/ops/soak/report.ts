/** Prints the result of `pnpm test:soak`, and writes its figures, its chart and its logs to `build/soak`. */
import { Console, Effect, FileSystem } from "effect"
import * as Path from "node:path"
import { colors, render } from "../../../lab/src/shared/plot.ts"
import { root, run } from "../../support/processes.ts"
import { countWarnings, type Log, type Split } from "./logs.ts"
import type { Sample } from "./usage.ts"

export interface Result {
  readonly minutes: number
  readonly startedAt: number
  readonly samples: ReadonlyArray<Sample>
  readonly splits: ReadonlyArray<Split>
  readonly problems: ReadonlyArray<string>
  readonly answers: Record<string, number>
  readonly logs: ReadonlyArray<Log>
}

const folder = Path.join(root, "build/soak")

/** Returns the figures for each sample but the first. The CPU time is the mean since the sample before. */
const figuresOf = (samples: ReadonlyArray<Sample>) =>
  samples.slice(1).map((sample, index) => {
    const before = samples[index]!
    const seconds = 60 * (sample.minute - before.minute)
    return {
      minute: Number(sample.minute.toFixed(1)),
      links: sample.links,
      cpu: Math.round((sample.cpuMillis - before.cpuMillis) / seconds),
      heap: Number((sample.heapBytes / 1e6).toFixed(1)),
      resident: Math.round(sample.residentBytes / 1e6),
      files: sample.openFiles,
      disk: Number((sample.diskBytes / 1e6).toFixed(2))
    }
  })

const titles = {
  links: "Links that have not expired",
  cpu: "CPU time, in ms per second",
  heap: "Heap after a garbage collection, in MB",
  resident: "Resident memory, in MB",
  files: "Open files and sockets",
  disk: "Size on disk, in MB"
}

/** Draws each figure over time. A grey band marks each split. */
const draw = ({ minutes, samples, splits, startedAt }: Result) => {
  const toMinute = (time: number) => (time - startedAt) / 60_000
  const bands = splits.map(({ from, until }) => ({ minute: toMinute(from), until: toMinute(until) }))
  const panels = Object.entries(titles).map(([field, title]) => ({
    title,
    width: 340,
    height: 130,
    encoding: {
      x: { field: "minute", type: "quantitative", title: "minutes", scale: { domain: [0, minutes + 1], nice: false } }
    },
    layer: [
      { data: { values: bands }, mark: { type: "rect", color: "#ddd" }, encoding: { x2: { field: "until" } } },
      {
        data: { values: figuresOf(samples) },
        mark: { type: "line", color: colors[0], clip: true },
        encoding: { y: { field, type: "quantitative", title: null, axis: { tickCount: 4 } } }
      }
    ]
  }))
  return render({ columns: 2, concat: panels, padding: 12 })
}

export const write = Effect.fnUntraced(function*(result: Result) {
  const fs = yield* FileSystem.FileSystem
  const { answers, logs, minutes, problems, samples } = result
  yield* fs.remove(folder, { recursive: true, force: true })
  yield* fs.makeDirectory(folder, { recursive: true })
  for (const { name, text } of logs) yield* fs.writeFileString(Path.join(folder, `${name}.log`), text)

  const commit = (yield* run("git", ["describe", "--always", "--dirty"])).trim()
  const figures = figuresOf(samples)
  const warnings = countWarnings(logs)
  const holds = problems.length === 0
  const json = JSON.stringify({ commit, minutes, holds, problems, answers, warnings, figures }, undefined, 2)
  yield* fs.writeFileString(Path.join(folder, "result.json"), json)
  yield* fs.writeFileString(Path.join(folder, "soak.svg"), yield* draw(result))

  const samplesPerRow = Math.max(1, Math.round(figures.length / 12))
  yield* Console.log("\nThe process that has stayed. CPU time is in ms per second, and sizes are in MB.")
  yield* Console.table(figures.filter((_, index) => index % samplesPerRow === 0))
  for (const [title, counts] of [["Answers", answers], ["Warnings and errors of all processes", warnings]] as const) {
    yield* Console.log(`\n${title}:`)
    for (const [kind, count] of Object.entries(counts).sort()) {
      yield* Console.log(`${String(count).padStart(8)}  ${kind}`)
    }
  }
  yield* Console.log(
    `\nThe run of ${commit} has ${holds ? "held" : "failed"}. Its chart and its logs are in build/soak.`
  )
})
