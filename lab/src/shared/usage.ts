/** Reads the CPU time and the memory of this process. It imports nothing, so that it does not change what it measures. */

/** Returns the user and system CPU time of all threads since the start of the process, in milliseconds. */
export const cpuMillis = (): number => {
  const { system, user } = process.cpuUsage()
  return (system + user) / 1000
}

export interface Usage {
  /** The time since the start of the process, in milliseconds. */
  readonly at: number
  /** The CPU time since the start of the process, in milliseconds. */
  readonly cpu: number
  /** The resident memory, in MB. */
  readonly memory: number
}

export const readUsage = (): Usage => ({
  at: performance.now(),
  cpu: cpuMillis(),
  memory: process.memoryUsage.rss() / 1e6
})

/** Returns the CPU time between two readings, in milliseconds per second. One busy core gives 1,000. */
export const cpuPerSecond = (from: Usage, to: Usage): number => 1000 * (to.cpu - from.cpu) / (to.at - from.at)

/** Collects the garbage, and returns the bytes that remain on the heap. Node needs the flag `--expose-gc`. */
export const liveHeapBytes = (): number => {
  gc!()
  return process.memoryUsage().heapUsed
}
