/** Private messages. Each one travels by RPC, and only to the processes of its recipient. */
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Context, Effect, Exit, Layer, PubSub, Stream } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { NotReached, Whisper } from "./model.ts"

class Delivery extends RpcGroup.make(Rpc.make("Deliver", { payload: Whisper })) {}

export class Whispers extends Context.Service<Whispers>()("chat/Whispers", {
  make: Effect.gen(function*() {
    const inbox = yield* PubSub.sliding<Whisper>(1024)
    const handlers = Delivery.toLayer({ Deliver: (whisper) => Effect.asVoid(PubSub.publish(inbox, whisper)) })
    yield* Layer.build(Layer.provide(MemberRpc.layerServer(Delivery), handlers))
    const client = yield* MemberRpc.client(Delivery)

    return {
      /** The whispers that this process receives. */
      received: Stream.fromPubSub(inbox),

      /** Sends a whisper to some members. Fails unless one of them confirms it. */
      send: Effect.fnUntraced(function*(members: ReadonlyArray<string>, whisper: Whisper) {
        const results = yield* client.toEach(members, (member) => member.Deliver(whisper))
        if (![...results.values()].some(Exit.isSuccess)) return yield* new NotReached({ user: whisper.to })
      })
    }
  })
}) {
  static readonly layer = Layer.effect(this, this.make)
}
