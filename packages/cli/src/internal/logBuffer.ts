/**
 * Buffers the first log lines of the processes that the command `dev` starts. So the message "The cluster is ready",
 * which has the links to open, appears before them.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Semaphore from "effect/Semaphore"
import type { Entry } from "./devLog.ts"

/**
 * If the cluster is still not ready this long after the first line, or after `maxBufferedLines` lines, the buffer is
 * printed anyway, because the log may show the cause.
 */
const maxBufferTime = "10 seconds"
const maxBufferedLines = 200

/**
 * Matches the log lines about joins. Once the cluster is ready, these lines are dropped from the buffer, because the
 * message "The cluster is ready" already says that the nodes have joined.
 */
const joinLine = /^\[[\d:.]+\] INFO \(#\d+\): (member \S+ at \S+ joined|joined the cluster through .*) \{ node: '/

/**
 * Matches a line that is hidden while the processes stop. A leaving node asks its seeds for a member that stays. If it
 * finds a new member there, it logs "joined the cluster", which would look like a new start.
 */
const rejoinLine = /^\[[\d:.]+\] INFO \(#\d+\): joined the cluster through .* \{ node: '/

const errorLine = /^\[[\d:.]+\] (ERROR|FATAL) /

/**
 * Returns a function that prints entries, but buffers log lines at first. The buffering ends at the first line with an
 * error, or at the first entry that is not a log line.
 */
export const make = Effect.fnUntraced(function*<R>(print: (entry: Entry) => Effect.Effect<void, never, R>) {
  const withLock = Semaphore.makeUnsafe(1).withPermit
  const buffered: Array<Entry & { readonly _tag: "Line" }> = []
  /** The phase only moves forward. `Stopping` prints like `Printing`, but hides the lines that match `rejoinLine`. */
  let phase: "Buffering" | "Printing" | "Stopping" = "Buffering"
  const canBuffer = (line: string) =>
    phase === "Buffering" && buffered.length < maxBufferedLines && !errorLine.test(line)
  const flush = ({ dropJoins }: { readonly dropJoins: boolean }) => {
    const all = buffered.splice(0)
    const lines = dropJoins ? all.filter(({ line }) => !joinLine.test(line)) : all
    if (phase === "Buffering") phase = "Printing"
    return Effect.forEach(lines, print, { discard: true })
  }
  const firstLineArrived = Latch.makeUnsafe()
  yield* withLock(Effect.suspend(() => flush({ dropJoins: false }))).pipe(
    Effect.delay(maxBufferTime),
    firstLineArrived.whenOpen,
    Effect.forkScoped
  )

  return (entry: Entry) =>
    withLock(Effect.suspend(() => {
      if (entry._tag === "Stopping") phase = "Stopping"
      if (phase === "Stopping" && entry._tag === "Line" && rejoinLine.test(entry.line)) return Effect.void
      if (entry._tag === "Ready") return Effect.andThen(print(entry), flush({ dropJoins: true }))
      if (entry._tag !== "Line" || !canBuffer(entry.line)) {
        return Effect.andThen(flush({ dropJoins: false }), print(entry))
      }
      buffered.push(entry)
      return Effect.asVoid(firstLineArrived.open)
    }))
})
