/** The CPU time and the memory that the quickstart needs until its node listens. */
import { Effect, FileSystem } from "effect"
import * as Path from "node:path"
import { pathToFileURL } from "node:url"
import { build as bundle } from "rolldown"
import { root } from "../../../../tests/support/processes.ts"
import type { Build } from "../../shared/builds.ts"
import * as Experiment from "./experiment.ts"

interface Startup {
  /** User and system CPU time, in milliseconds. */
  readonly cpu: number
  /** Resident memory, in MB. */
  readonly memory: number
}

/** Runs before the program. When the program prints its address, this module prints the costs and ends the process. */
const observer = `
const write = process.stdout.write.bind(process.stdout)
process.stdout.write = (text, ...rest) => {
  if (!String(text).includes("listens at")) return write(text, ...rest)
  const { system, user } = process.cpuUsage()
  write(JSON.stringify({ cpu: (system + user) / 1000, memory: process.memoryUsage().rss / 1e6 }))
  process.exit(0)
}
`

/** `modules`: the quickstart as installed. `bundle`: as one file. `imports`: only its imports of Effect. */
export type Form = "modules" | "bundle" | "imports"

const write = Effect.fnUntraced(function*(build: Build, form: Form) {
  const fs = yield* FileSystem.FileSystem
  const input = yield* build.program(Path.join(root, "examples/quickstart/main.ts"))
  if (form === "modules") return input
  const file = Path.join(build.folder, `${form}.mjs`)
  if (form === "bundle") {
    const output = { file, codeSplitting: false }
    yield* Effect.promise(() => bundle({ input, platform: "node", logLevel: "silent", output }))
  } else {
    const imports = (yield* fs.readFileString(input)).match(/^import .* from "@?effect["/].*$/gm)!
    yield* fs.writeFileString(file, [...imports, `console.log("listens at")`].join("\n"))
  }
  return file
})

/** Starts the quickstart once, as JavaScript, in a new cluster. */
export const start = Effect.fnUntraced(function*(build: Build, form: Form) {
  const fs = yield* FileSystem.FileSystem
  const folder = yield* fs.makeTempDirectoryScoped({ prefix: "startup-" })
  const preload = Path.join(folder, "observer.mjs")
  yield* fs.writeFileString(preload, observer)
  const args = ["--import", pathToFileURL(preload).href, yield* write(build, form)]
  return yield* Experiment.resultOf<Startup>(args, { GOSSIP_LOCAL_DIRECTORY: folder })
}, Effect.scoped)

const peer = "its imports of Effect"

export const startup = Experiment.make({
  rows: {
    startCpu: { title: "start of the quickstart, CPU", unit: "ms", peer: { title: peer, atMost: 1.5 } },
    startMemory: { title: "start of the quickstart, memory", unit: "MB", peer: { title: peer, atMost: 1.2 } }
  },
  rounds: 10,
  measure: Effect.fnUntraced(function*({ build, withPeer }) {
    const { now, reference } = yield* withPeer(start(build, "modules"), start(build, "imports"))
    return {
      startCpu: { reference: reference?.cpu, now: now.cpu },
      startMemory: { reference: reference?.memory, now: now.memory }
    }
  })
})
