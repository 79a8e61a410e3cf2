/** Durable entities whose application names no store. */
import { DurableEntity, EntityStore, GossipCluster } from "@effect-gossip/cluster"
import { LeaseStore } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { assert, describe, it } from "@effect/vitest"
import { Effect, FileSystem, Layer, Schema } from "effect"
import { Entity, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as Fs from "node:fs"
import * as Path from "node:path"
import * as Sqlite from "node:sqlite"
import { logTo } from "../../packages/core/test/support/logs.ts"

const counter = (type: string) => {
  const entity = Entity.make(type, [Rpc.make("Add", { success: Schema.Int })])
  return {
    layer: DurableEntity.make(entity, { state: Schema.Int, initial: 0 })
      .toLayer((state) => ({ Add: () => state.update((count) => count + 1) })),
    add: Effect.flatMap(entity.client, (client) => client("a").Add())
  }
}
const [visits, likes] = [counter("Visits"), counter("Likes")]

const Cluster = GossipCluster.layer({ storage: "leases", shardingConfig: { shardsPerGroup: 4 } })

const machine = Effect.gen(function*() {
  const localDirectory = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
  const lines: Array<string> = []
  const Node = LeaseNode.layer({ localDirectory, socket: false })
  return {
    Node,
    files: () => Fs.globSync(Path.join(localDirectory, "*", "*.sqlite")).toSorted(),
    lines,
    run: <A, E, E2>(program: Effect.Effect<A, E, Sharding.Sharding>, layer: Layer.Layer<Sharding.Sharding, E2>) =>
      program.pipe(
        Effect.provide(layer),
        Effect.provide(logTo(lines))
      )
  }
}).pipe(Effect.provide(NodeFileSystem.layer))

describe("the default store", { timeout: 30_000 }, () => {
  it.live("is one logged file, which outlasts the process, its key and its leases", () =>
    Effect.gen(function*() {
      const { files, lines, Node, run } = yield* machine
      // the entities do not see the node
      const App = Layer.provideMerge(Layer.merge(visits.layer, likes.layer), Layer.provide(Cluster, Node))
      assert.strictEqual(yield* run(visits.add, App), 1)
      const [entities, leases] = ["entities", "leases"].map((name) =>
        files().find((file) => file.endsWith(`${name}.sqlite`))!
      )
      assert.lengthOf(lines.filter((line) => line.includes(entities!)), 1)
      Fs.rmSync(Path.dirname(leases!), { recursive: true })
      assert.strictEqual(yield* run(visits.add, App), 2)
    }))

  it.live("returns to its backup after a kill (cluster/docs/reference/actors.md, Back up and restore)", () =>
    Effect.gen(function*() {
      const { files, Node, run } = yield* machine
      const App = Layer.provideMerge(visits.layer, Layer.provide(Cluster, Node))
      const backUpBetweenVisits = Effect.gen(function*() {
        yield* visits.add
        const file = files().find((file) => file.endsWith("entities.sqlite"))!
        // The command `.backup` of `sqlite3` uses the same interface of SQLite.
        const database = new Sqlite.DatabaseSync(file)
        yield* Effect.promise(() => Sqlite.backup(database, `${file}.backup`))
        database.close()
        yield* visits.add
        const openFiles = new Map([file, `${file}-wal`, `${file}-shm`].map((path) => [path, Fs.readFileSync(path)]))
        return { file, openFiles }
      })
      const { file, openFiles } = yield* run(backUpBetweenVisits, App)
      // A kill leaves the files as they were while the process was running.
      for (const [path, bytes] of openFiles) Fs.writeFileSync(path, bytes)

      for (const path of openFiles.keys()) Fs.renameSync(path, `${path}.old`)
      Fs.copyFileSync(`${file}.backup`, file)
      assert.strictEqual(yield* run(visits.add, App), 2)
    }))

  it.live("is not opened if the application provides a store", () =>
    Effect.gen(function*() {
      const { files, Node, run } = yield* machine
      const Store = Layer.provide(EntityStore.layerSql, SqliteClient.layer({ filename: ":memory:" }))
      yield* run(visits.add, visits.layer.pipe(Layer.provide(Store), Layer.provideMerge(Cluster), Layer.provide(Node)))
      assert.deepStrictEqual(files().map((file) => Path.basename(file)), ["leases.sqlite"])
    }))

  const Store = Layer.provide(
    EntityStore.layerSqlWith({ cluster: "default" }),
    SqliteClient.layer({ filename: ":memory:" })
  )
  const mistakes = {
    "beside the entities": Layer.provideMerge(Layer.merge(visits.layer, Store), Cluster),
    "only to the cluster": Layer.provideMerge(visits.layer, Layer.provide(Cluster, Store)),
    "only to some entities": Layer.provideMerge(Layer.merge(visits.layer, Layer.provide(likes.layer, Store)), Cluster)
  }
  for (const [place, App] of Object.entries(mistakes)) {
    it.live(`does not replace a store that is given ${place}`, () =>
      Effect.gen(function*() {
        const { Node, run } = yield* machine
        const { message } = yield* Effect.flip(run(Effect.void, Layer.provide(App, Node)))
        assert.include(message, "a durable entity does not get it")
      }))
  }

  it.live("exists only with local discovery or a database URL", () =>
    Effect.gen(function*() {
      const Node = LeaseNode.layer({ discovery: "seeds", host: "127.0.0.1", port: 0, socket: false })
      const App = visits.layer.pipe(
        Layer.provideMerge(Cluster),
        Layer.provide(Node),
        Layer.provide(LeaseStore.layerMemory)
      )
      assert.include((yield* Effect.flip((yield* machine).run(Effect.void, App))).message, "EntityStore.layerSql")
    }))
})
