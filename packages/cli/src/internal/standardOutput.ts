/** Writes to standard output, and records what becomes of that output, which decides how the process ends. */
import * as Effect from "effect/Effect"

/**
 * - `Closed`: the reader has left, as `head` does.
 * - `Abandoned`: an interruption has ended the wait for a slow reader.
 */
export type State = "Open" | "Closed" | "Abandoned"

let state: State = "Open"

export const currentState = (): State => state

/** Waits until the text is written. If the reader has left, this interrupts the command, as SIGPIPE would. */
export const write = (text: string): Effect.Effect<void, Error> =>
  Effect.callback((resume) => {
    process.stdout.write(text, (error?: NodeJS.ErrnoException | null) => {
      if (!error) return resume(Effect.void)
      if (error.code !== "EPIPE" && error.code !== "ECONNRESET") return resume(Effect.fail(error))
      state = "Closed"
      resume(Effect.interrupt)
    })
    return Effect.sync(() => {
      if (state === "Open") state = "Abandoned"
    })
  })
