/** Decides whether a call with an idempotency key has run before. */
import * as Effect from "effect/Effect"
import * as Predicate from "effect/Predicate"
import * as Schema from "effect/Schema"
import { fail, KeyReused, TooLarge } from "../../DurableEntityError.ts"
import type { Activation } from "./activation.ts"
import type { Key } from "./callIds.ts"
import { readPart } from "./format.ts"
import { exceeds, maxIdSize, sizeOf } from "./names.ts"

const Value = Schema.Struct({
  reply: Schema.String,
  /** The fingerprint of the RPC and its payload. It is empty for a timer, because its payload may change. */
  request: Schema.String,
  /** The attempt of the timer, if its call has changed nothing. A later attempt runs that call again. */
  attempt: Schema.optional(Schema.Int)
})
const decode = Schema.decodeSync(Schema.fromJsonString(Value))

const sortFields = (_: string, json: unknown) =>
  Predicate.isObject(json) ? Object.fromEntries(Object.entries(json).sort(([a], [b]) => a < b ? -1 : 1)) : json

/** Two lanes of FNV-1a. The result is stored, so it must never change. It only detects mistakes, and protects nothing. */
export const fingerprint = (json: unknown): string => {
  const text = JSON.stringify(json, sortFields)
  return [0x01000193, 0x5bd1e995].map((prime) => {
    let hash = 0x811c9dc5
    for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), prime)
    return (hash >>> 0).toString(36)
  }).join(".")
}

export const make = ({ attempt, id }: Key, request: string, reply: string, isChanged: boolean) => ({
  id,
  value: JSON.stringify({ reply, request, attempt: isChanged ? undefined : attempt } satisfies typeof Value.Type)
})

/** Returns the reply of the earlier call, if there was one. Run it in a turn. */
export const findReply = Effect.fnUntraced(function*<S, T, E>(
  activation: Activation<S, T, E>,
  { attempt, id }: Key,
  request: string
) {
  const entity = activation.key
  if (exceeds(id, maxIdSize)) {
    return yield* fail(new TooLarge({ entity, part: "id", size: sizeOf(id), limit: maxIdSize }))
  }
  const value = yield* activation.findReceipt(id)
  if (value === undefined) return undefined
  const receipt = yield* readPart(entity, "reply", () => decode(value))
  if (receipt.request !== request) return yield* fail(new KeyReused({ entity, key: id.slice(id.indexOf(":") + 1) }))
  if (attempt === undefined) return receipt.reply
  if (attempt > (receipt.attempt ?? Infinity)) return undefined
  // a timer can fail for longer than the retention, so each attempt renews the receipt
  activation.commit({ receipt: { id, value } })
  return receipt.reply
})
