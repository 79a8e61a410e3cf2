/**
 * Warns if the installed version of Effect has changed the byte layout of `SchemaBinary`. `codec.ts` and the
 * hand-written codecs read and write those bytes directly, so they depend on the layout.
 */
import * as Effect from "effect/Effect"
import * as Hex from "effect/encoding/Hex"
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { warnOnceOfEffectChange } from "../../internal/changedEffect.ts"
import { codecOf } from "../../internal/codec.ts"

export const Sample = Schema.Union([
  Schema.TaggedStruct("Sample", {
    number: Schema.Int.pipe(fieldId(1)),
    text: Schema.String.pipe(fieldId(2)),
    flag: Schema.Boolean.pipe(fieldId(3))
  })
])

const expected = "0d200a42483e3809d8041001611c"

/** Encodes a sample, and warns if the bytes differ from the expected ones. The parameter exists for tests. */
export const warnIfChanged = (encode = codecOf(Sample).encode): Effect.Effect<void> =>
  Hex.encode(encode({ _tag: "Sample", number: 300, text: "a", flag: true })) === expected
    ? Effect.void
    : warnOnceOfEffectChange("the bytes of SchemaBinary, so nodes may not understand each other")
