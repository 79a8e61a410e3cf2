/**
 * Reads an export or a backup. Both are JSON Lines, with one entry on each line. A backup also has a first line with the
 * version of its format, and a last line with the number of its entries. Backups are stored data: each later release must
 * read each version.
 */
import { DataRequests, parseJson } from "@effect-gossip/core/internal"
import * as Effect from "effect/Effect"
import * as Predicate from "effect/Predicate"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import type { Scope } from "effect/Scope"
import * as Fs from "node:fs"
import * as Os from "node:os"
import * as Path from "node:path"
import { pipeline } from "node:stream/promises"
import { type Failure, problem } from "../failure.ts"
import { forEachLines, wrongFile } from "./lines.ts"

export const backupVersion = 1

export const Header = Schema.Struct({
  backup: Schema.Int,
  cluster: Schema.String,
  node: Schema.String,
  createdAt: Schema.String
})

export const Footer = Schema.Struct({ count: Schema.Int })

/** A misspelled `expiresAt` would otherwise make its entry permanent. */
const exactly = { onExcessProperty: "error" } as const
const decodeMapLine = Schema.decodeUnknownResult(DataRequests.MapLine, exactly)
const decodeCrdtLine = Schema.decodeUnknownResult(DataRequests.CrdtLine, exactly)
const isFooter = Schema.is(Footer)

export interface Item {
  /** The number of the line, from 1. */
  readonly number: number
  /** The length of its text. */
  readonly length: number
  readonly line: Result.Result<DataRequests.Line, string>
}

const cannotRead = (path: string, { code, message }: NodeJS.ErrnoException): Failure =>
  problem(`Cannot read ${path}: ${code === "ENOENT" ? "it does not exist" : message}.`)

/** Returns a path that can be read twice. Standard input and pipes are copied into a temporary file that only this user can open. */
export const makeRereadable = Effect.fnUntraced(function*(path: string): Effect.fn.Return<string, Failure, Scope> {
  const attempt = <A>(run: (signal: AbortSignal) => Promise<A>): Effect.Effect<A, Failure> =>
    Effect.tryPromise({ try: run, catch: (error) => cannotRead(path, error as Error) })
  if (path !== "-" && (yield* attempt(() => Fs.promises.stat(path))).isFile()) return path
  const folder = yield* Effect.acquireRelease(
    attempt(() => Fs.promises.mkdtemp(Path.join(Os.tmpdir(), "effect-gossip-"))),
    (created) => Effect.promise(() => Fs.promises.rm(created, { recursive: true, force: true }))
  )
  const copy = Path.join(folder, "input.jsonl")
  yield* attempt((signal) =>
    pipeline(path === "-" ? process.stdin : Fs.createReadStream(path), Fs.createWriteStream(copy), { signal })
  )
  return copy
})

const readLine = (json: unknown): Item["line"] => {
  if (!Predicate.isObject(json)) return Result.fail("expected an object with the fields map, key and value")
  const line: Result.Result<DataRequests.Line, Error> = "crdt" in json ? decodeCrdtLine(json) : decodeMapLine(json)
  return Result.mapError(line, ({ message }) => message.replaceAll(/\s+/g, " "))
}

const incomplete = (cause: string): Failure =>
  wrongFile(`The backup is incomplete: ${cause}.`, "Use a complete copy of the file.")

/** Recognizes a file of another format by its first line, so that it gets one message, and not one for each line. */
const findOtherFormat = (first: string): Failure | undefined => {
  if (first.includes("\0")) {
    return wrongFile("The file is binary, or UTF-16 without a byte order mark.", "Unpack it, or save it as UTF-8.")
  }
  if (/^\[\s*(\{|\]|$)/.test(first)) return wrongFile("The file is a JSON array.", "Convert it with jq -c '.[]'.")
  if (first === "{") return wrongFile("The file spreads its JSON over several lines.", "Convert it with jq -c '.'.")
  // Nested arrays are left to `parseJson`, which names too many levels.
  if (/^(\{|\[\[)/.test(first)) return undefined
  return wrongFile("The file is not JSON Lines: its first line is no JSON object.", "Convert it, or remove that line.")
}

/** Passes the entries of a file to `onItems`, chunk by chunk. Fails if the file is no export and no complete backup that this release knows. */
export const forEachItems = Effect.fnUntraced(function*<R>(
  path: string,
  onItems: (items: ReadonlyArray<Item>, isBackup: boolean) => Effect.Effect<void, Failure, R>
) {
  const stream = yield* Effect.acquireRelease(
    Effect.sync(() => Fs.createReadStream(path)),
    (opened) => Effect.sync(() => opened.destroy())
  )
  let number = 0
  let count = 0
  let isBackup = false
  let expectedCount: number | undefined

  const onLines = Effect.fnUntraced(function*(lines: ReadonlyArray<string>) {
    const items: Array<Item> = []
    for (const text of lines.map((line) => line.trim())) {
      number++
      if (text === "") continue
      const isFirst = count === 0 && !isBackup
      const otherFormat = isFirst ? findOtherFormat(text) : undefined
      if (otherFormat !== undefined) return yield* otherFormat
      const json = parseJson(text)
      const value = Result.getOrUndefined(json)
      const isHeader = Predicate.hasProperty(value, "backup")
      if (isHeader && !isFirst) {
        return yield* wrongFile(`Another backup begins at line ${number}.`, "Import each file by itself.")
      }
      if (expectedCount !== undefined) {
        return yield* wrongFile(`Line ${number} follows the end of the backup.`, "Use an unchanged copy of the file.")
      }
      if (isHeader) {
        if (value.backup !== backupVersion) {
          return yield* problem(`The backup has a format that this release does not know.`, "Upgrade effect-gossip.")
        }
        isBackup = true
      } else if (isFooter(value) && (isBackup || Object.keys(value).length === 1)) {
        if (!isBackup) return yield* incomplete("it lacks its first line")
        expectedCount = value.count
      } else {
        count++
        items.push({ number, length: text.length, line: Result.flatMap(json, readLine) })
      }
    }
    yield* onItems(items, isBackup)
  })

  yield* forEachLines(stream, { isFile: true, onError: (error) => cannotRead(path, error) }, onLines)
  if (isBackup && expectedCount !== count) {
    const cause = expectedCount === undefined ? "it lacks its last line" : `it has ${count} of ${expectedCount} entries`
    return yield* incomplete(cause)
  }
  if (!isBackup && count === 0) {
    return yield* wrongFile("The file has no entries.", "Check the command that has made it.")
  }
}, Effect.scoped)
