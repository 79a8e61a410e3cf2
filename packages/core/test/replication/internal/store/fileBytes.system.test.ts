/** Compares the names and bytes of a snapshot file and a log file with those in `test/formats`. */
import { ReplicaStore } from "@effect-gossip/core"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem, Schedule } from "effect"
import { encode as hex } from "effect/encoding/Hex"
import { storeVersion } from "../../../../src/internal/encoding/formatVersion.ts"
import { assertCommitted, fromHex, readCommitted, versionsToRead } from "../../../formats/committed.ts"

const open = (directory: string) =>
  Effect.flatMap(ReplicaStore.makeFileSystem({ directory, fsync: false }), (store) => store.open("app/Prices"))

const put = (key: number, record: number): ReplicaStore.Batch => ({
  puts: [[Uint8Array.of(key), Uint8Array.of(record)]],
  removes: [],
  meta: Uint8Array.of(key)
})

it.live("a store writes the committed files", () =>
  Effect.gen(function*() {
    const fs = yield* FileSystem.FileSystem
    const directory = yield* fs.makeTempDirectoryScoped()
    const list = Effect.map(fs.readDirectory(directory), (names) => names.filter((name) => !name.includes("lock")))
    yield* Effect.scoped(Effect.gen(function*() {
      const store = yield* open(directory)
      yield* store.commit(put(1, 10))
      const [firstLog] = yield* list
      // a log of 1 MiB starts a compaction, which writes a snapshot and then removes this log
      yield* store.commit({ puts: [], removes: [new Uint8Array(1024 * 1024)], meta: undefined })
      yield* Effect.repeat(list, { until: (names) => !names.includes(firstLog!), schedule: Schedule.spaced(5) })
      yield* store.commit(put(2, 20))
    }))
    const files: Record<string, string> = {}
    for (const name of yield* list) files[name] = hex(yield* fs.readFile(`${directory}/${name}`))
    yield* Effect.promise(() => assertCommitted(`store-${storeVersion.written}/files.txt`, files))
  }).pipe(Effect.provide(NodeServices.layer)))

// this test does not trust `storeVersion.oldest`, because no release may stop reading a version
for (const version of versionsToRead({ ...storeVersion, oldest: 2 })) {
  it.live(`a store reads the committed files of version ${version}`, () =>
    Effect.gen(function*() {
      const fs = yield* FileSystem.FileSystem
      const directory = yield* fs.makeTempDirectoryScoped()
      for (const [name, bytes] of Object.entries(readCommitted(`store-${version}/files.txt`))) {
        yield* fs.writeFile(`${directory}/${name}`, fromHex(bytes), { mode: 0o600 })
      }
      const { entries, losses, meta } = yield* Effect.flatMap(open(directory), (store) => store.load)
      assert.deepStrictEqual([...entries].map(([key, record]) => [...key, ...record]), [[1, 10], [2, 20]])
      assert.deepStrictEqual([meta?.[0], losses], [2, []])
    }).pipe(Effect.provide(NodeServices.layer)))
}

it.live.each(["fail", "recover"] as const)(
  "a store refuses the files of version 1 and leaves them unchanged, with onDamage: %s",
  (onDamage) =>
    Effect.gen(function*() {
      const fs = yield* FileSystem.FileSystem
      const directory = yield* fs.makeTempDirectoryScoped()
      const files = readCommitted("store-1/files.txt")
      for (const [name, bytes] of Object.entries(files)) {
        yield* fs.writeFile(`${directory}/${name}`, fromHex(bytes), { mode: 0o600 })
      }
      const error = yield* ReplicaStore.makeFileSystem({ directory, onDamage }).pipe(
        Effect.flatMap((store) => store.open("app/Prices")),
        Effect.scoped,
        Effect.flip
      )
      assert.deepInclude(error.reason, { _tag: "StoreVersionUnknown", version: 1 })
      const after: Record<string, string> = {}
      for (const name of yield* fs.readDirectory(directory)) {
        after[name] = hex(yield* fs.readFile(`${directory}/${name}`))
      }
      assert.deepStrictEqual(after, files)
    }).pipe(Effect.provide(NodeServices.layer))
)
