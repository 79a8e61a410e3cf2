/**
 * Finds the original cause of an error. Errors from file systems, key-value stores and databases often wrap an
 * operating system error.
 */
import { format } from "effect/Formatter"
import { hidePasswords } from "../options/hideSecrets.ts"

/** Maximum number of nested errors to look at. */
const maxDepth = 8

/** Returns an error, then its cause, then the cause of the cause, and so on. */
export function* causesOf(error: unknown): Generator<Record<string, unknown>> {
  let next = error
  for (let depth = 0; depth < maxDepth && typeof next === "object" && next !== null; depth++) {
    const cause = next as Record<string, unknown>
    yield cause
    next = cause["reason"] ?? cause["cause"]
  }
}

/** Returns the result of `read`, or `undefined` if it throws. */
const tryToRead = <A>(read: () => A): A | undefined => {
  try {
    return read()
  } catch {
    return undefined
  }
}

/**
 * Like `String`, but never throws. Use it for each error from the code of an application, which can be any value. For
 * example, `String` throws for an object without a prototype, and would so end the fiber that reports the error.
 */
export const errorToString = (error: unknown): string =>
  tryToRead(() => String(error)) ?? tryToRead(() => format(error)) ?? "an error that cannot be printed"

/** Returns the distinct messages of an error and its causes, the outermost first. */
const messagesOf = (error: unknown): Array<string> => {
  const messages = new Set<string>()
  for (const { message } of causesOf(error)) if (typeof message === "string" && message !== "") messages.add(message)
  return [...messages]
}

/** Returns the message of an error, followed by the message of its innermost cause. Never throws. */
export const describe = (error: unknown): string => {
  const messages = tryToRead(() => messagesOf(error)) ?? []
  const first = messages[0] ?? errorToString(error)
  const last = messages.at(-1) ?? first
  return hidePasswords(first.includes(last) ? first : `${first}: ${last}`)
}
