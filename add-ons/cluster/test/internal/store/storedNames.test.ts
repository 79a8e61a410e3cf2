/** These names are stored format. If one changes, all entities start with their initial state, without an error. */
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { assert, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { SqlClient } from "effect/sql/SqlClient"
import { CurrentRunner } from "../../../src/internal/shards/currentRunner.ts"
import * as DefaultStore from "../../../src/internal/store/defaultStore.ts"
import * as SqlStore from "../../../src/internal/store/sqlStore.ts"

const Client = SqliteClient.layer({ filename: ":memory:" })

const storedNames = SqlClient.use((sql) =>
  Effect.map(
    sql<{ readonly name: string }>`SELECT name FROM sqlite_master WHERE name LIKE 'gossip%'`,
    (rows) => rows.map(({ name }) => name)
  )
)

const stems = ["entities", "events", "receipts", "wake", "expiry", "keyexpiry"]

it.live.each(
  [
    ["default", ""],
    ["shop", "_shop"],
    ["my_shop", "_my_shop_6c8c0c216cf2"],
    ["MyShop", "_myshop_d32ea13bee7e"],
    ["the-shop-of-our-customers-in-northern-europe", "_the_shop_of_our_customers_in_nor_4eff3d9cd631"]
  ] as const
)("the cluster %s keeps the names of its tables and indexes", ([cluster, suffix]) =>
  Effect.gen(function*() {
    yield* SqlStore.make(yield* SqlClient, cluster)
    assert.sameMembers(yield* storedNames, stems.map((stem) => `gossip_${stem}${suffix}`))
  }).pipe(Effect.provide(Client)))

it.live("a local cluster keeps the name of its SQLite file, and of the tables in it", () =>
  Effect.gen(function*() {
    const sql = yield* SqlClient
    const opened: Array<string> = []
    const openDatabase = (filename: string) => {
      opened.push(filename)
      return Effect.succeed({ filename, sql })
    }
    const runner = { databases: { openDatabase } } as unknown as typeof CurrentRunner.Service
    yield* Effect.provideService(Layer.build(DefaultStore.orProvided()), CurrentRunner, runner)
    assert.deepStrictEqual(opened, ["entities"])
    assert.sameMembers(yield* storedNames, stems.map((stem) => `gossip_${stem}`))
  }).pipe(Effect.provide(Client)))
