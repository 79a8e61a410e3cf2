/** The command `map`, which reads and changes the maps of a running node of this machine. */
import { type DataRequests, TextForms } from "@effect-gossip/core/internal"
import * as Arr from "effect/Array"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as LocalNodes from "../data/localNodes.ts"
import { entries, number, printLines, showProgress } from "../data/terminal.ts"
import * as Escape from "../escape.ts"
import { Failure, problem } from "../failure.ts"
import { switchFlag } from "../flags.ts"
import * as Interruption from "../interruption.ts"
import { listNames, table } from "../layout.ts"
import * as Output from "../output.ts"
import { mapImport, overwriteUnreadable, prefixFlag } from "./mapImport.ts"

const name = Argument.String("map").pipe(Argument.withDescription("The name of the map"))
const key = Argument.String("key").pipe(Argument.withDescription("The key, as JSON or as a string without quotes"))

/** The number of keys that one request deletes. */
const keysPerDelete = 500

const parseLine = (line: string): DataRequests.MapLine => JSON.parse(line) as DataRequests.MapLine

const done = (text: string): Output.View<unknown> => (_, { paint }) => [`${paint("green", "✓")} ${text}`]

/** Sends a request whose answer has only a few lines. */
const askForLines = Effect.fnUntraced(function*(node: LocalNodes.LocalNode, request: DataRequests.Request) {
  const lines: Array<string> = []
  const outcome = yield* LocalNodes.ask(node, request, (some) => Effect.asVoid(Effect.sync(() => lines.push(...some))))
  return { lines, outcome }
})

const list = Command.make(
  "list",
  LocalNodes.flags,
  Effect.fnUntraced(function*(flags) {
    const cluster = yield* LocalNodes.findCluster(flags)
    const maps = LocalNodes.allNames(cluster).map((name) => {
      const ofName = cluster.members.flatMap(({ copies }) => copies.get(name) ?? [])
      const { keys = null, kind } = ofName.find(({ isSynced }) => isSynced) ?? ofName[0]!
      return { name, kind, keys: kind === "Map" ? keys : null, members: LocalNodes.holdersOf(cluster, name) }
    })
    yield* Output.print({ maps }, ({ maps }, screen) =>
      maps.length === 0 ? ["The members have no map."] : table(
        screen,
        ["NAME", "KIND", "KEYS", "MEMBERS"],
        maps.map(({ keys, kind, members, name }) => [
          name,
          kind === "Map" ? "map" : "CRDT",
          keys === null ? "" : number(keys),
          listNames(members)
        ])
      ))
    const incomplete = LocalNodes.findIncomplete(cluster.members)
    if (incomplete !== undefined) return yield* incomplete
  }, Output.reportFailure)
).pipe(Command.withDescription("List the maps and CRDTs of the cluster"))

const get = Command.make(
  "get",
  { name, key, ...LocalNodes.flags },
  Effect.fnUntraced(function*({ key, name, ...flags }) {
    const node = yield* LocalNodes.findNode(flags, name)
    const { lines } = yield* askForLines(node, { _tag: "Get", name, key })
    if (lines[0] === undefined) return yield* problem(`${name} has no key ${key}.`)
    yield* printLines((yield* Output.Json) ? lines : [JSON.stringify(parseLine(lines[0]).value)])
  }, Output.reportFailure)
).pipe(Command.withDescription("Print the value of a key. With --json, print its whole entry"))

const parseTimeToLive = (text: string): Option.Option<number> =>
  Option.filter(
    Option.map(TextForms.parseDuration(text), Duration.toMillis),
    (millis) => millis >= 1 && millis <= Duration.toMillis("3650 days")
  )

const set = Command.make(
  "set",
  {
    name,
    key,
    value: Argument.String("value").pipe(Argument.withDescription("The value, as JSON or as a string without quotes")),
    timeToLive: Flag.String("ttl").pipe(
      Flag.withDescription("The time after which the entry expires, such as 30m. Default: that of the map"),
      Flag.filterMap(parseTimeToLive, () => "a duration with its unit, from 1ms to 3650d, such as 30m"),
      Flag.optional
    ),
    overwriteUnreadable,
    ...LocalNodes.flags
  },
  Effect.fnUntraced(function*({ key, name, overwriteUnreadable, timeToLive, value, ...flags }) {
    const node = yield* LocalNodes.findNode(flags, name)
    const request = { name, key, value, timeToLive: Option.getOrNull(timeToLive), overwriteUnreadable }
    const { lines, outcome: { added, overwritten } } = yield* askForLines(node, { _tag: "SetExactly", ...request })
    yield* LocalNodes.awaitStable(node, name)
    const [stored, former] = lines.map(parseLine)
    const lostExpiry = stored!.expiresAt === null ? former?.expiresAt ?? null : null
    yield* Output.print({ added, overwritten, value: stored!.value, lostExpiry }, (_, { paint }) => {
      const json = Escape.text(JSON.stringify(stored!.value))
      const result = `${paint("green", "✓")} ${added > 0 ? "Added" : "Overwrote"} the key. Its value is ${json}`
      if (lostExpiry === null) return [result]
      return [
        result,
        `${paint("yellow", "!")} The entry has lost its expiry, ${lostExpiry}. To give it one, add --ttl.`
      ]
    })
  }, Output.reportFailure)
).pipe(Command.withDescription("Set a key, and wait until all live members have it"))

