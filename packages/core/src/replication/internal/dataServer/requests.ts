/**
 * The requests with which the command `effect-gossip` reaches the data of a running node, and the lines of its files.
 *
 * ```text
 * command                      node
 *   one request, as JSON   ->
 *                          <-   lines of entries, if the request reads
 *                          <-   one `Ending`
 * ```
 *
 * An answer without its ending has been cut off.
 */
import * as Schema from "effect/Schema"

/** An entry of a map. `key` and `value` have their stored form, in the JSON of `taggedJson.ts`. */
export const MapLine = Schema.Struct({
  map: Schema.String,
  key: Schema.Unknown,
  value: Schema.Unknown,
  /** An ISO time, or `null` for never. Without this field, the entry gets the map's `timeToLive`. */
  expiresAt: Schema.optionalKey(Schema.NullOr(Schema.String)),
  /** The schemas of the exporting node have rejected this entry, so an import does not check it. */
  unreadable: Schema.optionalKey(Schema.Literal(true))
})
export type MapLine = typeof MapLine.Type

/** The state of a CRDT, in base64 of the encoding that its store has. */
export const CrdtLine = Schema.Struct({
  crdt: Schema.String,
  state: Schema.String,
  unreadable: MapLine.fields.unreadable
})
export type CrdtLine = typeof CrdtLine.Type

export type Line = MapLine | CrdtLine

/** A map or a CRDT that the node has open. */
export const CollectionLine = Schema.Struct({
  name: Schema.String,
  kind: Schema.Literals(["Map", "Crdt"]),
  isSynced: Schema.Boolean,
  keys: Schema.Int
})
export type CollectionLine = typeof CollectionLine.Type

const name = Schema.String
const overwriteUnreadable = Schema.Boolean
const prefix = Schema.String

/**
 * A key, a value or a prefix is text where a person has typed it, because only the node's schema can tell `42` from `"42"`.
 *
 * A request that changes needs a new tag. A node of an older release ignores an unknown field, and would answer a request for a
 * prefix with all keys.
 */
export const Request = Schema.TaggedUnion({
  /** Asks for a `CollectionLine` of each map and CRDT. */
  List: {},
  Get: { name, key: Schema.String },
  Export: { name },
  ExportPrefix: { name, prefix },
  Watch: { name },
  WatchPrefix: { name, prefix },
  /** Sends the line of the new entry, and then that of the entry which it has replaced. */
  SetExactly: {
    name,
    key: Schema.String,
    value: Schema.String,
    timeToLive: Schema.NullOr(Schema.Finite),
    overwriteUnreadable
  },
  Delete: { name, key: Schema.String, overwriteUnreadable },
  DeleteAll: { name, keys: Schema.Array(Schema.Unknown), overwriteUnreadable },
  /** Asks how much room a map has. The outcome has a problem if no key of the map's schema can have the prefix. */
  PrepareImport: { name, prefix: Schema.NullOr(prefix) },
  ImportLines: {
    name,
    prefix: Schema.NullOr(prefix),
    lines: Schema.Array(Schema.Union([MapLine, CrdtLine])),
    /** Reports what the import would do, and writes nothing. */
    isCheck: Schema.Boolean,
    /** The entries come back as they were, even if today's schemas reject them. */
    isBackup: Schema.Boolean,
    ifAbsent: Schema.Boolean,
    /** Lets a line that today's schemas reject replace data that they accept. */
    allowUnreadable: Schema.Boolean,
    overwriteUnreadable
  },
  /** Fetches the entries of a member that the node lacks. Succeeds only if the node then has them all. */
  CatchUp: { name, member: Schema.String },
  /** Waits until the writes of all earlier requests are stable. `timeout` is in milliseconds. */
  AwaitStable: { name, timeout: Schema.Finite }
})
export type Request = typeof Request.Type
export type RequestOf<Tag extends Request["_tag"]> = Extract<Request, { readonly _tag: Tag }>

/** What a line does to its key, or to its CRDT. With this, an import counts a repeated key once, and checks the map's limits. */
const LineOutcome = Schema.Struct({
  /** The index of the line in the request. */
  index: Schema.Int,
  counter: Schema.Literals(["added", "overwritten", "deleted", "kept", "merged"]),
  /** The stored key, as a binary string. */
  key: Schema.String,
  /** The bytes of the entry after the write, and before it. */
  size: Schema.Int,
  formerSize: Schema.Int,
  /** Whether today's schemas accept the line. */
  isReadable: Schema.Boolean,
  /** Whether the line makes readable data unreadable. */
  replacesReadable: Schema.Boolean
})
export type LineOutcome = typeof LineOutcome.Type

export const unchanged = { key: "", size: 0, formerSize: 0, isReadable: true, replacesReadable: false } as const

/** The numbers of keys that a request has changed, or would change. */
export const Outcome = Schema.Struct({
  added: Schema.Int,
  overwritten: Schema.Int,
  deleted: Schema.Int,
  /** Existing keys that `ifAbsent` has left alone. */
  kept: Schema.Int,
  expired: Schema.Int,
  /** CRDTs that have changed. */
  merged: Schema.Int,
  lines: Schema.optionalKey(Schema.Array(LineOutcome)),
  /** The further keys and bytes that fit into the map. */
  free: Schema.optionalKey(Schema.Struct({ keys: Schema.Int, bytes: Schema.Int })),
  /** The bad lines of a check, by their index in the request. */
  problems: Schema.Array(Schema.Struct({ index: Schema.Int, problem: Schema.String }))
})
export type Outcome = typeof Outcome.Type

export const nothing: Outcome = { added: 0, overwritten: 0, deleted: 0, kept: 0, expired: 0, merged: 0, problems: [] }

export const Ending = Schema.Union([
  Schema.Struct({ ending: Schema.Literal("Done"), outcome: Outcome }),
  Schema.Struct({ ending: Schema.Literal("Refused"), problem: Schema.String })
])
export type Ending = typeof Ending.Type

/** No line of an entry begins like this. */
export const endingPrefix = `{"ending":`
