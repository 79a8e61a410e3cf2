/** The topic and the presence list that carry invalidations. `../invalidations.ts` shows the exchange. */
import * as Presence from "@effect-gossip/core/Presence"
import * as Topic from "@effect-gossip/core/Topic"
import * as Schema from "effect/Schema"

/**
 * Identifies a sender of invalidated keys within its node. `channel` is the name of a cache, or `Reactivity`. `id`
 * tells apart the senders that one node has on this channel.
 */
const Sender = Schema.Struct({ channel: Schema.String, id: Schema.Int })
export type Sender = typeof Sender.Type

// The topic that carries the keys. Subscribers ignore the gaps that it reports, because `LossDetector` detects lost
// batches. The topic is unordered, because ordering would only delay the keys that follow a missing batch.
export class Batches extends Topic.Service<Batches>()("@effect-gossip/services/Invalidations", {
  payload: Schema.Struct({
    id: Sender.fields.id,
    /** Counts the batches of this sender, from 1. */
    number: Schema.Int,
    /** Whether the sender stops after this batch. */
    isLast: Schema.Boolean,
    keys: Schema.Array(Schema.String)
  }),
  ordered: false
}) {}

/** The number of each sender's latest batch. */
export class Senders extends Presence.Service<Senders>()("@effect-gossip/services/InvalidationSenders", {
  key: Sender,
  value: Schema.Int,
  waitForSync: false
}) {}
