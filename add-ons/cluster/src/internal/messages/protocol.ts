/**
 * The internal RPCs that each durable entity has in addition to its own. Stored data is sent as JSON text, and the
 * receiving process decodes it.
 *
 * `Wake` runs timers and tasks. The other RPCs serve followers. `../../README.md` defines the terms _follower_ and _cursor_.
 * `feed.ts` shows the exchange.
 */
import * as Entity from "effect/cluster/Entity"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"

/** An event as JSON text: `{ version, data }`, or {@link deletion}. */
const EventText = Schema.String

/** The text of the event that marks the deletion of the entity. */
export const deletion = "null"

/** A state as JSON text: `{ version, data }`, or the text `"null"` for the initial state. */
const StateText = Schema.String

/** A batch of consecutive events. */
export const Page = Schema.Struct({
  /** The cursor before the first event. */
  after: Schema.String,
  events: Schema.Array(Schema.Struct({ cursor: Schema.String, value: EventText })),
  /** The cursor of the entity's newest event. */
  head: Schema.String
})
export type Page = typeof Page.Type

/**
 * Runs the due work of the entity with this key. The call goes to a helper entity in the same shard, so that it takes
 * no room in the mailbox of the durable entity (see `wakeReceiver.ts`).
 */
export const Wake = Rpc.make("effect-gossip/Wake", { payload: { key: Schema.String } })

/** Returns the stored state. */
export const Snapshot = Rpc.make("effect-gossip/Snapshot", {
  success: Schema.Struct({ cursor: Schema.String, state: StateText })
})

/** Returns whether a new follower may start after this cursor. If it may not, the follower gets a `Gap` update. */
export const CheckCursor = Rpc.make("effect-gossip/CheckCursor", {
  payload: { cursor: Schema.String },
  success: Schema.Boolean
})

/** A cursor, or `null` to start with the oldest event. */
const CursorOrStart = Schema.NullOr(Schema.String)

/** A page, or `null` if the requested cursor is outside of the history. */
const PageOrGap = Schema.NullOr(Page)

/**
 * Returns the events after a cursor.
 *
 * This RPC also returns the events before a deletion, because connected followers still need them. So a cursor from the
 * application must pass `CheckCursor` first.
 */
export const Read = Rpc.make("effect-gossip/Read", {
  payload: { after: CursorOrStart },
  success: PageOrGap
})

/**
 * Sends an empty page immediately, and then one page for each commit that adds events or changes the state. A slow
 * reader skips pages.
 */
export const Watch = Rpc.make("effect-gossip/Watch", { success: Page, stream: true })

/** The RPCs that serve followers. `Wake` is not among them, because it goes to a helper entity. */
export const rpcs = [Snapshot, CheckCursor, Read, Watch] as const

/** Returns the type of the helper entities that receive `Wake`, such as `effect-gossip/Wake/Room` for `Room`. */
export const receiverOf = (type: string): string => `${Wake._tag}/${type}`

export const isReceiver = (type: string): boolean => type.startsWith(receiverOf(""))

/** Whether the tag belongs to any RPC of this file, including `Wake`. */
export const isInternal = (tag: string): boolean => tag === Wake._tag || rpcs.some(({ _tag }) => _tag === tag)

export type FollowedEntity = Entity.Entity<string, (typeof rpcs)[number]>

/** Returns an entity with the same type and shards, but only with the RPCs that serve followers. */
export const forFollowers = <Type extends string, Rpcs extends Rpc.Any>(
  entity: Entity.Entity<Type, Rpcs>
): FollowedEntity =>
  Entity.fromRpcGroup<string, (typeof rpcs)[number]>(
    entity.type,
    RpcGroup.make(...rpcs).annotateMerge(entity.protocol.annotations)
  )
