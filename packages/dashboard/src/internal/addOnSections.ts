/**
 * Reads the sections that the add-ons put into a status document, for the dashboard and for the command line tool. The
 * functions skip malformed rows, and limit the number of rows, because the document comes from another process.
 *
 * The names of these sections begin with `@effect-gossip/`, so that an application can name its own section `leases`.
 */
import type * as Status from "@effect-gossip/core/Status"
import * as Schema from "effect/Schema"

const Count = Schema.Int
const Millis = Schema.Finite

const Lease = Schema.Struct({ name: Schema.String, token: Schema.Int })

const Shards = Schema.Struct({
  group: Schema.String,
  /** Number of shards in the group. Their ids start at 1. */
  total: Count,
  /** The ids of the shards that this node hosts. */
  hosted: Schema.Array(Count)
})

const Entities = Schema.Struct({
  type: Schema.String,
  /** Number of entities that this node has in memory. */
  active: Count,
  /** Number of commits since the start of this node, and the sum of their times. */
  commits: Count,
  commitMillis: Millis,
  /** Number of entities with a timer or a task that is late. */
  overdueTimers: Count,
  /** Number of writes that the store has refused since the start of this node, because the entity had a newer owner. */
  refusedWrites: Count
})

const leasesSection = "@effect-gossip/lease/leases"
const shardsSection = "@effect-gossip/cluster/shards"

/** Each type of durable entities has a section, such as `@effect-gossip/cluster/entities/Cart`. */
const entityPrefix = "@effect-gossip/cluster/entities/"

export const isOfAddOn = (section: string): boolean =>
  section === leasesSection || section === shardsSection || section.startsWith(entityPrefix)

export const usesLeases = ({ sections }: Status.Document): boolean => leasesSection in sections

export const usesShards = ({ sections }: Status.Document): boolean => shardsSection in sections

const rowsIn = (section: unknown, max: number): Array<unknown> => Array.isArray(section) ? section.slice(0, max) : []

export const leasesOf = ({ sections }: Status.Document) =>
  rowsIn(sections[leasesSection], 4096).filter(Schema.is(Lease))

export const shardsOf = ({ sections }: Status.Document) => rowsIn(sections[shardsSection], 64).filter(Schema.is(Shards))

export const entitiesOf = ({ sections }: Status.Document) =>
  Object.entries(sections).flatMap(([name, row]): Array<unknown> => name.startsWith(entityPrefix) ? [row] : [])
    .slice(0, 256).filter(Schema.is(Entities))
