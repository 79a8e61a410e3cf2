/** Generates `spec/messages.md` from the schemas. It throws for a type that `spec/protocol.md` does not describe. */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as SchemaAST from "effect/SchemaAST"
import { kindOf } from "../../src/internal/encoding/messageCodec.ts"

const introduction = `# Message reference

This page lists the number, name, type and bounds of each field. \`?\` marks an optional field. [Protocol](protocol.md#fields)
defines the encoding. \`pnpm test messageBytes --update\` generates this page from the schemas.
`

/** A custom filter describes its bounds only in its error message. These values cause that error. */
const invalid = { text: " ", bytes: new Uint8Array(1_000_003).fill(0xff) }

const tagOf = (ast: SchemaAST.Objects): string | undefined => {
  const tag = ast.propertySignatures.find(({ name }) => name === "_tag")?.type
  return tag?._tag === "Literal" ? String(tag.literal) : undefined
}

/** A struct without a tag gets its name from its fields. */
const nameOf = (ast: SchemaAST.Objects): string =>
  tagOf(ast) ?? `{ ${ast.propertySignatures.map(({ name }) => name).join(", ")} }`

const alternativesOf = (ast: SchemaAST.AST): ReadonlyArray<SchemaAST.AST> =>
  ast._tag === "Union" ? ast.types.flatMap(alternativesOf) : [ast]

const structsIn = (ast: SchemaAST.AST): ReadonlyArray<SchemaAST.Objects> =>
  alternativesOf(ast).flatMap((each) => {
    if (each._tag === "Arrays") return each.rest.flatMap(structsIn)
    return each._tag === "Objects" ? [each, ...each.propertySignatures.flatMap(({ type }) => structsIn(type))] : []
  })

const withBounds = (type: string, bounds: ReadonlyArray<string>): string =>
  bounds.length === 0 ? type : `${type} (${bounds.join(", ")})`

const filtered = (type: keyof typeof invalid, ast: SchemaAST.AST, bounds: ReadonlyArray<string>): string => {
  if (bounds.length === (ast.checks?.length ?? 0)) return withBounds(type, bounds)
  const result = Schema.decodeUnknownResult(Schema.make<Schema.Codec<unknown>>(ast))(invalid[type])
  return withBounds(type, Result.isFailure(result) ? [result.failure.message] : bounds)
}

const typeOf = (ast: SchemaAST.AST): string => {
  const bounds = (ast.checks ?? []).flatMap(({ annotations }) => annotations?.expected?.replace("a value ", "") ?? [])
  if (ast._tag === "Boolean") return "boolean"
  if (ast._tag === "String") return filtered("text", ast, bounds)
  if (ast._tag === "Declaration") return filtered("bytes", ast, bounds)
  if (ast._tag === "Number" && bounds[0] === "an integer") return withBounds("integer", bounds.slice(1))
  if (ast._tag === "Objects") return `struct ${nameOf(ast)}`
  if (ast._tag === "Arrays") return `${withBounds("list", bounds)} of ${typeOf(ast.rest[0]!)}`
  const alternatives = alternativesOf(ast)
  if (alternatives.every(SchemaAST.isObjects)) return `union ${alternatives.map(tagOf).join(" | ")}`
  const values = alternatives.every(SchemaAST.isLiteral) ? alternatives.map(({ literal }) => literal) : [undefined]
  if (values.every(Number.isInteger)) return withBounds("integer", values.map(String))
  if (values.every((value) => typeof value === "string")) return withBounds("text", values)
  if (values.every((value) => typeof value === "boolean")) return withBounds("boolean", values.map(String))
  throw new Error(`spec/protocol.md has no encoding for this ${ast._tag}: describe it there, and add it to typeOf`)
}

const numberOf = ({ name, type }: SchemaAST.PropertySignature): number => {
  const number = type.context?.annotations?.["~effect/encoding/SchemaBinary/fieldId"]
  if (typeof number !== "number") throw new Error(`the field ${String(name)} has no number: add a fieldId`)
  return number
}

const lineOf = (field: SchemaAST.PropertySignature): string => {
  const name = String(field.name) + (SchemaAST.isOptional(field.type) ? "?" : "")
  return `${String(numberOf(field)).padEnd(4)} ${name.padEnd(18)} ${typeOf(field.type)}`
}

const sectionOf = (struct: SchemaAST.Objects): string => {
  const tag = tagOf(struct)
  const kind = tag === undefined ? [] : [`kind 0x${(kindOf(tag) >>> 0).toString(16).padStart(8, "0")}`]
  const fields = struct.propertySignatures.filter(({ name }) => name !== "_tag")
  const lines = fields.sort((a, b) => numberOf(a) - numberOf(b)).map(lineOf)
  return [`### ${nameOf(struct)}`, "", "```text", ...kind, ...lines, "```", ""].join("\n")
}

/** Returns the reference for a union of messages, as Markdown. */
export const messageReference = (union: SchemaAST.AST): string => {
  const messages = alternativesOf(union).filter(SchemaAST.isObjects).map(sectionOf).sort()
  const parts = [...new Set(structsIn(union).map(sectionOf))].filter((section) => !messages.includes(section)).sort()
  return [introduction, "## Messages\n", ...messages, "## Parts of messages\n", ...parts].join("\n")
}

/**
 * Returns the type and the bounds of each field, by the tags and numbers that lead to it. For example, `Ack.1` is the
 * field 1 of the message `Ack`. A new optional field leaves all other entries as they are.
 */
export const fieldTypes = (union: SchemaAST.AST): Record<string, string> => {
  const types: Record<string, string> = {}
  const visit = (ast: SchemaAST.AST, parents: ReadonlyArray<string | number>): void => {
    for (const each of alternativesOf(ast)) {
      if (each._tag === "Arrays") visit(each.rest[0]!, parents)
      if (each._tag !== "Objects") continue
      const tag = tagOf(each)
      for (const field of each.propertySignatures.filter(({ name }) => name !== "_tag")) {
        const path = tag === undefined ? [...parents, numberOf(field)] : [...parents, tag, numberOf(field)]
        // the name of a struct without a tag lists its fields, which have entries of their own
        const type = typeOf(field.type).replace(/ \{ .* \}$/, "")
        types[path.join(".")] = `${SchemaAST.isOptional(field.type) ? "optional" : "required"} ${type}`
        visit(field.type, path)
      }
    }
  }
  visit(union, [])
  return types
}
