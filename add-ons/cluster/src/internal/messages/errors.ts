/** The reasons for which a call to a durable entity can fail, apart from the errors of its RPC. */
import { printableError } from "@effect-gossip/core/AddOn"
import { PersistenceError } from "effect/cluster/ClusterError"
import * as Schema from "effect/Schema"

/** The type and the id, such as `Room/lobby`. */
const entity = Schema.String

/**
 * Stored data does not match its schema, or its migration has failed. The data stays as it is. Add a migration: see
 * `Versions`.
 *
 * The call has changed nothing. But if `part` is `reply`, an earlier attempt of the same call may have taken effect.
 *
 * @category errors
 * @since 0.1.0
 */
export class Unreadable extends printableError(
  Schema.TaggedError<Unreadable>()("Unreadable", {
    entity,
    part: Schema.Literals(["row", "state", "timer", "task", "event", "reply"]),
    problem: Schema.String
  })
) {
  override get message() {
    return `the stored ${this.part} of ${this.entity} does not decode: ${this.problem}. ` +
      "If its schema has changed, add a migration. In development, you can reset the data instead"
  }
}

/**
 * Newer code has stored the data in a version that this process does not know. The data stays as it is, and the call
 * has changed nothing. Deploy the newer code.
 *
 * @category errors
 * @since 0.1.0
 */
export class NewerVersion extends printableError(
  Schema.TaggedError<NewerVersion>()("NewerVersion", {
    entity,
    part: Schema.Literals(["state", "timer", "task", "event"]),
    version: Schema.Int,
    /** The highest version that this process knows. */
    known: Schema.Int
  })
) {
  override get message() {
    return `the stored ${this.part} of ${this.entity} has version ${this.version}, but this process only knows ` +
      `version ${this.known}: deploy the newer code`
  }
}

/**
 * The state with its timers and tasks, an event or an id is above its limit. The call has changed nothing. Split the entity, or
 * raise `maxSize`.
 *
 * @category errors
 * @since 0.1.0
 */
export class TooLarge extends printableError(
  Schema.TaggedError<TooLarge>()("TooLarge", {
    entity,
    part: Schema.Literals(["state", "event", "id"]),
    size: Schema.Int,
    limit: Schema.Int
  })
) {
  override get message() {
    return `the ${this.part} of ${this.entity} has ${this.size} bytes, but the limit is ${this.limit}`
  }
}

/**
 * An earlier call had the same idempotency key, but another RPC or payload. This call has changed nothing.
 * If a deploy has changed the schema of the payload between both calls, its optional fields are not compared.
 *
 * Use a new key for each request. But if a deploy has changed the required fields of the payload, a retry fails in this
 * way too. Do not give that retry a new key, because its first attempt has taken effect.
 *
 * @category errors
 * @since 0.1.0
 */
export class KeyReused
  extends printableError(Schema.TaggedError<KeyReused>()("KeyReused", { entity, key: Schema.String }))
{
  override get message() {
    return `${this.entity} has seen the idempotency key ${this.key} with another RPC or payload: ` +
      "use a new key for each request"
  }
}

const expiries = {
  Forgotten: "the entity no longer has its reply: see callRetention and maxSize",
  Busy: "it has waited too long for other handlers. Move slow work into tasks",
  Fatal: "two runners have died or stalled while they ran the call, or a partition has cut the caller off from them. " +
    "Check the network, and whether the handler kills or blocks the process"
}

/**
 * The cluster has repeated a call, and has given up. The result is unknown: an earlier attempt may have changed the
 * state. Retry with the same idempotency key.
 *
 * @category errors
 * @since 0.1.0
 */
export class CallExpired extends printableError(
  Schema.TaggedError<CallExpired>()("CallExpired", {
    entity,
    /**
     * - `Forgotten`: the repeat is older than `callRetention`, or the entity has not kept the reply.
     * - `Busy`: the repeat has waited for the entity's other handlers for longer than `timeout`.
     * - `Fatal`: two runners have died while they had the call, so the call may have killed them. A long stall counts
     *   as a death, and so does a runner that the caller can no longer reach. An outage of the store does not count.
     */
    kind: Schema.Literals(["Forgotten", "Busy", "Fatal"])
  })
) {
  override get message() {
    return `the result of a repeated call to ${this.entity} is unknown, because ${expiries[this.kind]}`
  }
}

/**
 * The store has not answered within `timeout`, or the entity has no runner after that time. The result is unknown: the
 * change may still be stored. A call also fails in this way if the database rejects its data, which the runner logs.
 * Retry with the same idempotency key.
 *
 * @category errors
 * @since 0.1.0
 */
export class StoreUnavailable
  extends printableError(Schema.TaggedError<StoreUnavailable>()("StoreUnavailable", { entity }))
{
  override get message() {
    return `the result of the call to ${this.entity} is unknown, because its store or its runner is not available`
  }
}

/**
 * The store is unavailable or slow, and the changes that wait for it have reached `maxUncommitted`. The call has
 * changed nothing. Retry later.
 *
 * @category errors
 * @since 0.1.0
 */
export class Overloaded extends printableError(Schema.TaggedError<Overloaded>()("Overloaded", { entity })) {
  override get message() {
    return `${this.entity} has refused a call, because too many changes wait for the entity store`
  }
}

/**
 * Other handlers have occupied the entity for longer than `timeout`. The call has changed nothing. Move slow work into
 * tasks.
 *
 * @category errors
 * @since 0.1.0
 */
export class EntityBusy extends printableError(Schema.TaggedError<EntityBusy>()("EntityBusy", { entity })) {
  override get message() {
    return `a call has waited too long for other handlers of ${this.entity}. ` +
      "Move slow work, and calls to other entities, into tasks"
  }
}

/**
 * The schema of all reasons.
 *
 * @category schemas
 * @since 0.1.0
 */
export const Reason = Schema.Union([
  Unreadable,
  NewerVersion,
  TooLarge,
  KeyReused,
  CallExpired,
  StoreUnavailable,
  Overloaded,
  EntityBusy
])

/**
 * A reason for which a call to a durable entity can fail, apart from the errors of its RPC.
 *
 * @category errors
 * @since 0.1.0
 */
export type Reason = typeof Reason.Type

const isReason = Schema.is(Reason)

/**
 * Returns the reason of a `PersistenceError` from a durable entity. Returns `undefined` for any other value.
 *
 * @category errors
 * @since 0.1.0
 */
export const reasonOf = (error: unknown): Reason | undefined =>
  error instanceof PersistenceError && isReason(error.cause) ? error.cause : undefined
