/** Finds the same elements in two versions of a JSON list, although they may have moved or changed. */

export type List = ReadonlyArray<unknown>

export const isList = (json: unknown): json is List => Array.isArray(json)

/** A rule that gives an element an identity, such as its `id`. It returns `undefined` if it does not apply. */
type Identify = (element: unknown) => string | undefined

/** Groups these indexes of a list by the identities of their elements. */
const groupIndexes = (list: List, indexes: Iterable<number>, identify: Identify): Map<string, Array<number>> => {
  const groups = new Map<string, Array<number>>()
  for (const index of indexes) {
    const identity = identify(list[index])
    if (identity === undefined) continue
    if (!groups.has(identity)) groups.set(identity, [])
    groups.get(identity)?.push(index)
  }
  return groups
}

/**
 * Returns for each element of `after` the index of the same element in `before`, if there is one. The rules apply in
 * order. Each rule matches the elements that are still unmatched, and for which it returns the same identity.
 *
 * For example, `["a", "b"]` has become `["b", "c"]`. A rule that returns the value gives `[1, undefined]`: `"b"` had
 * the index 1, and `"c"` is new.
 *
 * Several elements with one identity match in their order. But if fewer of them remain, nobody can tell which ones.
 * They then match only if the choice makes no difference, which `isAlike` says for two indexes of `before`.
 */
export const matchElements = (
  before: List,
  after: List,
  rules: ReadonlyArray<Identify>,
  isAlike: (a: number, b: number) => boolean
): ReadonlyArray<number | undefined> => {
  const unmatchedBefore = new Set(before.keys())
  const unmatchedAfter = new Set(after.keys())
  const matches: Array<number | undefined> = []
  for (const identify of rules) {
    const candidates = groupIndexes(before, unmatchedBefore, identify)
    for (const [identity, indexes] of groupIndexes(after, unmatchedAfter, identify)) {
      const formers = candidates.get(identity) ?? []
      const isInDoubt = formers.length > indexes.length && !formers.every((former) => isAlike(former, formers[0]!))
      if (isInDoubt) continue
      for (const [position, index] of indexes.slice(0, formers.length).entries()) {
        matches[index] = formers[position]
        unmatchedBefore.delete(formers[position]!)
        unmatchedAfter.delete(index)
      }
    }
  }
  return matches
}
