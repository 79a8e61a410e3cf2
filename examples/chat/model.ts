/** The data that users and the chat exchange. */
import { Schema } from "effect"

export const Name = Schema.String.check(Schema.isPattern(/^[\p{L}\p{N}._-]{1,40}$/u))
export const Text = Schema.String.check(Schema.isBetweenLength(1, 500))

/** A user in a room. */
export const Seat = Schema.Struct({ room: Name, user: Name })
export type Seat = typeof Seat.Type

export const Message = Schema.Struct({ ...Seat.fields, text: Text })
export type Message = typeof Message.Type

/** A message for one user of the room. */
export const Whisper = Schema.Struct({ ...Message.fields, to: Name })
export type Whisper = typeof Whisper.Type

/** A change of the page that a user sees. */
export type Update =
  | { readonly _tag: "Said" | "Whispered"; readonly user: string; readonly text: string }
  | { readonly _tag: "Recent"; readonly messages: ReadonlyArray<Message> }
  | { readonly _tag: "Subject"; readonly subject: string }
  | { readonly _tag: "Users"; readonly users: ReadonlyArray<string> }
  | { readonly _tag: "Visits"; readonly visits: number }

export class NotReached extends Schema.TaggedError<NotReached>()("NotReached", { user: Name }) {
  override get message() {
    return `${this.user} is not in this room, or cannot be reached.`
  }
}
