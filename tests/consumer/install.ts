/** Follows the commands that `pnpm tarballs` prints. */
import * as Fs from "node:fs"
import * as Path from "node:path"
import { root } from "../support/processes.ts"

const { packageManager } = JSON.parse(Fs.readFileSync(Path.join(root, "package.json"), "utf8"))

export const pnpm = `npx --yes ${packageManager}`

/** The shell command with which each package manager adds packages to a project. */
export const managers = { npm: "npm install", pnpm: `${pnpm} add` }

export type Manager = keyof typeof managers

const separator = "\nnpm install "

/**
 * Splits each printed block into the shell command that copies the tarballs, and the arguments of each install that
 * follows. So the test can delete the originals between these two steps.
 */
export const parse = (output: string) =>
  output.split("\n\n").filter((block) => block.includes(separator)).map((block) => {
    const [copy, ...installs] = block.trim().split(separator)
    return { copy: copy!, installs }
  })

/** Returns the shell command that runs these installs with a package manager. */
export const commandFor = (manager: Manager, installs: ReadonlyArray<string>): string =>
  installs.map((packages) => `${managers[manager]} ${packages}`).join(" && ")
