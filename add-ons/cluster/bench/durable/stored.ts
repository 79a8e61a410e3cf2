/** Compares two idle runners: one with a thousand stored entities, and one with a million. */
import { Effect, Record } from "effect"
import { SqlClient } from "effect/sql"
import * as Databases from "./databases.ts"
import { percentile, report, round } from "./figures.ts"
import { startRunner } from "./runner.ts"

/** Upper bounds for the million, relative to the thousand. A poll that scans the table is hundreds of times slower. */
const targets = { heapMb: 1.1, pollMillis: 1.5 }

/** Two intervals of the poll for timers. */
const idleSeconds = 10

/** Copies the only row. Every second copy has a far timer, and every tenth one has recent calls. */
const fill = Effect.fnUntraced(function*(rows: number) {
  const sql = yield* SqlClient.SqlClient
  yield* sql.unsafe(`
    WITH RECURSIVE numbers (n) AS (SELECT 2 UNION ALL SELECT n + 1 FROM numbers WHERE n < ${rows})
    INSERT INTO gossip_entities (key, type, is_empty, version, owner, shard, wake, expires, value, calls)
    SELECT type || '/' || (10000000 + n), type, is_empty, version, owner, 'default:' || (n % 300 + 1) || '/300',
      CASE WHEN n % 2 = 0 THEN wake END,
      CASE WHEN n % 10 = 0 THEN expires END,
      value,
      CASE WHEN n % 10 = 0 THEN calls END
    FROM (SELECT * FROM gossip_entities LIMIT 1) AS template CROSS JOIN numbers`)
  // autovacuum would otherwise do this during the measurement
  yield* sql.onDialectOrElse({ pg: () => Effect.asVoid(sql`VACUUM ANALYZE`), orElse: () => Effect.void })
})

const prepare = Effect.fnUntraced(function*(create: Databases.Create, rows: number) {
  const database = yield* create(`stored_${rows}`)
  yield* Effect.scoped(Effect.flatMap(startRunner(database), (ask) => ask("storeTemplate")))
  yield* Effect.provide(fill(rows), Databases.layer(database))
  return database
})

const together = { concurrency: "unbounded" } as const

export const measure = Effect.fnUntraced(function*(create: Databases.Create) {
  const databases = yield* Effect.all([prepare(create, 1000), prepare(create, 1_000_000)], together)
  const runners = yield* Effect.forEach(databases, startRunner, together)
  const idle = yield* Effect.forEach(runners, (ask) => ask("idle", idleSeconds), together)
  const rounds = yield* Effect.replicateEffect(Effect.forEach(runners, (ask) => ask("poll", 20)), 15)

  const figuresOf = (index: number) =>
    Record.map({ ...idle[index]!, pollMillis: percentile(rounds.map((times) => times[index]!), 0.5) }, round)
  const [thousand, million] = [figuresOf(0), figuresOf(1)]
  const holds = Record.toEntries(targets).every(([name, target]) => million[name] / thousand[name] <= target)
  const text = Record.keys(million).map((name) => `${name} ${million[name]} against ${thousand[name]}`).join(", ")
  yield* report(holds, `a million entities against a thousand: ${text}`)
  return { thousand, million, targets, holds }
}, Effect.scoped)
