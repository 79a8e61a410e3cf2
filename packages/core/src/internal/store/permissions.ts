/** Makes the files of a store readable only by their owner. */
import * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"
import type * as Path from "effect/Path"
import { isMissing } from "./failures.ts"

export const fileMode = 0o600
export const directoryMode = 0o700

const ownerBits = 0o700
const otherBits = 0o077
/** Marks a directory that several users share, such as `/tmp`. */
const stickyBit = 0o1000

const isStoreFile = (name: string): boolean => /@(lock|\d{15}\.(log|snapshot|tmp)(\.damaged)?)$/.test(name)

/**
 * Takes all permissions of other users from existing files, for example from a restored backup. The directory keeps
 * its mode if it also has other files, or if it belongs to another user, as a mounted volume does.
 */
export const restrict = Effect.fnUntraced(function*(fs: FileSystem.FileSystem, path: Path.Path, directory: string) {
  const restrictOne = Effect.fnUntraced(function*(file: string) {
    const { mode } = yield* fs.stat(file)
    if ((mode & otherBits) !== 0 && (mode & stickyBit) === 0) yield* fs.chmod(file, mode & ownerBits)
  })
  const names = yield* fs.readDirectory(directory)
  for (const name of names.filter(isStoreFile)) {
    yield* Effect.catch(
      restrictOne(path.join(directory, name)),
      (error) => isMissing(error) ? Effect.void : Effect.logWarning(`other users can read ${name}: ${error.message}`)
    )
  }
  if (names.every(isStoreFile)) yield* restrictOne(directory)
}, (effect) => Effect.ignore(effect))
