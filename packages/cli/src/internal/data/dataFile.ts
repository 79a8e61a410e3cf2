/**
 * Reads an export or a backup. Both are JSON Lines, with one entry on each line. A backup also has a first line with the
 * version of its format, and a last line with the number of its entries. Backups are stored data: each later release must
 * read each version.
 */
import { DataRequests } from "@effect-gossip/core/internal"
import * as Effect from "effect/Effect"
import * as Predicate from "effect/Predicate"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import type { Scope } from "effect/Scope"
import * as Fs from "node:fs"
import * as Os from "node:os"
import * as Path from "node:path"
import { pipeline } from "node:stream/promises"
import type { Failure } from "../failure.ts"
import { forEachLines, problem } from "./lines.ts"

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

/** Passes the entries of a file to `onItems`, chunk by chunk. Fails if an export is empty, or if a backup is incomplete or has a newer format. */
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
    for (const text of lines) {
      number++
      if (text.trim() === "") continue
      if (expectedCount !== undefined) return yield* problem(`Line ${number} follows the end of the backup.`)
      const json = Result.try({
        try: (): unknown => JSON.parse(text.trim()),
        catch: () => "the line is not valid JSON"
      })
      const value = Result.getOrUndefined(json)
      if (count === 0 && !isBackup && Predicate.hasProperty(value, "backup")) {
        if (value.backup !== backupVersion) {
          return yield* problem(`The backup has a format that this release does not know.`, "Upgrade effect-gossip.")
        }
        isBackup = true
      } else if (isBackup && isFooter(value)) {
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
    return yield* problem(`The backup is incomplete: ${cause}.`, "Use a complete copy of the file.")
  }
  if (!isBackup && count === 0) return yield* problem("The file has no entries.", "Check the command that has made it.")
}, Effect.scoped)
