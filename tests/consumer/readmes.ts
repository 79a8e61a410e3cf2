/** Finds the install commands and the programs in the READMEs. */
import * as NodeFS from "node:fs"
import * as Path from "node:path"
import { extract } from "../support/doctest.ts"
import { root } from "../support/processes.ts"

export interface Readme {
  /** The path in the repository. */
  readonly path: string
  /** The shell command that runs in the clone, and prints the install line. */
  readonly pack: string
  /** The shell commands that run in the project, before the install line. */
  readonly prepare: string
  /** The programs of the README, by file name. */
  readonly programs: ReadonlyMap<string, string>
}

const block = (text: string, opening: string): string | undefined =>
  new RegExp(`^\`\`\`${opening}\\n([^]*?)^\`\`\``, "m").exec(text)?.[1]

export const parseReadme = (path: string): Readme => {
  const text = NodeFS.readFileSync(Path.join(root, path), "utf8")
  const pack = block(text, "sh pack")
  if (pack === undefined) throw new Error(`${path} contains no block that opens with "sh pack"`)
  const programs = new Map<string, string>()
  const quickstart = block(text, "ts quickstart")
  if (quickstart !== undefined) programs.set("main.ts", quickstart)
  const prefix = path === "README.md" ? "readme" : Path.basename(Path.dirname(path))
  for (const { code, line, use } of extract(path, text)) {
    programs.set(`${prefix}-${line}${use === "tests" ? ".test" : ""}.ts`, code)
  }
  return { path, pack, prepare: block(text, "sh project") ?? "", programs }
}
