/**
 * Finds the wrong arguments that would otherwise be accepted, and would damage data. The compiler finds most of them,
 * but `node main.ts` checks no types.
 */
import * as Predicate from "effect/Predicate"

/** Throws unless an element of the list of `setAll` is a pair. Otherwise the string `"key"` would set `"k"` to `"e"`. */
export const expectPair = <K, V>(entry: readonly [K, V]): readonly [K, V] => {
  if (Array.isArray(entry)) return entry
  throw new TypeError(
    `setAll expects a list of pairs, such as [[key, value]], but an element has the type ${typeof entry}`
  )
}

/** Throws if the keys of `deleteAll` are a string. `deleteAll("ann")` compiles, and would delete `"a"` and `"n"`. */
export const expectKeys = <K>(keys: Iterable<K>): Iterable<K> => {
  if (typeof keys !== "string") return keys
  throw new TypeError("deleteAll expects a list of keys, but got a string. For one key, use delete")
}

/**
 * Returns whether the caller has passed options or a name after the last parameter of a function. A number does not
 * count, because `Effect.forEach(messages, topic.publish)` passes an index there.
 */
export const isExtraArgument = (argument: unknown): boolean =>
  Predicate.isObject(argument) || Predicate.isString(argument)
