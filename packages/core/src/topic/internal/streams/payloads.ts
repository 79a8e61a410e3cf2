/**
 * Encodes and decodes the payloads of a topic. It first tries the synchronous functions of `SchemaBinary`, which are
 * several times faster than the ones that return an effect. The latter run only for an invalid payload, or for a schema
 * that is asynchronous.
 */
import * as Cause from "effect/Cause"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import { encoder, parser, toCodec } from "effect/encoding/SchemaBinary"
import * as Exit from "effect/Exit"
import * as Schema from "effect/Schema"
import * as TraceContext from "../../../internal/encoding/traceContext.ts"
import { framesOf, type Run } from "../batch.ts"
import type { Message } from "./element.ts"
import type { Delivery, Part } from "./inbox.ts"

export interface Decoded<A> {
  readonly parts: ReadonlyArray<Part<A>>
  /** The reason for each payload that the schema has rejected. */
  readonly problems: ReadonlyArray<unknown>
}

export const makePayloads = <A>(schema: Schema.Codec<A, unknown>) => {
  const codec = toCodec(schema) as unknown as Schema.Codec<A, Uint8Array>
  const decodeFrame = Schema.decodeUnknownEffect(codec)
  const writer = encoder(schema)
  let reader = parser(schema)

  const tryEncode = (payload: A): Uint8Array | undefined => {
    try {
      return writer.encode(payload)
    } catch {
      return undefined
    }
  }

  const tryDecode = (batch: Uint8Array, { count, end, start }: Run): ReadonlyArray<A> | undefined => {
    try {
      const payloads = reader.feedSync(batch.subarray(start, end))
      if (payloads.length === count) return payloads
    } catch {
      // Ignore the error. The caller then decodes the frames one by one, and finds the invalid one.
    }
    // Replace the parser, because it refuses all input after a failure.
    reader = parser(schema)
    return undefined
  }

  const decode = Effect.fnUntraced(function*({ rumor, runs }: Delivery<A>): Effect.fn.Return<Decoded<A>> {
    const { hops, origin, payload: batch } = rumor
    const publishedAt = DateTime.makeUnsafe(rumor.publishedAt)
    let messages: Array<Message<A>> = []
    const parts: Array<Part<A>> = [messages]
    const problems: Array<unknown> = []
    for (const run of runs) {
      const span = run.trace && TraceContext.decode(run.trace)
      const add = (payload: A) =>
        messages.push(
          span
            ? { _tag: "Message", payload, origin, publishedAt, hops, span }
            : { _tag: "Message", payload, origin, publishedAt, hops }
        )
      const payloads = tryDecode(batch, run)
      payloads?.forEach(add)
      for (const frame of payloads === undefined ? framesOf(batch, run) : []) {
        const exit = yield* Effect.exit(decodeFrame(frame))
        if (Exit.isSuccess(exit)) add(exit.value)
        else if (Cause.hasInterrupts(exit.cause)) return yield* Effect.failCause(Cause.interrupt())
        else {
          problems.push(Cause.squash(exit.cause))
          messages = []
          parts.push("Unreadable", messages)
        }
      }
    }
    return { parts: parts.filter(({ length }) => length > 0), problems }
  })

  return { tryEncode, encode: Schema.encodeEffect(codec), decode }
}

export type Payloads<A> = ReturnType<typeof makePayloads<A>>
