/** The command `map import`. It reads its file twice: first the nodes check all lines, and then they write them. */
import type { DataRequests } from "@effect-gossip/core/internal"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as DataFile from "../data/dataFile.ts"
import { KeyTally } from "../data/keyTally.ts"
import { problem } from "../data/lines.ts"
import * as LocalNodes from "../data/localNodes.ts"
import * as Prefix from "../data/prefix.ts"
import { entries, eraseProgress, number, showProgress } from "../data/terminal.ts"
import { Failure } from "../failure.ts"
import { switchFlag } from "../flags.ts"
import { count, listNames } from "../layout.ts"
import * as Output from "../output.ts"

/** The library's own maps describe the running processes, so their old entries must not return by default. */
const ownMapPrefix = "@effect-gossip/"

/** A node handles a batch without a pause, so a batch must be small. */
const maxBatchLines = 500

/** The limit for the text of all unsent batches together, because a file can have lines of hundreds of maps. */
const maxUnsentLength = 1024 * 1024

interface Options {
  readonly maps: ReadonlyArray<string>
  readonly skips: ReadonlyArray<string>
  readonly prefix: Option.Option<string>
  readonly ifAbsent: boolean
  readonly overwriteUnreadable: boolean
}

interface Batch {
  readonly name: string
  readonly isBackup: boolean
  readonly lines: Array<DataRequests.Line>
  readonly numbers: Array<number>
  length: number
}

type Totals = Record<"added" | "overwritten" | "kept" | "expired" | "merged", number>

/** The findings of one pass over the file. */
interface Pass {
  /** For each name, the node that has got its lines, and the counts of its keys. */
  readonly targets: Map<string, { readonly node: LocalNodes.LocalNode; readonly tally: KeyTally }>
  readonly missing: Map<string, Failure>
  readonly skipped: Set<string>
  badLines: number
  expired: number
  merged: number
}

const makePass = (): Pass => ({
  targets: new Map(),
  missing: new Map(),
  skipped: new Set(),
  badLines: 0,
  expired: 0,
  merged: 0
})

const totalsOf = ({ expired, merged, targets }: Pass): Totals => {
  const sum = (counter: keyof KeyTally["counts"]): number =>
    Array.from(targets.values()).reduce((total, { tally }) => total + tally.counts[counter], 0)
  return { added: sum("added"), overwritten: sum("overwritten"), kept: sum("kept"), expired, merged }
}

const nameOf = (line: DataRequests.Line): string => "map" in line ? line.map : line.crdt

const isWanted = ({ maps, prefix, skips }: Options, line: DataRequests.Line): boolean => {
  const name = nameOf(line)
  if (skips.includes(name) || ("crdt" in line && Option.isSome(prefix))) return false
  return maps.length > 0 ? maps.includes(name) : !name.startsWith(ownMapPrefix)
}

const runPass = Effect.fnUntraced(function*(
  cluster: LocalNodes.Cluster,
  path: string,
  options: Options,
  { isCheck, pass }: { readonly isCheck: boolean; readonly pass: Pass }
) {
  const { ifAbsent, overwriteUnreadable } = options
  const advance = yield* showProgress(isCheck ? "Checked" : "Imported")
  const select = Prefix.select(options.prefix)
  const batches = new Map<string, Batch>()
  let unsentLength = 0

  const reportBadLine = (line: number, cause: string) => {
    pass.badLines++
    const note = Output.note({ line, problem: cause }, (bad) => [`line ${bad.line}: ${bad.problem}`])
    return Effect.andThen(eraseProgress, note)
  }

  const send = Effect.fnUntraced(function*({ isBackup, length, lines, name, numbers }: Batch) {
    unsentLength -= length
    batches.delete(name)
    const found = yield* Effect.result(LocalNodes.nodeWith(cluster, name))
    if (Result.isFailure(found)) {
      pass.missing.set(name, found.failure)
      return
    }
    const node = found.success
    const request = { _tag: "Import", name, lines, isCheck, isBackup, ifAbsent, overwriteUnreadable } as const
    const outcome = yield* LocalNodes.ask(node, request)
    for (const { index, problem: cause } of outcome.problems) yield* reportBadLine(numbers[index]!, cause)
    const tally = pass.targets.get(name)?.tally ?? new KeyTally(outcome.room ?? Infinity)
    tally.add(outcome)
    pass.targets.set(name, { node, tally })
    pass.expired += outcome.expired
    pass.merged += outcome.merged
    advance(lines.length)
  })

  const sendAll = Effect.suspend(() => Effect.forEach([...batches.values()], send, { discard: true }))

  const onItems = Effect.fnUntraced(function*(items: ReadonlyArray<DataFile.Item>, isBackup: boolean) {
    const wanted: Array<DataFile.Item & { readonly entry: DataRequests.Line }> = []
    for (const item of items) {
      if (Result.isFailure(item.line)) yield* reportBadLine(item.number, item.line.failure)
      else if (isWanted(options, item.line.success)) wanted.push({ ...item, entry: item.line.success })
      else pass.skipped.add(nameOf(item.line.success))
    }
    for (const { entry, length, number } of yield* select(wanted, ({ entry }) => (entry as DataRequests.MapLine).key)) {
      const name = nameOf(entry)
      const batch = batches.get(name) ?? { name, isBackup, lines: [], numbers: [], length: 0 }
      batches.set(name, batch)
      batch.lines.push(entry)
      batch.numbers.push(number)
      batch.length += length
      unsentLength += length
      if (batch.lines.length >= maxBatchLines) yield* send(batch)
      if (unsentLength >= maxUnsentLength) yield* sendAll
    }
  })

  yield* DataFile.forEachItems(path, onItems)
  yield* sendAll
}, Effect.scoped)

