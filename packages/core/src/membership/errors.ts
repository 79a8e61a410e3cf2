/**
 * The errors of `Membership` and `Metadata`. `Gossip.GossipError` explains how to handle them.
 *
 * @since 0.1.0
 */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { printableError } from "../internal/errors/printableError.ts"

/**
 * The list of seeds is empty, so the node did not contact any other node.
 *
 * @category errors
 * @since 0.1.0
 */
export class NoSeeds extends printableError(Schema.TaggedError<NoSeeds>()("NoSeeds", {})) {
  override get message() {
    return "no seeds are given: name at least one node of the cluster to join, as host:port"
  }
}

/**
 * A seed is not a valid address. The node did not contact any of the seeds.
 *
 * @category errors
 * @since 0.1.0
 */
export class InvalidSeed extends printableError(
  Schema.TaggedError<InvalidSeed>()("InvalidSeed", {
    seed: Schema.String
  })
) {
  override get message() {
    return `${JSON.stringify(this.seed)} is not an address: write a seed as host:port, for example 10.0.0.1:7946`
  }
}

/**
 * No seed answered. The node continues to run, and other nodes can join it.
 *
 * @category errors
 * @since 0.1.0
 */
export class NoSeedAnswered extends printableError(
  Schema.TaggedError<NoSeedAnswered>()("NoSeedAnswered", {
    failures: Schema.Array(Schema.Struct({ seed: Schema.String, problem: Schema.String }))
  })
) {
  override get message() {
    return `no seed answered: ${this.failures.map(({ problem, seed }) => `${seed} (${problem})`).join(", ")}`
  }
}

/**
 * The member is still alive, and only a dead member can be removed. Nothing was changed.
 *
 * @category errors
 * @since 0.1.0
 */
export class MemberIsLive extends printableError(
  Schema.TaggedError<MemberIsLive>()("MemberIsLive", {
    id: Schema.String,
    address: Schema.String
  })
) {
  override get message() {
    return `${this.id} at ${this.address} is alive: stop it first, and forget it when it is dead`
  }
}

/**
 * No member has this name. Nothing was changed.
 *
 * @category errors
 * @since 0.1.0
 */
export class UnknownMember extends printableError(
  Schema.TaggedError<UnknownMember>()("UnknownMember", {
    id: Schema.String
  })
) {
  override get message() {
    return `no member has the name ${JSON.stringify(this.id)}: Membership.knownMembers lists all names`
  }
}

const maxQuotedLength = 100

/**
 * The new section would make this node's metadata too large for a datagram. Nothing was changed.
 *
 * @category errors
 * @since 0.1.0
 */
export class MetadataTooLarge extends printableError(
  Schema.TaggedError<MetadataTooLarge>()("MetadataTooLarge", {
    /** Id of the section that was changed. */
    section: Schema.String,
    /** Total size of all metadata sections in bytes. */
    size: Schema.Int,
    /** The maximum allowed size in bytes. */
    limit: Schema.Int
  })
) {
  override get message() {
    const name = this.section.length > maxQuotedLength ? `${this.section.slice(0, maxQuotedLength)}…` : this.section
    return `with the section "${name}", the metadata take ${this.size} bytes, above the limit of ${this.limit} bytes: use a replicated map for larger data`
  }
}

/**
 * The schema rejects the metadata. Nothing was changed.
 *
 * @category errors
 * @since 0.1.0
 */
export class InvalidMetadata extends printableError(
  Schema.TaggedError<InvalidMetadata>()("InvalidMetadata", {
    problem: Schema.String
  })
) {
  override get message() {
    return `the schema rejects the metadata: ${this.problem}`
  }
}

/**
 * All reasons for a {@link MembershipError}.
 *
 * @category errors
 * @since 0.1.0
 */
export type MembershipErrorReason =
  | NoSeeds
  | InvalidSeed
  | NoSeedAnswered
  | MemberIsLive
  | UnknownMember
  | MetadataTooLarge
  | InvalidMetadata

/**
 * The failure of a membership operation. `R` lists the possible reasons. The error has the message of its `reason`.
 *
 * @category errors
 * @since 0.1.0
 */
export class MembershipError<R extends MembershipErrorReason = MembershipErrorReason>
  extends printableError(Data.TaggedError("MembershipError"))<{ readonly reason: R }>
{
  override get message() {
    return this.reason.message
  }
}

/**
 * Fails with a `MembershipError` that has the given reason.
 *
 * @category errors
 * @since 0.1.0
 */
export const fail = <R extends MembershipErrorReason>(reason: R) => Effect.fail(new MembershipError({ reason }))
