/**
 * Compares a durable entity with an ordinary one that runs one `UPDATE` per call, and calls with keys with calls
 * without them.
 *
 * Both run in one process, with their callers. They take short turns, so that other load on the machine affects both.
 * Each figure is the median of the rounds.
 */
import { DurableEntity } from "@effect-gossip/cluster"
import { Array, Effect, Record } from "effect"
import { SqlClient } from "effect/sql"
import { allHold, alternate, type Check } from "../../../../lab/src/shared/checks.ts"
import { format, median } from "../../../../lab/src/shared/statistics.ts"
import { count } from "../../../../lab/src/shared/table.ts"
import { cpuMillis } from "../../../../lab/src/shared/usage.ts"
import { type Create, hasFsync } from "./databases.ts"
import { ByHand, Counter } from "./entities.ts"
import { type Runner, startRunner } from "./runner.ts"

/** `target` is the lower bound for the rate, relative to `base`. */
const cases = [
  { entities: 1, callers: 1, kind: "durable", base: "byHand", target: 0.6 },
  { entities: 1, callers: 64, kind: "durable", base: "byHand", target: 2.5 },
  { entities: 64, callers: 64, kind: "durable", base: "byHand", target: 1.5 },
  { entities: 1, callers: 64, kind: "keyed", base: "durable", target: 0.5 }
] as const

/** The warm-up of a case ends after this many durable calls, or after twice the measured rounds. */
const warmUpCalls = 4000

export interface Options {
  readonly rounds: number
  /** Duration of a turn, in milliseconds. */
  readonly millis: number
}

const measureCase = Effect.fnUntraced(function*(ask: Runner, which: typeof cases[number], options: Options) {
  const { millis } = options
  const title = `${count(which.entities, "entity", "entities")}, ${count(which.callers, "caller")}`
  const variants = {
    durable: ask("update", { ...which, millis }),
    base: ask("update", { ...which, kind: which.base, millis })
  }
  // these rounds start the entities, and warm up the compiler
  for (let index = 0, calls = 0; calls < warmUpCalls && index < 2 * options.rounds; index++) {
    calls += (yield* Effect.all(variants)).durable.perSecond * millis / 1000
  }
  const turns = yield* alternate(title, options.rounds, variants)

  const { base, durable } = Record.map(turns, (results) => ({
    perSecond: median(results.map((turn) => turn.perSecond)),
    cpuMicrosPerCall: median(results.map((turn) => turn.cpuMicrosPerCall))
  }))
  const ratio = median(Array.zipWith(turns.durable, turns.base, (a, b) => a.perSecond / b.perSecond))
  const check: Check = {
    title,
    value: ratio,
    unit: which.kind === "keyed" ? "× without keys" : "× one UPDATE",
    atLeast: which.target,
    note: `${format(durable.perSecond)} against ${format(base.perSecond)} calls/s, ` +
      `${format(durable.cpuMicrosPerCall)} against ${format(base.cpuMicrosPerCall)} µs of CPU`
  }
  return { check, figures: { ...which, measured: durable, against: base, ratio, holds: allHold([check]) } }
})

export const measure = Effect.fnUntraced(function*(create: Create, options: Options) {
  const ask = yield* startRunner(yield* create("updates"))
  yield* ask("createTable")
  const results = yield* Effect.forEach(cases, (which) => measureCase(ask, which, options))
  const fsync = yield* ask("hasFsync")
  const checks: ReadonlyArray<Check> = [...results.map(({ check }) => check), {
    title: "commits are not flushed in",
    value: fsync ? 0 : 1,
    unit: "databases",
    atMost: 0
  }]
  return { checks, cases: results.map(({ figures }) => figures), fsync }
}, Effect.scoped)

// -----------------------------------------------------------------------------
// the work of a runner, which runs in its own process
// -----------------------------------------------------------------------------

const createTable = () =>
  SqlClient.SqlClient.use((sql) => Effect.asVoid(sql`CREATE TABLE by_hand (id TEXT PRIMARY KEY, value TEXT)`))

interface Turn {
  readonly kind: "durable" | "keyed" | "byHand"
  readonly entities: number
  readonly callers: number
  readonly millis: number
}

const update = Effect.fnUntraced(function*({ callers, entities, kind, millis }: Turn) {
  const clientOf = kind === "byHand" ? yield* ByHand.client : yield* Counter.client
  const [start, cpu] = [performance.now(), cpuMillis()]
  let calls = 0
  const call = Effect.fnUntraced(function*(index: number) {
    const client = clientOf(`e${index % entities}`)
    do {
      yield* kind === "keyed" ? DurableEntity.withKey(crypto.randomUUID())(client.Add()) : client.Add()
      calls++
    } while (performance.now() < start + millis)
  })
  yield* Effect.forEach(Array.range(1, callers), call, { concurrency: "unbounded", discard: true })
  return { perSecond: 1000 * calls / (performance.now() - start), cpuMicrosPerCall: 1000 * (cpuMillis() - cpu) / calls }
})

export const orders = { createTable, update, hasFsync: () => hasFsync }
