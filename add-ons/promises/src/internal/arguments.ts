/** Checks the arguments that an application passes to the methods of a node. */
import { format } from "effect/Formatter"
import { invalidOption } from "./errors.ts"

const maxQuotedLength = 200

/** Quotes a refused argument. A long text gets only its length, because it may come from a request, and end in a log. */
export const describeArgument = (value: unknown): string =>
  typeof value === "string" && value.length > maxQuotedLength ? `a text of ${value.length} characters` : format(value)

/**
 * Throws `InvalidOption` unless an argument has the expected type. A caller in plain JavaScript has no compiler that
 * checks the type.
 */
export const expectType = (type: "string" | "function", name: string, value: unknown): void => {
  if (typeof value !== type) throw invalidOption(`${name} must be a ${type}, but it has the type ${typeof value}`)
}

/** Returns a duration in milliseconds. Throws `InvalidOption` unless it is a finite number that is not negative. */
export const expectMillis = (name: string, milliseconds: number): number => {
  if (Number.isFinite(milliseconds) && milliseconds >= 0) return milliseconds
  throw invalidOption(`${name} must be a number of milliseconds, but it is ${String(milliseconds)}`)
}

/** Throws `InvalidOption` unless the options of a call are missing, or are an object with only known fields. */
export const expectOptions = <Options extends object>(
  call: string,
  options: Options | undefined,
  known: ReadonlyArray<NoInfer<keyof Options>>
): void => {
  if (options === undefined) return
  // The tag also reveals objects such as a `Date` or an `AbortSignal`, which have no fields that we could refuse.
  const type = Object.prototype.toString.call(options).slice("[object ".length, -1)
  if (type !== "Object") {
    throw invalidOption(`the options of ${call} have the type ${type}. Pass an object: { ${known.join(", ")} }`)
  }
  const unknown = Object.keys(options).filter((name) => !known.includes(name as keyof Options))
  if (unknown.length === 0) return
  throw invalidOption(`${call} has no option ${unknown.join(" or ")}. Its options are: ${known.join(", ")}`)
}

/** Throws `InvalidOption` unless the keys of `deleteAll` are a list. A string would count as a list of its characters. */
export const expectKeys = (keys: Iterable<string>): void => {
  if (typeof keys === "object" && keys !== null && Symbol.iterator in keys) return
  throw invalidOption(`deleteAll expects a list of keys, but got the type ${typeof keys}. For one key, use delete`)
}

/**
 * Throws `InvalidOption` unless the option `signal` is missing or is a signal. A common mistake is to pass the
 * `AbortController` instead of its signal.
 */
export const expectSignal = (signal: AbortSignal | undefined): void => {
  if (!signal || typeof signal.addEventListener === "function") return
  throw invalidOption("the option signal must be an AbortSignal, such as the field signal of an AbortController")
}
