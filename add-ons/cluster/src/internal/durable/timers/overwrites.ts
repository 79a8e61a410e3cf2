/**
 * Detects a lost update: an operation of a timer that undoes a change which another handler has made while the timer
 * was waiting.
 *
 * The operation is applied both to the state that the timer has read and to the current state. If these states differ,
 * but the results are equal, the other handler's change has left no **trace**, and so is lost.
 *
 * The check compares these four versions of each part of the state. The versions are JSON, so a map is a list of pairs.
 */
import * as Equal from "effect/Equal"
import { formatJson } from "effect/Formatter"
import * as Predicate from "effect/Predicate"
import { isList, type List, matchElements } from "../state/matchElements.ts"

/**
 * The four versions of a part of the state:
 *
 * - `read` is the version that the timer has read.
 * - `intended` is the result of the operation on `read`.
 * - `found` is the current version, with the changes of other handlers.
 * - `written` is the result of the operation on `found`.
 *
 * For example, the timer has read 1, intends 2, and finds 5. If it writes 6, it keeps the other change. If it writes 2,
 * that update is lost.
 */
interface Versions<A = unknown> {
  readonly read: A
  readonly intended: A
  readonly found: A
  readonly written: A
}

/** A value before and after an operation. */
export interface Transition<A = unknown> {
  readonly before: A
  readonly after: A
}

/** Combines an operation's change to the value that the timer has read with its change to the current value. */
export const versionsOf = <A>(planned: Transition<A>, actual: Transition<A>): Versions<A> => ({
  read: planned.before,
  intended: planned.after,
  found: actual.before,
  written: actual.after
})

export const mapVersions = <A, B>(versions: Versions<A>, f: (version: A) => B): Versions<B> => ({
  read: f(versions.read),
  intended: f(versions.intended),
  found: f(versions.found),
  written: f(versions.written)
})

const areAll = <A>(versions: Versions, is: (version: unknown) => version is A): versions is Versions<A> =>
  Object.values(versions).every(is)

/**
 * Returns the key that identifies an element of a list. This is the key of a map entry, or the `id` of an object. For
 * an object without an `id`, it is the value of the first field, if that is a string.
 */
const elementKey = (element: unknown): string | undefined => {
  if (isList(element)) return element.length === 2 ? formatJson(element[0]) : undefined
  if (!Predicate.isObject(element)) return undefined
  if (element.id !== undefined) return formatJson(element.id)
  const [firstField] = Object.values(element)
  return Predicate.isString(firstField) ? firstField : undefined
}

/** Returns the elements of a list by their keys, or `undefined` if a key is missing or occurs twice. */
const byKey = (list: List) => {
  const elements = new Map(list.map((element) => [elementKey(element), element]))
  return elements.size === list.length && !elements.has(undefined) ? elements : undefined
}

/**
 * Checks lists whose elements have keys. For example, the timer has read `[a]`, finds `[a, b]`, and writes `[a]`. This
 * is an overwrite, because the result shows no trace of the added element `b`.
 *
 * There are two kinds of trace: one of the added elements remains, or the result has a key that `intended` lacks. So an
 * operation that limits the length of a list may drop some of the added elements.
 */
const overwritesByKey = (maps: Versions<Map<unknown, unknown>>): boolean => {
  const { found, intended, read, written } = maps
  const added = [...found.keys()].filter((key) => !read.has(key))
  const keepsAddedElement = added.some((key) => written.has(key))
  const hasUnintendedKey = [...written.keys()].some((key) => !intended.has(key))
  const hasTrace = keepsAddedElement || hasUnintendedKey
  if (added.length > 0 && !hasTrace) return true
  // Check each element that the operation writes or removes, except for added ones that it drops, as allowed above.
  const keptByOthers = [...found.keys()].filter((key) => read.has(key))
  const keysToCheck = new Set([...written.keys(), ...keptByOthers])
  return [...keysToCheck].some((key) => overwrites(mapVersions(maps, (map) => map.get(key))))
}

