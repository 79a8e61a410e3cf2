/**
 * Each file `map-<commit>.txt` has the directory of a real node of that commit. The node has set the values of
 * `awkwardValues.ts` under their names, and three reserved names as keys.
 */
import { join } from "@effect-gossip/promises"
import * as Fs from "node:fs"
import * as Os from "node:os"
import * as Path from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { recordLog } from "../support.ts"
import { awkwardValues } from "./awkwardValues.ts"
import { readEntries } from "./entries.ts"

it.each(["c38ff5012", "978751b97", "c5b81b732"])(
  "opens the whole map that the commit %s has stored",
  async (commit) => {
    const directory = Fs.mkdtempSync(Path.join(Os.tmpdir(), "stored-map-"))
    onTestFinished(() => Fs.rmSync(directory, { recursive: true }))
    for (const [path, bytes] of readEntries(`map-${commit}.txt`)) {
      Fs.mkdirSync(Path.dirname(Path.join(directory, path)), { recursive: true })
      Fs.writeFileSync(Path.join(directory, path), bytes)
    }
    const { lines, logger } = recordLog()
    const network = {
      discovery: "seeds",
      host: "127.0.0.1",
      port: 0,
      keys: Buffer.alloc(32, 1).toString("base64")
    } as const
    const node = await join({ ...network, cluster: "formats", name: "a", directory, maps: ["values"], logger })
    onTestFinished(() => node.close())

    const entries = await node.map("values").entries()

    expect(entries.size).toBe(24)
    for (const [key, value] of entries) {
      expect(value, key).toEqual(Object.hasOwn(awkwardValues, key) ? awkwardValues[key]!.read : key)
    }
    expect(lines.filter(({ level }) => level === "error")).toEqual([])
  }
)
