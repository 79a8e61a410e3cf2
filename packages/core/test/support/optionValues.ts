/**
 * Generates values for options from their schemas: both ends of each range, and each choice.
 *
 * The ranges are read from the error that a schema gives for an invalid value, such as "expected a whole number from 1
 * to 100". So the tests try exactly what the library tells its users.
 */
import { assert } from "@effect/vitest"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as SchemaAST from "effect/SchemaAST"

export interface OptionValue {
  /** The name of the option, such as `broadcast.retention`. */
  readonly name: string
  readonly value: unknown
  /** A set of options that contains only this one, such as `{ broadcast: { retention: 1000 } }`. */
  readonly options: object
}

const millisPerUnit: Record<string, number> = { "": 1, ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 }

/** Reads a bound such as `100`, `10ms` or `1h`. A duration becomes a number of milliseconds. */
const parseBound = (text: string): number => {
  const [, amount, unit] = /^([\d.]+)([a-z]*)$/.exec(text)!
  return Number(amount) * millisPerUnit[unit!]!
}

/** Returns the values to try for one option. There are none if it has neither a range nor choices, like a name. */
const valuesOf = (ast: SchemaAST.AST): Array<unknown> => {
  const decoded = Schema.decodeUnknownResult(Schema.make<Schema.Codec<unknown>>(ast))(Number.NaN)
  const expected = Result.isFailure(decoded) ? decoded.failure.message : ""
  const range = /from (\d\w*) to (\d\w*)/.exec(expected)
  if (range !== null) {
    const bounds = [parseBound(range[1]!), parseBound(range[2]!)]
    return expected.includes("or Infinity") ? [...bounds, Infinity] : bounds
  }
  if (SchemaAST.isUnion(ast)) return ast.types.flatMap(valuesOf)
  if (SchemaAST.isLiteral(ast)) return [ast.literal]
  if (SchemaAST.isBoolean(ast)) return [true, false]
  assert.isFalse(SchemaAST.isNumber(ast), `a numeric option states no range: ${expected}`)
  return []
}

/** Returns the values to try for all options of a set, including nested options. */
export const optionValues = ({ ast }: { readonly ast: SchemaAST.Objects }): Array<OptionValue> =>
  ast.propertySignatures.flatMap((field): Array<OptionValue> => {
    const key = String(field.name)
    if (!SchemaAST.isObjects(field.type)) {
      return valuesOf(field.type).map((value) => ({ name: key, value, options: { [key]: value } }))
    }
    return optionValues({ ast: field.type }).map(({ name, options, value }) => ({
      name: `${key}.${name}`,
      value,
      options: { [key]: options }
    }))
  })

/** Asserts that an error blames the option: as the subject of an `InvalidOption`, or in a `CollectionRefused`. */
export const assertBlames = (message: string, { name, value }: OptionValue): void => {
  const isBlamed = message.includes(`option ${name}:`) || message.includes(`\`${name}\``)
  assert.isTrue(isBlamed, `with ${name} set to ${String(value)}, the error does not name that option: ${message}`)
}
