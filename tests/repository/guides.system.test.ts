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
 * Each line of the block must appear in the output. The order does not matter, because several processes write at the
 * same time. `…` stands for any text, such as a time or a port.
 */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import * as fs from "node:fs"
import * as path from "node:path"
import { extract } from "../support/doctest.ts"
import { root, startCommand } from "../support/processes.ts"

const output = path.join(root, "build/guides")
const command = path.join(root, "packages/cli/src/internal/main.ts")

interface Program {
  readonly code: string
  /** The number of processes, or `undefined` for a program that runs without `effect-gossip dev`. */
  readonly nodes: string | undefined
  /** The number of times that the test starts the program. */
  readonly terminals: number
  readonly lines: ReadonlyArray<string>
}

const read = (file: string) => fs.readFileSync(path.join(root, file), "utf8")

const programsOf = (file: string): Array<Program> => {
  const text = read(file)
  const examples = extract(file, text)
  const blocks = text.matchAll(/^```text output(?: nodes=(\d+)| terminals=(\d))?\n([^]*?)^```/gm)
  return Array.from(blocks, ({ 1: nodes, 2: terminals = "1", 3: shown = "", index }) => {
    const line = text.slice(0, index).split("\n").length
    const { code } = examples.findLast((example) => example.line < line)!
    return { code, nodes, terminals: Number(terminals), lines: shown.split("\n").filter((line) => line.trim() !== "") }
  })
}

const toPattern = (line: string) =>
  new RegExp(`^${line.trimEnd().replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&").replaceAll("…", ".*")}$`, "m")

const save = (file: string, code: string): string => {
  const target = path.join(output, file)
  fs.mkdirSync(path.dirname(target), { recursive: true })
  fs.writeFileSync(target, code)
  return target
}

/** Runs a program in a cluster of its own, until it has written all its lines. */
const expectOutput = Effect.fnUntraced(
  function*(folder: string, { code, lines, nodes, terminals }: Program) {
    const main = save(`${folder}/main.ts`, code)
    const cwd = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
    const args = nodes === undefined ? [main] : [command, "dev", "-n", nodes, main]
    const startAs = Effect.fnUntraced(function*(name: string) {
      const env = { GOSSIP_LOCAL_DIRECTORY: cwd, GOSSIP_NAME: terminals > 1 ? name : undefined }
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

describe("the guides show the real output of their programs", () => {
  for (const file of fs.globSync(["README.md", "docs/**/*.md"], { cwd: root }).toSorted()) {
    for (const [index, program] of programsOf(file).entries()) {
      const folder = `${file.replaceAll(/[/.]/g, "_")}_${index + 1}`
      it.live(`${file}, program ${index + 1}`, () => expectOutput(folder, program))
    }
  }
})

/** Users combine these guides. So the first program of each has a layer `App` and a `program`, and ends in the same way. */
const combinable = ["cluster", "leases", "membership", "presence", "rate-limits", "replication", "rpc", "topics"]

const ending = `const Main = App.pipe(Gossip.provideNode(LeaseNode.layer({ cluster: "shop" })))
program.pipe(Effect.scoped, Effect.provide(Main), NodeRuntime.runMain)
`

it.live("the first programs of the guides also work together in one process", () => {
  const programs = combinable.map((name) => {
    const program = programsOf(`docs/${name}.md`)[0]!
    // The guides without leases use the plain node, which `LeaseNode` can replace.
    const code = program.code.replace("NodeGossip.layer", "LeaseNode.layer")
    assert.include(code, ending, name)
    save(`together/${name}.ts`, code.replace(ending, "export { App, program }\n"))
    return program
  })
  const code = `
    import { Gossip } from "@effect-gossip/core"
    import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
    import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
    import { Effect, Layer } from "effect"

    const guides = await Promise.all(${JSON.stringify(combinable)}.map((name) => import(\`./\${name}.ts\`)))
    const App = Layer.mergeAll(...guides.map((guide) => guide.App))
    const program = Effect.all(guides.map((guide) => guide.program), { concurrency: "unbounded" })
    ${ending}`
  return expectOutput("together", { code, nodes: "2", terminals: 1, lines: programs.flatMap(({ lines }) => lines) })
})

it("only the guides for tests compose a node by hand", () => {
  const composes = (file: string) => extract(file, read(file)).some(({ code }) => /\bGossip\.layer\w*\(/.test(code))
  const files = fs.globSync("docs/**/*.md", { cwd: root }).filter(composes)
  assert.deepStrictEqual(files.filter((file) => !file.endsWith("/testing.md")), [])
})
