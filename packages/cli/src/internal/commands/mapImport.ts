/** The command `map import`. It reads its file twice: first the nodes check all lines, and then they write them. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as DataFile from "../data/dataFile.ts"
import { type Options, Pass, runPass } from "../data/importPass.ts"
import { sampleLine, wrongFile } from "../data/lines.ts"
import * as LocalNodes from "../data/localNodes.ts"
import { entries, number } from "../data/terminal.ts"
import { Failure, problem } from "../failure.ts"
import { switchFlag } from "../flags.ts"
import { count, listNames } from "../layout.ts"
import * as Output from "../output.ts"

const usage = (error: string, remedy: string): Failure => new Failure({ reason: "Usage", error, remedy })

/** Returns a failure if a name or the prefix does not select what the user has meant. */
const findWrongSelection = (
  { skipped, targets }: Pass,
  { maps, prefix, skips }: Options,
  cluster: LocalNodes.Cluster
): Failure | undefined => {
  const known = new Set([...skipped, ...targets.keys(), ...LocalNodes.allNames(cluster)])
  const unknown = skips.filter((name) => !known.has(name))
  if (unknown.length > 0) {
    const error = `--skip names ${listNames(unknown)}, which neither the file nor the cluster has. Nothing was written.`
    return problem(error, `Use one of these names: ${listNames([...known], 20)}.`)
  }
  for (const [name, { hasLines, prefixProblem }] of targets) {
    if (hasLines || prefixProblem === undefined) continue
    const remedy = maps.length === 0 ? "Add --map for each map that has such keys." : "Correct --prefix or --map."
    return usage(`For ${name}, ${prefixProblem}. Nothing was written.`, remedy)
  }
  const absent = maps.filter((name) => !targets.get(name)?.hasLines)
  if (absent.length > 0) {
    const selection = Option.isSome(prefix) ? " with this prefix" : ""
    return problem(`The file has no entry of ${listNames(absent)}${selection}. Nothing was written.`)
  }
  if (targets.size > 0 || skipped.size === 0) return undefined
  return problem(
    `The import skips all lines of the file, which belong to ${listNames([...skipped], 10)}. Nothing was written.`,
    "Name the map with --map. A map of the library needs that flag, and --prefix takes no CRDT."
  )
}

const findExceededLimit = ({ targets }: Pass): Failure | undefined => {
  for (const [name, { tally: { counts, free, mostGrowth } }] of targets) {
    const full = (room: string, added: number, option: string): Failure =>
      problem(
        `${name} has room for ${room}, but the file adds up to ${number(added)}. Nothing was written.`,
        `Raise the map's ${option}.`
      )
    if (counts.added > free.keys) return full(entries(free.keys), counts.added, "maxKeys")
    if (mostGrowth > free.bytes) return full(`${number(free.bytes)} bytes`, mostGrowth, "maxBytes")
  }
  return undefined
}

/** Returns the reason for which nothing may be written, if there is one. */
const findObstacle = (pass: Pass, options: Options, cluster: LocalNodes.Cluster): Failure | undefined => {
  const { badLines, missing, replacingReadable } = pass
  if (missing.size > 0) {
    const skips = Array.from(missing.keys(), (name) => `--skip ${name}`).join(" ")
    const causes = Array.from(missing.values(), ({ error }) => error).join(" ")
    return problem(`${causes} Nothing was written.`, `${[...missing.values()][0]!.remedy} Or add ${skips}.`)
  }
  if (badLines > 0) return wrongFile(`The file has ${count(badLines, "bad line")}. Nothing was written.`, "Correct it.")
  const obstacle = findWrongSelection(pass, options, cluster) ?? findExceededLimit(pass)
  if (obstacle !== undefined || replacingReadable === 0 || options.allowUnreadable) return obstacle
  return problem(
    `${
      count(replacingReadable, "line")
    } would replace readable data by data that the node's schema rejects. Nothing was written.`,
    `Add --allow-unreadable to write them anyway. With --dry-run --print too, it marks them as "unreadable".`
  )
}

const summarize = ({ expired, skipped, targets, unreadable }: Pass, isDryRun: boolean) => {
  const sum = (counter: "added" | "overwritten" | "kept" | "merged"): number =>
    Array.from(targets.values()).reduce((total, { tally }) => total + tally.counts[counter], 0)
  const [added, overwritten, kept, merged] = [sum("added"), sum("overwritten"), sum("kept"), sum("merged")]
  return { added, overwritten, kept, expired, merged, unreadable, isDryRun, skipped: [...skipped] }
}

