/** Compiles the typical mistakes of a new user, and checks that the text of each error points to its cause. */
import * as fs from "node:fs"
import * as path from "node:path"
import { assert, beforeAll, describe, it } from "vitest"
import { packageFolders } from "../support/layout.ts"
import { root, runSync } from "../support/processes.ts"

/** One line of code, and the text of its error. `undefined` means that the code is correct. */
export type Case = readonly [code: string, error: RegExp | undefined]

/** The error for a layer that lacks exactly these services, in alphabetical order. */
export const lacks = (...services: ReadonlyArray<string>) =>
  new RegExp(`^Argument of type 'Layer<.*\n  Type '${services.join(" \\| ")}' is not assignable to type 'never'`)

/** The mistakes in the definition of a service, such as `Topic.Service`. */
export const casesOf = (module: string, options: string): Record<string, Case> => {
  const define = (name: string, text = options) =>
    `class ${name} extends ${module}.Service<${name}>()("${name}", ${text}) {};`
  return {
    [`${module}.Service without Self`]: [
      `class A extends ${module}.Service()("A", ${options}) {}`,
      new RegExp(`Missing \`Self\` generic.*${module}\\.Service<Self>`)
    ],
    [`${module}.Service with fields in place of a schema`]: [
      define("A", options.replace(" }", ": { a: Schema.String } }")),
      module === "ReplicatedCrdt" ? /'a' does not exist in type 'Crdt</ : /'a' does not exist in type 'Codec</
    ],
    [`${module}.Service with an unknown option`]: [
      define("A", options.replace(" }", ", limit: 1 }")),
      /'limit' does not exist/
    ],
    [`the layer of another ${module} with the same schema`]: [
      `${define("A")} ${define("B")} run(Layer.effectDiscard(A).pipe(Layer.provide(B.layer), Layer.provide(Node)))`,
      lacks("A")
    ]
  }
}

interface Mistakes {
  /** The absolute folder whose dependencies the code may import. */
  readonly project: string
  /** The code before the cases. */
  readonly preamble: string
  readonly cases: Record<string, Case>
}

/** Compiles the cases, and returns the errors by line. After `pnpm check`, the packages need no new compilation. */
const compile = ({ cases, preamble, project }: Mistakes): Map<number, string> => {
  const directory = path.join(project, "build/check/mistakes")
  fs.rmSync(directory, { recursive: true, force: true })
  fs.mkdirSync(directory, { recursive: true })
  const lines = Object.values(cases).map(([code]) => `{ ${code} }`)
  fs.writeFileSync(path.join(directory, "mistakes.ts"), preamble + lines.join("\n"))
  fs.writeFileSync(
    path.join(directory, "tsconfig.json"),
    JSON.stringify({
      extends: path.join(root, "tsconfig.base.json"),
      include: ["."],
      references: packageFolders
        .filter((folder) => preamble.includes(`@effect-gossip/${path.basename(folder)}`))
        .map((folder) => ({ path: path.join(root, folder, "tsconfig.src.json") })),
      // most users do not have Effect's diagnostics
      compilerOptions: { noEmit: true, noUnusedLocals: false, types: ["node"], plugins: [] }
    })
  )
  const { stdout } = runSync("node", ["scripts/tsc.ts", "-b", directory])
  const errors = new Map<number, string>()
  for (const [report, line, text] of stdout.matchAll(/mistakes\.ts\((\d+),\d+\): error TS\d+: (.*(?:\n .*)*)/g)) {
    const index = Number(line) - preamble.split("\n").length
    assert.isAtLeast(index, 0, report)
    errors.set(index, (errors.get(index) ?? "") + text)
  }
  return errors
}

/** Defines a test for each case. */
export const describeMistakes = (mistakes: Mistakes) => describe("the compiler names the cause of a mistake", () => {
  let errors: Map<number, string>
  beforeAll(() => void (errors = compile(mistakes)), 600_000)

  for (const [index, [title, [, expected]]] of Object.entries(mistakes.cases).entries()) {
    it(title, () => {
      const error = errors.get(index)
      if (expected === undefined) return assert.isUndefined(error)
      assert.match(error ?? "no error", expected)
      assert.notMatch(error!, /overload|internal/)
    })
  }
})
