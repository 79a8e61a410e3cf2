/** The record in a lease store that has the version of all other records: see `formatVersion.ts`. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import type { FormatVersion } from "../../../internal/formatVersion.ts"
import { readVersion } from "../../../internal/storedRecords.ts"
import { fail, LeaseStoreFailed } from "../../errors.ts"
import type { LeaseStore } from "../../LeaseStore.ts"

/** Every release looks for this key, so it must never change. */
const formatKey = "format"

/**
 * Fails if this release cannot read the records of a store. If it writes a newer version than the store has, it raises
 * the version of the store, so that releases which cannot read the new records no longer start.
 *
 * @param place names the store in the error
 */
export const ensureFormat = Effect.fnUntraced(
  function*(store: LeaseStore["Service"], format: FormatVersion, place: string) {
    while (true) {
      const record = Option.getOrUndefined(yield* store.read(formatKey))
      const version = readVersion(format, record?.value, place)
      if (Result.isFailure(version)) {
        return yield* fail(new LeaseStoreFailed({ operation: "open", cause: version.failure }))
      }
      if (version.success >= format.written) return
      const raised = yield* store.compareAndSet(formatKey, record?.version, String(format.written))
      if (Option.isSome(raised)) return
    }
  }
)