const byIndexAndValue = (element: unknown, index: number) => `${index} ${formatJson(element)}`
const byValue = (element: unknown) => formatJson(element)
const byIndex = (_: unknown, index: number) => String(index)

/**
 * Returns for each element of `after` its index in `before`. It first matches the unchanged elements, then those that
 * have moved, and last those that have changed in place.
 */
const match = (before: List, after: List) => matchElements(before, after, [byIndexAndValue, byValue, byIndex])

/** Returns each element of `after` with its former version, if it has one. */
const elementChanges = (before: List, after: List): ReadonlyArray<Transition> =>
  match(before, after).map((formerIndex, index) => ({
    before: formerIndex === undefined ? undefined : before[formerIndex],
    after: after[index]
  }))

const isChanged = ({ after, before }: Transition): boolean => !Equal.equals(before, after)

/** Checks one element. An element that the operation adds has no former version, and so overwrites nothing. */
const overwritesElement = (planned: Transition, actual: Transition): boolean => {
  const isAdded = planned.before === undefined || actual.before === undefined
  return !isAdded && overwrites(versionsOf(planned, actual))
}

/**
 * Checks lists whose elements have no keys. To check a single element, this function needs its four versions. So it
 * pairs the operation's change to an element of `read` with its change to an element of `found`.
 *
 * If the operation changes the same number of elements in both lists, these changes are paired in order. Otherwise,
 * `match` pairs the elements of the two results.
 *
 * For example, the timer has read `[1, 7]`, intends `[2, 7]`, finds `[5, 8]`, and writes `[2, 8]`. The change from 1
 * to 2 is paired with the change from 5 to 2. This is an overwrite, because the result shows no trace of the 5.
 */
const overwritesByPlace = ({ found, intended, read, written }: Versions<List>): boolean => {
  const planned = elementChanges(read, intended)
  const actual = elementChanges(found, written)
  const plannedChanges = planned.filter(isChanged)
  const actualChanges = actual.filter(isChanged)
  if (plannedChanges.length === actualChanges.length) {
    return plannedChanges.some((change, index) => overwritesElement(change, actualChanges[index]!))
  }
  return match(intended, written).some((plannedIndex, index) =>
    plannedIndex !== undefined && overwritesElement(planned[plannedIndex]!, actual[index]!)
  )
}

const countElements = (list: List): ReadonlyMap<string, number> => {
  const counts = new Map<string, number>()
  for (const element of list) {
    const text = formatJson(element)
    counts.set(text, (counts.get(text) ?? 0) + 1)
  }
  return counts
}

/**
 * Whether the operation brings back an element that another handler has removed. For example, the timer has read
 * `["ann", "bob"]`, finds `["ann", "dee"]`, and merges both lists, which brings back `"bob"`.
 *
 * An element does not count if the operation also adds it to the list that the timer has read, because then the timer
 * means to add it. A list that does not grow does not count either: in a list of counters, an element may reach an old
 * value by chance.
 */
const restoresElement = (lists: Versions<List>): boolean => {
  if (lists.written.length <= lists.found.length) return false
  const { found, intended, read, written } = mapVersions(lists, countElements)
  return [...read].some(([element, count]) => {
    const isRestored = !found.has(element) && written.has(element)
    return isRestored && intended.get(element) === count
  })
}

/** Whether another handler has changed a part of the state, and the operation leaves no trace of that change. */
export const overwrites = (versions: Versions): boolean => {
  const { found, intended, read, written } = versions
  if (Equal.equals(read, found)) return false
  if (Equal.equals(intended, written)) return true
  if (areAll(versions, isList)) {
    const maps = mapVersions(versions, byKey)
    if (areAll(maps, Predicate.isMap)) return overwritesByKey(maps)
    return restoresElement(versions) || overwritesByPlace(versions)
  }
  if (!areAll(versions, Predicate.isObject)) return false
  return Object.keys({ ...versions.read, ...versions.found }).some((field) =>
    overwrites(mapVersions(versions, (version) => version[field]))
  )
}
