/**
 * Writes the messages of `pnpm bench topics`, and checks them when they arrive.
 *
 * A message has four numbers and padding. `2 17 305 9000100 xxxx` comes from process 2 and its publisher 17, has the
 * sequence number 305, and was due at 9,000,100 µs. A message that is not timed has the time 0.
 */
import { Array } from "effect"
import { type Counts, processes, publishers } from "./orders.ts"

/** Returns the time in microseconds. All processes of a machine share this clock. */
export const micros = (): number => Number(process.hrtime.bigint() / 1000n)

/** Returns a function that writes the next message of a publisher in the process `origin`. */
export const makeWriter = (origin: number) => {
  const sequences = Array.replicate(0, publishers)
  return (publisher: number, size: number, dueAt = 0): string => {
    const sequence = sequences[publisher]!
    sequences[publisher] = sequence + 1
    return `${origin} ${publisher} ${sequence} ${dueAt} `.padEnd(size, "x")
  }
}

/** Counts what the subscriber in the process `self` gets, and records the latencies from other processes. */
export const makeChecker = (self: number) => {
  const counts: Counts = { delivered: 0, misordered: 0, gaps: 0, skipped: 0, skippedWithoutGap: 0 }
  const latencies: Array<number> = []
  const senders = Array.makeBy(processes, () => Array.makeBy(publishers, () => ({ expected: 0, gapsAtLastMessage: 0 })))

  const onMessage = (message: string): void => {
    const [origin, publisher, sequence, dueAt] = message.split(" ", 4).map(Number) as [number, number, number, number]
    const sender = senders[origin]![publisher]!
    counts.delivered++
    if (sequence < sender.expected) {
      counts.misordered++
      return
    }
    const skipped = sequence - sender.expected
    counts.skipped += skipped
    if (counts.gaps === sender.gapsAtLastMessage) counts.skippedWithoutGap += skipped
    sender.expected = sequence + 1
    sender.gapsAtLastMessage = counts.gaps
    if (dueAt !== 0 && origin !== self) latencies.push((micros() - dueAt) / 1000)
  }

  const onGap = (): void => {
    counts.gaps++
  }

  return { counts, latencies, onMessage, onGap }
}
