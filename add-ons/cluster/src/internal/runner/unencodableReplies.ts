/**
 * Answers a persisted request whose reply has a schema that throws. Effect's storage replaces a reply only if its schema
 * reports an issue. After an exception, it saves nothing, and the caller would wait forever.
 */
import { makeWarn } from "@effect-gossip/core/AddOn"
import * as Message from "effect/cluster/Message"
import * as Reply from "effect/cluster/Reply"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Rpc from "effect/rpc/Rpc"
import type { CodecFor } from "effect/rpc/RpcSerialization"
import * as Schema from "effect/Schema"
import { nameOf } from "../messages/explanations.ts"

type Request = Message.IncomingRequest<Rpc.Any>

/** Returns a function that wraps a request of the storage. */
export const make = Effect.map(makeWarn({}), (warn) => (request: Request): Request => {
  const { envelope } = request
  const replaceIfSchemaThrows = Effect.fnUntraced(function*(sent: Reply.ReplyWithContext<Rpc.Any>, defect: unknown) {
    const encoded = yield* Effect.exit(Reply.serialize(sent, Schema.toCodecJson as CodecFor))
    // Otherwise the defect is one of the storage.
    if (!Exit.hasDies(encoded)) return yield* Effect.die(defect)
    const text = `the schema of the reply to ${nameOf(envelope)} has thrown, so the call fails: ${String(defect)}`
    warn(`${envelope.address.entityType} ${envelope.tag}`, text)
    const { id, requestId } = sent.reply
    yield* request.respond(Reply.ReplyWithContext.fromDefect({ id, requestId, defect }))
  })
  const respond: Request["respond"] = (sent) =>
    Effect.catchDefect(request.respond(sent), (defect) => replaceIfSchemaThrows(sent, defect))
  return new Message.IncomingRequest({ ...request, respond })
})
