/** Bounds the size of a status document, for the node that writes it and for the nodes that read it. */
import { shorten } from "../encoding/valueCodec.ts"

/** Maximum length of a string in the document. It is long enough that no valid name is shortened. */
const maxText = 1024

/** Shortens all long texts in a JSON value. */
export const clip = <A>(value: A): A => {
  if (typeof value === "string") return shorten(value, maxText) as A
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map(clip) as A
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, clip(field)])) as A
}

/**
 * Returns whether a JSON value is nested at most `levels` deep. A very deep value would overflow the stack in
 * `JSON.stringify`.
 */
export const isShallow = (value: unknown, levels = 32): boolean => {
  if (typeof value !== "object" || value === null) return true
  return levels > 0 && Object.values(value).every((field) => isShallow(field, levels - 1))
}

/** The maximum number of rows in each list of a document. */
export const maxRows = {
  notReady: 64,
  problems: 64,
  members: 2048,
  connections: 256,
  topics: 256,
  collections: 256,
  agreements: 16,
  claims: 64,
  stalls: 64,
  events: 256,
  propagation: 256
} as const

export type ListName = keyof typeof maxRows

/** Shortens the long lists of a document, and counts the missing rows in `omitted`. */
export const limitRows = <A extends Record<ListName, ReadonlyArray<unknown>>>(
  document: A & { readonly omitted?: { readonly [name: string]: number } }
): A => {
  const kept = { ...document }
  for (const [name, max] of Object.entries<number>(maxRows)) {
    const rows = document[name as ListName]
    if (rows.length <= max) continue
    Object.assign(kept, { [name]: rows.slice(0, max), omitted: { ...kept.omitted, [name]: rows.length - max } })
  }
  return kept
}

/** Sorts errors before warnings, so that shortening a list of problems removes the warnings first. */
export const errorsFirst = (a: { readonly severity: string }, b: { readonly severity: string }): number =>
  Number(b.severity === "Error") - Number(a.severity === "Error")
