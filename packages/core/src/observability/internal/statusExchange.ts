/**
 * Fetches the status document of a member over a separate connection.
 *
 * ```text
 * opener                acceptor
 *   any byte      ->
 *                 <-    its status document, as one line of JSON
 * ```
 *
 * This does not use `MemberRpc`, because each node would then load Effect's RPC modules at its start.
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import { constTrue } from "effect/Function"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { ByteQueue } from "../../internal/collections/byteQueue.ts"
import { fromUtf8, toUtf8 } from "../../internal/encoding/bytes.ts"
import type { Connection, Handlers } from "../../node/Connection.ts"
import type { LocalNode } from "../../node/LocalNode.ts"
import type { Peer } from "../../node/Protocol.ts"
import * as Status from "../../node/Status.ts"

const purpose = "effect-gossip/status"

const lineFeed = 10

/** Maximum size of a document, in bytes. */
const maxSize = 1024 * 1024

/** Maximum number of connections from one member. This limits memory, because each one can hold an unsent document. */
const maxPerMember = 4

const decode = Schema.decodeOption(Schema.fromJsonString(Status.Document))

/** Sends the document to each live member that asks, until the scope closes. */
export const serve = (node: LocalNode["Service"], document: Effect.Effect<Status.Document>) => {
  const accept = (connection: Connection): Handlers => {
    let isAnswered = false
    return {
      onData: () => {
        if (isAnswered) return Effect.void
        isAnswered = true
        return Effect.map(document, (value) => connection.writeUnsafe(toUtf8(`${JSON.stringify(value)}\n`)))
      }
    }
  }
  return Effect.orDie(node.serve(purpose, accept, { maxPerMember, memberTimeout: 0 }))
}

/** Returns the bytes of a member's document. Fails with a reason such as "its status is larger than 1 MiB". */
export const request = Effect.fnUntraced(function*(node: LocalNode["Service"], member: Peer) {
  const received = new ByteQueue()
  const document = Deferred.makeUnsafe<Uint8Array, string>()
  const connection: Connection = yield* node.connect(member, purpose, {
    isBusy: constTrue,
    onData: (bytes) =>
      Effect.sync(() => {
        if (received.size + bytes.length > maxSize) return connection.reset("its status is larger than 1 MiB")
        received.push(bytes)
        if (bytes.at(-1) !== lineFeed) return
        connection.close("it has sent its status")
        Deferred.doneUnsafe(document, Effect.succeed(received.take(received.size)))
      }),
    onEnd: ({ problem }) => Deferred.fail(document, problem)
  })
  connection.writeUnsafe(Uint8Array.of(lineFeed))
  return yield* Deferred.await(document)
}, Effect.scoped)

/** Decodes the document of a member. Fails if the document is invalid, or has the name of another node. */
export const read = (member: string, bytes: Uint8Array): Effect.Effect<Status.Document, string> => {
  const document = Option.getOrUndefined(decode(fromUtf8(bytes) ?? ""))
  if (document === undefined) return Effect.fail("its status is invalid, or comes from another release")
  return document.name === member ? Effect.succeed(document) : Effect.fail("it has sent the status of another node")
}
