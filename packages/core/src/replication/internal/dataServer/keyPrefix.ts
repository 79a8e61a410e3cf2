/**
 * Reads the flag `--prefix`, which selects keys by the start of a string, or by the leading elements of a tuple. It compares the
 * stored form of the keys, so it also finds those that the schema rejects.
 *
 * | text        | selects the strings that begin with | and the tuples that begin with |
 * | ----------- | ----------------------------------- | ------------------------------ |
 * | `acme`      | `acme`                              | `"acme"`                       |
 * | `"acme"`    | `acme`                              | `"acme"`                       |
 * | `42`        | `42`                                | `42` or `"42"`                 |
 * | `["a", 42]` | `["a", 42]`                         | `"a", 42`                      |
 * | `[acme]`    | `[acme]`                            | nothing                        |
 */
import * as Arr from "effect/Array"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as SchemaAST from "effect/SchemaAST"
import { hasPrefix, prefixEncoder } from "../../../internal/encoding/keyPrefix.ts"
import { toCodecPlain } from "../../../internal/encoding/plainCodec.ts"
import { attempt } from "../../../internal/encoding/valueCodec.ts"
import { looksLikeJson, readingsOf } from "./entryForms.ts"
import { fromJson, parseJson } from "./taggedJson.ts"

export interface KeyPrefix {
  /** The encoded prefixes that the text can mean. No key has two of them. */
  readonly encoded: ReadonlyArray<string>
  readonly matches: (encodedKey: string) => boolean
  /** The reason why no key that the schema accepts can have this prefix, if there is one. */
  readonly problem: string | undefined
}

type Tuple = ReadonlyArray<unknown>

const readTuples = (text: string, value: Result.Result<unknown, string>): ReadonlyArray<Tuple> => {
  // ssh turns `'["acme"]'` into `[acme]`, and cmd.exe into `'[acme]'`. Neither must pass for a string.
  const bare = looksLikeJson(text.replace(/^'/, "")) ? [] : [[text]]
  if (Result.isFailure(value)) return bare
  return Array.isArray(value.success) ? [value.success] : [[value.success], ...bare]
}

export const readPrefix = (keySchema: Schema.Codec<unknown, unknown>, text: string): KeyPrefix => {
  const value = Result.flatMap(parseJson(text), (json) => attempt(() => Result.succeed(fromJson(json))))
  const start = Result.isSuccess(value) && typeof value.success === "string" ? value.success : text
  const tuples = readTuples(text, value)
  const readings = [...tuples, start]
  const encodeAny = prefixEncoder(Schema.Union([Schema.String, Schema.Array(Schema.Unknown)]))
  const encoded = Arr.dedupe(Arr.getSuccesses(readings.map(encodeAny)))

  const findProblem = (): string | undefined => {
    const ast = SchemaAST.toEncoded(toCodecPlain(keySchema).ast)
    if (SchemaAST.isUnknown(ast) || SchemaAST.isAny(ast)) return undefined
    const encode = prefixEncoder({ ast })
    const results = readings.map(encode)
    if (results.some(Result.isSuccess)) return undefined
    if (Result.isFailure(encode([]))) return "--prefix needs keys that are strings or tuples"
    if (tuples.length > 0) return `no key can have this prefix: ${Arr.getFailures(results)[0]}`
    if (Result.isFailure(value) && readingsOf(text).length > 1) return value.failure
    return `the keys are tuples, and the prefix ${text} is not valid JSON. Keep the inner quotes, as in '["acme"]'`
  }

  return { encoded, matches: (key) => encoded.some((prefix) => hasPrefix(key, prefix)), problem: findProblem() }
}
