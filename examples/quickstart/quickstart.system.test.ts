import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Path from "node:path"
import { start } from "../../tests/support/processes.ts"

const main = Path.join(import.meta.dirname, "main.ts")

const makeFolder = FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())

it.live("three processes show the output of the README before and after a kill, and Ctrl-C ends the others", () =>
  Effect.gen(function*() {
    const folder = yield* makeFolder
    const startAs = (name: string) => start(main, [], { GOSSIP_LOCAL_DIRECTORY: folder, GOSSIP_NAME: name })
    const [a, b, c] = yield* Effect.all([startAs("a"), startAs("b"), startAs("c")])
    for (const { wrote } of [a, b, c]) {
      for (const name of ["a", "b", "c"]) yield* wrote(new RegExp(`^${name} says: I can see a, b, c$`, "m"))
    }

    yield* c.signal("SIGKILL")
    for (const { wrote } of [a, b]) {
      for (const name of ["a", "b"]) yield* wrote(new RegExp(`member c .* died[^]*^${name} says: I can see a, b$`, "m"))
    }

    for (const terminal of [a, b]) {
      yield* terminal.signal("SIGINT")
      assert.strictEqual(yield* terminal.ended, 130)
      const output = yield* terminal.stdout
      assert.notMatch(output, /member [ab] .* died/)
      assert.match(output, /INFO .*this node has .*stopped/)
      // A busy machine can stall a process, and that warning is then true.
      const isAlarm = (line: string) => /WARN|ERROR/.test(line) && !line.includes("this process stood still")
      assert.deepStrictEqual(output.split("\n").filter(isAlarm), [])
    }
  }).pipe(Effect.provide(NodeServices.layer)))

/** A module that ends the process with an error if the program imports SQLite. */
const refuseSqlite = `
  import { registerHooks } from "node:module"
  registerHooks({
    resolve(specifier, context, next) {
      if (specifier === "node:sqlite") throw new Error("the program has imported node:sqlite")
      return next(specifier, context)
    }
  })`

it.live("the quickstart loads no SQLite, and its first output is the start line", () =>
  Effect.gen(function*() {
    const folder = yield* makeFolder
    const terminal = yield* start(main, [], {
      GOSSIP_LOCAL_DIRECTORY: folder,
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(refuseSqlite)}`
    })
    yield* terminal.wrote(/ says: I can see /)
    assert.match(yield* terminal.stdout, /^.* listens at .*discovery: local, store: memory/)
    assert.strictEqual(yield* terminal.stderr, "")
  }).pipe(Effect.provide(NodeServices.layer)))
