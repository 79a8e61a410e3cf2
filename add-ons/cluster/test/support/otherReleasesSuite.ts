/** The SQL tables that another release has written, or will read. These tests run with SQLite and with PostgreSQL. */
import { SqlLeaseStore } from "@effect-gossip/lease"
import { assert, describe, expect, it } from "@effect/vitest"
import { Effect, Layer, References, type Scope, Stream } from "effect"
import { TestRunner } from "effect/cluster"
import { SqlClient } from "effect/sql/SqlClient"
import { leaseVersion } from "../../../lease/src/internal/store/formatRecord.ts"
import { leaseFormats } from "../../../lease/test/formats/versions.ts"
import * as DurableEntity from "../../src/DurableEntity.ts"
import * as EntityStore from "../../src/EntityStore.ts"
import { entityVersion } from "../../src/internal/store/entityVersion.ts"
import * as SqlStore from "../../src/internal/store/sqlStore.ts"
import { add, boxes, call, declare } from "../internal/durable/scripts.ts"
import { entityFormats } from "../internal/store/formats/versions.ts"
import { open, put, writeOf } from "./entityStoreSuite.ts"

const openEntities = (cluster = "default") => open(EntityStore.layerSqlWith({ cluster }))
const openLeases = (table = "gossip_leases") => Layer.build(SqlLeaseStore.layerWith({ table }))

const run = (...statements: ReadonlyArray<string>) =>
  SqlClient.use((sql) => Effect.forEach(statements, (statement) => sql.unsafe(statement).unprepared))

const isPostgres = SqlClient.useSync((sql) => sql.onDialectOrElse({ pg: () => true, orElse: () => false }))

const createCommitted = Effect.fnUntraced(function*({ definitions }: (typeof entityFormats)[number]) {
  yield* run(...definitions((yield* isPostgres) ? `TEXT COLLATE "C"` : "TEXT"))
})

/** Returns one line for each column and each index in the database. */
const describeTables = Effect.gen(function*() {
  const queries = (yield* isPostgres)
    ? [
      `SELECT concat_ws(' ', table_name, column_name, data_type, is_nullable, collation_name) AS line
        FROM information_schema.columns WHERE table_schema = 'public'`,
      `SELECT indexdef AS line FROM pg_indexes WHERE schemaname = 'public'`
    ]
    : [
      `SELECT t.name || ' ' || c.name || ' ' || c.type || ' ' || c."notnull" || ' ' || c.pk AS line
        FROM sqlite_master AS t, pragma_table_info(t.name) AS c`,
      `SELECT sql AS line FROM sqlite_master WHERE type = 'index' AND sql IS NOT NULL`
    ]
  return (yield* run(...queries)).flat().map((row) => (row as { readonly line: string }).line.replaceAll(`"`, ""))
})

const Boxes = boxes({
  fill: (state, text) => Effect.andThen(add(state, text), state.setTimer("add", { name: "later", at: 4102444800000 }))
}).pipe(Layer.provide(EntityStore.layerSqlWith({ cluster: "default" })), Layer.provideMerge(TestRunner.layer))

const fill = DurableEntity.withKey(call("b", "fill", "x"), "order-1")

/**
 * Parses the JSON in a row, and replaces what differs between two runs: random ids, times of expiry, and the fingerprint
 * of a schema, which a new version of Effect may change. The drivers also differ in their numbers and booleans.
 */
const normalize = (row: object) =>
  Object.fromEntries(
    Object.entries(row).map(([column, value]) => {
      if (column === "expires") return [column, String(value).length]
      if (column === "is_empty") return [column, Boolean(value)]
      const text = String(value).replaceAll(/[0-9a-f]{21,}/g, "id").replace(/("request":"\S+ \S+) [^"]+/, "$1")
      return [column, column === "value" || column === "calls" ? JSON.parse(text) : text]
    })
  )

