/**
 * Restarts of a store in a real folder, on a disk whose free space the test sets. As on a real disk, a write can succeed
 * in part.
 */
import { ReplicaStore } from "@effect-gossip/core"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem, PlatformError } from "effect"
import * as Fs from "node:fs"
import { logTo } from "../../../support/logs.ts"

const full = PlatformError.systemError({
  _tag: "Unknown",
  module: "FileSystem",
  method: "writeAll",
  cause: Object.assign(new Error("ENOSPC: no space left on device"), { code: "ENOSPC" })
})

const put = (store: ReplicaStore.CollectionStore, key: number, size: number) =>
  store.commit({ puts: [[Uint8Array.of(key), new Uint8Array(size)]], removes: [], meta: undefined }).pipe(
    Effect.match({ onSuccess: () => "Stored", onFailure: ({ reason }) => reason._tag })
  )

const smallDisk = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const directory = yield* fs.makeTempDirectoryScoped()
  const lines: Array<string> = []
  const used = () =>
    Fs.globSync(`${directory}/*@0*`).reduce(
      (sum, file) => sum + (Fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0),
      0
    )
  let capacity = Infinity
  const limit = (path: string, file: FileSystem.File): FileSystem.File => {
    const writeAll = file.writeAll.bind(file)
    return Object.assign(file, {
      writeAll: Effect.fnUntraced(function*(bytes: Uint8Array) {
        yield* writeAll(bytes)
        const excess = used() - capacity
        if (excess <= 0) return
        Fs.truncateSync(path, Fs.statSync(path).size - excess)
        return yield* full
      })
    })
  }
  const store = yield* Effect.provideService(ReplicaStore.makeFileSystem({ directory }), FileSystem.FileSystem, {
    ...fs,
    open: (path, options) => Effect.map(fs.open(path, options), (file) => limit(path, file))
  })
  return {
    lines,
    setFree: (bytes: number) => {
      capacity = used() + bytes
    },
    /** Opens the store, uses it, and closes it, as one process would. */
    run: <A>(use: (store: ReplicaStore.CollectionStore) => Effect.Effect<A>) =>
      Effect.scoped(Effect.flatMap(store.open("notes"), use)).pipe(
        Effect.provide(logTo(lines))
      )
  }
}).pipe(Effect.provide(NodeServices.layer))

it.live("after a restart on a full disk, some free space is enough for a small write, and no loss is logged", () =>
  Effect.gen(function*() {
    const disk = yield* smallDisk
    yield* disk.run(Effect.fnUntraced(function*(store) {
      for (let key = 0; key < 5; key++) yield* put(store, key, 100_000)
      disk.setFree(50)
      assert.strictEqual(yield* put(store, 5, 100), "StoreFull")
    }))
    yield* disk.run(Effect.fnUntraced(function*(store) {
      disk.setFree(400_000)
      assert.strictEqual(yield* put(store, 5, 100), "Stored")
    }))
    assert.deepStrictEqual(disk.lines, [])
  }))

it.live("a store that was new on a full disk opens again, however little space it has had", () =>
  Effect.gen(function*() {
    for (let free = 0; free < 100; free += 10) {
      const disk = yield* smallDisk
      disk.setFree(0)
      yield* disk.run((store) => {
        disk.setFree(free)
        return put(store, 0, 100)
      })
      disk.setFree(1_000_000)
      assert.strictEqual(yield* disk.run((store) => put(store, 0, 100)), "Stored")
    }
  }))
