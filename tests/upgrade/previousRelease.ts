/** Builds the previous release from its commit, with the lock file and the build scripts of that commit. */
import { Effect, FileSystem, Schema } from "effect"
import * as Path from "node:path"
import type { Tarball } from "../../scripts/release/packages.ts"
import { run } from "../support/processes.ts"

export class MissingCommit extends Schema.TaggedError<MissingCommit>()("MissingCommit", { commit: Schema.String }) {
  override get message(): string {
    return `This clone lacks the commit of the previous release. Run: git fetch origin ${this.commit}`
  }
}

/** Has the full hash of the commit. The workflows read this file too. */
const commitFile = Path.join(import.meta.dirname, "previous-release.txt")

/** Returns a folder with the files of the commit, which lasts as long as the scope. */
const checkOut = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const commit = (yield* fs.readFileString(commitFile)).trim()
  yield* Effect.catchTag(
    run("git", ["cat-file", "-e", `${commit}^{commit}`]),
    "CommandFailed",
    () => new MissingCommit({ commit })
  )
  const cwd = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-previous-" })
  yield* run("git", ["archive", "--output", Path.join(cwd, "tree.tar"), commit])
  yield* run("tar", ["-xf", "tree.tar"], { cwd })
  return cwd
})

/** Returns the tarballs of these packages, which last as long as the scope. */
export const pack = Effect.fnUntraced(function*(names: ReadonlyArray<string>) {
  const fs = yield* FileSystem.FileSystem
  const cwd = yield* checkOut
  const readJson = (path: string) => Effect.map(fs.readFileString(Path.join(cwd, path)), (text) => JSON.parse(text))
  const { packageManager } = yield* readJson("package.json")
  const { version } = yield* readJson("packages/core/package.json")
  yield* run("npx", ["--yes", packageManager, "install", "--frozen-lockfile"], { cwd })
  yield* run("npx", ["--yes", packageManager, "tarballs"], { cwd })
  return names.map((name): Tarball => {
    const file = `${name.replace("@", "").replace("/", "-")}-${version}.tgz`
    return { name, version, file: Path.join(cwd, "build/tarballs", file) }
  })
})