const deleteByPrefix = Effect.fnUntraced(function*(
  node: LocalNodes.LocalNode,
  { isConfirmed, name, overwriteUnreadable, prefix }: {
    readonly name: string
    readonly prefix: string
    readonly isConfirmed: boolean
    readonly overwriteUnreadable: boolean
  }
) {
  const keys: Array<unknown> = []
  let unreadable = 0
  yield* LocalNodes.ask(node, { _tag: "ExportPrefix", name, prefix }, (lines) =>
    Effect.sync(() => {
      for (const line of lines.map(parseLine)) {
        keys.push(line.key)
        if (line.unreadable) unreadable++
      }
    }))
  if (!isConfirmed) {
    const text = `${entries(keys.length)} with this prefix. Nothing was deleted. Add --yes to delete them.`
    return yield* Output.print({ matching: keys.length, deleted: 0 }, () => [text])
  }
  if (unreadable > 0 && !overwriteUnreadable) {
    const error = `The node's schema rejects ${entries(unreadable)} with this prefix. Nothing was deleted.`
    return yield* problem(error, "Add --overwrite-unreadable to delete them too.")
  }
  let deleted = 0
  yield* Effect.scoped(Effect.gen(function*() {
    const advance = yield* showProgress("Deleted")
    for (const chunk of Arr.chunksOf(keys, keysPerDelete)) {
      deleted += (yield* LocalNodes.ask(node, { _tag: "DeleteAll", name, keys: chunk, overwriteUnreadable })).deleted
      advance(chunk.length)
    }
  }))
  yield* LocalNodes.awaitStable(node, name)
  yield* Output.print({ matching: keys.length, deleted }, done(`Deleted ${entries(deleted)}.`))
})

const remove = Command.make(
  "delete",
  {
    name,
    key: Argument.optional(key),
    prefix: prefixFlag,
    isConfirmed: switchFlag("yes", "Delete the keys of --prefix. Without this flag, they are only counted"),
    overwriteUnreadable,
    ...LocalNodes.flags
  },
  Effect.fnUntraced(function*({ key, ...options }) {
    const { name, overwriteUnreadable, prefix } = options
    if (Option.isSome(key) === Option.isSome(prefix)) {
      return yield* new Failure({ reason: "Usage", error: "Give either a key or --prefix." })
    }
    const node = yield* LocalNodes.findNode(options, name)
    if (Option.isNone(key)) return yield* deleteByPrefix(node, { ...options, prefix: Option.getOrThrow(prefix) })
    const { deleted } = yield* LocalNodes.ask(node, { _tag: "Delete", name, key: key.value, overwriteUnreadable })
    yield* LocalNodes.awaitStable(node, name)
    yield* Output.print({ deleted }, done(deleted > 0 ? "Deleted the key." : "The map has no such key."))
  }, Output.reportFailure)
).pipe(Command.withDescription("Delete a key, or the keys with a prefix"))

const watch = Command.make(
  "watch",
  { name, prefix: prefixFlag, ...LocalNodes.flags },
  Effect.fnUntraced(function*({ name, prefix, ...flags }) {
    const node = yield* LocalNodes.findNode(flags, name)
    yield* Interruption.treatAsNormalEnd
    const request: DataRequests.Request = Option.isSome(prefix)
      ? { _tag: "WatchPrefix", name, prefix: prefix.value }
      : { _tag: "Watch", name }
    yield* LocalNodes.ask(node, request, printLines)
  }, Output.reportFailure)
).pipe(Command.withDescription("Print the entries of a map, and then each change"))

const exportMap = Command.make(
  "export",
  { name, prefix: prefixFlag, ...LocalNodes.flags },
  Effect.fnUntraced(
    function*({ name, prefix, ...flags }) {
      const node = yield* LocalNodes.findNode(flags, name)
      const advance = yield* showProgress("Exported", true)
      const request: DataRequests.Request = Option.isSome(prefix)
        ? { _tag: "ExportPrefix", name, prefix: prefix.value }
        : { _tag: "Export", name }
      yield* LocalNodes.ask(node, request, (lines) => Effect.map(printLines(lines), () => advance(lines.length)))
    },
    Effect.scoped,
    Output.reportFailure
  )
).pipe(Command.withDescription("Print a map or a CRDT as JSON Lines"))

export const map = Command.make("map").pipe(
  Command.withDescription("Read and change the maps of a node of this machine"),
  Command.withSubcommands([list, get, set, remove, watch, exportMap, mapImport])
)
