/**
 * Copies _plain data_, which is what a decoder of bytes returns: primitives, arrays, objects without a class, dates, byte
 * arrays, `Map`s and `Set`s. A copy costs a small part of the time that decoding does.
 */
import type * as Schema from "effect/Schema"
import type * as SchemaAST from "effect/SchemaAST"
import { nativeTypeOf } from "./jsonForms.ts"

type Fields = Record<string, unknown>

// oxlint-disable-next-line no-restricted-globals -- a `Date` is only data here
const DateClass: DateConstructor = Date

const copyFields = (fields: Fields): Fields => {
  const result = { ...fields }
  for (const name in result) {
    const field = result[name]
    if (typeof field === "object" && field !== null && Object.hasOwn(result, name)) result[name] = copy(field)
  }
  return result
}

/** Returns a copy that shares no object with the original. The value must be plain data. */
export const copy = <A>(value: A): A => {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map(copy) as A
  if (Object.getPrototypeOf(value) === Object.prototype) return copyFields(value as Fields) as A
  if (value instanceof DateClass) return new DateClass(value.getTime()) as A
  if (value instanceof Map) return new Map(copy([...value])) as A
  if (value instanceof Set) return new Set(copy([...value])) as A
  // The `slice` of a `Buffer` would return a view. This one returns a new `Buffer`.
  return Uint8Array.prototype.slice.call(value) as A
}

/** What V8 needs on a 64-bit machine, in bytes. A slot holds a field or an element. */
const sizes = { slot: 8, number: 16, string: 16, object: 56, date: 96, bytes: 192, table: 160 }

const sizeOfAll = (parts: Iterable<unknown>): number => {
  let size = 0
  for (const part of parts) size += sizes.slot + memoryOf(part)
  return size
}

/** Estimates the memory of a value in bytes. Returns `Infinity` if the value is not plain data. */
export const memoryOf = (value: unknown): number => {
  if (typeof value === "string") return sizes.string + 2 * value.length
  if (typeof value === "bigint") return memoryOf(value.toString(16))
  if (typeof value === "number") return sizes.number
  if (typeof value !== "object" || value === null) return 0
  if (Array.isArray(value)) return sizes.object + sizeOfAll(value)
  if (Object.getPrototypeOf(value) === Object.prototype) {
    return sizes.object + sizeOfAll(Object.keys(value)) + sizeOfAll(Object.values(value))
  }
  if (value instanceof DateClass) return sizes.date
  if (value instanceof Uint8Array) return sizes.bytes + value.length
  return value instanceof Map || value instanceof Set ? sizes.table + sizeOfAll(value) : Infinity
}

/** Returns the name of one of Effect's own checks or declared types, such as `isInt`. */
const nameInEffect = ({ annotations }: SchemaAST.Check<unknown> | SchemaAST.AST): string | undefined =>
  (annotations as Schema.Annotations.Filter | undefined)?.representation?.id.match(/^effect\/schema\/(.+)/)?.[1]

/**
 * Effect's checks that depend on more than their input. They read a `Date` or an object of options in each call, or they
 * run a schema of the application.
 */
const impureChecks = /Date$|^(?:isBetween|isBetweenBigInt|isPropertyNames)$/

const arePure = (checks: ReadonlyArray<SchemaAST.Check<unknown>> = []): boolean =>
  checks.every((check) => {
    if (check._tag === "FilterGroup") return arePure(check.checks)
    const name = nameInEffect(check)
    return name !== undefined && !impureChecks.test(name)
  })

/**
 * Returns whether a schema runs no code of the application, and transforms nothing. It then decodes to plain data, and the
 * same input always gives the same result. Any other schema may depend on the time, as the check of a token's expiry does.
 */
export const isPure = (ast: SchemaAST.AST): boolean => {
  if (ast.encoding !== undefined || !arePure(ast.checks)) return false
  if ("encodingChecks" in ast && !arePure(ast.encodingChecks)) return false
  switch (ast._tag) {
    case "Objects":
      return ast.propertySignatures.every(({ type }) => isPure(type)) &&
        ast.indexSignatures.every(({ parameter, type }) => isPure(parameter) && isPure(type))
    case "Arrays":
      return ast.elements.every(isPure) && ast.rest.every(isPure)
    case "Union":
      return ast.types.every(isPure)
    case "TemplateLiteral":
      return ast.parts.every(isPure)
    case "Declaration":
      return nameInEffect(ast) !== undefined && nativeTypeOf(ast) !== undefined
    case "Suspend":
    case "Symbol":
    case "UniqueSymbol":
      return false
    default:
      return true
  }
}
