/** Reads options from variables with the prefix `GOSSIP_`. */
import { toConfig } from "@effect-gossip/core/OptionSchema"
import * as Config from "effect/Config"
import * as ConfigProvider from "effect/ConfigProvider"
import * as Effect from "effect/Effect"
import * as Predicate from "effect/Predicate"
import * as Record from "effect/Record"
import * as Redacted from "effect/Redacted"
import type * as Schema from "effect/Schema"
import * as String from "effect/String"

type Fields = Record<string, Schema.ConstraintCodec<unknown, unknown>>

const prefix = "GOSSIP"

/** Returns the variable of an option. `group` is the name of the enclosing option. */
export const variableOf = (option: string, group?: string): string =>
  [prefix, group, String.camelToSnake(option)].filter(Predicate.isNotUndefined).join("_").toUpperCase()

/** A provider of the application must not hide a key or `NODE_ENV`, so the environment is always the fallback. */
const provider = ConfigProvider.ConfigProvider.useSync(ConfigProvider.orElse(ConfigProvider.fromEnv()))

/** Reads any variable. An empty one counts as missing. */
export const text = (name: string) =>
  Effect.flatMap(provider, (provider) => Config.withDefault(Config.String(name), undefined).parse(provider))

/** Adds the missing options from their variables. */
export const complete = Effect.fnUntraced(function*<O extends object>(fields: Fields, options: O, group?: string) {
  const given = Record.filter(options as Record<string, unknown>, Predicate.isNotUndefined)
  const missing = Record.filter(fields, (_, option) => !(option in given))
  const read = yield* toConfig(missing, (option) => variableOf(option, group)).parse(yield* provider)
  return { ...read, ...given } as O
})

/** Writes an option as its variable would contain it. */
const asText = (value: unknown): string =>
  [value].flat().map((item) => Redacted.isRedacted(item) ? Redacted.value(item) : item).join()

/** Warns about each option that hides its variable, or that is unknown. `node main.ts` does not check types. */
export const checkOptions = Effect.fnUntraced(function*(known: object, options: object, group?: string) {
  for (const [option, value] of Object.entries(options)) {
    const [name, variable] = [group === undefined ? option : `${group}.${option}`, variableOf(option, group)]
    if (!Object.hasOwn(known, option)) {
      yield* Effect.logWarning(
        `the option ${name} is unknown, and has no effect. Known: ${Object.keys(known).join(", ")}`
      )
      continue
    }
    const hidden = value === undefined ? undefined : yield* text(variable)
    if (hidden === undefined || hidden === asText(value)) continue
    yield* Effect.logWarning(`the variable ${variable} has no effect, because the program sets the option ${name}`)
  }
})

/** Lists the variables below a path, also empty ones. The environment appears as a tree with a level for each word. */
const below = (provider: ConfigProvider.ConfigProvider, path: Array<string>): Effect.Effect<Array<string>> =>
  Effect.gen(function*() {
    const node = yield* Effect.orElseSucceed(provider.load(path), () => undefined)
    if (node?._tag !== "Record") return [path.join("_")]
    const keys = [...node.keys].filter((key) => path.length > 0 || key.startsWith(prefix))
    const nested = yield* Effect.forEach(keys, (key) => below(provider, [...path, key]))
    return [...nested.flat(), ...node.value === undefined ? [] : [path.join("_")]]
  })

/** The names of all variables with the prefix. */
export const names = Effect.map(
  Effect.flatMap(provider, (provider) => below(provider, [])),
  (names) => [...new Set([...names, ...Object.keys(process.env)])].filter((name) => name.startsWith(`${prefix}_`))
)
