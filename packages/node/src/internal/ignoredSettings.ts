/** Warns about options and variables that have no effect. */
import { Variables } from "@effect-gossip/core/internal"
import * as Effect from "effect/Effect"
import * as Redacted from "effect/Redacted"

/** Formats the value of an option like an environment variable. For example, `["a", "b"]` becomes `a,b`. */
const asText = (value: unknown): string =>
  [value].flat().map((item) => Redacted.isRedacted(item) ? Redacted.value(item) : item).join()

/**
 * Warns about each option that overrides an environment variable with a different value. Also warns about unknown
 * options, because `node main.ts` runs a program without checking its types.
 */
export const checkOptions = Effect.fnUntraced(function*(known: object, options: object, group?: string) {
  for (const [option, value] of Object.entries(options)) {
    const [name, variable] = [group === undefined ? option : `${group}.${option}`, Variables.nameOf(option, group)]
    if (!Object.hasOwn(known, option)) {
      yield* Effect.logWarning(
        `the option ${name} is unknown, and has no effect. Known: ${Object.keys(known).join(", ")}`
      )
      continue
    }
    const hidden = value === undefined ? undefined : yield* Variables.text(variable)
    if (hidden === undefined || hidden === asText(value)) continue
    yield* Effect.logWarning(`the variable ${variable} has no effect, because the program sets the option ${name}`)
  }
})

export const checkVariables = Effect.fnUntraced(function*(known: ReadonlyArray<string>) {
  for (const name of yield* Variables.names) {
    if (known.includes(name) || (yield* Variables.text(name)) === undefined) continue
    yield* Effect.logWarning(`the variable ${name} is unknown, and has no effect. Known: ${known.join(", ")}`)
  }
})
