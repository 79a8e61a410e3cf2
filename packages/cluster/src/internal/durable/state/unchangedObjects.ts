/**
 * Keeps the identity of the objects that a commit does not change.
 *
 * A commit stores a copy of the handler's state. If all objects of this copy were new, a timer that waits could not find
 * an object again that it has read. For example, the timer reads `job`, a call adds another job, and the timer then
 * runs `jobs.filter((other) => other !== job)`. This would remove nothing, and no check would notice it.
 */
import * as Equal from "effect/Equal"
import * as HashMap from "effect/HashMap"
import * as Option from "effect/Option"

/** Returns whether a value can contain objects. A buffer cannot, and it has too many elements to visit. */
const isContainer = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !ArrayBuffer.isView(value)

const isPlainObject = (value: unknown): value is Record<string, unknown> =>
  isContainer(value) && Object.getPrototypeOf(value) === Object.prototype

const childrenOf = (value: object): Iterable<unknown> => {
  if (HashMap.isHashMap(value)) return HashMap.values(value)
  return value instanceof Map || value instanceof Set ? value.values() : Object.values(value)
}

/** Like `Equal.equals`, but several times faster for arrays and plain objects, because it fills no caches. */
const isEqual = (a: unknown, b: unknown): boolean => {
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((item, i) => isEqual(item, b[i]))
  if (!isPlainObject(a) || !isPlainObject(b)) return a === b || Equal.equals(a, b)
  const names = Object.keys(a)
  return names.length === Object.keys(b).length && names.every((name) => name in b && isEqual(a[name], b[name]))
}

/** Returns all objects in a state. */
const objectsOf = (state: unknown): ReadonlySet<unknown> => {
  const objects = new Set(isContainer(state) ? [state] : [])
  // The loop also visits the objects that it adds.
  for (const object of objects) {
    for (const child of childrenOf(object)) if (isContainer(child)) objects.add(child)
  }
  return objects
}

/**
 * Returns `copy`, but with the objects of `former` in the places where `next` has them. These objects are copies already,
 * so the result still shares nothing with the application. May change `copy`.
 *
 * @param former the state before the handler
 * @param next the state that the handler has built
 * @param copy the schema's copy of `next`
 */
export const keep = <S>(former: S, next: S, copy: S): S => {
  const formerObjects = objectsOf(former)
  const visited = new Set<object>()

  const restore = (given: unknown, copied: unknown): unknown => {
    if (!isContainer(given) || !isContainer(copied) || visited.has(copied)) return copied
    // A former object can differ from its copy, for example if it has moved to a place whose schema has fewer fields.
    if (formerObjects.has(given) && isEqual(given, copied)) return given
    visited.add(copied)

    if (HashMap.isHashMap(given) && HashMap.isHashMap(copied)) {
      return HashMap.map(copied, (value, key) => restore(Option.getOrUndefined(HashMap.get(given, key)), value))
    }
    if (given instanceof Map && copied instanceof Map) {
      const values = [...given.values()]
      return new Map([...copied].map(([key, value], index) => [key, restore(values[index], value)]))
    }
    if (given instanceof Set && copied instanceof Set) {
      const elements = [...given]
      return new Set([...copied].map((element, index) => restore(elements[index], element)))
    }
    for (const [name, field] of Object.entries(copied)) {
      if (isContainer(field)) Reflect.set(copied, name, restore(Reflect.get(given, name), field))
    }
    return copied
  }

  return restore(next, copy) as S
}
