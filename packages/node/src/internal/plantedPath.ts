import * as Fs from "node:fs"
import * as Path from "node:path"

/** In a directory with this bit, such as `/tmp`, all users can create entries, but only the owner can replace one. */
export const sticky = 0o1000

/** Throws if another user has prepared a part of an absolute path in a directory such as `/tmp`. */
export const refusePlanted = (path: string): void => {
  const parent = Path.dirname(path)
  if (parent === path) return
  const { uid } = Fs.lstatSync(path)
  const isShared = (Fs.statSync(parent).mode & sticky) !== 0
  if (isShared && uid !== 0 && uid !== process.geteuid?.()) throw new Error(`${path} belongs to another user`)
  refusePlanted(parent)
}