const showSummary: Output.View<ReturnType<typeof summarize>> = (
  { added, expired, isDryRun, kept, merged, overwritten, skipped, unreadable },
  { paint }
) => {
  const parts = [`${number(added)} added`, `${number(overwritten)} overwritten`]
  if (kept > 0) parts.push(`${number(kept)} kept as they are`)
  if (expired > 0) parts.push(`${number(expired)} expired`)
  if (merged > 0) parts.push(`${count(merged, "CRDT")} merged`)
  const verb = isDryRun ? "Nothing was written. The import would give" : "Imported"
  const lines = [`${paint("green", "✓")} ${verb}: ${parts.join(", ")}.`]
  if (unreadable > 0) lines.push(`${paint("yellow", "!")} The node's schema rejects ${number(unreadable)} of them.`)
  if (skipped.length > 0) lines.push(paint("dim", `  Skipped: ${listNames(skipped, 10)}.`))
  return lines
}

export const overwriteUnreadable = switchFlag(
  "overwrite-unreadable",
  "Also replace entries that the node's schema rejects"
)

export const prefixFlag = Flag.String("prefix").pipe(
  Flag.withDescription(`Only the keys that begin with this text, or with these elements, such as '["acme"]'`),
  // An unset variable of a shell would otherwise select all keys.
  Flag.filter(
    (text) => text !== "" && !/^\s*(""|\[\s*\])\s*$/.test(text),
    () => "Expected a prefix that is not empty."
  ),
  Flag.optional
)

export const mapImport = Command.make(
  "import",
  {
    file: Argument.String("file").pipe(Argument.withDescription("An export or a backup, or - for standard input")),
    maps: Flag.String("map").pipe(Flag.withDescription("Import only this map or CRDT. Repeatable"), Flag.atLeast(0)),
    skips: Flag.String("skip").pipe(Flag.withDescription("Leave out this map or CRDT. Repeatable"), Flag.atLeast(0)),
    prefix: prefixFlag,
    ifAbsent: switchFlag("if-absent", "Keep the keys that exist"),
    isDryRun: switchFlag("dry-run", "Only check the file, and count"),
    prints: switchFlag("print", "With --dry-run, print the lines that the import would write"),
    overwriteUnreadable,
    allowUnreadable: switchFlag(
      "allow-unreadable",
      "Let lines that the node's schema rejects replace readable entries"
    ),
    ...LocalNodes.flags
  },
  Effect.fnUntraced(
    function*({ file, isDryRun, prints, ...options }) {
      if (prints && !isDryRun) return yield* usage("--print needs --dry-run.", "Add --dry-run.")
      const path = yield* DataFile.makeRereadable(file)
      const cluster = yield* LocalNodes.findCluster(options)
      const input = { cluster, options, path }
      const check = new Pass()
      yield* runPass(input, "Check", check)
      const obstacle = findObstacle(check, options, cluster)
      if (obstacle !== undefined) return yield* obstacle
      if (isDryRun && !prints) return yield* Output.print(summarize(check, isDryRun), showSummary)

      const pass = new Pass()
      const describeStop = (): string => {
        const { added, overwritten } = summarize(pass, isDryRun)
        return `The import has stopped after at least ${entries(added + overwritten)}.`
      }
      yield* prints ? runPass(input, "Print", pass) : runPass(input, "Write", pass).pipe(
        Effect.mapError(({ error, reason }) =>
          new Failure({ reason, error: `${error} ${describeStop()}`, remedy: "Repeat it." })
        ),
        Effect.onInterrupt(() => Output.note({ error: describeStop(), remedy: "Repeat it." }, Output.showFailure))
      )
      if (pass.badLines > 0) return yield* problem("The file has changed during the import.", "Repeat the import.")
      if (prints) return yield* Output.note(summarize(pass, isDryRun), showSummary)
      yield* Effect.forEach(pass.targets, ([name, { node }]) => LocalNodes.awaitStable(node, name), { discard: true })
      yield* Output.print(summarize(pass, isDryRun), showSummary)
    },
    Effect.scoped,
    Output.reportFailure
  )
).pipe(
  Command.withShortDescription("Check an export or a backup, and then write its entries"),
  Command.withDescription(
    `Check an export or a backup, and then write its entries. A line looks like this:\n  ${sampleLine}`
  )
)
