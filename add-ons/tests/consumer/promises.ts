/** Installs only `@effect-gossip/promises` into an application that has an older Effect of its own, and uses it there. */
import { Effect, FileSystem } from "effect"
import * as Assert from "node:assert/strict"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { fromTool } from "../../../scripts/tools/fromTool.ts"
import * as Bundle from "../../../tests/consumer/bundle.ts"
import * as Command from "../../../tests/consumer/command.ts"
import { type Manager, managers } from "../../../tests/consumer/install.ts"
import { run } from "../../../tests/support/processes.ts"

const entries = ["index", "fastify-rate-limit", "socket.io", "testing"]

/** The application's own packages. Its Effect is a major version behind ours. */
const manifest = {
  private: true,
  dependencies: { effect: "^3.19.0", "@types/node": "^26.0.0" },
  jest: { testRegex: "inJest" }
}

const compilerOptions = {
  target: "es2022",
  esModuleInterop: true,
  strict: true,
  noEmit: true,
  skipLibCheck: false,
  types: ["node"]
}

/** A TypeScript file of the application. It is a string, because our own compiler must not load it. */
const typedProgram = `import { GossipError, type GossipNode, join } from "@effect-gossip/promises"
import { createStore } from "@effect-gossip/promises/fastify-rate-limit"
import { simulate } from "@effect-gossip/promises/testing"
import { createAdapter } from "@effect-gossip/promises/socket.io"
import { Server } from "socket.io"

export const main = async () => {
  await using node: GossipNode = await join({ logger: console })
  // @ts-expect-error the channel carries numbers
  await node.channel<number>("prices").publish("free")
  const token: number = await node.lock("stock", (lease) => lease.token)
  const io = new Server({ adapter: createAdapter(node) })
  const [simulated] = (await simulate({ nodes: ["a"] })).nodes
  return [token, io, createStore(simulated), new GossipError("Stopped", "closed").code]
}
`

const bundledProgram = `import { join } from "@effect-gossip/promises"

const node = await join()
const greetings = node.channel<string>("greetings")
greetings.subscribe((text) => console.log(node.name + " says: " + text))
await greetings.publish("hello")
`

/** Checks the size of the installed package, and that it has the licences of the library and of the dashboard. */
const checkFiles = (project: string) => {
  const installed = Path.join(project, "node_modules/@effect-gossip/promises")
  const files = Fs.readdirSync(installed, { recursive: true, encoding: "utf8" })
  const bytes = files.reduce((sum, file) => sum + Fs.statSync(Path.join(installed, file)).size, 0)
  Assert.ok(bytes < 10e6, `The package has ${bytes} bytes, but may have only 10 MB`)
  const licences = Fs.readFileSync(Path.join(installed, "dist/THIRD-PARTY-LICENSES.md"), "utf8")
  for (const title of [/^## effect /m, /^## @msgpack\/msgpack /m, /^## cborg [^#]*END OF TERMS/m, /^react:/m]) {
    Assert.match(licences, title)
  }
}

export interface Options {
  /** A folder that contains only the copy of the tarball. */
  readonly project: string
  /** The path of the tarball in the project. */
  readonly tarball: string
  readonly manager: Manager
  /** An empty PostgreSQL database. */
  readonly databaseUrl: string
}

/** Installs the package, and uses it from CommonJS, an ES module, Jest, TypeScript, esbuild and the command line. */
export const check = Effect.fnUntraced(function*({ databaseUrl, manager, project, tarball }: Options) {
  const fs = yield* FileSystem.FileSystem
  const write = (name: string, text: string) => fs.writeFileString(Path.join(project, name), text)
  const install = (name: string) => run("sh", ["-ec", `${managers[manager]} ${name}`], { cwd: project })
  // `pnpm test:consumer` may set `NODE_PATH`, through which the project would find the packages of this repository
  const env = { ...Command.variables(project), DATABASE_URL: databaseUrl, NODE_PATH: undefined }
  const oldestNode = (...args: ReadonlyArray<string>) =>
    run(fromTool("consumer", "oldest-node/bin/node"), args, { cwd: project, env })

  yield* fs.copy(Path.join(import.meta.dirname, "promises"), project)
  yield* write("package.json", JSON.stringify(manifest))
  yield* install(tarball)
  checkFiles(project)
  yield* oldestNode("withoutPeers.cjs")
  yield* oldestNode(fromTool("consumer", "jest/bin/jest.js"))
  yield* Command.checkDev(project, "idle.mjs")

  yield* install("socket.io@4")
  yield* oldestNode("adapter.mjs")

  yield* write("tsconfig.json", JSON.stringify({ compilerOptions }))
  yield* write("typed.cts", typedProgram)
  yield* write("typed.mts", typedProgram)
  // The compiler is slow, so each of the two projects tries one setting.
  const module = manager === "npm" ? "commonjs" : "nodenext"
  // The compiler lists each file that it has loaded. The program imports all entries of the package, but not Effect.
  const output = yield* oldestNode(fromTool("consumer", "typescript5/bin/tsc"), "--module", module, "--listFiles")
  Assert.deepEqual(entries.filter((entry) => !output.includes(`/promises/dist/${entry}.d.ts`)), [])
  Assert.doesNotMatch(output, /node_modules\/@?effect(?!-gossip\/promises\/dist\/)/)

  // The guide's commands install esbuild with npm.
  if (manager === "npm") {
    yield* write("main.ts", bundledProgram)
    yield* Bundle.checkRecipe(project)
  }
})
