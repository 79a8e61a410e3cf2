/** Finds the same elements in two versions of a JSON list, although they may have moved or changed. */

export type List = ReadonlyArray<unknown>

export const isList = (json: unknown): json is List => Array.isArray(json)

type Identify = (element: unknown, index: number) => string | undefined

/**
 * Returns for each element of `after` the index of the same element in `before`, if there is one. The rules apply in
 * order. Each rule matches the elements that are still unmatched, and for which it returns the same identity.
 */
export const matchElements = (
  before: List,
  after: List,
  rules: ReadonlyArray<Identify>
): ReadonlyArray<number | undefined> => {
  const unmatched = new Set(before.keys())
  const matches: Array<number | undefined> = []
  for (const identify of rules) {
    const candidates = new Map<string | undefined, Array<number>>()
    for (const index of unmatched) {
      const identity = identify(before[index], index)
      if (identity === undefined) continue
      if (!candidates.has(identity)) candidates.set(identity, [])
      candidates.get(identity)?.push(index)
    }
    for (const [index, element] of after.entries()) {
      matches[index] ??= candidates.get(identify(element, index))?.shift()
      const match = matches[index]
      if (match !== undefined) unmatched.delete(match)
    }
  }
  return matches
}
