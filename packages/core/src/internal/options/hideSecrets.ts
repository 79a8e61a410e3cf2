/** Keeps keys out of error messages, even if a user passes a key to the wrong option. */
import * as Duration from "effect/Duration"
import { format } from "effect/Formatter"

/** Matches long Base64 with padding, and a quoted key in Base64 without padding or in hexadecimal digits. */
const keyPattern = /[\w+/-]{20,}=+|(?<=")(?:[\w+/-]{43}|[\dA-Fa-f]{64})(?=")/g

/** Replaces the parts of a text that look like a key. */
export const hideKeys = (text: string): string => text.replaceAll(keyPattern, "<redacted>")

/**
 * Replaces the credentials in URLs and connection strings. The error of a database driver can quote them, and such
 * errors also appear in the status document.
 */
export const hidePasswords = (text: string): string =>
  text.replaceAll(/(?<=:\/\/)\S{1,512}(?=@)|(?<=password=)[^\s&;]+/gi, "<redacted>")

/**
 * Describes a value without revealing a key or a password. It never shows the content of a list or an object, because
 * that could be a key in any encoding.
 */
export const describeValue = (value: unknown): string => {
  if (Array.isArray(value)) return `a list of length ${value.length}`
  if (typeof value === "function") return "a function"
  if (typeof value === "object" && value !== null && !Duration.isDuration(value)) return "an object"
  return hideKeys(hidePasswords(format(value)))
}
