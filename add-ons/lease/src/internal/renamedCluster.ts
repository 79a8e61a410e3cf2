/** Keeps a byte order mark before `GOSSIP_CLUSTER` from hiding the tables and Kubernetes objects of a cluster. */
import { Variables } from "@effect-gossip/core/AddOn"
import { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import * as Effect from "effect/Effect"

/**
 * Fails if the name of the cluster comes from a variable that earlier releases ignored, so that they used the names of
 * the cluster `default`. It does not look for data under these names, because a node can start while its store is down.
 *
 * @param placeOf names the place of a cluster's data, such as "the table gossip_leases"
 */
export const refuseRenamedCluster = Effect.fnUntraced(
  function*(cluster: string, placeOf: (cluster: string) => string): Effect.fn.Return<void, GossipError<InvalidOption>> {
    const [change] = yield* Variables.findChanges(["cluster"], {})
    const isRenamed = change !== undefined && change.former === undefined && change.present === cluster
    if (!isRenamed || cluster === "default") return
    const problem = `${change.cause}. They used ${placeOf("default")}, and this node would use ${placeOf(cluster)}. `
      + "Save the file without the byte order mark. If your data is in the first place, also remove the variable"
    return yield* new GossipError({ reason: new InvalidOption({ option: "cluster", problem }) })
  }
)