/** Returns the reason for which nothing may be written, if there is one. */
const findObstacle = ({ badLines, missing, targets }: Pass, { maps, prefix }: Options): Failure | undefined => {
  if (missing.size > 0) {
    const skips = Array.from(missing.keys(), (name) => `--skip ${name}`).join(" ")
    const causes = Array.from(missing.values(), ({ error }) => error).join(" ")
    return problem(`${causes} Nothing was written.`, `${[...missing.values()][0]!.remedy} Or add ${skips}.`)
  }
  if (badLines > 0) return problem(`The file has ${count(badLines, "bad line")}. Nothing was written.`)
  const absent = maps.filter((name) => !targets.has(name))
  if (absent.length > 0) {
    const selection = Option.isSome(prefix) ? " with this prefix" : ""
    return problem(`The file has no entry of ${listNames(absent)}${selection}. Nothing was written.`)
  }
  const [name, full] = [...targets].find(([, { tally }]) => tally.counts.added > Math.max(tally.room, 0)) ?? []
  if (full === undefined) return undefined
  const { counts, room } = full.tally
  const error = `${name} has room for ${entries(Math.max(room, 0))}, but the file adds up to ${
    number(counts.added)
  }. Nothing was written.`
  return problem(error, "Raise the map's maxKeys.")
}

/** Checks the whole file, and fails if nothing may be written. */
const check = Effect.fnUntraced(function*(cluster: LocalNodes.Cluster, path: string, options: Options) {
  const pass = makePass()
  yield* runPass(cluster, path, options, { isCheck: true, pass })
  const obstacle = findObstacle(pass, options)
  if (obstacle !== undefined) return yield* obstacle
  return { totals: totalsOf(pass), skipped: [...pass.skipped] }
})

interface Summary extends Totals {
  readonly isDryRun: boolean
  readonly skipped: ReadonlyArray<string>
}

const showSummary: Output.View<Summary> = (
  { added, expired, isDryRun, kept, merged, overwritten, skipped },
  { paint }
) => {
  const parts = [`${number(added)} added`, `${number(overwritten)} overwritten`]
  if (kept > 0) parts.push(`${number(kept)} kept as they are`)
  if (expired > 0) parts.push(`${number(expired)} expired`)
  if (merged > 0) parts.push(`${count(merged, "CRDT")} merged`)
  return [
    `${paint("green", "✓")} ${isDryRun ? "Nothing was written. The import would give" : "Imported"}: ${
      parts.join(", ")
    }.`,
    ...skipped.length === 0 ? [] : [paint("dim", `  Skipped: ${listNames(skipped, 10)}.`)]
  ]
}

export const overwriteUnreadable = switchFlag(
  "overwrite-unreadable",
  "Also replace entries that the node's schema rejects"
)

export const mapImport = Command.make(
  "import",
  {
    file: Argument.String("file").pipe(Argument.withDescription("An export or a backup, or - for standard input")),
    maps: Flag.String("map").pipe(Flag.withDescription("Import only this map or CRDT. Repeatable"), Flag.atLeast(0)),
    skips: Flag.String("skip").pipe(Flag.withDescription("Leave out this map or CRDT. Repeatable"), Flag.atLeast(0)),
    prefix: Prefix.flag,
    ifAbsent: switchFlag("if-absent", "Keep the keys that exist"),
    isDryRun: switchFlag("dry-run", "Only check the file, and count"),
    overwriteUnreadable,
    ...LocalNodes.flags
  },
  Effect.fnUntraced(
    function*({ file, isDryRun, ...options }) {
      const path = yield* DataFile.makeRereadable(file)
      const cluster = yield* LocalNodes.findCluster(options)
      const checked = yield* check(cluster, path, options)
      const { skipped } = checked
      if (isDryRun) return yield* Output.print({ ...checked.totals, isDryRun, skipped }, showSummary)

      const pass = makePass()
      const describeStop = (): string => {
        const { added, overwritten } = totalsOf(pass)
        return `The import has stopped after at least ${entries(added + overwritten)}.`
      }
      yield* runPass(cluster, path, options, { isCheck: false, pass }).pipe(
        Effect.mapError(({ error, reason }) =>
          new Failure({ reason, error: `${error} ${describeStop()}`, remedy: "Repeat it." })
        ),
        Effect.onInterrupt(() => Output.note({ error: describeStop(), remedy: "Repeat it." }, Output.showFailure))
      )
      if (pass.badLines > 0) return yield* problem("The file has changed during the import.", "Repeat the import.")
      yield* Effect.forEach(pass.targets, ([name, { node }]) => LocalNodes.awaitStable(node, name), { discard: true })
      yield* Output.print({ ...totalsOf(pass), isDryRun, skipped }, showSummary)
    },
    Effect.scoped,
    Output.reportFailure
  )
).pipe(Command.withDescription("Check an export or a backup, and then write its entries"))
