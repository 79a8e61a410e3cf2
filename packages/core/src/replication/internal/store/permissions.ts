/** Makes the files of a store readable only by their owner. */
import * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"
import * as Option from "effect/Option"
import type * as Path from "effect/Path"
import * as PlatformError from "effect/PlatformError"
import { isMissing } from "./failures.ts"

export const fileMode = 0o600
export const directoryMode = 0o700

const ownerBits = 0o700
const otherBits = 0o077
const writableByAll = 0o002
/** Marks a directory that several users share, such as `/tmp`. */
const stickyBit = 0o1000
/** Kubernetes sets this bit on a volume with `fsGroup`. */
const setGroupBit = 0o2000

const isStoreFile = (name: string): boolean => /@(lock|\d{15}\.(log|snapshot|tmp)(\.damaged)?)$/.test(name)

/**
 * Returns whether a directory looks like the volume of a container, such as an `emptyDir`. All users can write to such
 * a volume, but that is safe, because other containers cannot reach it.
 */
const isVolume = ({ dev, mode, uid }: FileSystem.File.Info, parent: FileSystem.File.Info): boolean =>
  Option.contains(uid, 0) && ((mode & setGroupBit) !== 0 || (dev !== parent.dev && (mode & stickyBit) === 0))

/**
 * Fails if all users of the machine can write to the directory. Any of them could then add data to the store, and the
 * node would pass those data on to its cluster.
 */
export const refuseOpen = Effect.fnUntraced(function*(fs: FileSystem.FileSystem, path: Path.Path, directory: string) {
  // Skip the check on Windows, where the mode says nothing about other users.
  if (path.sep === "\\") return
  const isOpen = yield* Effect.match(Effect.all([fs.stat(directory), fs.stat(path.join(directory, ".."))]), {
    onFailure: () => false,
    onSuccess: ([own, parent]) => (own.mode & writableByAll) !== 0 && !isVolume(own, parent)
  })
  if (!isOpen) return
  return yield* PlatformError.systemError({
    _tag: "PermissionDenied",
    module: "ReplicaStore",
    method: "makeFileSystem",
    pathOrDescriptor: directory,
    description:
      "all users can write to this directory. Check its files and run `chmod o-w`, or name a new folder in it"
  })
})

/**
 * Removes all permissions of other users from the existing files of a store, which may come from a restored backup. The
 * function does the same for the directory, unless the directory also has other files or belongs to another user, as a
 * mounted volume does.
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
