/**
 * Converts plain values to JSON and back, without loss. An object whose only field begins with `$` is a **tag**, and stands
 * for a value that JSON lacks. Backups have this form, so a tag must never change.
 *
 * | JSON                                        | value                                         |
 * | ------------------------------------------- | --------------------------------------------- |
 * | `{"$date": "2026-01-15T09:30:00.000Z"}`     | a `Date`                                      |
 * | `{"$bytes": "AQI="}`                        | a `Uint8Array`, in base64                     |
 * | `{"$bigint": "5"}`                          | a `bigint`                                    |
 * | `{"$number": "NaN"}`                        | `NaN`, `Infinity`, `-Infinity` or `-0`        |
 * | `{"$undefined": true}`                      | `undefined`                                   |
 * | `{"$map": [[key, value]]}`, `{"$set": [1]}` | a `Map` and a `Set`, which only add-ons store |
 * | `{"$object": {"$ref": 1}}`                  | an object that would look like a tag          |
 */
import * as Base64 from "effect/encoding/Base64"
import * as Predicate from "effect/Predicate"
import * as Result from "effect/Result"

const mapFields = (object: object, f: (value: unknown) => unknown): object =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, f(value)]))

const tagOf = (object: object): string | undefined => {
  const names = Object.keys(object)
  return names.length === 1 && names[0]!.startsWith("$") ? names[0] : undefined
}

const numberToJson = (value: number): unknown => {
  if (Object.is(value, -0)) return { $number: "-0" }
  return Number.isFinite(value) ? value : { $number: String(value) }
}

export const toJson = (value: unknown): unknown => {
  if (value === undefined) return { $undefined: true }
  if (typeof value === "bigint") return { $bigint: String(value) }
  if (typeof value === "number") return numberToJson(value)
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map(toJson)
  if (Predicate.isDate(value)) return { $date: value.toISOString() }
  if (Predicate.isUint8Array(value)) return { $bytes: Base64.encode(value) }
  if (Predicate.isMap(value)) return { $map: Array.from(value, toJson) }
  if (Predicate.isSet(value)) return { $set: Array.from(value, toJson) }
  const fields = mapFields(value, toJson)
  return tagOf(value) === undefined ? fields : { $object: fields }
}

// oxlint-disable-next-line no-restricted-globals -- a `Date` is only data here
export const dateOf = (time: number | string): Date => new Date(time)

/** Whether text begins like an ISO time that a `Date` would change: a day that its month lacks, or a part of a millisecond. */
export const isInexactTime = (text: string): boolean => {
  const [, date, day, fraction = ""] = /^((?:\d{4}|[+-]\d{6})-\d\d-(\d\d))(?:[T ][\d:]+\.(\d+))?/.exec(text) ?? []
  return date !== undefined && (dateOf(date).getUTCDate() !== Number(day) || /[1-9]/.test(fraction.slice(3)))
}

/** Captures the date, the time of day, and the hours and minutes of the offset. */
const timeWithZone = /^((?:\d{4}|[+-]\d{6})-\d\d-\d\d)(?:[T ]([\d:.]+)(?:Z|([+-]\d\d)(?::?(\d\d))?))?$/

/**
 * Reads an ISO time that names its zone, also as PostgreSQL prints it: `2026-01-15 09:30:00+00`. Without a zone, the result
 * would depend on the machine.
 */
export const parseTime = (text: unknown): number | undefined => {
  if (typeof text !== "string" || isInexactTime(text)) return undefined
  const [, date, timeOfDay = "00:00", hours = "+00", minutes = "00"] = timeWithZone.exec(text) ?? []
  if (date === undefined) return undefined
  // ECMAScript defines only this form, and leaves the others to the runtime.
  const time = dateOf(`${date}T${timeOfDay}${hours}:${minutes}`).getTime()
  return Number.isNaN(time) ? undefined : time
}

/** What `parseTime` accepts, for a message. */
export const expectedTime = "a time that exists, with its zone and at most milliseconds, such as 2026-01-15T09:30:00Z"

/** A stored value has at most 512 levels, and a tag turns one level into at most three. */
const maxLevels = 2000

