/**
 * Installs a folder of `scripts/tools/` when a command first needs it. `node scripts/tools/fromTool.ts TOOL PROGRAM [arguments]` runs one
 * of its programs.
 *
 * The repository runs tools as programs, and never imports them. So the type check does not need them.
 */
import { execFileSync, spawnSync } from "node:child_process"
import * as fs from "node:fs"
import * as path from "node:path"
import { DatabaseSync } from "node:sqlite"
import { root, terminalPath } from "../../tests/support/processes.ts"

const tools = import.meta.dirname

const install = (tool: string) => {
  const { packageManager } = JSON.parse(fs.readFileSync(path.join(root, "package.json"), "utf8"))
  const args = ["--yes", packageManager, "install", "--frozen-lockfile", "--filter", tool, "--fail-if-no-match"]
  // the output belongs to the caller, so it appears only in the error of a failed install
  execFileSync("npx", [...args, "--reporter=append-only"], {
    cwd: tools,
    env: { ...process.env, PATH: terminalPath },
    encoding: "utf8",
    stdio: "pipe"
  })
}

/**
 * Returns the path of `file` in the `node_modules` of a tool, such as `.bin/publint`. Installs the tool first, unless it
 * matches the lock file. Throws if the install fails.
 */
export const fromTool = (tool: string, file: string): string => {
  const modules = path.join(tools, "node_modules")
  fs.mkdirSync(modules, { recursive: true })
  // Parallel tests must not install at the same time. SQLite has a lock that ends with its process.
  const lock = new DatabaseSync(path.join(modules, ".lock"), { timeout: 600_000 })
  try {
    lock.exec("BEGIN EXCLUSIVE")
    const wanted = fs.readFileSync(path.join(tools, "pnpm-lock.yaml"), "utf8")
    const installed = path.join(modules, `.installed-${tool}`)
    if (!fs.existsSync(installed) || fs.readFileSync(installed, "utf8") !== wanted) {
      install(tool)
      fs.writeFileSync(installed, wanted)
    }
  } finally {
    lock.close()
  }
  return path.join(tools, tool, "node_modules", file)
}

if (import.meta.main) {
  const [tool, program, ...args] = process.argv.slice(2)
  process.exitCode = spawnSync(fromTool(tool!, `.bin/${program}`), args, { stdio: "inherit" }).status ?? 1
}
