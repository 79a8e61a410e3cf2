/** Runs a program by two recipes in `docs/deploying.md`: as a bundle without `node_modules`, and by the `Dockerfile`. */
import { Effect, FileSystem } from "effect"
import * as Assert from "node:assert/strict"
import { cpSync } from "node:fs"
import * as Path from "node:path"
import { read } from "../support/layout.ts"
import { start } from "../support/processes.ts"
import { checkDoctor, npx, variables } from "./command.ts"
import { shell } from "./steps.ts"

const recipe = /```sh bundle\n(.*?)```/su.exec(read("docs/deploying.md"))![1]!

/** Runs the commands in a project. Returns a function that starts the resulting bundle. */
const bundle = Effect.fnUntraced(function*(project: string, commands: string) {
  const fs = yield* FileSystem.FileSystem
  yield* shell(project, commands)
  const file = Path.join(yield* fs.makeTempDirectoryScoped(), "main.mjs")
  yield* fs.copyFile(Path.join(project, "dist/main.mjs"), file)
  return (env: Record<string, string>) => start(file, [], { ...variables(project), GOSSIP_NAME: "bundled", ...env })
})

/** The `main.ts` of the project must start a node, and print the name of that node, followed by `says: `. */
export const checkRecipe = Effect.fnUntraced(function*(project: string) {
  const launch = yield* bundle(project, recipe)
  const node = yield* launch({ GOSSIP_HTTP_PORT: "0", GOSSIP_DIRECTORY: Path.join(project, "data") })
  const [, url] = yield* node.wrote(/serves its status at (\S+)/u)
  yield* node.wrote(/bundled says: /u)
  Assert.equal((yield* Effect.promise(() => fetch(`${url}/live`))).status, 200)
  yield* checkDoctor(project, ["bundled"])
  yield* node.signal("SIGTERM")
  yield* node.ended
}, Effect.scoped)

/** Does the steps of the guide's Dockerfile in a new folder. Then runs its command, and `doctor` beside it. */
export const checkDockerfile = Effect.fnUntraced(function*(project: string) {
  const fs = yield* FileSystem.FileSystem
  const [, dockerfile] = /```dockerfile\n(.*?)```/su.exec(read("docs/deploying.md"))!
  const image = yield* fs.makeTempDirectoryScoped()
  const cache = yield* fs.makeTempDirectoryScoped()
  for (const line of dockerfile!.replaceAll("\\\n", "").split("\n")) {
    const [instruction, ...words] = line.split(" ")
    // The remaining commands prepare a volume, and need root.
    if (instruction === "RUN" && words[0] === "npm") yield* shell(image, words.join(" "))
    if (instruction === "RUN" && words[0] === "node") {
      yield* shell(image, `export NODE_COMPILE_CACHE='${cache}'; ${words.join(" ")}`)
    }
    if (instruction !== "COPY") continue
    const target = Path.join(image, words.at(-1)!)
    for (const source of words.slice(0, -1)) {
      const to = target.endsWith(Path.sep) ? Path.join(target, source) : target
      const filter = (path: string) => Path.basename(path) !== "node_modules"
      cpSync(Path.join(project, source), to, { recursive: true, filter })
    }
  }
  const [main] = /(?<=^CMD \["node", ")[^"]+/mu.exec(dockerfile!)!
  const env = {
    ...variables(image),
    GOSSIP_NAME: "image",
    NODE_COMPILE_CACHE: cache,
    NODE_DEBUG_NATIVE: "COMPILE_CACHE"
  }
  const node = yield* start(Path.join(image, main), [], env)
  yield* node.wrote(/cache for ESM \S+@effect-gossip\/core\S+ was accepted/u)
  yield* node.wrote(/image says: /u)
  yield* checkDoctor(image, ["image"])
}, Effect.scoped)

/** Leaves out the option that defines `require`. `doctor` then still works, and both the node and `forget` name the remedy. */
export const checkWithoutRequire = Effect.fnUntraced(function*(project: string) {
  const remedy = /this bundle lacks `require`.*--banner:js/isu
  const launch = yield* bundle(project, recipe.replace(/--banner:js=".*"/u, ""))

  const withPort = yield* launch({ GOSSIP_HTTP_PORT: "0" })
  yield* withPort.wrote(remedy)
  Assert.equal(yield* withPort.ended, 1)

  const withoutPort = yield* launch({})
  yield* withoutPort.wrote(/bundled says: /u)
  yield* checkDoctor(project, ["bundled"])
  const forget = yield* npx(project, "forget", "gone", "--timeout", "30")
  yield* forget.wrote(remedy)
  yield* withoutPort.wrote(remedy)
}, Effect.scoped)
