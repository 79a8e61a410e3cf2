/** One pass of `map import` over its file. It sends the wanted lines to the nodes in batches, and collects their answers. */
import type { DataRequests } from "@effect-gossip/core/internal"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import type { Failure } from "../failure.ts"
import * as Output from "../output.ts"
import * as DataFile from "./dataFile.ts"
import { KeyTally } from "./keyTally.ts"
import { wrongFile } from "./lines.ts"
import * as LocalNodes from "./localNodes.ts"
import { eraseProgress, printLines, showProgress } from "./terminal.ts"

/** The library's own maps describe the running processes, so their old entries must not return by default. */
const ownMapPrefix = "@effect-gossip/"

/** A node handles a batch without a pause, so a batch must be small. */
const maxBatchLines = 500

/** The limit for the text of all unsent batches together, because a file can have lines of hundreds of maps. */
const maxUnsentLength = 1024 * 1024

const maxBadLines = 10

export interface Options {
  readonly maps: ReadonlyArray<string>
  readonly skips: ReadonlyArray<string>
  readonly prefix: Option.Option<string>
  readonly ifAbsent: boolean
  readonly overwriteUnreadable: boolean
  readonly allowUnreadable: boolean
}

interface Batch {
  readonly name: string
  readonly isBackup: boolean
  readonly lines: Array<DataRequests.Line>
  readonly numbers: Array<number>
  length: number
}

/** The node that gets the lines of one map or CRDT. */
interface Target {
  readonly node: LocalNodes.LocalNode
  readonly tally: KeyTally
  /** The reason why no key of the node's schema can have the prefix. */
  readonly prefixProblem: string | undefined
  /** Whether the prefix, if there is one, has selected a line. */
  hasLines: boolean
}

/** `Print` is a check that also prints the lines which `Write` would write. */
export type Mode = "Check" | "Print" | "Write"

/** The findings of a pass. They outlive its failure, so that the command can say how far it has come. */
export class Pass {
  readonly targets = new Map<string, Target>()
  readonly missing = new Map<string, Failure>()
  readonly skipped = new Set<string>()
  badLines = 0
  expired = 0
  /** The lines to write that today's schemas reject, and those of them that replace readable data. */
  unreadable = 0
  replacingReadable = 0
}

const nameOf = (line: DataRequests.Line): string => "map" in line ? line.map : line.crdt

const isWanted = ({ maps, prefix, skips }: Options, line: DataRequests.Line): boolean => {
  const name = nameOf(line)
  if (skips.includes(name) || ("crdt" in line && Option.isSome(prefix))) return false
  return maps.length > 0 ? maps.includes(name) : !name.startsWith(ownMapPrefix)
}

export const runPass = Effect.fnUntraced(function*(
  { cluster, options, path }: {
    readonly cluster: LocalNodes.Cluster
    readonly options: Options
    readonly path: string
  },
  mode: Mode,
  pass: Pass
) {
  const { ifAbsent, overwriteUnreadable } = options
  const prefix = Option.getOrNull(options.prefix)
  const isCheck = mode !== "Write"
  // A check counts the lines that need this permission.
  const flags = { prefix, isCheck, ifAbsent, overwriteUnreadable, allowUnreadable: isCheck || options.allowUnreadable }
  const advance = yield* showProgress(isCheck ? "Checked" : "Imported", mode === "Print")
  const batches = new Map<string, Batch>()
  let unsentLength = 0

  const reportBadLine = Effect.fnUntraced(function*(line: number, cause: string) {
    pass.badLines++
    yield* eraseProgress
    if (pass.badLines > maxBadLines) {
      const written = isCheck ? " Nothing was written." : ""
      return yield* wrongFile(`The file has more than ${maxBadLines} bad lines.${written}`, "Correct them.")
    }
    yield* Output.note({ line, problem: cause }, (bad) => [`line ${bad.line}: ${bad.problem}`])
  })

  const prepare = Effect.fnUntraced(function*(name: string, node: LocalNodes.LocalNode) {
    const outcome = yield* LocalNodes.ask(node, { _tag: "PrepareImport", name, prefix })
    const prefixProblem = outcome.problems[0]?.problem
    const target: Target = { node, tally: new KeyTally(outcome), prefixProblem, hasLines: false }
    pass.targets.set(name, target)
    return target
  })

  const send = Effect.fnUntraced(function*({ isBackup, length, lines, name, numbers }: Batch) {
    unsentLength -= length
    batches.delete(name)
    const found = yield* Effect.result(LocalNodes.nodeWith(cluster, name))
    if (Result.isFailure(found)) {
      pass.missing.set(name, found.failure)
      return
    }
    const target = pass.targets.get(name) ?? (yield* prepare(name, found.success))
    const outcome = yield* LocalNodes.ask(target.node, { _tag: "ImportLines", name, lines, isBackup, ...flags })
    for (const { index, problem } of outcome.problems) yield* reportBadLine(numbers[index]!, problem)
    const selected = outcome.lines ?? []
    const writing = target.tally.add(selected, ifAbsent)
    target.hasLines ||= prefix === null || selected.length + outcome.expired > 0
    pass.expired += outcome.expired
    pass.unreadable += writing.filter(({ isReadable }) => !isReadable).length
    pass.replacingReadable += writing.filter(({ replacesReadable }) => replacesReadable).length
    if (mode === "Print") {
      // An export may have a line that today's schemas reject only with this mark.
      const toText = ({ index, isReadable }: DataRequests.LineOutcome): string =>
        JSON.stringify(isReadable ? lines[index] : { ...lines[index], unreadable: true })
      yield* printLines(writing.map(toText))
    }
    advance(lines.length)
  })

  const sendAll = Effect.suspend(() => Effect.forEach([...batches.values()], send, { discard: true }))

  const onItems = Effect.fnUntraced(function*(items: ReadonlyArray<DataFile.Item>, isBackup: boolean) {
    for (const { length, line, number } of items) {
      if (Result.isFailure(line)) {
        yield* reportBadLine(number, line.failure)
        continue
      }
      const name = nameOf(line.success)
      if (!isWanted(options, line.success)) {
        pass.skipped.add(name)
        continue
      }
      const batch = batches.getOrInsert(name, { name, isBackup, lines: [], numbers: [], length: 0 })
      batch.lines.push(line.success)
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
