/** `pnpm tarballs`: packs the packages, and prints the command that installs them on the last line. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect } from "effect"
import * as Path from "node:path"
import { build, packPackages } from "./packages.ts"
import { root } from "./run.ts"

/** Quotes a path for the shell if it contains special characters. */
const quote = (file: string): string => /^[\w/.@-]+$/.test(file) ? file : `'${file.replaceAll("'", `'\\''`)}'`

const program = Effect.gen(function*() {
  yield* Console.log("Building and packing the packages")
  yield* build
  const tarballs = yield* packPackages({ to: Path.join(root, "build/tarballs") })
  yield* Console.log("Run this command in the folder of your project:\n")
  yield* Console.log(`npm install ${tarballs.map(({ file }) => quote(file)).join(" ")} @effect/platform-node effect`)
})

program.pipe(Effect.provide(NodeServices.layer), NodeRuntime.runMain)
