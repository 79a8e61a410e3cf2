/** The calls that an entity must not run again, with their replies. They are stored in the column `calls` of its row. */
import * as Schema from "effect/Schema"
import type { CallId } from "./callIds.ts"

interface Caller {
  /** The entity may forget the caller at this time, by the store's clock. */
  readonly expires: number
  /** The caller no longer waits for calls with a lower number. */
  readonly oldest: number
  /** The replies by the number of their call. `null` means that the call has ended, but its reply is not kept. */
  readonly replies: Map<number, string | null>
}

const Reply = Schema.Tuple([Schema.Int, Schema.NullOr(Schema.String)])
const Stored = Schema.Array(Schema.Tuple([Schema.String, Schema.Int, Schema.Int, Schema.Array(Reply)]))
const decode = Schema.decodeSync(Schema.fromJsonString(Stored))

export class RecentCalls {
  /** In the order of their last calls. */
  readonly #callers = new Map<string, Caller>()

  /** Throws if the text is invalid. */
  constructor(text: string | null) {
    for (const [name, expires, oldest, replies] of text === null ? [] : decode(text)) {
      this.#callers.set(name, { expires, oldest, replies: new Map(replies) })
    }
  }

  /** Returns `undefined` for a new call, and `null` for an old one without a reply. */
  find({ caller: name, number }: CallId): string | null | undefined {
    const caller = this.#callers.get(name)
    return caller !== undefined && number < caller.oldest ? null : caller?.replies.get(number)
  }

  add(call: CallId, reply: string | null, expires: number): void {
    const former = this.#callers.get(call.caller)
    const oldest = Math.max(call.oldest, former?.oldest ?? 0)
    const replies = former?.replies ?? new Map<number, string | null>()
    if (oldest !== former?.oldest) { for (const number of replies.keys()) if (number < oldest) replies.delete(number) }
    replies.set(call.number, reply)
    this.#callers.delete(call.caller)
    this.#callers.set(call.caller, { expires: Math.max(expires, former?.expires ?? 0), oldest, replies })
  }

  /** Forgets expired callers, and the replies of the oldest callers as far as all replies exceed `maxLength`. */
  prune(now: number, maxLength: number): void {
    let length = 0
    for (const [name, { expires, replies }] of [...this.#callers].reverse()) {
      if (expires <= now) this.#callers.delete(name)
      else {
        for (const [number, reply] of replies) if ((length += reply?.length ?? 0) > maxLength) replies.set(number, null)
      }
    }
  }

  /** The time at which the last caller expires. */
  get expires(): number {
    return [...this.#callers.values()].reduce((latest, { expires }) => Math.max(latest, expires), 0)
  }

  encode(): string {
    const stored: typeof Stored.Type = [...this.#callers].map((
      [name, { expires, oldest, replies }]
    ) => [name, expires, oldest, [...replies]])
    return JSON.stringify(stored)
  }
}
