/** Each room is an entity at one process, and remembers its last messages. It forgets them when it moves. */
import { Array, Effect, Queue, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { Message } from "./model.ts"

const kept = 20

export const Room = Entity.make("Room", [
  Rpc.make("Remember", { payload: { messages: Schema.Array(Message) } }),
  Rpc.make("Recent", { success: Schema.Array(Message) })
])

export const Rooms = Room.toLayer(
  Effect.sync(() => {
    let recent: ReadonlyArray<Message> = []
    return {
      Remember: ({ payload }) => Effect.sync(() => void (recent = [...recent, ...payload.messages].slice(-kept))),
      Recent: () => Effect.sync(() => recent)
    }
  }),
  { maxIdleTime: "1 hour" }
)

/** Returns a queue that passes messages to their rooms in batches. Users can go on talking while a room moves. */
export const makeRecorder = Effect.gen(function*() {
  const roomOf = yield* Room.client
  const queue = yield* Queue.sliding<Message>(1024)
  const remember = (batch: ReadonlyArray<Message>, room: string) =>
    roomOf(room).Remember({ messages: batch.filter((message) => message.room === room).slice(-kept) })

  yield* Effect.gen(function*() {
    const batch = yield* Queue.takeAll(queue)
    const calls = Array.dedupe(batch.map(({ room }) => room)).map((room) => Effect.ignore(remember(batch, room)))
    yield* Effect.timeoutOption(Effect.all(calls, { concurrency: "unbounded" }), "5 seconds")
    yield* Effect.sleep("100 millis")
  }).pipe(Effect.forever, Effect.forkScoped)
  return queue
})
