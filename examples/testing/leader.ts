/**
 * Two versions of a leader election. At most one node may lead at a time.
 *
 * In both versions the live node with the lowest name is the candidate, and a leader needs a majority of all nodes. In
 * the first version, a node counts the live members in its own list. In the second version, it needs the votes of a
 * majority.
 */
import { type Member, Membership } from "@effect-gossip/core/Membership"
import * as Metadata from "@effect-gossip/core/Metadata"
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Random from "effect/Random"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"

// -----------------------------------------------------------------------------
// service
// -----------------------------------------------------------------------------

/** The leader election at one node. */
export class Leader extends Context.Service<Leader, {
  /** Whether this node leads now. */
  readonly leads: Effect.Effect<boolean>
}>()("examples/testing/Leader") {}

/** Options of both versions. */
export interface Options {
  /** Number of nodes, whether they are running or not. */
  readonly nodes: number
}

/** A version of the leader election. */
export type Election = (options: Options) => Layer.Layer<Leader, never, Membership>

const isMajority = (count: number, { nodes }: Options): boolean => count > nodes / 2

/** Returns the live member with the lowest name, if the live members are a majority. */
const candidate = (members: ReadonlyArray<Member>, options: Options): Member | undefined => {
  if (!isMajority(members.length, options)) return undefined
  return members.toSorted((a, b) => a.id < b.id ? -1 : 1)[0]
}

// -----------------------------------------------------------------------------
// the first version
// -----------------------------------------------------------------------------

/** A node leads if it is the candidate in its own view. */
export const layerByView: Election = (options) =>
  Layer.effect(
    Leader,
    Effect.gen(function*() {
      const membership = yield* Membership
      return {
        leads: Effect.gen(function*() {
          const { id } = yield* membership.self
          return candidate(yield* membership.members, options)?.id === id
        })
      }
    })
  )

// -----------------------------------------------------------------------------
// the second version
// -----------------------------------------------------------------------------

/**
 * How long a node may lead if its "bid" (its request for votes) wins a majority. The time counts from the bid, on the
 * node's own clock.
 */
const leaseDuration = Duration.toMillis("3 seconds")

/**
 * How long a node waits after a vote before it may vote for a different node, measured by its own clock.
 *
 * With perfect clocks the duration of the lease would be enough. Five times this duration is safe even if the leader's
 * clock runs at half the normal rate, and the clock of a voter at twice the normal rate.
 */
const promiseDuration = 5 * leaseDuration

/** A bid for leadership: the bidding process's random id, and a timestamp from its clock. */
const Bid = Schema.Struct({ by: Schema.Int, at: Schema.Finite })

/** Metadata of each node: its own bid, if it is the candidate, and the bid that it votes for. */
class Ballot extends Metadata.Service<Ballot>()("examples/testing/Ballot", {
  value: Schema.Struct({ bid: Schema.optionalKey(Bid), vote: Schema.optionalKey(Bid) })
}) {}

/** Current time on the monotonic clock, in milliseconds. */
const now = Effect.map(Clock.monotonicTimeNanos, (nanos) => Number(nanos) / 1_000_000)

/**
 * A node leads while a majority has promised to vote for no other node.
 *
 * The candidate bids repeatedly. Each node votes for the latest bid of its candidate, as soon as its last promise
 * allows it. The lease counts from the bid, and each promise counts from a vote, which comes after that bid. The lease
 * therefore ends before the promises of the voters do, even if messages are slow.
 *
 * A process can still pause after it has checked that it leads, and act when there is already a new leader. So systems
 * outside the cluster must detect this, or must tolerate repeated actions.
 */
export const layerByLease: Election = (options) =>
  Layer.effect(
    Leader,
    Effect.gen(function*() {
      const membership = yield* Membership
      const ballot = yield* Ballot
      const ballotOf = (member: Member | undefined) => member && Option.getOrUndefined(ballot.of(member))

      // A restarted process does not know what it promised before the restart. So it does not vote until all such
      // promises have expired.
      const processId = yield* Random.nextInt
      let vote: typeof Bid.Type | undefined
      let promisedUntil = (yield* now) + promiseDuration

      const voteAndBid = Effect.gen(function*() {
        const { id } = yield* membership.self
        const chosen = candidate(yield* membership.members, options)
        // Read the time after reading the members, so that a promise never starts before its bid.
        const at = yield* now
        const bid = chosen?.id === id ? { by: processId, at } : undefined
        const latest = bid ?? ballotOf(chosen)?.bid
        const isNew = latest?.by !== vote?.by || latest?.at !== vote?.at
        const isSameBidder = latest?.by === vote?.by
        const mayVote = isSameBidder || at >= promisedUntil
        if (latest !== undefined && isNew && mayVote) {
          vote = latest
          promisedUntil = at + promiseDuration
        }
        yield* ballot.set({ ...(bid !== undefined && { bid }), ...(vote !== undefined && { vote }) })
      })
      // Ignore an error, because the next round publishes the ballot again.
      yield* Effect.forkScoped(Effect.repeat(Effect.ignore(voteAndBid), Schedule.spaced("800 millis")))

      return {
        leads: Effect.gen(function*() {
          const members = yield* membership.knownMembers
          const bids = members.flatMap((member) => ballotOf(member)?.vote ?? [])
            .filter(({ by }) => by === processId)
            .map(({ at }) => at)
            .toSorted((a, b) => b - a)
          // Find the latest bid that has a majority. A vote for a later bid also counts for the earlier ones.
          const granted = bids.find((_, index) => isMajority(index + 1, options))
          return granted !== undefined && (yield* now) < granted + leaseDuration
        })
      }
    })
  ).pipe(Layer.provide(Ballot.layer))
