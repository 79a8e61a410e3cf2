/** The command `backup`, which writes all maps and CRDTs of the cluster into one file. `../data/dataFile.ts` has its format. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import type { Scope } from "effect/Scope"
import { randomUUID } from "node:crypto"
import { existsSync, promises as Fs } from "node:fs"
import { backupVersion, type Footer, type Header } from "../data/dataFile.ts"
import { problem } from "../data/lines.ts"
import * as LocalNodes from "../data/localNodes.ts"
import { entries, printLines, showProgress } from "../data/terminal.ts"
import type { Failure } from "../failure.ts"
import { listNames } from "../layout.ts"
import * as Output from "../output.ts"

interface Sink {
  readonly write: (lines: ReadonlyArray<string>) => Effect.Effect<void, Failure>
  readonly complete: Effect.Effect<void, Failure>
}

const standardOutput: Sink = { write: printLines, complete: Effect.void }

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
    write: (lines) => attempt(() => file.appendFile(`${lines.join("\n")}\n`)),
    complete: Effect.andThen(
      attempt(() => file.sync()),
      Effect.catch(attempt(() => Fs.link(partial, path)), () => rename)
    )
  }
})

const findDeadMembers = ({ overview }: LocalNodes.Cluster): ReadonlyArray<string> => {
  const members = overview.reports.flatMap(({ document }) => document.members)
  const answering = new Set(overview.reports.map(({ document }) => document.name))
  return [
    ...new Set(members.filter(({ name, status }) => status === "Dead" && !answering.has(name)).map(({ name }) => name))
  ]
}

export const backup = Command.make(
  "backup",
  {
    file: Argument.String("file").pipe(Argument.withDescription("A new file, or - for standard output")),
    ...LocalNodes.flags
  },
  Effect.fnUntraced(
    function*({ file, ...flags }) {
      const sink = file === "-" ? standardOutput : yield* openFile(file)
      const cluster = yield* LocalNodes.findCluster(flags)
      const dead = findDeadMembers(cluster)
      const silent = cluster.overview.unresponsive.map(({ name }) => name).filter((name) => !dead.includes(name))
      if (silent.length > 0) {
        const error = `${listNames(silent)} did not answer, and may have a map that the backup would lack.`
        return yield* problem(error, "Check the cluster with \"effect-gossip doctor\", and repeat the backup.")
      }
      const incomplete = LocalNodes.findIncomplete(cluster.members)
      if (incomplete !== undefined) return yield* incomplete
      const sources = yield* Effect.forEach(
        LocalNodes.allNames(cluster),
        (name) => Effect.map(LocalNodes.nodeWith(cluster, name), (node) => ({ name, node }))
      )
      if (sources[0] === undefined) return yield* problem("The members have no map.", "Wait until a node is ready.")

      const { document } = sources[0].node
      const createdAt = DateTime.formatIso(yield* DateTime.now)
      const header: typeof Header.Type = {
        backup: backupVersion,
        cluster: document.cluster,
        node: document.name,
        createdAt
      }
      yield* sink.write([JSON.stringify(header)])
      let count = 0
      yield* Effect.scoped(Effect.gen(function*() {
        const advance = yield* showProgress("Saved", file === "-")
        for (const { name, node } of sources) {
          yield* LocalNodes.ask(node, { _tag: "Export", name }, (lines) => {
            count += lines.length
            advance(lines.length)
            return sink.write(lines)
          })
        }
      }))
      yield* sink.write([JSON.stringify({ count } satisfies typeof Footer.Type)])
      yield* sink.complete

      const summary = { count, names: sources.map(({ name }) => name), deadMembers: dead }
      yield* (file === "-" ? Output.note : Output.print)(summary, ({ count, deadMembers, names }, { paint }) => [
        `${paint("green", "✓")} Saved ${entries(count)} of ${listNames(names, 10)}.`,
        ...deadMembers.length === 0 ? [] : [
          `${paint("yellow", "!")} The backup lacks any data that only these dead members have: ${
            listNames(deadMembers, 10)
          }.`
        ]
      ])
    },
    Effect.scoped,
    Output.reportFailure
  )
).pipe(Command.withDescription("Save all maps and CRDTs of the running cluster to a file"))
