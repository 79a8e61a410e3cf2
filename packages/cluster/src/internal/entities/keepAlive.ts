/**
 * Makes `Entity.keepAlive` and `EntityResource` work without a message storage.
 *
 * Effect sends a persisted message to the entity itself, which is a defect without a storage. This module sends it in
 * memory. The entity then does not stop while it is idle, but only a call starts it again after a move.
 */
import { Persisted } from "effect/cluster/ClusterSchema"
import { KeepAliveRpc } from "effect/cluster/Entity"
import * as Message from "effect/cluster/Message"
import * as MessageStorage from "effect/cluster/MessageStorage"
import { Sharding } from "effect/cluster/Sharding"
import * as Effect from "effect/Effect"

const rpc = KeepAliveRpc.annotate(Persisted, false)

/** Returns a replacement for `sendOutgoing` of `Sharding`. */
export const make = Effect.gen(function*() {
  const { hasShardId, sendOutgoing } = yield* Sharding
  if ((yield* MessageStorage.MessageStorage) !== MessageStorage.noop) return sendOutgoing
  const scope = yield* Effect.scope

  const send: typeof sendOutgoing = Effect.fnUntraced(function*(message, discard) {
    if (message._tag !== "OutgoingRequest" || message.rpc !== KeepAliveRpc) return yield* sendOutgoing(message, discard)
    if (!hasShardId(message.envelope.address.shardId)) return
    const inMemory = new Message.OutgoingRequest({ ...message, rpc, annotations: rpc.annotations })
    // an entity takes the message only after its build, and the build may be the sender
    yield* Effect.forkIn(Effect.ignoreCause(sendOutgoing(inMemory, discard)), scope, { startImmediately: true })
  })
  return send
})
