/**
 * Refuses the values whose content `JSON.stringify` would silently lose. They can occur only under `Schema.Any`, because
 * the JSON codec of each other schema converts or rejects them.
 *
 * The usual conversions of JSON stay allowed: `undefined` and functions are left out, `toJSON` is called, and an
 * instance of a class becomes its fields.
 */
import * as Predicate from "effect/Predicate"

interface Loss {
  /** What the value is, such as `Map`. */
  readonly kind: string
  readonly path: ReadonlyArray<string | number>
}

/** Unlike `instanceof`, the tag also names a value from another realm. */
const tagOf = (value: object): string => Object.prototype.toString.call(value).slice("[object ".length, -1)

/** These types keep their content outside of their fields, also if a subclass adds some. */
const opaqueTags: ReadonlySet<string> = new Set(["Map", "Set", "Error", "RegExp"])

const hasToJson = (value: unknown): value is { toJSON(key: string): unknown } =>
  Predicate.hasProperty(value, "toJSON") && typeof value.toJSON === "function"

const findInParts = (parts: Iterable<readonly [string | number, unknown]>): Loss | undefined => {
  for (const [key, part] of parts) {
    const loss = findLoss(part, key)
    if (loss !== undefined) return { kind: loss.kind, path: [key, ...loss.path] }
  }
  return undefined
}

const findLoss = (given: unknown, key: string | number): Loss | undefined => {
  // A `Buffer` has `toJSON`, but does not come back as bytes.
  if (ArrayBuffer.isView(given)) return { kind: tagOf(given), path: [] }
  const value = hasToJson(given) ? given.toJSON(String(key)) : given
  if (typeof value === "number") return Number.isFinite(value) ? undefined : { kind: String(value), path: [] }
  if (typeof value !== "object" || value === null) return undefined
  if (Array.isArray(value)) return findInParts(value.entries())
  const tag = tagOf(value)
  const fields = Object.entries(value)
  // A built-in object without fields, such as a promise or an `ArrayBuffer`, would become `{}`.
  const isOpaque = opaqueTags.has(tag) || (tag !== "Object" && fields.length === 0)
  return isOpaque ? { kind: tag, path: [] } : findInParts(fields)
}

/** Returns the result of a JSON codec unchanged, or throws if a part of it cannot be stored. */
export const refuseLoss = (part: string, json: unknown): unknown => {
  const loss = findLoss(json, "")
  if (loss === undefined) return json
  const place = loss.path.length === 0 ? "" : ` at ${JSON.stringify(loss.path)}`
  throw new TypeError(
    `the ${part} cannot be stored, because JSON would lose the ${loss.kind}${place}. In place of \`Schema.Any\`, ` +
      "declare its type, such as `Schema.ReadonlyMap`, `Schema.Uint8Array`, `Schema.Number`, or `Schema.Defect()` for an error"
  )
}
