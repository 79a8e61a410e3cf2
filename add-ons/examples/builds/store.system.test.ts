import { LocalMachine, slug } from "@effect-gossip/core/AddOn"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { PgClient } from "@effect/sql-pg"
import { SqliteClient } from "@effect/sql-sqlite-node"
import { assert, describe, it } from "@effect/vitest"
import { ConfigProvider, Effect, FileSystem, Layer, Redacted, Schema } from "effect"
import { PersistedQueue } from "effect/persistence"
import { Migrator } from "effect/sql"
import { logTo } from "../../../packages/core/test/support/logs.ts"
import * as Postgres from "../../tests/servers/postgres.ts"
import { shareServer } from "../../tests/servers/shareServer.ts"
import { layerStore } from "./store.ts"

type Store = ReturnType<typeof layerStore>

const Jobs = PersistedQueue.make({ name: "builds", schema: Schema.String })
const using = (store: Store) => Effect.provide(Layer.provide(PersistedQueue.layer, store), { local: true })
// All jobs have the same id, so a shared table would keep only the first.
const offer = (store: Store, job: string) =>
  Effect.flatMap(Jobs, (jobs) => jobs.offer(job, { id: "1" })).pipe(using(store))
const take = (store: Store) =>
  Effect.flatMap(Jobs, (jobs) => jobs.take(Effect.succeed)).pipe(using(store), Effect.timeout("20 seconds"))

const storeAt = (url: string | undefined, cluster: string, log: Array<string> = []): Store =>
  Layer.provide(layerStore(cluster), [
    ConfigProvider.layer(ConfigProvider.fromUnknown({ GOSSIP_DATABASE_URL: url })),
    logTo(log)
  ])

const makeFolder = FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped()).pipe(
  Effect.provide(NodeServices.layer)
)

/** The names that a table can have unchanged in both databases. */
const simpleNames = ["farm", "shop_eu", "shop-eu", "Shop-EU", "x".repeat(52), "ü".repeat(26)]
const longNames = ["x".repeat(53), "ü".repeat(27), `${"x".repeat(127)}a`, `${"x".repeat(127)}b`]
// The last name is the slug of `shop.eu`.
const allNames = [...simpleNames, ...longNames, "shop.eu", "Shop.EU", slug("shop.eu")]

const assertSeparateQueues = Effect.fnUntraced(function*(url: string) {
  for (const name of allNames) yield* offer(storeAt(url, name), name)
  for (const name of allNames) assert.strictEqual(yield* take(storeAt(url, name)), name)
})

describe("SQLite", () => {
  it.live.each(["sqlite:", "file://"])(
    "each cluster has its own queue with a URL that begins with %s",
    (scheme) => Effect.flatMap(makeFolder, (folder) => assertSeparateQueues(`${scheme}${folder}/farm.db`))
  )

  it.live("a file that was moved to the data folder keeps its jobs in jobs_<cluster>", () =>
    Effect.gen(function*() {
      const folder = yield* makeFolder
      const folders = { state: Effect.die("unused"), data: Effect.succeed(folder), hasDatabase: () => true }
      const Machine = Layer.succeed(LocalMachine, { isOnNetwork: false, folders })
      const File = SqliteClient.layer({ filename: `${folder}/jobs.sqlite` })
      for (const name of [...simpleNames.filter((name) => name !== "shop-eu"), ...longNames]) {
        yield* offer(Layer.provide(PersistedQueue.layerStoreSql({ tableName: `jobs_${name}` }), File), name)
        assert.strictEqual(yield* take(Layer.provide(storeAt(undefined, name), Machine)), name)
      }
    }))
})

describe.skipIf(Postgres.isSkipped)("PostgreSQL", () => {
  const server = shareServer(Postgres.start)
  const clientOf = (url: string) => PgClient.layer({ url: Redacted.make(url) })

  it.live("each cluster has its own queue", () =>
    Effect.flatMap(server, ({ create }) => Effect.flatMap(create("names"), assertSeparateQueues)))

  it.live("an existing table jobs_<cluster> keeps its jobs", () =>
    Effect.gen(function*() {
      const url = yield* (yield* server).create("existing")
      for (const name of simpleNames) {
        yield* offer(Layer.provide(PersistedQueue.layerStoreSql({ tableName: `jobs_${name}` }), clientOf(url)), name)
        assert.strictEqual(yield* take(storeAt(url, name)), name)
      }
    }))

  it.live("each form of a socket URL reaches the database", () =>
    Effect.gen(function*() {
      const { create, port, psql } = yield* server
      const url = yield* create("sockets")
      const folder = (yield* psql("SHOW unix_socket_directories")).trim()
      const socketUrls = [
        `postgres://bench@/sockets?host=${folder}&port=${port}`,
        `postgres://bench:secret@:${port}/sockets?host=${folder}`,
        `postgres://bench@/sockets?host=${folder}/.s.PGSQL.${port}`,
        `postgresql://bench@/sockets?unix_sock=${folder}/.s.PGSQL.${port}`
      ]
      for (const [index, socketUrl] of socketUrls.entries()) {
        yield* offer(storeAt(socketUrl, `farm${index}`), socketUrl)
        assert.strictEqual(yield* take(storeAt(url, `farm${index}`)), socketUrl)
      }
    }))

  it.live("the start migrates the table of an older Effect, and logs what it can wait for", () =>
    Effect.gen(function*() {
      const url = yield* (yield* server).create("older")
      const loader = Effect.map(PersistedQueue.migrationsSql({ tableName: "jobs_farm" }), (all) => all.slice(0, 1))
      yield* Effect.provide(Migrator.make({})({ loader, table: "jobs_farm_migrations" }), clientOf(url))

      const log: Array<string> = []
      yield* offer(storeAt(url, "farm", log), "job")
      assert.strictEqual(yield* take(storeAt(url, "farm", log)), "job")
      assert.lengthOf(log, 1)
      assert.match(log[0]!, /migrating the table jobs_farm.*pg_dump/)
    }))
})
