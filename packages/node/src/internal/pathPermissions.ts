/**
 * Refuses paths that another user of this machine could control. For example, an attacker could create a
 * folder or a symbolic link in `/tmp` before the node uses that path.
 */
import * as Fs from "node:fs"
import * as Path from "node:path"

/** In a directory with this bit, such as `/tmp`, all users can create entries, but only the owner can replace one. */
export const sticky = 0o1000
export const writableByAll = 0o002
const writableByGroup = 0o020

export const rootUserId = 0

/**
 * Throws if a component of an absolute path is in a sticky directory such as `/tmp`, and belongs to another user than
 * this one or root.
 */
export const checkPathOwners = (path: string): void => {
  const parent = Path.dirname(path)
  if (parent === path) return
  const { uid } = Fs.lstatSync(path)
  const isShared = (Fs.statSync(parent).mode & sticky) !== 0
  if (isShared && uid !== rootUserId && uid !== process.geteuid?.()) throw new Error(`${path} belongs to another user`)
  checkPathOwners(parent)
}

/**
 * Throws if all users can write to a folder. Also throws if the folder belongs to another user, and all users can write
 * to its parent.
 *
 * The second rule does not apply if a group of this process can write to the folder. This allows for mounted volumes:
 * the root of a volume is often writable by all, and its folders belong to another user, but are shared through such a
 * group.
 */
export const checkNotWorldWritable = (folder: string): void => {
  const user = process.geteuid?.()
  // Windows has no user ids.
  if (user === undefined) return
  if ((Fs.statSync(folder).mode & writableByAll) !== 0) {
    throw new Error(`all users can write to ${folder}. Check its files, and run \`chmod -R o-w\` on it`)
  }
  const entry = Fs.lstatSync(folder)
  const isWritableByOwnGroup = entry.isDirectory() && (entry.mode & writableByGroup) !== 0 &&
    process.getgroups!().includes(entry.gid)
  if (entry.uid === user || entry.uid === rootUserId || isWritableByOwnGroup) return
  if ((Fs.statSync(Path.dirname(folder)).mode & writableByAll) !== 0) {
    throw new Error(`${folder} belongs to another user`)
  }
}
