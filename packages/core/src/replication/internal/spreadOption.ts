/**
 * Finds the function of an `update` that takes its `Option` for the value, as in `(old) => Option.some({ ...old, size: 2 })`.
 * That compiles if the other fields are optional, and would erase them.
 *
 * The result alone cannot show the mistake, because a correct function may drop fields, or have a field named `value`. So
 * the function gets a proxy of its `Option`, which notices a spread. `None` needs no check, because it has no value to lose.
 */
import * as Option from "effect/Option"
import * as Predicate from "effect/Predicate"

export interface SpreadCheck<V> {
  /** The argument for the function. */
  readonly argument: Option.Option<V>
  /** Whether the function has spread its argument, and its result has therefore lost fields of the old value. */
  readonly hasLostFields: (result: V) => boolean
}

export const checkSpread = <V>(current: Option.Option<V>): SpreadCheck<V> => {
  const old = Option.getOrUndefined(current)
  if (!Predicate.isObject(old)) return { argument: current, hasLostFields: () => false }

  let isEnumerated = false
  let isInspected = false
  const argument = new Proxy(current, {
    ownKeys: (target) => {
      isEnumerated = true
      return Reflect.ownKeys(target)
    },
    // A deep comparison also enumerates the fields. But unlike a spread, it first asks for the type of the object.
    get: (target, property) => {
      if (property === Symbol.toStringTag) isInspected = true
      return Reflect.get(target, property)
    }
  })

  const hasLostFields = (result: V): boolean => {
    if (!isEnumerated || isInspected || !Predicate.isObject(result)) return false
    return result.value === old || Object.keys(old).some((field) => result[field] === undefined)
  }
  return { argument, hasLostFields }
}
