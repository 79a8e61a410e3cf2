/**
 * Decides whether two calls with one idempotency key are the same request.
 *
 * A caller and a runner both drop the fields that their schemas do not know. So the whole payloads are compared only if
 * both calls have used the same schemas. If a deploy has changed one of the schemas between the calls, only the
 * required fields are compared. A call without a payload then equals a call whose payload has no required field.
 *
 * For example, `{ amount: 5 }` and `{ amount: 5, note: "rent" }` are normally different requests. They count as the same
 * if a deploy has added the optional field `note` between the two calls.
 */
import * as Predicate from "effect/Predicate"
import * as Result from "effect/Result"
import type * as Rpc from "effect/rpc/Rpc"
import * as Schema from "effect/Schema"
import * as SchemaAST from "effect/SchemaAST"

/** The **signature** of a request consists of three hashes, which are called fingerprints. */
interface Signature {
  /** The fingerprint of the RPC's tag and the whole payload. */
  readonly whole: string
  /** The fingerprint of the RPC's tag and the payload without its optional fields. */
  readonly required: string
  /** The fingerprint of the caller's schema together with the runner's schema. */
  readonly schemas: string
}

/** Returns the text in which a signature is stored. */
const format = ({ required, schemas, whole }: Signature): string => `${whole} ${required} ${schemas}`

/** Reads a stored signature. A damaged text can lack parts. */
const parse = (text: string): Record<keyof Signature, string | undefined> => {
  const [whole, required, schemas] = text.split(" ")
  return { whole, required, schemas }
}

/** A replacer for `JSON.stringify`, so that the order of fields does not change a fingerprint. */
const sortFields = (_: string, json: unknown) => {
  if (!Predicate.isObject(json)) return json
  return Object.fromEntries(Object.entries(json).sort(([a], [b]) => a < b ? -1 : 1))
}

const fnvOffsetBasis = 0x811c9dc5
const fnvPrime = 0x01000193
const secondMultiplier = 0x5bd1e995

/**
 * Hashes JSON with FNV-1a, twice with different multipliers. The result is stored, so this function must never change.
 * The hash only detects mistakes, and is no protection against an attacker.
 */
const fingerprint = (json: unknown): string => {
  const text = JSON.stringify(json, sortFields)
  return [fnvPrime, secondMultiplier].map((multiplier) => {
    let hash = fnvOffsetBasis
    for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), multiplier)
    return (hash >>> 0).toString(36)
  }).join(".")
}

/** Removes the optional fields at each depth. A part that the schema does not describe has no `ast`, and stays. */
const withoutOptional = (ast: SchemaAST.AST | undefined, json: unknown): unknown => {
  if (ast === undefined || !Predicate.isObjectOrArray(json)) return json
  if (ast._tag === "Suspend") return withoutOptional(ast.thunk(), json)
  if (ast._tag === "Union") {
    const matchingMember = ast.types.find((type) => Schema.is(Schema.make<Schema.Codec<unknown>>(type))(json))
    return withoutOptional(matchingMember, json)
  }
  if (ast._tag === "Arrays" && Array.isArray(json)) {
    return json.map((element, index) => withoutOptional(ast.elements[index] ?? ast.rest[0], element))
  }
  if (ast._tag !== "Objects") return json
  return Object.fromEntries(
    Object.entries(json).flatMap(([key, value]) => {
      const field = ast.propertySignatures.find(({ name }) => name === key)?.type
      if (field !== undefined && SchemaAST.isOptional(field)) return []
      return [[key, withoutOptional(field ?? ast.indexSignatures[0]?.type, value)]]
    })
  )
}

const payloadOf = (rpc: Rpc.Any) => Schema.toCodecJson((rpc as Rpc.AnyWithProps).payloadSchema)

const schemaFingerprints = new WeakMap<Rpc.Any, string>()

/** Returns the fingerprint of the payload's schema. */
export const schemaFingerprint = (rpc: Rpc.Any): string => {
  const cached = schemaFingerprints.get(rpc)
  if (cached !== undefined) return cached
  // All schemas that cannot be written as JSON Schema share the fingerprint of `null`.
  const document = Result.getOrNull(Result.try(() => Schema.toJsonSchemaDocument(payloadOf(rpc))))
  const result = fingerprint(document)
  schemaFingerprints.set(rpc, result)
  return result
}

/**
 * Returns a function that computes the signature of a request. `isSame` compares two signatures to recognize a repeated
 * request. The function takes the payload as JSON, and the fingerprint of the caller's schema (from `schemaFingerprint`).
 */
export const make = (rpc: Rpc.Any) => {
  const ast = SchemaAST.toEncoded(payloadOf(rpc).ast)
  // The schema of `payload: {}` keeps unknown fields, although none of them is required.
  const hasNoFields = ast._tag === "Objects" && ast.propertySignatures.length + ast.indexSignatures.length === 0
  const requiredPart = (json: unknown) => hasNoFields ? {} : withoutOptional(ast, json)
  return (json: unknown, atCaller = schemaFingerprint(rpc)): string =>
    format({
      whole: fingerprint([rpc._tag, json]),
      required: fingerprint([rpc._tag, requiredPart(json)]),
      schemas: fingerprint([atCaller, schemaFingerprint(rpc)])
    })
}

/** Whether two signatures belong to the same request. `tag` names the RPC of the later request. */
export const isSame = (earlierText: string, laterText: string, tag: string): boolean => {
  const earlier = parse(earlierText)
  const later = parse(laterText)
  if (earlier.whole === later.whole) return true
  if (earlier.schemas === later.schemas) return false
  if (earlier.required === later.required) return true
  // A call without a payload has the JSON `null`. With its first optional field, its required part becomes `{}`. Treat
  // the two as equal here and not in `make`, because receipts that are already stored can have either fingerprint.
  const isEmpty = ({ required }: typeof earlier) =>
    required === fingerprint([tag, null]) || required === fingerprint([tag, {}])
  return isEmpty(earlier) && isEmpty(later)
}