/** @param database returns a client of a new, empty database */
export const suite = <E1, E2>(database: Effect.Effect<Layer.Layer<SqlClient, E1>, E2, Scope.Scope>) => {
  const test = <E>(title: string, body: Effect.Effect<void, E, SqlClient | Scope.Scope>) =>
    it.live(title, () =>
      Effect.flatMap(database, (client) => Effect.provide(Effect.scoped(body), client)).pipe(
        Effect.provideService(References.MinimumLogLevel, "None")
      ))

  describe("the committed format", () => {
    const written = entityFormats[entityVersion.written]!

    test(
      "has no column or index that this release creates in another way",
      Effect.gen(function*() {
        yield* Effect.scoped(Effect.andThen(openEntities(), openLeases()))
        const created = yield* describeTables
        yield* run(...["entities", "events", "receipts", "leases"].map((table) => `DROP TABLE gossip_${table}`))
        yield* createCommitted(written)
        yield* run(leaseFormats[leaseVersion.written]!.definition)
        const committed = yield* describeTables
        assert.isNotEmpty(committed)
        assert.includeMembers(created, committed)
      })
    )

    test(
      "has the rows that this release writes, apart from new fields",
      Effect.gen(function*() {
        yield* Effect.provide(
          Effect.gen(function*() {
            yield* call("a", "add", "gone")
            yield* call("a", "delete")
            yield* fill
          }),
          Boxes
        )
        for (const [table, rows] of Object.entries(written.rows)) {
          const [found] = yield* run(`SELECT * FROM ${table} WHERE key <> '' ORDER BY 1, 2`)
          expect(found!.map(normalize)).toMatchObject(rows.map(normalize))
        }
      })
    )

    for (const [version, format] of Object.entries(entityFormats)) {
      test(
        `of version ${version} gives this release its states, receipts and events`,
        Effect.gen(function*() {
          yield* createCommitted(format)
          const literal = (value: unknown) => typeof value === "string" ? `'${value}'` : String(value)
          for (const [table, rows] of Object.entries<ReadonlyArray<object>>(format.rows)) {
            for (const row of rows) {
              yield* run(`INSERT INTO ${table} (${Object.keys(row)}) VALUES (${Object.values(row).map(literal)})`)
            }
          }
          const history = Stream.runHead(declare().follow("b", { from: "history" }))
          const results = yield* Effect.provide(Effect.all([call("a", "get"), fill, call("b", "get"), history]), Boxes)
          expect(results).toMatchObject([[], ["x"], ["x"], { value: { event: "x" } }])
        })
      )
    }

    for (const [version, { definition }] of Object.entries(leaseFormats)) {
      const openCommitted = Effect.asVoid(Effect.andThen(run(definition), openLeases()))
      test(`of version ${version} lets the lease store start`, openCommitted)
    }
  })

  describe("a store", () => {
    const openBoth = Effect.scoped(Effect.andThen(openEntities(), openLeases()))
    const changes = [
      ["gossip_entities", ["RENAME COLUMN calls TO recent_calls"], "the column calls is missing"],
      [
        "gossip_events",
        ["DROP COLUMN value", "ADD COLUMN value JSONB"],
        "the column value has the type JSONB instead of TEXT"
      ],
      ["gossip_receipts", ["ADD COLUMN tenant TEXT NOT NULL"], "the column tenant is NOT NULL without a default"],
      [
        "gossip_entities",
        ["DROP COLUMN calls", "ADD COLUMN calls TEXT NOT NULL DEFAULT '[]'"],
        "the column calls does not allow NULL"
      ],
      ["gossip_leases", ["DROP COLUMN value"], "the column value is missing"]
    ] as const

    for (const [table, steps, problem] of changes) {
      test(
        `does not start if in ${table} ${problem}`,
        Effect.gen(function*() {
          yield* openBoth
          yield* run(...steps.map((step) => `ALTER TABLE ${table} ${step}`))
          const { message } = yield* Effect.flip(openBoth)
          assert.include(message, `cannot use the table ${table}: ${problem}. If another release has changed the table`)
        })
      )
    }

    const keys = {
      gossip_leases: "key",
      gossip_entities: "key",
      gossip_events: "key, position",
      gossip_receipts: "key, id"
    }
    for (const [table, key] of Object.entries(keys)) {
      test(
        `does not start without the primary key of ${table}, and names the statement that repairs it`,
        Effect.gen(function*() {
          const definitions = [
            ...entityFormats[entityVersion.written]!.definitions("TEXT"),
            leaseFormats[leaseVersion.written]!.definition
          ]
          const definition = definitions.find((text) => text.startsWith(`CREATE TABLE ${table}`))!
          yield* run(
            definition.replace(/,\s*PRIMARY KEY \(.*?\)|PRIMARY KEY/, ""),
            `CREATE INDEX not_unique ON ${table} (${key})`,
            `CREATE UNIQUE INDEX too_wide ON ${table} (${key}, value)`,
            `CREATE UNIQUE INDEX with_expression ON ${table} (${key}, lower(value))`,
            `CREATE UNIQUE INDEX some_rows ON ${table} (${key}) WHERE value = ''`
          )
          const { message } = yield* Effect.flip(openBoth)
          assert.include(message, `cannot use the table ${table}: the primary key (${key}) is missing`)
          yield* run(message.split("run: ")[1]!)
          yield* openBoth
        })
      )
    }

    test(
      "accepts new columns that need no value, and keeps their values",
      Effect.gen(function*() {
        yield* put(yield* openEntities(), writeOf("A/1"))
        yield* run(
          "ALTER TABLE gossip_entities ADD COLUMN note TEXT",
          "ALTER TABLE gossip_entities ADD COLUMN size BIGINT NOT NULL DEFAULT 0",
          "UPDATE gossip_entities SET note = 'kept'"
        )
        assert.lengthOf(yield* put(yield* openEntities(), writeOf("A/1", { version: 2 })), 1)
        expect(yield* run("SELECT note FROM gossip_entities")).toEqual([[{ note: "kept" }]])
      })
    )

    test(
      "of entities allows a rollback by one release, but not by two",
      Effect.gen(function*() {
        const sql = yield* SqlClient
        const start = (written: number, newest: number, cluster = "shop") =>
          Effect.scoped(
            Effect.tap(SqlStore.make(sql, cluster, { written, oldest: 1, newest }), (store) => store.collect(9))
          )
        yield* start(1, 1)
        yield* start(1, 2)
        yield* start(1, 1)
        yield* start(2, 2)
        yield* start(1, 2)
        const { message } = yield* Effect.flip(start(1, 1))
        assert.include(message, "the table gossip_entities_shop has the format version 2")
        yield* start(1, 1, "other")
      })
    )

    test(
      "of entities finds the format record where every release looks for it",
      Effect.gen(function*() {
        yield* Effect.scoped(openEntities())
        yield* run("DELETE FROM gossip_receipts")
        yield* run("INSERT INTO gossip_receipts (key, id, expires, value) VALUES ('', 'format', 4102444800000, '99')")
        const { message } = yield* Effect.flip(openEntities())
        assert.include(message, "the table gossip_entities has the format version 99")
      })
    )

    test(
      "of leases does not start with a newer version, unless that is in another table",
      Effect.gen(function*() {
        yield* Effect.scoped(openLeases())
        yield* run("INSERT INTO gossip_leases VALUES ('format', '99', 'a')")
        const { message } = yield* Effect.flip(openLeases())
        assert.include(message, "the table gossip_leases has the format version 99")
        yield* openLeases("gossip_leases_other")
      })
    )
  })
}
