/** Flags that the commands of `pnpm bench` and `pnpm lab` have in common. */
import { Effect, FileSystem, Option } from "effect"
import { Flag } from "effect/cli"
import { existsSync } from "node:fs"
import { dirname } from "node:path"

export const int = (name: string, about: string, minimum: number, maximum: number, initial: number) =>
  Flag.Int(name).pipe(
    Flag.filter(
      (value) => value >= minimum && value <= maximum,
      () => `a whole number from ${minimum} to ${maximum}`
    ),
    Flag.withDescription(`${about}: ${minimum} to ${maximum}`),
    Flag.withDefault(initial)
  )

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

/** A flag that selects one of the values each time it is given. Without the flag, all values apply. */
export const oneOrAll = <const A extends string>(name: string, about: string, values: ReadonlyArray<A>) =>
  Flag.Literals(name, values).pipe(
    Flag.withDescription(about),
    Flag.atLeast(0),
    Flag.map((chosen) => chosen.length === 0 ? values : values.filter((value) => chosen.includes(value)))
  )
