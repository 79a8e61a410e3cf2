import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Path from "node:path"
import { start } from "../../scripts/processes.ts"

const main = Path.join(import.meta.dirname, "main.ts")

it.live("a line that is typed in one terminal appears in all three, and Ctrl-C ends each process", () =>
  Effect.gen(function*() {
    const terminals = yield* Effect.replicateEffect(start(main), 3)
    for (const { wrote } of terminals) yield* wrote(/(member \S+ at \S+ joined[^]*){2}/)

    for (const [index, terminal] of terminals.entries()) {
      yield* terminal.type(`line ${index}`)
      for (const { wrote } of terminals) yield* wrote(new RegExp(`: line ${index}$`, "m"))
    }

    for (const terminal of terminals) {
      yield* terminal.signal("SIGINT")
      assert.strictEqual(yield* terminal.ended, 130)
      assert.notMatch(yield* terminal.stdout, /ERROR| died: /)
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
    const folder = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
    const terminal = yield* start(main, [], {
      GOSSIP_LOCAL_DIRECTORY: folder,
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(refuseSqlite)}`
    })
    yield* terminal.type("hello")
    yield* terminal.wrote(/: hello$/m)
    assert.match(yield* terminal.stdout, /^.* listens at .*discovery: local, leases: local, store: memory/)
    assert.strictEqual(yield* terminal.stderr, "")
  }).pipe(Effect.provide(NodeServices.layer)))

it.live("a line that is too long ends the program with an error", () =>
  Effect.gen(function*() {
    const terminal = yield* start(main)
    yield* terminal.type("x".repeat(3_000_000))
    yield* terminal.wrote(/ERROR/)
    assert.strictEqual(yield* terminal.ended, 1)
  }).pipe(Effect.provide(NodeServices.layer)))
