import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Fs from "node:fs"
import * as Path from "node:path"
import * as ReplicaStore from "../../../../src/replication/ReplicaStore.ts"

/** A log at the moment of the power cut. */
interface Log {
  readonly name: string
  readonly written: Uint8Array
  readonly flushed: Uint8Array
  readonly isNameFlushed: boolean
}

/**
 * Writes with `fsync: false`, cuts the power when the first snapshot begins, and opens the store again.
 * `survivor` returns the bytes of a log that have reached the disk, or `undefined` if its name has not.
 */
const openAfterPowerCut = Effect.fnUntraced(
  function*(survivor: (log: Log, index: number) => Uint8Array | undefined) {
    const real = yield* FileSystem.FileSystem
    const directory = yield* real.makeTempDirectoryScoped()
    const after = yield* real.makeTempDirectoryScoped()
    const cut = yield* Deferred.make<void>()
    const flushed = new Map<string, Uint8Array>()
    let flushedNames: Array<string> = []
    const onSync = (path: string) => {
      if (path === directory) flushedNames = Fs.readdirSync(directory)
      else flushed.set(Path.basename(path), Fs.readFileSync(path))
    }
    const cutPower = () => {
      Fs.readdirSync(directory).filter((name) => name.endsWith(".log")).sort().forEach((name, index) => {
        const bytes = survivor({
          name,
          written: Fs.readFileSync(Path.join(directory, name)),
          flushed: flushed.get(name) ?? new Uint8Array(),
          isNameFlushed: flushedNames.includes(name)
        }, index)
        if (bytes !== undefined) Fs.writeFileSync(Path.join(after, name), bytes)
      })
      Deferred.doneUnsafe(cut, Effect.void)
    }
    const open: typeof real.open = (path, options) =>
      Effect.map(real.open(path, options), (file) => {
        if (path.endsWith(".tmp")) cutPower()
        return Object.create(file, { sync: { value: Effect.sync(() => onSync(path)) } })
      })
    const store = yield* ReplicaStore.makeFileSystem({ directory, fsync: false }).pipe(
      Effect.provideService(FileSystem.FileSystem, { ...real, open })
    )
    const map = yield* store.open("map")
    for (let i = 0; i < 11; i++) {
      yield* map.commit({ puts: [[Uint8Array.of(1), new Uint8Array(100_000)]], removes: [], meta: Uint8Array.of(i) })
    }
    yield* Deferred.await(cut)
    const restarted = yield* ReplicaStore.makeFileSystem({ directory: after, fsync: false })
    return yield* (yield* restarted.open("map")).load
  }
)

const survivors: Record<string, (log: Log, index: number) => Uint8Array | undefined> = {
  "only the flushed bytes": ({ flushed }) => flushed,
  "only the flushed names": ({ isNameFlushed, written }, index) => index === 0 || isNameFlushed ? written : undefined,
  "all of the new log, but only the flushed bytes of the old log": (log, index) =>
    index === 0 ? log.flushed : log.written
}

for (const [what, survivor] of Object.entries(survivors)) {
  it.live(`an unflushed store opens after a power cut in a compaction that leaves ${what}`, () =>
    Effect.gen(function*() {
      const recovered = yield* openAfterPowerCut(survivor)
      assert.isTrue(recovered.isConsistent)
    }).pipe(Effect.provide(NodeServices.layer)))
}
