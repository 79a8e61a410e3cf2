/** Runs a program with `tsx` in a CommonJS project, where `tsx` turns each `import` of the library into a `require`. */
import { Effect, FileSystem } from "effect"
import * as Assert from "node:assert/strict"
import * as Path from "node:path"
import { run } from "../support/processes.ts"
import { variables } from "./command.ts"
import { tool, write } from "./steps.ts"

const program = `import { Gossip, ReplicatedMap } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { Effect, Option, Schema } from "effect"

class Logins extends ReplicatedMap.Service<Logins>()("Logins", { key: Schema.String, value: Schema.Date }) {}

const Main = Logins.layer.pipe(Gossip.provideNode(NodeGossip.layer({ cluster: "commonjs" })))

Effect.gen(function*() {
  const logins = yield* Logins
  yield* logins.set("ann", new Date(5))
  console.log("last login:", Option.getOrThrow(yield* logins.get("ann")).toISOString())
}).pipe(Effect.provide(Main), Effect.runPromise)
`

/** The CommonJS project is a subfolder of `project`, so that it finds the packages that are installed there. */
export const check = Effect.fnUntraced(function*(project: string) {
  const fs = yield* FileSystem.FileSystem
  const cwd = yield* fs.makeTempDirectoryScoped({ directory: project })
  yield* write(cwd, "package.json", "{}")
  yield* write(cwd, "main.ts", program)
  const env = { ...variables(project), NODE_ENV: "development" }
  for (const node of [tool("oldest-node/bin/node"), process.execPath]) {
    const output = yield* run(node, [tool("tsx/dist/cli.mjs"), "main.ts"], { cwd, env })
    Assert.match(output, /last login: 1970-01-01T00:00:00\.005Z/)
  }

  // The program runs only because `core` contains `cborg`, so `core` must contain its licence too.
  const licences = Path.join(project, "node_modules/@effect-gossip/core/dist/THIRD-PARTY-LICENSES.md")
  Assert.match(yield* fs.readFileString(licences), /^## cborg [^#]*END OF TERMS/m)
}, Effect.scoped)
