import { ReplicaStore } from "@effect-gossip/core"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"

it.live("the files of a collection have names that Windows allows", () =>
  Effect.gen(function*() {
    const fs = yield* FileSystem.FileSystem
    const directory = yield* fs.makeTempDirectoryScoped()
    const store = yield* ReplicaStore.makeFileSystem({ directory })
    yield* store.open(`cache<>:"/\\|?*`)
    const names = yield* fs.readDirectory(directory)
    assert.isNotEmpty(names)
    for (const name of names) assert.notMatch(name, /[<>:"\\|?*]/)
  }).pipe(Effect.provide(NodeServices.layer)))
