/** Measures the CPU time, the live heap and the stalls of this process. Needs `--expose-gc`. */
import { cpuMillis } from "../../../../lab/src/shared/usage.ts"
import type { Sample } from "./orders.ts"

export const watchUsage = () => {
  let tickedAt = performance.now()
  let sampledAt = tickedAt
  let used = cpuMillis()
  let longest = 0

  const tick = () => {
    longest = Math.max(longest, performance.now() - tickedAt)
    tickedAt = performance.now()
    return longest
  }
  setInterval(tick, 5).unref()

  const sample = (): Sample => {
    tick()
    const cpu = (cpuMillis() - used) / (tickedAt - sampledAt)
    // the forced collection counts neither as a stall nor as CPU time. The second one waits for freed buffers.
    globalThis.gc!()
    globalThis.gc!()
    const { arrayBuffers, heapUsed } = process.memoryUsage()
    used = cpuMillis()
    sampledAt = performance.now()
    tickedAt = sampledAt
    return { cpu, heap: (heapUsed + arrayBuffers) / 1e6 }
  }

  return { sample, longestStall: tick }
}
