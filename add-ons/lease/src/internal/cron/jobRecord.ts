/**
 * The record of one scheduled job, as the holder of its lease sees it. The record says which runs have finished, and
 * which attempt has started (see `lastRun.ts`). It is stored in the lease table, which all nodes share.
 */
import * as Effect from "effect/Effect"
import type { StoreClient } from "../store/storeClient.ts"
import { isNewer, type LastRun } from "./lastRun.ts"

interface Versions {
  /** The record that the store has last returned, if it had one. */
  readonly stored: LastRun | undefined
  /** The record from which the holder plans its next step. */
  readonly last: LastRun
}

export class JobRecord {
  readonly #lastRuns: StoreClient["lastRuns"]
  readonly #name: string
  #versions: Versions

  constructor(lastRuns: StoreClient["lastRuns"], name: string, versions: Versions) {
    this.#lastRuns = lastRuns
    this.#name = name
    this.#versions = versions
  }

  get last(): LastRun {
    return this.#versions.last
  }

  /** Adds a record to the next write of the lease table, without waiting for that write. */
  saveLater(record: LastRun): void {
    this.#lastRuns.record(this.#name, record)
  }

  /**
   * Writes a record to the store, and sets `last` to it. If a newer record has appeared in the store, `last` becomes
   * that one, and the result is `Superseded`. This happens if a former holder has finished its run in the meantime.
   */
  save(record: LastRun): Effect.Effect<"Saved" | "Superseded"> {
    return Effect.gen({ self: this }, function*() {
      const before = this.#versions.stored
      this.saveLater(record)
      const stored = yield* this.#lastRuns.flushAndRead(this.#name)
      const isSuperseded = stored !== undefined && isNewer(stored, before) && isNewer(stored, record)
      this.#versions = { stored, last: isSuperseded ? stored : record }
      return isSuperseded ? "Superseded" : "Saved"
    })
  }
}
