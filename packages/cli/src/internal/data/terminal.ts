/** Writes lines of entries to standard output, and the progress of long work to standard error. */
import * as Effect from "effect/Effect"
import type { Scope } from "effect/Scope"
import { fstatSync, writeFileSync } from "node:fs"
import * as Escape from "../escape.ts"
import { type Failure, problem } from "../failure.ts"
import * as StandardOutput from "../standardOutput.ts"

const cannotWrite = ({ message }: Error): Failure => problem(`Cannot write the output: ${message}.`)

/** Joins lines of JSON as ASCII, because `>` in Windows PowerShell 5.1 garbles all other characters. */
export const toFileText = (lines: ReadonlyArray<string>): string => `${Escape.toAscii(lines.join("\n"))}\n`

/** Writes lines of JSON. A terminal gets all characters that cannot control it. */
export const printLines = (lines: ReadonlyArray<string>): Effect.Effect<void, Failure> =>
  lines.length === 0 ? Effect.void : Effect.suspend(() => {
    const { stdout } = process
    const text = stdout.isTTY ? `${lines.map(Escape.text).join("\n")}\n` : toFileText(lines)
    // If only a part of the text fits on the disk, `stdout.write` drops the rest and reports no error.
    if (fstatSync(stdout.fd).isFile()) {
      return Effect.try({ try: () => writeFileSync(stdout.fd, text), catch: (error) => cannotWrite(error as Error) })
    }
    return Effect.mapError(StandardOutput.write(text), cannotWrite)
  })

export const number = (count: number): string => count.toLocaleString("en")

export const entries = (count: number): string => `${number(count)} ${count === 1 ? "entry" : "entries"}`

/** Erases the count of `showProgress`, so that a message can take its line. */
export const eraseProgress: Effect.Effect<void> = Effect.sync(() => {
  if (process.stderr.isTTY) process.stderr.write("\r\u001b[K")
})

/**
 * Returns a function that adds to a count of entries. If standard error is a terminal, it shows that count until the
 * scope closes.
 *
 * @param printsEntries whether the entries go to standard output, where they would mix with the count on one terminal
 */
export const showProgress = (
  verb: string,
  printsEntries = false
): Effect.Effect<(count: number) => void, never, Scope> =>
  Effect.gen(function*() {
    const isShown = process.stderr.isTTY && !(printsEntries && process.stdout.isTTY)
    const show = (text: string): void => {
      if (isShown) process.stderr.write(`\r\u001b[K${text}`)
    }
    yield* Effect.addFinalizer(() => Effect.sync(() => show("")))
    let total = 0
    return (count: number): void => {
      total += count
      show(`${verb} ${entries(total)}…`)
    }
  })
