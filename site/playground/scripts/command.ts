/** The command line of `pnpm playground`. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, FileSystem, Path } from "effect"
import { Command, Flag } from "effect/cli"
import { pathToFileURL } from "node:url"
import open from "open"
import { build } from "./build.ts"

const command = Command.make(
  "playground",
  {
    out: Flag.String("out").pipe(
      Flag.withDescription("The file to write"),
      Flag.withDefault("build/playground/index.html")
    ),
    open: Flag.Boolean("open").pipe(
      Flag.withDescription("Open the page in the browser. With --no-open, only build it"),
      Flag.withDefault(true)
    )
  },
  Effect.fnUntraced(function*(flags) {
    const files = yield* FileSystem.FileSystem
    const path = yield* Path.Path
    yield* files.makeDirectory(path.dirname(flags.out), { recursive: true })
    yield* files.writeFileString(flags.out, yield* Effect.promise(build))
    const { href } = pathToFileURL(flags.out)
    yield* Console.log(`The playground is at ${href}\nIt is one file, which also works on any static host.`)
    // without a browser, the printed URL is enough
    if (flags.open) yield* Effect.ignore(Effect.tryPromise(() => open(href)))
  })
).pipe(Command.withDescription("Builds the playground, and opens it in the browser."))

Command.run(command, { version: "0.1.0" }).pipe(Effect.provide(NodeServices.layer), NodeRuntime.runMain)
