import * as Fs from "node:fs"
import * as Path from "node:path"

/** Reads a file of this folder. Each entry has one line with its name, and one line with its bytes in hex. */
export const readEntries = (file: string): Map<string, Buffer> => {
  const entries = Fs.readFileSync(Path.join(import.meta.dirname, file), "utf8").trim().split("\n\n")
  return new Map(entries.map((entry) => {
    const [name, hex] = entry.split("\n")
    return [name!, Buffer.from(hex!, "hex")]
  }))
}
