/**
 * Makes `Entity.keepAlive` and `EntityResource` work without a message storage.
 *
 * Effect keeps an entity alive by sending it a persisted message. If the application has no message storage, sending
 * that message fails. This module then sends the message in memory instead, which also keeps an idle entity from
 * stopping. There is one difference: the message is lost when the entity's shard moves, so the entity starts on the new
 * runner only when it gets a call.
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
  const storage = yield* MessageStorage.MessageStorage
  if (storage !== MessageStorage.noop) return sendOutgoing
  const scope = yield* Effect.scope

  const send: typeof sendOutgoing = Effect.fnUntraced(function*(message, discard) {
    if (message._tag !== "OutgoingRequest" || message.rpc !== KeepAliveRpc) return yield* sendOutgoing(message, discard)
    if (!hasShardId(message.envelope.address.shardId)) return
    const inMemory = new Message.OutgoingRequest({ ...message, rpc, annotations: rpc.annotations })
    // Send in a separate fiber to avoid a deadlock. An entity takes the message only after its handlers are built, and
    // the code that builds them may be the sender.
    yield* Effect.forkIn(Effect.ignoreCause(sendOutgoing(inMemory, discard)), scope, { startImmediately: true })
  })
  return send
})
