/**
 * Reads records that another release may have written.
 *
 * The records of entities and leases have a format version, as the files of `core` do (see its `formatVersion.ts`). A
 * release refuses a store with a version that it cannot read. A new field in the JSON needs no new version, and neither
 * does a new column that is nullable or has a default. When an older release changes the record, it leaves the new
 * field as it is, so the field may be outdated after a rollback.
 *
 * The entity store and the lease store each have one **format record**. It contains the highest version that a process
 * may have written to that store. A store without this record has version 1.
 */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"

/** This release can read the versions from `oldest` to `newest`, and writes the version `written`. */
export interface FormatVersion {
  readonly written: number
  readonly oldest: number
  readonly newest: number
}

/**
 * Returns the version of a store, or the reason why this release must not use the store.
 *
 * @param record the version number that the store has saved as text. A store without one has version 1
 * @param place names the store in the reason, for example `the table gossip_leases`
 */
export const readVersion = (
  { newest, oldest }: FormatVersion,
  record: string | undefined,
  place: string
): Result.Result<number, string> => {
  const version = Number(record ?? 1)
  if (Number.isInteger(version) && version >= oldest && version <= newest) return Result.succeed(version)
  const readable = oldest === newest ? `version ${oldest}` : `versions ${oldest} to ${newest}`
  return Result.fail(
    `the data in ${place} has the format version ${record ?? 1}, but this release of effect-gossip reads only `
      + `${readable}. Run the release that has written the data, or restore a backup from before the upgrade`
  )
}

const parseJson = Schema.decodeResult(Schema.fromJsonString(Schema.Unknown))

/**
 * Returns a function that parses JSON, and checks it against a schema without transformations. Unlike a decoder, the
 * function keeps the fields that the schema does not know, so that they are still there when the record is written back.
 */
export const parseKeepingUnknownFields = <A>(schema: Schema.Codec<A, unknown>) => {
  const check = Schema.decodeUnknownResult(schema)
  return (text: string) => Result.flatMap(parseJson(text), (json) => Result.map(check(json), () => json as A))
}
