/**
 * Runs the programs of the guides as real processes, and compares their output with the output that the guides show.
 *
 * A block that begins with "```text output" shows the output of the TypeScript example before it. The test saves that
 * example as `main.ts`, and runs it in the way that the first line of the block names:
 *
 * - "text output": `node main.ts`.
 * - "text output nodes=2": `effect-gossip dev -n 2 main.ts`.
 * - "text output terminals=2": `node main.ts` twice, with the names `a` and `b`. The block shows the output of `a`.
 *
 * The program has `NODE_ENV=development` only if its section says so.
 *
 * Each line of the block must appear in the output. The order does not matter, because several processes write at the
 * same time. `…` stands for any text, such as a time or a port.
 */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import * as fs from "node:fs"
import * as path from "node:path"
import { extract, variablesOf } from "../support/doctest.ts"
import { read } from "../support/layout.ts"
import { root, startCommand } from "../support/processes.ts"

const command = path.join(root, "packages/cli/src/internal/main.ts")

interface Program {
  readonly code: string
  /** The number of processes, or `undefined` for a program that runs without `effect-gossip dev`. */
  readonly nodes: string | undefined
  /** The number of times that the test starts the program. */
  readonly terminals: number
  readonly lines: ReadonlyArray<string>
  readonly variables: ReturnType<typeof variablesOf>
}

export const programsOf = (file: string): Array<Program> => {
  const text = read(file)
  const examples = extract(file, text)
  const blocks = text.matchAll(/^```text output(?: nodes=(\d+)| terminals=(\d))?\n([^]*?)^```/gm)
  return Array.from(blocks, ({ 1: nodes, 2: terminals = "1", 3: shown = "", index }) => {
    const line = text.slice(0, index).split("\n").length
    const example = examples.findLast((example) => example.line < line)!
    const lines = shown.split("\n").filter((line) => line.trim() !== "")
    return { code: example.code, nodes, terminals: Number(terminals), lines, variables: variablesOf(example) }
  })
}

const toPattern = (line: string) =>
  new RegExp(`^${line.trimEnd().replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&").replaceAll("…", ".*")}$`, "m")

export const save = (target: string, code: string): string => {
  fs.mkdirSync(path.dirname(target), { recursive: true })
  fs.writeFileSync(target, code)
  return target
}

/** Saves a program in `folder`, and runs it in a cluster of its own, until it has written all its lines. */
export const expectOutput = Effect.fnUntraced(
  function*(folder: string, { code, lines, nodes, terminals, variables }: Program) {
    const main = save(`${folder}/main.ts`, code)
    const cwd = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
    const args = nodes === undefined ? [main] : [command, "dev", "-n", nodes, main]
    const startAs = Effect.fnUntraced(function*(name: string) {
      const env = { ...variables, GOSSIP_LOCAL_DIRECTORY: cwd, GOSSIP_NAME: terminals > 1 ? name : undefined }
      const child = yield* startCommand(process.execPath, args, { cwd, env })
      yield* Effect.addFinalizer(() => Effect.andThen(child.interrupt, child.ended))
      return child
    })
    const child = yield* startAs("a")
    yield* Effect.forEach(["b", "c"].slice(0, terminals - 1), startAs)
    yield* Effect.timeoutOrElse(Effect.forEach(lines, (line) => child.wrote(toPattern(line))), {
      duration: "90 seconds",
      orElse: () =>
        Effect.map(child.output, (written) => {
          const missing = lines.filter((line) => !toPattern(line).test(written))
          assert.fail(`These lines are missing:\n${missing.join("\n")}\n\nThe program has written:\n${written}`)
        })
    })
  },
  Effect.scoped,
  Effect.provide(NodeServices.layer)
)
