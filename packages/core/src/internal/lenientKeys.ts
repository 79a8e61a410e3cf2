/**
 * Encodes and decodes the keys that an older release has written, and that the present schema rejects. A node needs
 * this to name such a key in a warning, and to delete its entry.
 *
 * A schema can become stricter without a change of its encoding. For example, the key `"asia"` has the same bytes with
 * `Schema.String`, with a check for at most two characters, and with `Schema.Literals(["eu", "us"])`. So the lenient
 * codec skips all checks, and accepts any string or number in the place of a literal. It cannot help if the type of a
 * key has changed.
 */
import * as Schema from "effect/Schema"
import * as SchemaAST from "effect/SchemaAST"
import { type Binary, binary } from "./binary.ts"

/** Returns whether a part of a schema accepts only certain values of the given type. */
const isLiteralOf = (type: "string" | "number", ast: SchemaAST.AST): boolean => {
  if (ast.encoding !== undefined) return false
  if (ast._tag === "Union") return ast.types.every((member) => isLiteralOf(type, member))
  if (ast._tag === "TemplateLiteral") return type === "string"
  return ast._tag === "Literal" && typeof ast.literal === type
}

/** Replaces literals with their types, also inside structs and tuples. */
const widen = (ast: SchemaAST.AST): SchemaAST.AST => {
  if (ast.encoding !== undefined) return ast
  // The context says whether a field is optional, and under which id it is encoded.
  const { annotations, context } = ast
  if (isLiteralOf("string", ast)) return new SchemaAST.String(annotations, undefined, undefined, context)
  if (isLiteralOf("number", ast)) return new SchemaAST.Number(annotations, undefined, undefined, context)
  if (ast._tag === "Objects") {
    const fields = ast.propertySignatures.map(({ name, type }) => new SchemaAST.PropertySignature(name, widen(type)))
    return new SchemaAST.Objects(fields, ast.indexSignatures, annotations, undefined, undefined, context)
  }
  if (ast._tag === "Arrays") {
    const elements = ast.elements.map(widen)
    return new SchemaAST.Arrays(
      ast.isMutable,
      elements,
      ast.rest.map(widen),
      annotations,
      undefined,
      undefined,
      context
    )
  }
  return ast
}

export const lenientKeys = <K>(schema: Schema.Codec<K, unknown, never, never>): Binary<K> =>
  binary(Schema.make<Schema.Codec<K, unknown>>(widen(schema.ast)), { disableChecks: true })
