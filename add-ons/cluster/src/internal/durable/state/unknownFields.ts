/**
 * Keeps the fields of a state that this code does not know. A schema drops them when it decodes.
 *
 * This is a three-way merge of JSON. `stored` has all fields, `known` is the same state without the unknown ones, and
 * `next` is the changed state.
 */
import * as Predicate from "effect/Predicate"

export type List = ReadonlyArray<unknown>

export const isList = (json: unknown): json is List => Array.isArray(json)

/**
 * Returns the `id` of an object, or the first item of a list. The latter is the key of an entry, because a map is a
 * list of pairs in JSON.
 */
const idOf = (element: unknown): string | undefined => {
  if (isList(element)) return JSON.stringify(element[0])
  return Predicate.isObject(element) ? JSON.stringify(element.id) : undefined
}

type Identify = (element: unknown, index: number) => string | undefined

/**
 * Returns for each element of `next` the index of the same element in `known`, if there is one. The rules apply in
 * order. Each rule matches the elements that are still unmatched, and for which it returns the same identity.
 */
export const matchElements = (
  known: List,
  next: List,
  rules: ReadonlyArray<Identify>
): ReadonlyArray<number | undefined> => {
  const unmatched = new Set(known.keys())
  const matches: Array<number | undefined> = []
  for (const identify of rules) {
    const candidates = new Map<string | undefined, Array<number>>()
    for (const index of unmatched) {
      const identity = identify(known[index], index)
      if (identity === undefined) continue
      if (!candidates.has(identity)) candidates.set(identity, [])
      candidates.get(identity)?.push(index)
    }
    for (const [index, element] of next.entries()) {
      matches[index] ??= candidates.get(identify(element, index))?.shift()
      const match = matches[index]
      if (match !== undefined) unmatched.delete(match)
    }
  }
  return matches
}

export const keep = (stored: unknown, known: unknown, next: unknown): unknown => {
  if (isList(stored) && isList(known) && isList(next) && stored.length === known.length) {
    const matches = matchElements(known, next, [
      (element) => JSON.stringify(element),
      idOf,
      (element, index) => idOf(element) === undefined ? String(index) : undefined
    ])
    return next.map((element, index) => {
      const match = matches[index]
      return match === undefined ? element : keep(stored[match], known[match], element)
    })
  }
  if (!Predicate.isObject(stored) || !Predicate.isObject(known) || !Predicate.isObject(next)) return next
  if (known._tag !== next._tag) return next
  return Object.fromEntries([
    ...Object.entries(stored).filter(([name]) => !Object.hasOwn(known, name)),
    ...Object.entries(next).map((
      [name, value]
    ) => [name, Object.hasOwn(known, name) ? keep(stored[name], known[name], value) : value])
  ])
}
