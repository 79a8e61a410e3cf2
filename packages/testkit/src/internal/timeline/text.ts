/** Formats numbers, and escapes text for XML. */

// characters that XML 1.0 forbids, and characters that change the direction of the surrounding text
const unprintable = /(?![\t\n\r])\p{Control}|\p{Surrogate}|\p{Bidi_Control}|[\ufffe\uffff]/gu

/** Replaces control characters, invalid characters, and characters that change the direction of text. */
export const printable = (text: string): string => text.replace(unprintable, "\ufffd")

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  "\"": "&quot;",
  "'": "&#39;"
}

/** Escapes text for the content or an attribute of an element. */
export const escape = (text: string): string => printable(text).replace(/[&<>"']/g, (character) => entities[character]!)

/** Formats milliseconds as seconds, for example `1.5 s`. */
export const seconds = (millis: number): string => `${Number((millis / 1000).toFixed(3))} s`

/** Formats a number with separators, for example `12,345`. The result does not depend on the locale. */
export const count = (value: number): string => String(value).replace(/\B(?=(?:\d{3})+$)/g, ",")

/** Formats a number with a noun, for example `1 node` or `2 nodes`. */
export const many = (value: number, noun: string): string => `${count(value)} ${noun}${value === 1 ? "" : "s"}`

const maxText = 400

/** Makes a text printable, and cuts it to 400 characters. */
export const shorten = (text: string): string =>
  printable(text.length <= maxText ? text : `${text.slice(0, maxText - 1)}…`)

/** Rounds milliseconds to whole microseconds. */
export const round = (millis: number): number => Math.round(millis * 1000) / 1000
