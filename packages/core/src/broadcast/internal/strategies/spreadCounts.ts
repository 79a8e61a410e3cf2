import type { Strategy } from "../../Strategy.ts"
import type { Message } from "../messages.ts"
import { sizeOf } from "../messageSizes.ts"
import { empty, type SpreadReport } from "./spreadReport.ts"

/** The statistics of one strategy. */
export type Counts = { -readonly [K in keyof SpreadReport]: SpreadReport[K] }

/** The statistics of a node for each strategy. */
export class SpreadCounts {
  readonly #byStrategy = new Map<string, Counts>()
  readonly #onStrategy: (name: string) => void

  /** @param onStrategy called when the first message of a strategy is counted */
  constructor(onStrategy: (name: string) => void) {
    this.#onStrategy = onStrategy
  }

  get all(): ReadonlyMap<string, SpreadReport> {
    return this.#byStrategy
  }

  of(strategy: string): Counts {
    let counts = this.#byStrategy.get(strategy)
    if (counts === undefined) {
      counts = { ...empty }
      this.#byStrategy.set(strategy, counts)
      this.#onStrategy(strategy)
    }
    return counts
  }

  /** Returns the statistics for the strategy of a rumor. All strategies that this node does not know share one name. */
  ofStrategy(strategy: Strategy | undefined): Counts {
    return this.of(strategy?.name ?? "unknown")
  }
}

/** Counts a message without a payload. */
export const countControl = (counts: Counts, message: Message): void => {
  counts.controlMessages++
  counts.controlBytes += sizeOf(message)
}

/** Counts a message with a payload. */
export const countPayload = (counts: Counts, bytes: number): void => {
  counts.payloadMessages++
  counts.payloadBytes += bytes
}
