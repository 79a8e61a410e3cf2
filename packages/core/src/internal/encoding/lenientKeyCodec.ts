/**
 * Encodes and decodes the keys that an older release has written, and that the present schema rejects. A node needs
 * this to name such a key in a warning, and to delete its entry.
 *
 * A schema can become stricter without a change of its encoding. For example, the key `"asia"` has the same bytes with
 * `Schema.String`, with a check for at most two characters, and with `Schema.Literals(["eu", "us"])`. So the lenient
 * codec skips all checks, and accepts any string or number in the place of a literal. It cannot help if the type of a
 * key has changed, or if a number must now be an integer, because integers have their own encoding.
 */
import * as Schema from "effect/Schema"
import * as SchemaAST from "effect/SchemaAST"
import { binaryKeys } from "./keyCodec.ts"
import type { Binary } from "./valueCodec.ts"

/** Returns whether a part of a schema accepts only certain values of the given type. */
const isLiteralOf = (type: "string" | "number", ast: SchemaAST.AST): boolean => {
  if (ast.encoding !== undefined) return false
  if (ast._tag === "Union") return ast.types.every((member) => isLiteralOf(type, member))
  if (ast._tag === "Enum") return ast.enums.every(([, value]) => typeof value === type)
  if (ast._tag === "TemplateLiteral") return type === "string"
  return ast._tag === "Literal" && typeof ast.literal === type
}

/** Returns the members of a union, including those of nested unions. */
const membersOf = (ast: SchemaAST.AST): ReadonlyArray<SchemaAST.AST> =>
  ast._tag === "Union" && ast.encoding === undefined ? ast.types.flatMap(membersOf) : [ast]

/**
 * Widens the members of a union. All literals of one type become one member, because an encoded union can have only one
 * member for strings, and one for numbers.
 */
const widenMembers = (union: SchemaAST.Union): ReadonlyArray<SchemaAST.AST> => {
  const widened = membersOf(union).map((member) => {
    if (isLiteralOf("string", member)) return Schema.String.ast
    return isLiteralOf("number", member) ? Schema.Number.ast : widen(member, true)
  })
  return [...new Set(widened)]
}

/**
 * Replaces literals with their types, also inside structs, tuples and unions.
 *
 * @param isInUnion whether the part is inside a member of a union. A single literal, such as `_tag`, then stays, because
 *   the encoding identifies the member by it.
 */
const widen = (ast: SchemaAST.AST, isInUnion: boolean): SchemaAST.AST => {
  if (ast.encoding !== undefined) return ast
  if (isInUnion && ast._tag === "Literal") return ast
  // The context says whether a field is optional, and under which id it is encoded.
  const { annotations, context } = ast
  if (isLiteralOf("string", ast)) return new SchemaAST.String(annotations, undefined, undefined, context)
  if (isLiteralOf("number", ast)) return new SchemaAST.Number(annotations, undefined, undefined, context)
  const widenPart = (part: SchemaAST.AST) => widen(part, isInUnion)
  if (ast._tag === "Union") {
    return new SchemaAST.Union(widenMembers(ast), undefined, annotations, undefined, undefined, context)
  }
  if (ast._tag === "Objects") {
    const fields = ast.propertySignatures.map(({ name, type }) =>
      new SchemaAST.PropertySignature(name, widenPart(type))
    )
    return new SchemaAST.Objects(fields, ast.indexSignatures, annotations, undefined, undefined, context)
  }
  if (ast._tag === "Arrays") {
    const elements = ast.elements.map(widenPart)
    // The elements of an array (`rest`) stay, because an array of literals is encoded differently from an array of
    // strings or numbers.
    return new SchemaAST.Arrays(ast.isMutable, elements, ast.rest, annotations, undefined, undefined, context)
  }
  return ast
}

/** Returns a codec that also accepts the keys of an older, less strict schema. */
export const lenientKeys = <K>(schema: Schema.Codec<K, unknown, never, never>): Binary<K> => {
  try {
    return binaryKeys(Schema.make<Schema.Codec<K, unknown>>(widen(schema.ast, false)), { disableChecks: true })
  } catch {
    // A widened union has no encoding if two of its members are strings, for example because one literal has a
    // transformation. The codec then skips only the checks.
    return binaryKeys(schema, { disableChecks: true })
  }
}
