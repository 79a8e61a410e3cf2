/**
 * Makes a process print its usage of resources when it gets SIGUSR2. `pnpm test:soak` loads this file into the process that
 * stays, with the flags `--import` and `--expose-gc`, so that the example itself needs no change.
 */
import { readdirSync } from "node:fs"
import { cpuMillis, liveHeapBytes } from "../../../lab/src/shared/usage.ts"

export interface Reading {
  readonly cpuMillis: number
  readonly heapBytes: number
  readonly residentBytes: number
  readonly openFiles: number
}

let readings = 0

process.on("SIGUSR2", () => {
  readings++
  const reading: Reading = {
    cpuMillis: cpuMillis(),
    heapBytes: liveHeapBytes(),
    residentBytes: process.memoryUsage.rss(),
    openFiles: readdirSync("/proc/self/fd").length
  }
  console.log(`reading ${readings}: ${JSON.stringify(reading)}`)
})
