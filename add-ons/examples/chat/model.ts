/** The data that users and the chat exchange. */
import { Schema } from "effect"

export const Name = Schema.String.check(Schema.isPattern(/^[\p{L}\p{N}._-]{1,40}$/u))
export const Text = Schema.String.check(Schema.isBetweenLength(1, 500))
const Id = Schema.String.check(Schema.isBetweenLength(1, 64))

/** A user in a room. */
export const Seat = Schema.Struct({ room: Name, user: Name })
export type Seat = typeof Seat.Type

/** A message that a user sends to a room. The sender chooses the `id`, and uses the same one if it retries. */
export const Message = Schema.Struct({ ...Seat.fields, id: Id, text: Text })
export type Message = typeof Message.Type

/** A message that its room has stored. The first one has the number 1. */
export const Said = Schema.Struct({ number: Schema.Int, at: Schema.Int, id: Id, user: Name, text: Text })
export type Said = typeof Said.Type

/** A message for one user of the room. */
export const Whisper = Schema.Struct({ ...Seat.fields, to: Name, text: Text })
export type Whisper = typeof Whisper.Type

/** A change of the page that a user sees. */
export type Update =
  | { readonly _tag: "Said"; readonly cursor: string } & Said
  /** The room no longer has the page's last message. Its whole history follows. */
  | { readonly _tag: "Missed" }
  | { readonly _tag: "Typing"; readonly user: string }
  | { readonly _tag: "Whispered"; readonly user: string; readonly text: string }
  /** The process that serves the page, or that hosts the room. */
  | { readonly _tag: "Server" | "Host"; readonly name: string | undefined; readonly pid: number | undefined }
  | { readonly _tag: "Subject"; readonly subject: string }
  | { readonly _tag: "Users"; readonly users: ReadonlyArray<string> }
  | { readonly _tag: "Visits"; readonly visits: number }

export class NotReached extends Schema.TaggedError<NotReached>()("NotReached", { user: Name }) {
  override get message() {
    return `${this.user} is not in this room, or cannot be reached.`
  }
}
