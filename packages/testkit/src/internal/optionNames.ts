/**
 * Finds options with an unknown name. Vitest checks no types, so a fault with a misspelled option would otherwise do
 * something else than the test says, and the test would still pass.
 */
import * as Predicate from "effect/Predicate"

/** The names of all options of a type. The compiler refuses a value that lacks a name, or has one too many. */
export type OptionNames<Options> = { readonly [Name in keyof Options]-?: true }

export interface UnknownOption {
  readonly option: string
  readonly problem: string
}

export const unknownOption = (option: string, known: ReadonlyArray<string>): UnknownOption => ({
  option,
  problem: `the simulator does not know this option. Known: ${known.join(", ")}`
})

/** Returns the first option whose name is not a key of `known`. The problem lists the known names. */
export const findUnknownOption = (options: object, known: object): UnknownOption | undefined => {
  const names = Object.keys(known)
  const option = Object.keys(options).find((name) => !names.includes(name))
  return option === undefined ? undefined : unknownOption(option, names)
}

/**
 * Throws a `RangeError` if `options` has an unknown option, or is no object. `owner` says in the error whose options
 * these are, for example `Fault.pause`.
 */
export const checkOptionNames = <Options extends object>(
  owner: string,
  options: Options | undefined,
  known: NoInfer<OptionNames<Options>>
): void => {
  if (options === undefined) return
  if (!Predicate.isObject(options)) {
    throw new RangeError(`${owner}: expected an object with options, received ${String(options)}`)
  }
  const unknown = findUnknownOption(options, known)
  if (unknown !== undefined) throw new RangeError(`${owner}, option ${unknown.option}: ${unknown.problem}`)
}
