/**
 * Each room is a durable entity. It runs at one process, and its messages are stored events. When that process dies, the
 * room goes on at another one.
 */
import { DurableEntity } from "@effect-gossip/cluster"
import { Presence } from "@effect-gossip/core"
import { Clock, Effect, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { Message, Name, Said } from "./model.ts"
import { Settings } from "./settings.ts"

export const Room = Entity.make("Room", [Rpc.make("Say", { payload: Message })])

export const Rooms = DurableEntity.make(Room, {
  state: Schema.Struct({ count: Schema.Int }),
  initial: { count: 0 },
  event: Said,
  maxEvents: 1000
})

/**
 * The process id (pid) of the host of each room. After a crash, the old host stays listed for a moment, so readers use
 * the entry with the latest `since`.
 */
export class Hosts extends Presence.Service<Hosts>()("chat/Hosts", {
  key: Schema.Struct({ room: Name, since: Schema.Int }),
  value: Schema.Int,
  group: ({ room }) => room
}) {}

export const RoomsLive = Rooms.toLayer(Effect.fnUntraced(function*(state) {
  const hosts = yield* Hosts
  const { pid } = yield* Settings
  yield* Effect.ignore(hosts.track({ room: state.id, since: yield* Clock.currentTimeMillis }, pid))

  return Rooms.of({
    // The reply and the event are sent only after the store has committed the change.
    Say: Effect.fnUntraced(function*({ payload: { id, text, user } }) {
      const { count } = yield* state.update(({ count }) => ({ count: count + 1 }))
      yield* state.emit({ number: count, at: yield* Clock.currentTimeMillis, id, user, text })
    })
  })
}))
