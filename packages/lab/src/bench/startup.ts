/**
 * Measures the CPU time and memory that a program needs until its node is listening. The program uses the same package
 * files that are published on npm.
 */
import { spawn } from "node:child_process"
import * as Fs from "node:fs/promises"
import { stripTypeScriptTypes } from "node:module"
import * as Os from "node:os"
import * as Path from "node:path"
import { rolldown } from "rolldown"

export interface Startup {
  /** User and system CPU time, in milliseconds. */
  readonly cpu: number
  /** Resident memory, in MB. */
  readonly memory: number
}

const root = Path.join(import.meta.dirname, "../../../..")

/**
 * A module that is loaded before the quickstart. When the quickstart prints its address, this module prints the costs
 * and ends the process.
 */
const observer = `
const write = process.stdout.write.bind(process.stdout)
process.stdout.write = (text, ...rest) => {
  if (!String(text).includes("listens at")) return write(text, ...rest)
  const { system, user } = process.cpuUsage()
  process.send({ cpu: (system + user) / 1000, memory: process.memoryUsage().rss / 1e6 }, () => process.exit(0))
  return true
}
`

/** Copies a package's published files. */
const install = async (name: string, folder: string): Promise<void> => {
  const from = Path.join(root, "packages", name)
  const to = Path.join(folder, "node_modules/@effect-gossip", name)
  await Fs.cp(Path.join(from, "dist"), Path.join(to, "dist"), { recursive: true })
  const { publishConfig, ...manifest } = JSON.parse(await Fs.readFile(Path.join(from, "package.json"), "utf8"))
  await Fs.writeFile(Path.join(to, "package.json"), JSON.stringify({ ...manifest, ...publishConfig }))
}

const prepare = async (folder: string): Promise<void> => {
  for (const name of ["core", "node", "transport-udp"]) await install(name, folder)
  await Fs.mkdir(Path.join(folder, "node_modules/@effect"), { recursive: true })
  for (const name of ["effect", "@effect/platform-node", "@effect/sql-sqlite-node"]) {
    const installed = await Fs.realpath(Path.join(root, "packages/node/node_modules", name))
    await Fs.symlink(installed, Path.join(folder, "node_modules", name))
  }
  await Fs.writeFile(Path.join(folder, "observer.mjs"), observer)
  await Fs.symlink(Path.join(root, "packages/core/node_modules/@noble"), Path.join(folder, "node_modules/@noble"))
  const quickstart = await Fs.readFile(Path.join(root, "examples/quickstart/main.ts"), "utf8")
  await Fs.writeFile(Path.join(folder, "main.mjs"), stripTypeScriptTypes(quickstart))
}

const bundle = async (folder: string): Promise<string> => {
  const build = await rolldown({ input: Path.join(folder, "main.mjs"), platform: "node", logLevel: "silent" })
  await build.write({ file: Path.join(folder, "bundle.mjs"), format: "esm", codeSplitting: false })
  return "bundle.mjs"
}

/**
 * Starts the quickstart once. Run `pnpm build` first.
 *
 * @param form `modules`: as installed. `bundle`: as one file
 */
export const start = async (form: "modules" | "bundle"): Promise<Startup> => {
  const folder = await Fs.mkdtemp(Path.join(Os.tmpdir(), "startup-"))
  try {
    await prepare(folder)
    const program = form === "modules" ? "main.mjs" : await bundle(folder)
    return await new Promise<Startup>((resolve, reject) => {
      let startup: Startup | undefined
      spawn(process.execPath, ["--import", "./observer.mjs", program], {
        cwd: folder,
        env: { ...process.env, GOSSIP_LOCAL_DIRECTORY: folder },
        stdio: ["ignore", "ignore", "inherit", "ipc"]
      })
        .once("message", (message) => startup = message as Startup)
        // the program writes to the folder until it has ended
        .once("close", (code) => {
          if (startup === undefined) reject(new Error(`the quickstart ended with ${code} before it listened`))
          else resolve(startup)
        })
    })
  } finally {
    await Fs.rm(folder, { recursive: true, force: true })
  }
}
