/**
 * `pnpm tarballs`: packs the packages, and prints two commands. The first one installs the gossip library, and the
 * packages that are built on it. The second one installs only `@effect-gossip/promises`.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, FileSystem } from "effect"
import * as Path from "node:path"
import { root } from "../../tests/support/processes.ts"
import { build, packPackages, withRanges } from "./packages.ts"

/** Quotes an argument for the shell if it contains special characters. */
const quote = (text: string): string => /^[\w/.@-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`

const folder = Path.join(root, "build/tarballs")

/**
 * Returns a command that copies the tarballs that match `pattern` into a project, and installs the copies. The project's
 * `package.json` records the path of each tarball, so the path of an original would work only on this machine.
 */
const installCommand = (pattern: string, peers: ReadonlyArray<string> = []): string => {
  const packages = [`./vendor/${pattern}`, ...peers.map(quote)]
  return `mkdir -p vendor && cp ${quote(folder)}/${pattern} vendor && npm install ${packages.join(" ")}`
}

const program = Effect.gen(function*() {
  yield* Console.log("Building and packing the packages")
  yield* build
  yield* (yield* FileSystem.FileSystem).remove(folder, { recursive: true, force: true })
  const tarballs = yield* packPackages({ to: folder })
  const { file, version } = tarballs.find(({ name }) => name === "@effect-gossip/promises")!
  const peers = yield* withRanges(["@effect/platform-node", "effect"])
  yield* Console.log("Run one of these commands in the folder of your project. It copies the tarballs into `vendor`.")
  yield* Console.log("Commit that folder, so that the project also installs on other machines.")
  yield* Console.log("If you use pnpm, replace `npm install` with `pnpm add`.\n")
  yield* Console.log("For the gossip library, in an application that is written with Effect:\n")
  yield* Console.log(`${installCommand(`effect-gossip-*-${version}.tgz`, peers)}\n`)
  yield* Console.log("For @effect-gossip/promises alone, which needs no knowledge of Effect:\n")
  yield* Console.log(installCommand(Path.basename(file)))
})

program.pipe(Effect.provide(NodeServices.layer), NodeRuntime.runMain)
