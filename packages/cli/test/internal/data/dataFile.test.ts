import { Effect, Result } from "effect"
import * as Fs from "node:fs"
import * as Os from "node:os"
import * as Path from "node:path"
import { gzipSync } from "node:zlib"
import { expect, it, onTestFinished } from "vitest"
import { forEachItems } from "../../../src/internal/data/dataFile.ts"
import { sampleLine } from "../../../src/internal/data/lines.ts"

const backup = Fs.readFileSync(Path.join(import.meta.dirname, "../../fixtures/backup.v1.jsonl"), "utf8")
const lines = backup.trimEnd().split("\n")
const objects = lines.map((line): unknown => JSON.parse(line))
const nested = "[".repeat(20_000) + "]".repeat(20_000)

/** Returns the problems of the lines, and then that of the file. */
const problemsOf = async (content: string | Uint8Array): Promise<ReadonlyArray<string>> => {
  const folder = Fs.mkdtempSync(Path.join(Os.tmpdir(), "data-file-"))
  onTestFinished(() => Fs.rmSync(folder, { recursive: true }))
  const path = Path.join(folder, "file")
  Fs.writeFileSync(path, content)
  const problems: Array<string> = []
  await forEachItems(
    path,
    (items) =>
      Effect.sync(() => problems.push(...items.flatMap(({ line }) => Result.isFailure(line) ? [line.failure] : [])))
  ).pipe(
    Effect.catch(({ error, remedy }) => Effect.sync(() => problems.push(`${error} ${remedy}`))),
    Effect.runPromise
  )
  return problems
}

it.each<[string, string | Uint8Array, string]>([
  ["indented objects", objects.map((one) => JSON.stringify(one, null, 2)).join("\n"), "several lines"],
  ["an indented array", JSON.stringify(objects, null, 2), "a JSON array"],
  ["an array on one line", JSON.stringify(objects), "a JSON array"],
  ["gzip", gzipSync(backup), "compressed"],
  ["zip", `PK\u0003\u0004${backup}`, "compressed"],
  ["CSV", "map,key,value\na,b,c\n", "not JSON Lines"],
  ["UTF-16 without its mark", Buffer.from(backup, "utf16le"), "byte order mark"],
  ["Latin-1", Buffer.from(sampleLine.replace("eve", "Zoë"), "latin1"), "not UTF-8"],
  ["a backup without its first line", lines.slice(1).join("\n"), "lacks its first line"],
  ["a backup without its last line", lines.slice(0, -1).join("\n"), "lacks its last line"],
  ["two backups", backup + backup, "Another backup begins at line 9"],
  ["an export and a backup", `${sampleLine}\n${backup}`, "Another backup begins at line 2"],
  ["an empty file", "\n", "no entries"]
])("gives one message with its cause and a sample for %s", async (_, content, cause) => {
  const problems = await problemsOf(content)
  expect(problems).toEqual([expect.stringContaining(cause)])
  expect(problems[0]).toContain(sampleLine)
})

it.each([
  ["nested too deeply", nested],
  ["nested too deeply", `{"map":"a","key":1,"value":${nested}}`],
  ["cannot be stored exactly", `{"map":"a","key":1234567890123456789,"value":1}`]
])("names a line that is %s", async (cause, line) => {
  expect(await problemsOf(line)).toEqual([expect.stringContaining(cause)])
})

it("reads the sample, also in UTF-16", async () => {
  const utf16 = (): Buffer => Buffer.from(`\ufeff${sampleLine}\r\n`, "utf16le")
  for (const content of [sampleLine, utf16(), utf16().swap16()]) expect(await problemsOf(content)).toEqual([])
})
