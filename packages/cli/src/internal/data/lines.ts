/** Splits a stream of bytes into lines, however an editor or a shell has saved them. */
import * as Effect from "effect/Effect"
import { TextDecoder } from "node:util"
import { type Failure, problem } from "../failure.ts"

/** The longest line, in characters. The JSON of the largest value, 1 MiB, needs less. */
export const maxLineLength = 32 * 1024 * 1024

/** PowerShell redirects into UTF-16 with a byte order mark. The decoder removes the mark. */
const decoderFor = ([first, second]: Uint8Array): TextDecoder => {
  const isLittleEndian = first === 0xff && second === 0xfe
  const isBigEndian = first === 0xfe && second === 0xff
  const utf16 = isLittleEndian ? "utf-16le" : "utf-16be"
  return new TextDecoder(isLittleEndian || isBigEndian ? utf16 : "utf-8", { fatal: true })
}

/** One good line of a file. */
export const sampleLine: string =
  `{"map":"shop/Bans","key":"eve","value":{"since":{"$date":"2026-01-15T09:30:00Z"}},"expiresAt":"2030-01-15T09:30:00Z"}`

export const wrongFile = (error: string, remedy: string): Failure =>
  problem(error, `${remedy} Each line must be one entry, such as ${sampleLine}`)

/** The first bytes of gzip, zip, zstd, xz and bzip2, in hex. */
const compressed = /^(1f8b|504b0304|28b52ffd|fd377a58|425a68)/

/**
 * Passes the lines of each chunk to `onLines`, and reads on when that has ended.
 *
 * @param onError converts an error of the stream
 * @param isFile whether a last line without a newline counts. In the answer of a node, such a line has been cut off.
 */
export const forEachLines = Effect.fnUntraced(function*<R>(
  chunks: AsyncIterable<Uint8Array>,
  { isFile, onError }: { readonly isFile: boolean; readonly onError: (error: Error) => Failure },
  onLines: (lines: ReadonlyArray<string>) => Effect.Effect<void, Failure, R>
) {
  const iterator = chunks[Symbol.asyncIterator]()
  let decoder: TextDecoder | undefined
  let rest = ""
  let count = 0
  while (true) {
    const next = yield* Effect.tryPromise({ try: () => iterator.next(), catch: (error) => onError(error as Error) })
    const chunk: Uint8Array = next.done ? new Uint8Array() : next.value
    if (decoder === undefined && compressed.test(Buffer.from(chunk.subarray(0, 4)).toString("hex"))) {
      return yield* wrongFile("The file is compressed.", "Unpack it first, for example with gunzip or unzip.")
    }
    decoder ??= decoderFor(chunk)
    const text = yield* Effect.try({
      try: () => decoder!.decode(chunk, { stream: !next.done }),
      catch: () => wrongFile(`The text after line ${count} is not UTF-8.`, "Save the file as UTF-8.")
    })
    const lines = text.split("\n")
    lines[0] = rest + lines[0]
    if (lines[0].length > maxLineLength) {
      return yield* wrongFile(`Line ${count + 1} is longer than 32 MiB.`, "Convert a JSON array with jq -c '.[]'.")
    }
    rest = next.done && isFile ? "" : lines.pop()!
    count += lines.length
    if (lines.length > 0) yield* onLines(lines)
    if (next.done) return
  }
})
