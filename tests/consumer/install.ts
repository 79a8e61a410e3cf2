/** Follows the commands that `pnpm tarballs` prints. */
import * as Fs from "node:fs"
import * as Path from "node:path"
import { root } from "../support/processes.ts"

const { packageManager } = JSON.parse(Fs.readFileSync(Path.join(root, "package.json"), "utf8"))

/** The shell command with which each package manager adds packages to a project. */
export const managers = { npm: "npm install", pnpm: `npx --yes ${packageManager} add` }

export type Manager = keyof typeof managers

/**
 * Splits each printed command into the shell command that copies the tarballs, and the packages that it then installs.
 * So the test can delete the originals between these two steps.
 */
export const parse = (output: string) =>
  Array.from(output.matchAll(/^(.+) && npm install (.+)$/gm), ([, copy, packages]) => ({
    copy: copy!,
    packages: packages!
  }))
