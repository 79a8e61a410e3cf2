/** Compares two idle runners: one with a thousand stored entities, and one with a million. */
import { Effect } from "effect"
import { SqlClient } from "effect/sql"
import { alternate, type Check } from "../../../../lab/src/shared/checks.ts"
import { format, median } from "../../../../lab/src/shared/statistics.ts"
import { cpuMillis } from "../../../../lab/src/shared/usage.ts"
import * as Databases from "./databases.ts"
import { storeTemplate } from "./entities.ts"
import { Polls } from "./polls.ts"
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
  const usage = yield* Effect.forEach(runners, (ask) => ask("idle", idleSeconds), together)
  const polls = yield* alternate("polls", 15, { thousand: runners[0]!("poll", 20), million: runners[1]!("poll", 20) })

  const thousand = { ...usage[0]!, pollMillis: median(polls.thousand) }
  const million = { ...usage[1]!, pollMillis: median(polls.million) }
  const compare = (title: string, name: keyof typeof million, unit: string, maxRatio?: number): Check => ({
    title: `${title} with a million entities`,
    value: million[name],
    unit,
    atMost: maxRatio === undefined ? undefined : maxRatio * thousand[name],
    note: `${format(thousand[name])} with a thousand`
  })
  const checks = [
    compare("heap", "heapMb", "MB", targets.heapMb),
    compare("memory", "rssMb", "MB"),
    compare("CPU", "cpuPercent", "%"),
    compare("polls", "pollsPerSecond", "per s"),
    compare("one poll", "pollMillis", "ms", targets.pollMillis)
  ]
  return { checks, thousand, million, targets }
}, Effect.scoped)

// -----------------------------------------------------------------------------
// the work of a runner, which runs in its own process
// -----------------------------------------------------------------------------

/** Waits without calls. Returns the use of the CPU and of the store in this time, and the live heap after it. */
const idle = Effect.fnUntraced(function*(seconds: number) {
  const polls = yield* Polls
  const [cpu, count] = [cpuMillis(), polls.count()]
  yield* Effect.sleep(1000 * seconds)
  const cpuPercent = (cpuMillis() - cpu) / 10 / seconds
  // the second collection waits for freed buffers
  globalThis.gc!()
  globalThis.gc!()
  const { arrayBuffers, heapUsed, rss } = process.memoryUsage()
  const heapMb = (heapUsed + arrayBuffers) / 1e6
  return { cpuPercent, pollsPerSecond: (polls.count() - count) / seconds, heapMb, rssMb: rss / 1e6 }
})

/** Repeats the runner's own polls. Returns their median time, in milliseconds. */
const poll = Effect.fnUntraced(function*(times: number) {
  const { repeat } = yield* Polls
  const timed = Effect.suspend(() => {
    const start = performance.now()
    return Effect.map(repeat, () => performance.now() - start)
  })
  return median(yield* Effect.replicateEffect(timed, times))
})

export const orders = { storeTemplate: () => storeTemplate, idle, poll }