/** Returns the strings, numbers and brackets of valid JSON. A pattern that repeats for each escape would overflow the stack. */
const tokensOf = (json: string): ReadonlyArray<string> =>
  json.replaceAll(/\\["\\]/g, "").match(/"[^"]*"|\d[\d.eE+-]*|[[\]{}]/g) ?? []

/** Returns the significant digits of a number. They are the same for `1.50`, `15e-1` and `0.015e2`. */
export const digitsOf = (number: string): string => /[1-9](\d*[1-9])?/.exec(number.replace(/\.|e.*/gi, ""))?.[0] ?? ""

/** Returns the significant digits that `%.17g` prints. C rounds a tie to the even digit, whereas `toPrecision` rounds it up. */
const printfDigitsOf = (value: number): string => {
  // oxlint-disable-next-line oxc/number-arg-out-of-range -- the limit has been 100 since ES2018
  const exact = digitsOf(value.toPrecision(100))
  const isTieAfterEvenDigit = /^\d{16}[02468]5$/.test(exact)
  return digitsOf(isTieAfterEvenDigit ? exact.slice(0, 17) : value.toPrecision(17))
}

/**
 * Whether text is a decimal number that a `number` would change. A double has two exact forms: the shortest one, which an
 * export prints, and that of `%.17g`, in which Redis prints 19.99 as `19.989999999999998`. The second form does not count
 * for a whole number without an exponent, because that may be an ID, which an export would print with other digits.
 */
export const isInexactNumber = (text: string): boolean => {
  if (!/^[\s\d.e+-]+$/i.test(text)) return false
  const value = Number(text)
  const digits = digitsOf(text)
  if (Number.isNaN(value) || digits === digitsOf(String(value))) return false
  const mayBeId = Number.isInteger(value) && !/e/i.test(text)
  return mayBeId || digits !== printfDigitsOf(value)
}

/** Returns why valid JSON cannot be stored as it is written. */
export const findLoss = (json: string): string | undefined => {
  let level = 0
  for (const token of tokensOf(json)) {
    if (token === "[" || token === "{") level++
    else if (token === "]" || token === "}") level--
    else if (isInexactNumber(token)) {
      return `the number ${token.slice(0, 40)} cannot be stored exactly, and would become ${Number(token)}. `
        + `Round it, or write a string in double quotes, or {"$bigint":"…"}, if the schema takes that`
    }
    if (level > maxLevels) {
      return `the JSON is nested too deeply, with over ${maxLevels} levels. Use a flatter structure`
    }
  }
  return undefined
}

/** Like `JSON.parse`, but it fails for a line that cannot be stored as it is written. It leaves the tags as they are. */
export const parseJson = (text: string): Result.Result<unknown, string> =>
  Result.try({
    try: () => ({ json: JSON.parse(text), loss: findLoss(text) }),
    catch: () => "the line is not valid JSON"
  }).pipe(
    Result.flatMap(({ json, loss }) => loss === undefined ? Result.succeed(json) : Result.fail(loss))
  )

const invalid = (tag: string, expected: string): never => {
  throw new TypeError(`the tag ${tag} needs ${expected}`)
}

export const bytesOf = (base64: unknown): Uint8Array =>
  (typeof base64 === "string" ? Result.getOrUndefined(Base64.decode(base64)) : undefined) ?? invalid("$bytes", "base64")

const isPair = (json: unknown): json is [unknown, unknown] => Array.isArray(json) && json.length === 2

const readTag = (tag: string, content: unknown): unknown => {
  switch (tag) {
    case "$undefined":
      return undefined
    case "$bigint":
      return typeof content === "string" && /^-?\d+$/.test(content) ? BigInt(content) : invalid(tag, "digits in quotes")
    case "$number":
      return /^(NaN|-?Infinity|-0)$/.test(String(content)) ? Number(content) : invalid(tag, "NaN, Infinity or -0")
    case "$date":
      return dateOf(parseTime(content) ?? invalid(tag, expectedTime))
    case "$bytes":
      return bytesOf(content)
    case "$map":
      return Array.isArray(content) && content.every(isPair)
        ? new Map(content.map(([key, value]) => [fromJson(key), fromJson(value)]))
        : invalid(tag, "a list of pairs")
    case "$set":
      return Array.isArray(content) ? new Set(content.map(fromJson)) : invalid(tag, "a list")
    case "$object":
      return Predicate.isObject(content) ? mapFields(content, fromJson) : invalid(tag, "an object")
    default:
      throw new TypeError(`the tag ${tag} is unknown. For an object with this field, write {"$object": {…}}`)
  }
}

/** Throws if a tag is invalid. */
export const fromJson = (json: unknown): unknown => {
  if (typeof json !== "object" || json === null) return json
  if (Array.isArray(json)) return json.map(fromJson)
  const tag = tagOf(json)
  return tag === undefined ? mapFields(json, fromJson) : readTag(tag, Object.values(json)[0])
}
