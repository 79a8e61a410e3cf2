/** Finds the same elements in two versions of a JSON list, although they may have moved or changed. */

export type List = ReadonlyArray<unknown>

export const isList = (json: unknown): json is List => Array.isArray(json)

/** A rule that gives an element an identity, such as its `id`. It returns `undefined` if it does not apply. */
type Identify = (element: unknown, index: number) => string | undefined

/**
 * Returns for each element of `after` the index of the same element in `before`, if there is one. The rules apply in
 * order. Each rule matches the elements that are still unmatched, and for which it returns the same identity.
 *
 * For example, `["a", "b"]` has become `["b", "c"]`. A rule that returns the value gives `[1, undefined]`: `"b"` had
 * the index 1, and `"c"` is new.
 */
export const matchElements = (
  before: List,
  after: List,
  rules: ReadonlyArray<Identify>
): ReadonlyArray<number | undefined> => {
  const unmatched = new Set(before.keys())
  const matches: Array<number | undefined> = []
  for (const identify of rules) {
    const candidates = new Map<string, Array<number>>()
    for (const index of unmatched) {
      const identity = identify(before[index], index)
      if (identity === undefined) continue
      if (!candidates.has(identity)) candidates.set(identity, [])
      candidates.get(identity)?.push(index)
    }
    for (const [index, element] of after.entries()) {
      if (matches[index] !== undefined) continue
      const identity = identify(element, index)
      const match = identity === undefined ? undefined : candidates.get(identity)?.shift()
      matches[index] = match
      if (match !== undefined) unmatched.delete(match)
    }
  }
  return matches
}
