/**
 * Manages the private folder that contains the sockets of all nodes of one user on one machine. The command
 * `effect-gossip` finds the nodes through this folder.
 *
 * Next to each socket is a JSON file with the node's "label": its name, cluster and process id. With this file, a node
 * can be listed even if it is frozen and cannot answer.
 */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { createHash, randomBytes } from "node:crypto"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { toInvalidOption } from "./invalidOption.ts"
import { mayBeListening } from "./listening.ts"
import { checkPrivate, defaultParent, machine, makeFolder, suitableDirectory, user } from "./localFolder.ts"

/** The longest path of a socket on macOS, in bytes. Linux allows 107. Node can cut a longer path without an error. */
const maxPathSize = 103

const Label = Schema.Struct({ name: Schema.String, cluster: Schema.String, pid: Schema.Int })
type Label = typeof Label.Type

export interface Entry extends Label {
  readonly socket: string
  /** The path of the file with the label. */
  readonly file: string
}

const orUndefined = <A>(attempt: () => A): A | undefined => {
  try {
    return attempt()
  } catch {
    return undefined
  }
}

/**
 * Returns the possible folders, in order of preference. `/tmp` and `/dev/shm` are used if the home directory is
 * read-only, or if its path is too long for a socket. `/dev/shm` is writable even in a container with a read-only root.
 * `TMPDIR` is ignored, because it differs between shells and services.
 */
const folders = (localDirectory: string | undefined): Array<string> => {
  const parent = localDirectory === undefined ? orUndefined(defaultParent) : Path.resolve(localDirectory)
  const id = createHash("sha256").update(`${user()} ${machine()} ${parent}`).digest("hex").slice(0, 8)
  const shared = process.platform === "win32" ? [] : ["/tmp"]
  if (process.platform === "linux") shared.push("/dev/shm")
  return [
    ...parent === undefined ? [] : [Path.join(parent, `nodes.${id}`)],
    ...shared.map((directory) => Path.join(directory, `effect-gossip.${id}`))
  ]
}

const entryOf = (file: string, label: Label): Entry => ({
  ...label,
  file,
  socket: process.platform === "win32"
    ? `\\\\.\\pipe\\effect-gossip-${Path.basename(file, ".json")}`
    : file.replace(/json$/, "sock")
})

const readFolder = (folder: string): Array<Entry> => {
  // Refuse a folder that is not private, because another user could put a socket there that shows a fake cluster.
  checkPrivate(folder, "directory")
  return Fs.readdirSync(folder).filter((name) => name.endsWith(".json")).flatMap((name) => {
    const file = Path.join(folder, name)
    const read = () => entryOf(file, Schema.decodeSync(Schema.fromJsonString(Label))(Fs.readFileSync(file, "utf8")))
    return orUndefined(read) ?? []
  })
}

export const entries = (localDirectory: string | undefined): Array<Entry> =>
  folders(localDirectory).flatMap((folder) => orUndefined(() => readFolder(folder)) ?? [])

const remove = ({ file, socket }: Entry) =>
  Effect.sync(() => [socket, file].forEach((path) => orUndefined(() => Fs.rmSync(path))))

/** Whether another process runs with this id. The signal 0 only tests for the process, and does not affect it. */
const isOtherRunningProcess = (pid: number): boolean =>
  pid !== process.pid && orUndefined(() => process.kill(pid, 0)) === true

/** Returns whether the node still runs. If not, removes its files. */
export const keepIfRunning = Effect.fnUntraced(function*(entry: Entry) {
  const mayBeRunning = yield* mayBeListening({ path: entry.socket })
  if (mayBeRunning) return true
  // On systems other than Linux, a refusal does not prove that the process has ended: a frozen process also refuses
  // connections once its queue of unaccepted connections is full. So check the process id too.
  if (process.platform !== "linux" && isOtherRunningProcess(entry.pid)) return true
  yield* remove(entry)
  return false
})

/** Removes the files of killed processes, so that the folder does not grow if nobody lists it. */
export const sweep = (localDirectory: string | undefined) =>
  Effect.suspend(() =>
    Effect.forEach(entries(localDirectory).filter(({ pid }) => !isOtherRunningProcess(pid)), keepIfRunning, {
      discard: true
    })
  )

const unusable = toInvalidOption(
  "socket",
  `Set GOSSIP_LOCAL_DIRECTORY to ${suitableDirectory}, or set GOSSIP_SOCKET=false`
)

/**
 * Calls `listen` with a path in the first usable folder, and then writes the node's label there. The files are removed
 * when the scope closes.
 */
export const publish = <R>(
  localDirectory: string | undefined,
  label: Label,
  listen: (path: string) => Effect.Effect<void, Error, R>
) =>
  Effect.firstSuccessOf(
    folders(localDirectory).map(Effect.fnUntraced(function*(folder) {
      const attempt = <A>(run: () => A) => Effect.try({ try: run, catch: unusable })
      const real = yield* attempt(() => makeFolder(Path.dirname(folder), Path.basename(folder)))
      const entry = entryOf(Path.join(real, `${randomBytes(6).toString("hex")}.json`), label)
      if (Buffer.byteLength(entry.socket) > maxPathSize) return yield* unusable(`${real} is too long`)
      yield* Effect.mapError(listen(entry.socket), unusable)
      // Write the label only after the socket listens, because a reader removes the files of a socket that refuses
      // connections.
      yield* Effect.acquireRelease(
        attempt(() => Fs.writeFileSync(entry.file, JSON.stringify(label), { mode: 0o600 })),
        () => remove(entry)
      )
    }))
  )
