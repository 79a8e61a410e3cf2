/**
 * The failover: a replica asks the primaries for their votes, and claims the slots of its primary in a new epoch.
 *
 * ```text
 * replica                      each primary
 *   Vote { epoch, claim }  ->  checks `mayVote`, and stores its vote
 *                          <-  true or false
 * ```
 *
 * With the votes of most primaries, the replica stores its new claim, and gossip spreads that claim.
 */
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { ClusterState, type State } from "./ClusterState.ts"
import { Claim, claimOfPair, Epoch, type Name } from "./slots.ts"

/** Redis's `FAILOVER_AUTH_REQUEST`. `claim` is the claim that the replica wants to replace. */
const Request = Schema.Struct({ epoch: Epoch, claim: Claim, reason: Schema.Literals(["is down", "has lost its keys"]) })
export type Request = typeof Request.Type

export class Election extends RpcGroup.make(Rpc.make("Vote", { payload: Request, success: Schema.Boolean })) {}
export const endpoint = "election"

/** Returns whether this node may vote for a request. `isDown` says whether it sees the old primary as down. */
export const mayVote = (self: Name, state: State, { claim, epoch, reason }: Request, isDown: boolean): boolean =>
  // Only primaries vote.
  claimOfPair(state.claims, self).primary === self &&
  // A primary has one vote for each epoch, and none for a past epoch.
  epoch > state.lastVoteEpoch && epoch >= state.currentEpoch &&
  // The replica must know the latest claim to its slots.
  claim.epoch >= claimOfPair(state.claims, claim.primary).epoch &&
  // The voter must also see the old primary as down, unless that primary has lost its keys.
  (isDown || reason === "has lost its keys")

const vote = Effect.fnUntraced(function*(request: Request) {
  const { isDown, modify, self } = yield* ClusterState
  const { epoch } = request
  // `modify` stores the vote before the answer is sent. Otherwise a restarted node could vote again in this epoch.
  return yield* modify((state) =>
    mayVote(self, state, request, isDown(request.claim.primary))
      ? [true, { ...state, currentEpoch: epoch, lastVoteEpoch: epoch }]
      : [false, state]
  )
})

export const layerVoter = Layer.provide(MemberRpc.layerServer(Election, { endpoint }), Election.toLayer({ Vote: vote }))

/** Runs one election, with this node as the candidate. */
export const runElection = Effect.fnUntraced(function*(claim: Claim, reason: Request["reason"]) {
  const { get, learn, modify, self } = yield* ClusterState
  const epoch = yield* modify((state) => [state.currentEpoch + 1, { ...state, currentEpoch: state.currentEpoch + 1 }])
  yield* Effect.log(`asks for votes in epoch ${epoch}, because ${claim.primary} ${reason}`)

  const primaries = (yield* get).claims.map(({ primary }) => primary)
  const voters = yield* MemberRpc.client(Election, { endpoint })
  const answers = yield* voters.toEach(
    primaries,
    (voter) => Effect.timeout(voter.Vote({ epoch, claim, reason }), "2 seconds")
  )
  const votes = [...answers].flatMap(([voter, answer]) => Exit.isSuccess(answer) && answer.value ? [voter] : [])
  if (votes.length <= primaries.length / 2) {
    yield* Effect.log(`has lost with ${votes.length} of ${primaries.length} votes`)
    return yield* Effect.sleep("2 seconds")
  }

  yield* learn({ currentEpoch: epoch, claims: [{ ...claim, primary: self, epoch }] })
  yield* Effect.log(
    `has the votes of ${votes.join(" and ")}, and is now the primary of slots ${claim.first}-${claim.last}`
  )
}, Effect.scoped)
