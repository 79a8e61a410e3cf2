/** Finds the install commands and the programs in the READMEs. */
import * as NodeFS from "node:fs"
import * as Path from "node:path"
import { extract, hasRealNode, variablesOf } from "../support/doctest.ts"
import { root } from "../support/processes.ts"

export interface Readme {
  /** The path in the repository. */
  readonly path: string
  /** The shell command that installs the packages from git. */
  readonly install: string
  /** The further shell commands that run in the project. */
  readonly prepare: string
  /** The programs of the README, by file name. */
  readonly programs: ReadonlyMap<string, string>
  /** The programs that start a real node and end by themselves, each with the variables that the README names. */
  readonly scripts: ReadonlyMap<string, ReturnType<typeof variablesOf>>
}

const block = (text: string, opening: string): string | undefined =>
  new RegExp(`^\`\`\`${opening}\\n([^]*?)^\`\`\``, "m").exec(text)?.[1]

export const parseReadme = (path: string): Readme => {
  const text = NodeFS.readFileSync(Path.join(root, path), "utf8")
  const install = block(text, "sh install")
  if (install === undefined) throw new Error(`${path} contains no block that opens with "sh install"`)
  const programs = new Map<string, string>()
  const quickstart = block(text, "ts quickstart")
  if (quickstart !== undefined) programs.set("main.ts", quickstart)
  const prefix = path === "README.md" ? "readme" : Path.basename(Path.dirname(path))
  const scripts = new Map<string, ReturnType<typeof variablesOf>>()
  for (const example of extract(path, text)) {
    const name = `${prefix}-${example.line}${example.use === "tests" ? ".test" : ""}.ts`
    programs.set(name, example.code)
    if (example.use === "run" && hasRealNode(example)) scripts.set(name, variablesOf(example))
  }
  return { path, install, prepare: block(text, "sh project") ?? "", programs, scripts }
}
