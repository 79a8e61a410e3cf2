/** Reads records that another release may have written. `formatVersion.ts` has the rules for changing them. */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { describeReadable, type FormatVersion, isReadable } from "./formatVersion.ts"

/**
 * Returns the version of a store, or the reason why this release must not use the store.
 *
 * @param record the version number that the store has saved as text. A store without one has version 1
 * @param place names the store in the reason, for example `the table gossip_leases`
 */
export const readVersion = (
  format: FormatVersion,
  record: string | undefined,
  place: string
): Result.Result<number, string> => {
  const version = Number(record ?? 1)
  if (Number.isInteger(version) && isReadable(format, version)) return Result.succeed(version)
  return Result.fail(
    `the data in ${place} has the format version ${record ?? 1}, but this release of effect-gossip reads only `
      + `${
        describeReadable(format)
      }. Run the release that has written the data, or restore a backup from before the upgrade`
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
