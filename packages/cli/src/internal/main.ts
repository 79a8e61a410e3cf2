#!/usr/bin/env node
/**
 * The entry point of the executable `effect-gossip`. It turns the compile cache of Node.js on, and then loads the
 * command. The cache covers only later imports, so this file imports nothing but modules of Node.js.
 */
import * as Fs from "node:fs"
import * as Module from "node:module"
import * as Os from "node:os"
import * as Path from "node:path"

const writableByOtherUsers = 0o022
const accessOfOtherUsers = 0o077

/** Creates a folder unless it exists. Throws if it belongs to another user. Windows has no user ids. */
const makeOwnFolder = (path: string, forbiddenAccess: number): void => {
  Fs.mkdirSync(path, { recursive: true, mode: 0o700 })
  if (process.geteuid === undefined) return
  const { mode, uid } = Fs.statSync(path)
  if (uid !== process.geteuid() || (mode & forbiddenAccess) !== 0) throw new Error(`${path} is not private`)
}

/**
 * Node.js runs the code in the cache, so no other user may be able to change it. The default of Node.js is in the shared
 * temporary folder. The home folder can belong to another user too, as under `sudo`.
 */
const makeCacheFolder = (): string => {
  // A user without a home folder gets none. An empty `HOME` would mean the working directory.
  if (!Path.isAbsolute(Os.homedir())) throw new Error("there is no home folder")
  const home = Fs.realpathSync(Os.homedir())
  const folder = Path.join(home, ".cache", "effect-gossip", "compile")
  makeOwnFolder(home, writableByOtherUsers)
  makeOwnFolder(Path.join(home, ".cache"), writableByOtherUsers)
  makeOwnFolder(Path.dirname(folder), writableByOtherUsers)
  makeOwnFolder(folder, accessOfOtherUsers)
  return folder
}

try {
  // The processes of `dev` inherit the variable.
  process.env["NODE_COMPILE_CACHE"] ||= makeCacheFolder()
  Module.enableCompileCache()
} catch {
  // Without the cache, the command only starts more slowly.
}

await import("./run.ts").then(({ run }) => run())
