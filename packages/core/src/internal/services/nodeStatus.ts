/** Provides `Status`, with the parts that describe the node itself. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { Membership } from "../../Membership.ts"
import * as Status from "../../Status.ts"
import { Node } from "../node/node.ts"

export const layer = Layer.effect(
  Status.Status,
  Effect.gen(function*() {
    const { address, cluster, id } = yield* Node
    const membership = yield* Membership
    const status = yield* Status.make({ name: id, cluster, address })
    yield* status.add(Effect.map(membership.members, (members) => ({
      members: members.map(({ address, id, status }) => ({ name: id, address, status, metadata: [] }))
    })))
    return status
  })
)
