/** Refuses a schema before its first use, if its values cannot be encoded safely. */
import * as Effect from "effect/Effect"
import type * as Schema from "effect/Schema"
import { toCodec } from "./cborSchema.ts"

/** Dies if the schema is refused. `subject` names its values in the error, as in `the payload of Charge`. */
export const checkSchema = (subject: string, schema: Schema.Top): Effect.Effect<void> =>
  Effect.catchDefect(Effect.asVoid(Effect.sync(() => toCodec(schema))), (error) => {
    const problem = error instanceof Error ? error.message : String(error)
    return Effect.die(new Error(`cannot encode ${subject}: ${problem}`))
  })
