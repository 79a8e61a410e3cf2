/** The definitions that `pnpm bench backup` shares with its processes. */

export const mapName = "bench/Routes"

/** The answer of a process to each message of its parent. The pauses are those since its previous report. */
export interface Report {
  readonly entries: number
  /** The longest time between two runs of a timer. */
  readonly pauseMillis: number
  /** The most CPU time that the main thread has used between two runs of that timer. Other processes hardly affect it. */
  readonly busyMillis: number
}
