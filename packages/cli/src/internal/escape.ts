/** Makes the text of nodes harmless for a terminal. */

/** Control characters, invisible characters such as those that reverse the direction, and piles of accents. */
const dangerous = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]|(?<=\p{M}{4})\p{M}/gu

const maxLength = 2000

const codeOf = (character: string): string =>
  character.split("").map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`).join("")

/** Shows each dangerous character as its code. */
export const text = (value: string): string => value.replace(dangerous, codeOf)

/** Escapes and shortens all strings of a JSON value. */
export const deep = <A>(value: A): A => {
  if (typeof value === "string") return text(value.length > maxLength ? `${value.slice(0, maxLength)}…` : value) as A
  if (Array.isArray(value)) return value.map(deep) as A
  if (typeof value !== "object" || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [deep(key), deep(field)])) as A
}

/** Writes one line of JSON with the same value. `JSON.stringify` escapes only some of the characters. */
export const json = (value: unknown): string => text(JSON.stringify(value))
