/** Opens directories of the previous store version, in each state that a crash or a stop can leave. */
import { ReplicaStore } from "@effect-gossip/core"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem, Logger, Schedule } from "effect"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { storeVersion } from "../../../../src/internal/encoding/formatVersion.ts"

/** The files of a directory by their names. Each character of a file is one byte. */
type Files = Record<string, string>

const open = (directory: string) =>
  Effect.flatMap(ReplicaStore.makeFileSystem({ directory, fsync: false }), (store) => store.open("Bans"))

const put = (key: number): ReplicaStore.Batch => ({
  puts: [[Uint8Array.of(key), Uint8Array.of(key)]],
  removes: [],
  meta: Uint8Array.of(key)
})

const keysOf = ({ entries }: ReplicaStore.Recovered) => Array.from(entries, ([key]) => key[0]!)

const readFiles = (directory: string): Files => {
  const names = Fs.readdirSync(directory).filter((name) => !name.includes("lock"))
  return Object.fromEntries(names.map((name) => [name, Fs.readFileSync(Path.join(directory, name), "latin1")]))
}

const makeDirectory = Effect.fnUntraced(function*(files: Files) {
  const fs = yield* FileSystem.FileSystem
  const directory = yield* fs.makeTempDirectoryScoped()
  for (const [name, bytes] of Object.entries(files)) {
    Fs.writeFileSync(Path.join(directory, name), bytes, { encoding: "latin1", mode: 0o600 })
  }
  return directory
})

/** A frame begins with `EGR` and its version, which the checksum does not cover. */
const frameStart = (version: number) => `EGR${version}`

const asPreviousVersion = (files: Files): Files => {
  const convert = (bytes: string) =>
    bytes.replaceAll(frameStart(storeVersion.written), frameStart(storeVersion.written - 1))
  return Object.fromEntries(Object.entries(files).map(([name, bytes]) => [name, convert(bytes)]))
}

/** Runs a program, and returns each state that the directory has had between two changes. */
const recordStates = Effect.fnUntraced(function*<E, R>(directory: string, program: Effect.Effect<unknown, E, R>) {
  const real = yield* FileSystem.FileSystem
  const states: Array<Files> = []
  const record = Effect.sync(() => {
    const state = readFiles(directory)
    if (JSON.stringify(state) !== JSON.stringify(states.at(-1))) states.push(state)
  })
  const fs: FileSystem.FileSystem = {
    ...real,
    rename: (from, to) => Effect.tap(real.rename(from, to), record),
    remove: (path, options) => Effect.tap(real.remove(path, options), record),
    open: (path, options) =>
      Effect.map(Effect.tap(real.open(path, options), record), (file) => {
        const writeAll = file.writeAll.bind(file)
        return Object.assign(file, { writeAll: (bytes: Uint8Array) => Effect.tap(writeAll(bytes), record) })
      })
  }
  yield* Effect.provideService(Effect.scoped(program), FileSystem.FileSystem, fs)
  return states
})

/** Opens a new store, commits, compacts, and commits again. */
const useStore = Effect.fnUntraced(function*(directory: string) {
  const store = yield* open(directory)
  yield* store.commit(put(1))
  const firstLog = Fs.readdirSync(directory).find((name) => name.endsWith(".log"))!
  // A log of 1 MiB starts a compaction, which writes a snapshot and then removes this log.
  yield* store.commit({ puts: [], removes: [new Uint8Array(1024 * 1024)], meta: undefined })
  const isCompacted = () => !Fs.existsSync(Path.join(directory, firstLog))
  yield* Effect.repeat(Effect.void, { until: isCompacted, schedule: Schedule.spaced(5) })
  yield* store.commit(put(2))
})

const loadKeys = (directory: string) =>
  Effect.scoped(Effect.flatMap(open(directory), (store) => Effect.map(store.load, keysOf)))

/** Checks that a store has these keys, and that it keeps a further commit. */
const checkStore = Effect.fnUntraced(function*(files: Files, keys: ReadonlyArray<number>) {
  const directory = yield* makeDirectory(files)
  yield* Effect.scoped(Effect.flatMap(open(directory), (store) => store.commit(put(9))))
  const recovered = yield* Effect.flatMap(open(directory), (store) => store.load)
  assert.deepStrictEqual([keysOf(recovered), recovered.losses], [[...keys, 9], []], Object.keys(files).join())
}, Effect.scoped)

it.live("a store of the previous version opens in each state, also after a crash during its upgrade", () =>
  Effect.gen(function*() {
    const original = yield* makeDirectory({})
    const states = yield* recordStates(original, useStore(original))
    assert.isAbove(states.length, 10)
    for (const state of states) {
      const keys = yield* loadKeys(yield* makeDirectory(state))
      const upgraded = yield* makeDirectory(asPreviousVersion(state))
      const statesOfUpgrade = yield* recordStates(upgraded, open(upgraded))
      for (const files of statesOfUpgrade) yield* checkStore(files, keys)
      // The previous release refuses a directory with a file of the new version, so a rollback cannot misread it.
      const files = Object.values(readFiles(upgraded))
      assert.isTrue(files.some((bytes) => bytes.startsWith(frameStart(storeVersion.written))))
    }
  }).pipe(Effect.provide([NodeServices.layer, Logger.layer([])])))
