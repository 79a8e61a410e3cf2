/** Each room is an entity at one process, and remembers its last messages. It forgets them when it moves. */
import { Effect, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { Message } from "./model.ts"

export const Room = Entity.make("Room", [
  Rpc.make("Remember", { payload: Message }),
  Rpc.make("Recent", { success: Schema.Array(Message) })
])

export const Rooms = Room.toLayer(
  Effect.sync(() => {
    let recent: ReadonlyArray<Message> = []
    return {
      Remember: ({ payload }) => Effect.sync(() => void (recent = [...recent, payload].slice(-20))),
      Recent: () => Effect.sync(() => recent)
    }
  }),
  { maxIdleTime: "1 hour" }
)
