/** The flags that the commands of `pnpm lab`, `pnpm bench` and `pnpm add-ons bench` have in common. */
import { Console, Effect, FileSystem, Option, Schema } from "effect"
import { CliError, Flag } from "effect/cli"
import { existsSync } from "node:fs"
import { availableParallelism } from "node:os"
import { dirname } from "node:path"
import { formatMillis, parseMillis } from "./durations.ts"
import type { Formatted } from "./table.ts"

/** The valid values of a number. Both bounds are inclusive. */
interface Range {
  readonly min: number
  readonly max: number
}

interface NumberOptions extends Range {
  readonly default: number
}

const isWithin = ({ max, min }: Range) => (value: number): boolean => value >= min && value <= max

const parseNumber = (text: string, range: Range): Option.Option<number> =>
  text === "" ? Option.none() : Option.liftPredicate(Number(text), isWithin(range))

const parseDuration = (text: string, range: Range): Option.Option<number> =>
  Option.filter(Option.fromUndefinedOr(parseMillis(text)), isWithin(range))

/** A flag with a whole number. */
export const int = (name: string, about: string, options: NumberOptions) =>
  Flag.Int(name).pipe(
    Flag.filter(isWithin(options), () => `a whole number from ${options.min} to ${options.max}`),
    Flag.withDescription(`${about}: ${options.min} to ${options.max}`),
    Flag.withDefault(options.default)
  )

export const hour = 3_600_000

/** A flag with a duration such as `10s`. Its options and its value are in milliseconds. */
export const duration = (name: string, about: string, options: NumberOptions) => {
  const range = `${formatMillis(options.min)} to ${formatMillis(options.max)}`
  return Flag.String(name).pipe(
    Flag.filterMap((text) => parseDuration(text, options), () => `a duration such as 10s or 250ms, ${range}`),
    Flag.withMetavar("duration"),
    Flag.withDescription(`${about}: ${range}, ${formatMillis(options.default)} by default`),
    Flag.withDefault(options.default)
  )
}

/** The kind of values that a list accepts. */
interface Items<A> {
  /** Describes the valid values, for the help and for errors. */
  readonly expected: string
  readonly parse: (text: string) => Option.Option<A>
  readonly format: (value: A) => string
}

export const wholeNumbers = (range: Range): Items<number> => ({
  expected: `whole numbers from ${range.min} to ${range.max}`,
  parse: (text) => Option.filter(parseNumber(text, range), Number.isInteger),
  format: String
})

export const durations = (range: Range): Items<number> => ({
  expected: `durations from ${formatMillis(range.min)} to ${formatMillis(range.max)}`,
  parse: (text) => parseDuration(text, range),
  format: formatMillis
})

export const lossShares: Items<number> = {
  expected: "shares from 0 to 0.95",
  parse: (text) => parseNumber(text, { min: 0, max: 0.95 }),
  format: String
}

export const someOf = <const A extends string>(names: ReadonlyArray<A>): Items<A> => ({
  expected: `some of ${names.join(", ")}`,
  parse: (text) => Option.fromUndefinedOr(names.find((name) => name === text)),
  format: String
})

/** Reads both `--name a,b` and `--name a --name b`. Without the flag, the list is empty. */
const list = <A>(name: string, about: string, items: Items<A>, defaultText: string) => {
  const expected = `${items.expected}, with commas between them`
  return Flag.String(name).pipe(
    Flag.withMetavar("list"),
    Flag.withDescription(`${about}: ${expected}; ${defaultText} by default`),
    Flag.atLeast(0),
    Flag.map((texts) => texts.flatMap((text) => text.split(","))),
    Flag.filterMap((parts) => Option.all(parts.map((part) => items.parse(part.trim()))), () => expected)
  )
}

/** A flag with several values, in the order in which the user gives them. */
export const several = <A>(name: string, about: string, items: Items<A>, defaults: ReadonlyArray<NoInfer<A>>) =>
  list(name, about, items, defaults.map(items.format).join(",")).pipe(
    Flag.map((values): ReadonlyArray<A> => values.length === 0 ? defaults : values)
  )

/** A flag that selects some of the names, which keep their order. Without the flag, all names apply. */
export const oneOrAll = <const A extends string>(name: string, about: string, names: ReadonlyArray<A>) =>
  list(name, about, someOf(names), "all").pipe(
    Flag.map((chosen) => chosen.length === 0 ? names : names.filter((each) => chosen.includes(each)))
  )

export const seed = Flag.String("seed").pipe(
  Flag.withDescription("The source of all randomness. The same seed gives the same figures"),
  Flag.withDefault("lab")
)

const cores = availableParallelism()

export const threads = int("threads", "Simulations that run at once, which does not change the figures", {
  min: 1,
  max: 256,
  default: cores
})

export const json = Flag.Boolean("json").pipe(
  Flag.withDescription("Print one JSON object alone on the last line of standard output"),
  Flag.withDefault(false)
)

export const plot = Flag.String("plot").pipe(
  // fail before the experiment, which can take minutes
  Flag.filter((file) => existsSync(dirname(file)), () => "a file in a folder that exists"),
  Flag.withMetavar("file"),
  Flag.withDescription("Write the plot to this SVG file"),
  Flag.optional
)

/** Writes the plot to the file that `--plot` names, if there is one. */
export const write = (file: Option.Option<string>, svg: Effect.Effect<string>) =>
  Option.isNone(file)
    ? Effect.void
    : Effect.flatMap(svg, (text) => FileSystem.FileSystem.use((fs) => fs.writeFileString(file.value, text)))

/** The arguments are invalid, for example because two flags exclude each other. */
export class BadArguments extends Schema.TaggedError<BadArguments>()("BadArguments", { problem: Schema.String }) {
  override get [CliError.userMessage]() {
    return this.problem
  }
  override get message() {
    return this.problem
  }
}

/** Prints tables and the remarks that follow them, or with `--json` the figures. */
export const print = (tables: ReadonlyArray<Formatted>, figures: object, asJson: boolean, ...remarks: Array<string>) =>
  Console.log(asJson ? JSON.stringify(figures) : [tables.join("\n\n\n"), ...remarks].join("\n\n"))
