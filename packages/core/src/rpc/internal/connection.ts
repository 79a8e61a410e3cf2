/** The code that both ends of an RPC connection share. */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { memoize } from "effect/Function"
import type * as Rpc from "effect/rpc/Rpc"
import type { FromClientEncoded, FromServerEncoded } from "effect/rpc/RpcMessage"
import * as RpcSchema from "effect/rpc/RpcSchema"
import type { CodecFor, Parser, RpcSerialization } from "effect/rpc/RpcSerialization"
import * as Schema from "effect/Schema"
import * as SchemaIssue from "effect/SchemaIssue"
import { toUtf8 } from "../../internal/encoding/bytes.ts"
import { describe } from "../../internal/errors/describeCause.ts"

export type Serialization = RpcSerialization["Service"]

/** The largest request or response, in bytes. Effect's serializations do not accept larger messages. */
export const maxSize = 16 * 1024 * 1024

export const tooLarge = (size: number): string => `the message has ${size} bytes, and the limit is ${maxSize}`

export const isStreamRpc = (rpc: Rpc.Any | undefined): boolean =>
  rpc !== undefined && RpcSchema.isStreamSchema((rpc as Rpc.AnyWithProps).successSchema)

export const encode = (parser: Parser, message: FromClientEncoded | FromServerEncoded): Uint8Array => {
  const encoded = parser.encode(message) ?? ""
  return typeof encoded === "string" ? toUtf8(encoded) : encoded
}

const toIssue = <A, R>(step: Effect.Effect<A, SchemaIssue.Issue, R>): Effect.Effect<A, SchemaIssue.Issue, R> => {
  // Effect's server has a fast path for a result that is an `Exit`.
  if (Exit.isExit(step) && Exit.isSuccess(step)) return step
  return Effect.catchCauseIf(
    step,
    (cause) => !Cause.hasFails(cause),
    (cause) => Effect.fail(new SchemaIssue.InvalidValue({ message: describe(Cause.squash(cause)) }))
  )
}

const failOnlyWithIssues = memoize((codec: Schema.Top) =>
  codec.pipe(Schema.middlewareDecoding(toIssue), Schema.middlewareEncoding(toIssue))
)

/**
 * Returns the codecs of a serialization, changed so that an exception or an interruption in a schema is an ordinary issue.
 * Effect's server expects only issues. A decoder's exception would end the connection with all of its calls, and an
 * encoder's would not be logged.
 */
export const codecsOf = ({ codecFor }: Serialization): CodecFor =>
  ((schema) => failOnlyWithIssues(codecFor(schema))) as CodecFor

/**
 * Returns the "purpose" that a connection to this RPC endpoint names in its handshake. The receiving node uses the
 * purpose to pass the connection to the right RPC server.
 */
export const purposeOf = (endpoint: string): string => `rpc:${endpoint}`
