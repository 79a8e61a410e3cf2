/** Escapes the text that nodes send, so that it cannot control the terminal or disguise the output. */

/**
 * Matches control characters, and invisible characters such as those that reverse the direction of the text. Also
 * matches each combining mark (an accent) after the fourth in a row.
 */
const dangerous = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]|(?<=\p{M}{4})\p{M}/gu

const maxLength = 2000

const codeOf = (character: string): string =>
  character.split("").map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`).join("")

/** Replaces each dangerous character with its escape sequence, such as `\u001b`. */
export const text = (value: string): string => value.replace(dangerous, codeOf)

/** Matches the control characters, and the characters that override the direction of a text. */
const controlling = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu

/**
 * Escapes only the characters that can control the terminal, for a log line that may quote the text of another node.
 * Unlike {@link text}, this keeps the invisible characters that emoji and some languages need.
 */
export const controls = (value: string): string => value.replace(controlling, codeOf)

/** Escapes each character above ASCII. This does not change the parsed value of JSON. */
export const toAscii = (value: string): string => value.replace(/[\u0080-\uffff]+/g, codeOf)

/** Escapes and shortens all strings of a JSON value. */
export const deep = <A>(value: A): A => {
  if (typeof value === "string") return text(value.length > maxLength ? `${value.slice(0, maxLength)}…` : value) as A
  if (Array.isArray(value)) return value.map(deep) as A
  if (typeof value !== "object" || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [deep(key), deep(field)])) as A
}

/**
 * Returns a value as one line of JSON. Also escapes the dangerous characters that `JSON.stringify` leaves as they are.
 * This does not change the parsed value.
 */
export const json = (value: unknown): string => text(JSON.stringify(value))
