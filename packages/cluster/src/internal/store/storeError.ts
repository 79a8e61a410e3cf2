import * as Predicate from "effect/Predicate"
import * as Schema from "effect/Schema"

/**
 * An operation of the store has failed. It may still take effect.
 *
 * @category errors
 * @since 0.1.0
 */
export class EntityStoreError extends Schema.TaggedError<EntityStoreError>()("EntityStoreError", {
  operation: Schema.Literals(["open", "claim", "write", "receipts", "events", "due", "collect", "inspect"]),
  cause: Schema.Defect(),
  /** Whether the database has refused the data of a batch, for example by a constraint. The caller then splits the batch. */
  isRejected: Schema.optional(Schema.Boolean)
}) {
  override get message() {
    const problem = Predicate.hasProperty(this.cause, "message") ? this.cause.message : this.cause
    return `the operation ${this.operation} of the entity store failed: ${String(problem)}`
  }
}
