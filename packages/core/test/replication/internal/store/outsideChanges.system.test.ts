/** Another program changes the files of an open store, which then closes in the normal way. */
import { ReplicaStore } from "@effect-gossip/core"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import { Effect, FileSystem, Layer, Logger } from "effect"
import * as Fs from "node:fs"
import { tmpdir } from "node:os"

const remove = (path: string) => Fs.rmSync(path, { recursive: true, force: true, maxRetries: 5 })
const files = (path: string, ending = "") =>
  Fs.readdirSync(path).filter((name) => name.endsWith(ending)).map((name) => `${path}/${name}`)

const temporary = Effect.map(
  Effect.acquireRelease(
    Effect.sync(() => Fs.mkdtempSync(`${tmpdir()}/store-`)),
    (root) => Effect.sync(() => remove(root))
  ),
  (root) => `${root}/data`
)

const open = <A, E>(directory: string, use: (store: ReplicaStore.CollectionStore) => Effect.Effect<A, E>) =>
  Effect.gen(function*() {
    return yield* use(yield* (yield* ReplicaStore.ReplicaStore).open("items"))
  }).pipe(
    Effect.scoped,
    Effect.provide([
      Layer.provide(ReplicaStore.layerFileSystem({ directory, fsync: false }), NodeServices.layer),
      Logger.layer([])
    ])
  )

const commits = 16

/** The commit with the index 10 starts a compaction. */
const fill = (path: string, afterCommit: (index: number) => unknown) =>
  open(path, (store) =>
    Effect.gen(function*() {
      for (let index = 0; index < commits; index++) {
        yield* store.commit({ puts: [[Uint8Array.of(index), new Uint8Array(100_000)]], removes: [], meta: undefined })
        afterCommit(index)
      }
    }))

const changes: Record<string, (path: string) => unknown> = {
  "the directory is removed": remove,
  "the directory is renamed": (path) => Fs.renameSync(path, `${path}.moved`),
  "an old copy is written over the files": (path) =>
    files(`${path}.old`, ".log").map((file) => Fs.writeFileSync(file.replace(".old", ""), Fs.readFileSync(file))),
  "the logs are removed": (path) => files(path, ".log").map(remove),
  "the snapshots are removed": (path) => [...files(path, ".tmp"), ...files(path, ".snapshot")].map(remove),
  "the logs are truncated": (path) => files(path, ".log").map((file) => Fs.writeFileSync(file, "")),
  "bytes within a log are changed": (path) => Fs.writeFileSync(files(path, ".log").at(-1)!, "other", { flag: "r+" })
}

describe.each(Object.entries(changes))("if %s", (_, change) => {
  for (const moment of [3, 11, commits - 1]) {
    it.live(`keeps all commits, with the change after commit ${moment}`, () =>
      Effect.gen(function*() {
        const path = yield* temporary
        yield* fill(path, (index) => {
          if (index === 1) Fs.cpSync(path, `${path}.old`, { recursive: true })
          if (index === moment) change(path)
        })
        assert.lengthOf([...(yield* open(path, ({ load }) => load)).entries], commits)
      }))
  }
})

describe.skipIf(process.platform === "win32")("permissions", () => {
  const modeOf = (path: string) => Fs.statSync(path).mode & 0o777
  const assertPrivate = (path: string) => {
    assert.strictEqual(modeOf(path), 0o700)
    for (const file of files(path)) assert.strictEqual(modeOf(file), 0o600, file)
  }

  it.live("only the owner can read new files, also after a repair", () =>
    Effect.flatMap(temporary, (path) =>
      fill(path, (index) => {
        if (index < 5) assertPrivate(path)
        if (index === 2) remove(path)
      })))

  it.live("only the owner can read files that existed before", () =>
    Effect.gen(function*() {
      const path = yield* temporary
      yield* fill(path, () => {})
      for (const file of [path, ...files(path)]) Fs.chmodSync(file, modeOf(file) | 0o044)
      yield* open(path, () => Effect.sync(() => assertPrivate(path)))
    }))

  it.live("refuses a directory that all users can write to", () =>
    Effect.gen(function*() {
      const path = yield* temporary
      yield* fill(path, () => {})
      for (const mode of [0o777, 0o1777]) {
        Fs.chmodSync(path, mode)
        assert.include((yield* Effect.flip(open(path, () => Effect.void))).message, "all users can write")
      }
    }))

  const isRoot = process.geteuid?.() === 0

  it.live.runIf(isRoot)(
    "accepts an open volume with `fsGroup`, but no such directory of another user",
    () =>
      Effect.gen(function*() {
        const path = yield* temporary
        Fs.mkdirSync(`${path}/lost+found`, { recursive: true })
        for (const mode of [0o2775, 0o2777, 0o3777]) {
          Fs.chmodSync(path, mode)
          yield* open(path, () => Effect.void)
        }
        Fs.chownSync(path, 12_345, 12_345)
        assert.include((yield* Effect.flip(open(path, () => Effect.void))).message, "all users can write")
      })
  )

  it.live.runIf(isRoot)(
    "accepts an open volume that is mounted, unless it is shared like /tmp",
    () =>
      Effect.gen(function*() {
        const [directory, fs] = [yield* temporary, yield* FileSystem.FileSystem]
        const stat = (path: string) =>
          Effect.map(fs.stat(path), (info) => ({ ...info, dev: BigInt(path === directory) }))
        const make = Effect.provideService(ReplicaStore.makeFileSystem({ directory }), FileSystem.FileSystem, {
          ...fs,
          stat
        })
        Fs.mkdirSync(directory)
        for (const mode of [0o777, 0o1777]) {
          Fs.chmodSync(directory, mode)
          assert.strictEqual(yield* Effect.isSuccess(make), mode === 0o777)
        }
      }).pipe(Effect.provide(NodeServices.layer))
  )

  it.live("other files and their directory keep their modes", () =>
    Effect.gen(function*() {
      const path = yield* temporary
      Fs.mkdirSync(path)
      Fs.writeFileSync(`${path}/app.log`, "")
      const others = [path, `${path}/app.log`]
      for (const file of others) Fs.chmodSync(file, 0o755)
      yield* open(path, () => Effect.void)
      assert.deepStrictEqual(others.map(modeOf), [0o755, 0o755])
    }))
})
