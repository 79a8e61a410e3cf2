/** The CPU time and the memory that the quickstart needs until its node listens. */
import { Effect, FileSystem } from "effect"
import * as Path from "node:path"
import { pathToFileURL } from "node:url"
import { root } from "../../../../tests/support/processes.ts"
import type { Build } from "../../shared/builds.ts"
import * as Experiment from "./experiment.ts"

interface Startup {
  /** User and system CPU time, in milliseconds. */
  readonly startCpu: number
  /** Resident memory, in MB. */
  readonly startMemory: number
}

/** Runs before the program. When the program prints its address, this module prints the costs and ends the process. */
const observer = (usageModule: string) => `
import { readUsage } from "${pathToFileURL(usageModule).href}"
const write = process.stdout.write.bind(process.stdout)
process.stdout.write = (text, ...rest) => {
  if (!String(text).includes("listens at")) return write(text, ...rest)
  const { cpu, memory } = readUsage()
  write(JSON.stringify({ startCpu: cpu, startMemory: memory }))
  process.exit(0)
}
`

/** `modules`: the quickstart as installed. `imports`: only its imports of Effect. */
type Form = "modules" | "imports"

const write = Effect.fnUntraced(function*(build: Build, form: Form) {
  const fs = yield* FileSystem.FileSystem
  const input = yield* build.program(Path.join(root, "examples/quickstart/main.ts"))
  if (form === "modules") return input
  const file = Path.join(build.folder, `${form}.mjs`)
  const imports = (yield* fs.readFileString(input)).match(/^import .* from "@?effect["/].*$/gm)!
  yield* fs.writeFileString(file, [...imports, `console.log("listens at")`].join("\n"))
  return file
})

/** Starts the quickstart once, as JavaScript, in a new cluster. */
const start = Effect.fnUntraced(function*(build: Build, form: Form) {
  const fs = yield* FileSystem.FileSystem
  const folder = yield* fs.makeTempDirectoryScoped({ prefix: "startup-" })
  const preload = Path.join(folder, "observer.mjs")
  const usageModule = yield* build.program(Path.join(import.meta.dirname, "../../shared/usage.ts"))
  yield* fs.writeFileString(preload, observer(usageModule))
  const args = ["--import", pathToFileURL(preload).href, yield* write(build, form)]
  return yield* Experiment.resultOf<Startup>(args, { GOSSIP_LOCAL_DIRECTORY: folder })
}, Effect.scoped)

export const startup = Experiment.make({
  rows: {
    startCpu: { title: "start of the quickstart, CPU", unit: "ms", target: { atMost: 1.5 } },
    startMemory: { title: "start of the quickstart, memory", unit: "MB", target: { atMost: 1.2 } }
  },
  rounds: 10,
  measure: ({ build }) => start(build, "modules"),
  peer: { title: "its imports of Effect", measure: ({ build }) => start(build, "imports") }
})
