/** The command `backup`, which writes all maps and CRDTs of the cluster into one file. `../data/dataFile.ts` has its format. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import type { Scope } from "effect/Scope"
import { randomUUID } from "node:crypto"
import { existsSync, promises as Fs } from "node:fs"
import { dirname } from "node:path"
import {
  catchUp,
  findDead,
  findDetached,
  findEntityTypes,
  findServingCluster,
  findSuccessors
} from "../data/backupSources.ts"
import { backupVersion, type Footer, type Header } from "../data/dataFile.ts"
import * as LocalNodes from "../data/localNodes.ts"
import { entries, printLines, showProgress, toFileText } from "../data/terminal.ts"
import { type Failure, problem } from "../failure.ts"
import { listNames } from "../layout.ts"
import * as Output from "../output.ts"

interface Sink {
  readonly write: (lines: ReadonlyArray<string>) => Effect.Effect<void, Failure>
  readonly complete: Effect.Effect<void, Failure>
}

const standardOutput: Sink = { write: printLines, complete: Effect.void }

/** The errors of a system that cannot sync a folder, such as Windows, or of a folder that the user cannot read. */
const cannotSync = new Set(["EACCES", "EBADF", "EINVAL", "EISDIR", "ENOTSUP", "EPERM"])

/** Makes the name of a new file survive a power failure. */
const syncFolder = (path: string): Promise<void> =>
  Fs.open(path, "r").then((folder) => folder.sync().finally(() => folder.close())).catch((error) => {
    if (!cannotSync.has(error.code)) throw error
  })

/** Writes to a temporary file, which gets its name only when it is complete. */
const openFile = Effect.fnUntraced(function*(path: string): Effect.fn.Return<Sink, Failure, Scope> {
  const exists = problem(`${path} exists.`, "Choose a new name, because a backup replaces no file.")
  const attempt = <A>(run: () => Promise<A>): Effect.Effect<A, Failure> =>
    Effect.tryPromise({
      try: run,
      catch: (error) => {
        const { code, message } = error as NodeJS.ErrnoException
        if (code === "EEXIST") return exists
        return problem(`Cannot write ${path}: ${code === "ENOENT" ? "its folder does not exist" : message}.`)
      }
    })
  if (existsSync(path)) return yield* exists
  const partial = `${path}.${randomUUID()}.partial`
  const file = yield* Effect.acquireRelease(
    attempt(() => Fs.open(partial, "wx", 0o600)),
    (opened) => Effect.ignore(attempt(() => opened.close().finally(() => Fs.rm(partial, { force: true }))))
  )
  // A link fails if its name exists, whereas a rename replaces the file. Some network drives have no links.
  const rename = Effect.suspend(() => existsSync(path) ? Effect.fail(exists) : attempt(() => Fs.rename(partial, path)))
  return {
    write: (lines) => attempt(() => file.appendFile(toFileText(lines))),
    complete: attempt(() => file.sync()).pipe(
      Effect.andThen(Effect.catch(attempt(() => Fs.link(partial, path)), () => rename)),
      Effect.andThen(attempt(() => syncFolder(dirname(path))))
    )
  }
})

/**
 * Exports a map, and returns the node that has sent it. If a node stops before its first line, another one is asked.
 *
 * @param successors the nodes to ask after those of `cluster`
 * @param ahead gains the members whose data the export may lack. They are not asked again, because each could cost a timeout
 */
const save = Effect.fnUntraced(function*(
  cluster: LocalNodes.Cluster,
  successors: Effect.Effect<ReadonlyArray<LocalNodes.LocalNode>>,
  name: string,
  ahead: Set<string>,
  write: Sink["write"]
): Effect.fn.Return<LocalNodes.LocalNode, Failure> {
  const node = yield* LocalNodes.nodeWith(cluster, name)
  const missed = yield* catchUp(node, name, cluster.members.filter((member) => !ahead.has(member.name)))
  let hasWritten = false
  const result = yield* Effect.result(LocalNodes.ask(node, { _tag: "Export", name }, (lines) => {
    hasWritten = true
    return write(lines)
  }))
  if (Result.isSuccess(result)) {
    for (const member of missed) ahead.add(member)
    return node
  }
  if (hasWritten) return yield* result.failure
  const canSend = (other: LocalNodes.LocalNode): boolean => other !== node && other.copies.get(name)?.isSynced === true
  const others = cluster.localNodes.filter(canSend)
  if (others.length > 0) return yield* save({ ...cluster, localNodes: others }, successors, name, ahead, write)
  const localNodes = (yield* successors).filter(canSend)
  if (localNodes.length === 0) return yield* result.failure
  return yield* save({ ...cluster, localNodes }, Effect.succeed([]), name, ahead, write)
})

const describeEntities = (types: ReadonlyArray<string>): string =>
  `This command does not save the durable entities of ${listNames(types, 10)}, so back up their database.`

export const backup = Command.make(
  "backup",
  {
    file: Argument.String("file").pipe(Argument.withDescription("A new file, or - for standard output")),
    ...LocalNodes.flags
  },
  Effect.fnUntraced(
    function*({ file, ...flags }) {
      const sink = file === "-" ? standardOutput : yield* openFile(file)
      const cluster = yield* findServingCluster(flags)
      const names = LocalNodes.allNames(cluster)
      const [first] = yield* Effect.forEach(names, (name) => LocalNodes.nodeWith(cluster, name))
      const entityTypes = findEntityTypes(cluster.overview)
      if (first === undefined) {
        const remedy = entityTypes.length === 0 ? "Wait until a node is ready." : describeEntities(entityTypes)
        return yield* problem("The members have no map.", remedy)
      }

      const { document } = first
      const createdAt = DateTime.formatIso(yield* DateTime.now)
      const header: typeof Header.Type = {
        backup: backupVersion,
        cluster: document.cluster,
        node: document.name,
        createdAt
      }
      yield* sink.write([JSON.stringify(header)])
      let count = 0
      const ahead = new Set<string>()
      const successors = yield* Effect.cached(findSuccessors(cluster, flags))
      const sources = yield* Effect.scoped(Effect.gen(function*() {
        const advance = yield* showProgress("Saved", file === "-")
        return yield* Effect.forEach(names, (name) =>
          save(cluster, successors, name, ahead, (lines) => {
            count += lines.length
            advance(lines.length)
            return sink.write(lines)
          }))
      }))
      yield* sink.write([JSON.stringify({ count } satisfies typeof Footer.Type)])
      yield* sink.complete

      const dead = findDead(cluster.overview)
      const detached = [...findDetached(cluster.overview, [...new Set(sources)]), ...ahead]
      const summary = { count, names, deadMembers: [...new Set([...dead, ...detached])], entityTypes }
      const kind = detached.length === 0 ? "dead" : "dead, starting, stopping or separated"
      yield* (file === "-" ? Output.note : Output.print)(
        summary,
        ({ count, deadMembers, entityTypes, names }, { paint }) => {
          const saved = `${paint("green", "✓")} Saved ${entries(count)} of ${listNames(names, 10)}.`
          const warnings: Array<string> = []
          if (deadMembers.length > 0) {
            warnings.push(
              `The backup lacks any data that only these ${kind} members have: ${listNames(deadMembers, 10)}.`
            )
          }
          if (entityTypes.length > 0) warnings.push(describeEntities(entityTypes))
          return [saved, ...warnings.map((warning) => `${paint("yellow", "!")} ${warning}`)]
        }
      )
    },
    Effect.scoped,
    Output.reportFailure
  )
).pipe(Command.withDescription("Save all maps and CRDTs of the running cluster to a file"))
