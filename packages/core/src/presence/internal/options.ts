import * as Schema from "effect/Schema"
import { integer, withDefault } from "../../internal/options/optionSchema.ts"
import { defaultLimits } from "./table.ts"

const kibibyte = 1024

/** Limits of a presence service. All nodes should have the same limits. */
export const PresenceOptions = Schema.Struct({
  /** Maximum size of an encoded key, 1 B to 64 KiB. Default: 1 KiB. */
  maxKeySize: integer(kibibyte, { minimum: 1, maximum: 64 * kibibyte }),
  /**
   * Maximum size of an encoded value, 1 B to 256 KiB. Default: 16 KiB. A key and a value must fit into the
   * `maxRequestSize` of the node. Otherwise the layer fails with `CollectionRefused`.
   */
  maxValueSize: integer(16 * kibibyte, { minimum: 1, maximum: 256 * kibibyte }),
  /** Maximum number of entries of all live members together, 1 to 16,777,216. Default: 1,000,000. */
  maxEntries: integer(defaultLimits.maxEntries, { minimum: 1, maximum: 2 ** 24 }),
  /** Maximum total size of all entries, 1 KiB to 64 GiB. Default: 256 MiB. */
  maxBytes: integer(defaultLimits.maxBytes, { minimum: kibibyte, maximum: 64 * kibibyte * kibibyte * kibibyte }),
  /** Whether reads wait for `awaitSynced`. Default: true. */
  waitForSync: withDefault(Schema.Boolean, true)
})
