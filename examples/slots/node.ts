/** Puts a node together. It has no socket and no file of its own, so the tests can run it in the simulator. */
import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Random from "effect/Random"
import { ClusterState } from "./ClusterState.ts"
import { layerVoter, runElection } from "./election.ts"
import { Keys } from "./Keys.ts"
import { names } from "./slots.ts"

/** The membership protocol. All six nodes vote, so it takes four to declare a node dead (FAIL) or to have a quorum. */
export const layerBus = ClusterBus.layer({
  nodeTimeout: "2 seconds",
  reconnectInterval: "2 seconds",
  minVoters: names.length
})

/** A replica follows its primary for as long as it can, and then tries to replace it. */
const actAsReplica = Effect.gen(function*() {
  const { isDown, ownClaim, self } = yield* ClusterState
  const keys = yield* Keys
  // Wait first, so that the voters also learn that the primary is down. The time is random, so that two candidates
  // seldom split the votes of an epoch.
  yield* Effect.sleep(yield* Random.nextIntBetween(250, 750))
  const claim = yield* ownClaim
  if (claim.primary === self) return

  if (!isDown(claim.primary)) {
    yield* keys.follow(claim.primary).pipe(
      Effect.catchTags({ KeysLost: () => runElection(claim, "has lost its keys"), RpcClientError: () => Effect.void })
    )
  } else if ((yield* keys.entries) !== undefined) {
    yield* runElection(claim, "is down")
  }
})

export const layerNode = Layer.effectDiscard(Effect.forkScoped(Effect.forever(actAsReplica))).pipe(
  Layer.provideMerge([Keys.layer, layerVoter]),
  Layer.provideMerge(ClusterState.layer)
)
