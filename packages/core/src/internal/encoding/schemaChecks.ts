/**
 * Refuses a schema before its first use, if its values cannot be encoded safely.
 *
 * Effect builds the codecs of a call only when it needs them. Without these checks, a handler could run and change
 * data, and only then would its reply turn out to have an ambiguous union.
 */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcSchema from "effect/rpc/RpcSchema"
import type * as Schema from "effect/Schema"
import { toCodec } from "./cborSchema.ts"

/** Dies if the schema is refused. `subject` names its values in the error, as in `the payload of Charge`. */
export const checkSchema = (subject: string, schema: Schema.Top): Effect.Effect<void> =>
  Effect.catchDefect(Effect.asVoid(Effect.sync(() => toCodec(schema))), (error) => {
    const problem = error instanceof Error ? error.message : String(error)
    return Effect.die(new Error(`cannot encode ${subject}: ${problem}`))
  })

/** Dies if any schema of a call is refused. `name` names the call in the error. */
export const checkRpcSchemas = Effect.fnUntraced(function*(name: string, rpc: Rpc.Any) {
  const { payloadSchema, successSchema } = rpc as Rpc.AnyWithProps
  yield* checkSchema(`the payload of ${name}`, payloadSchema)
  // The errors of the call, of its stream and of its middleware form one union, so they must be checked together.
  yield* checkSchema(`the reply or the errors of ${name}`, Rpc.exitSchema(rpc))
  if (RpcSchema.isStreamSchema(successSchema)) yield* checkSchema(`the stream of ${name}`, successSchema.success)
})
