/** The part that both idle applications of `pnpm add-ons bench promises` share. */
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"

export interface MemoryReport {
  /** The resident memory. */
  readonly bytes: number
}

/**
 * Makes V8 return its unused memory to the system. An idle process does that by itself, and loses up to 50 MB from its
 * start. But the time differs between equal processes by a minute, so a measurement at a fixed time would be random.
 */
const releaseMemory = (): void => {
  setFlagsFromString("--expose-gc")
  runInNewContext("gc")({ type: "major", execution: "sync", flavor: "last-resort" })
}

/** Answers each order of the parent process with a report, and ends with that process. */
export const answerOrders = (): void => {
  process.on("disconnect", () => process.exit())
  process.on("message", () => {
    releaseMemory()
    process.send!({ bytes: process.memoryUsage.rss() } satisfies MemoryReport)
  })
}
