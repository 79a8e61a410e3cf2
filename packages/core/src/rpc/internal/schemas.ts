/**
 * Checks the schemas of a call before its first use.
 *
 * Effect builds the codecs of a call only when it needs them. Without this check, a handler could run and change
 * data, and only then would its reply turn out to have an ambiguous union.
 */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcSchema from "effect/rpc/RpcSchema"
import { checkSchema } from "../../internal/encoding/schemaChecks.ts"

/**
 * Dies if `layerSerialization` would refuse the payload, the reply, the errors or the stream of a call, for example
 * because of an ambiguous union. `name` names the call in the error. `layerServer` and `client` make this check themselves.
 *
 * @category protocols
 * @since 0.1.0
 */
export const checkRpcSchemas = Effect.fnUntraced(function*(name: string, rpc: Rpc.Any) {
  const { payloadSchema, successSchema } = rpc as Rpc.AnyWithProps
  yield* checkSchema(`the payload of ${name}`, payloadSchema)
  // The errors of the call, of its stream and of its middleware form one union, so they must be checked together.
  yield* checkSchema(`the reply or the errors of ${name}`, Rpc.exitSchema(rpc))
  if (RpcSchema.isStreamSchema(successSchema)) yield* checkSchema(`the stream of ${name}`, successSchema.success)
})
