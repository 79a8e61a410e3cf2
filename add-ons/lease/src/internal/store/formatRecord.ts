/**
 * Checks and raises the format record of a lease store. This record holds the format version of all other records in
 * the store. `internal/encoding/formatVersion.ts` in `core` has the rules for these versions.
 */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import { fail, LeaseStoreFailed } from "../../errors.ts"
import type { LeaseStore } from "../../LeaseStore.ts"
import type { FormatVersion } from "./storedRecords.ts"
import * as StoredRecords from "./storedRecords.ts"

/** The version of the records in a lease store, including those of discovery, and of their SQL table. */
export const leaseVersion: FormatVersion = { written: 1, oldest: 1, newest: 1 }

/** Every release looks for this key, so it must never change. */
const formatKey = "format"

/**
 * Fails if this release cannot read the records of a store. If this release writes a newer version than the store has,
 * the function raises the version of the store. Releases that cannot read the new records then refuse to start.
 *
 * @param place names the store in the error
 */
export const ensureFormat = Effect.fnUntraced(
  function*(store: LeaseStore["Service"], format: FormatVersion, place: string) {
    while (true) {
      const record = Option.getOrUndefined(yield* store.read(formatKey))
      const version = StoredRecords.readVersion(format, record?.value, place)
      if (Result.isFailure(version)) {
        return yield* fail(new LeaseStoreFailed({ operation: "open", cause: version.failure, isIncompatible: true }))
      }
      if (version.success >= format.written) return
      const raised = yield* store.compareAndSet(formatKey, record?.version, String(format.written))
      if (Option.isSome(raised)) return
    }
  }
)
