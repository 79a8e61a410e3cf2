/** `pnpm add-ons bench durable`: measures durable entities in real processes. Each part has new processes and an empty database. */
import { Effect } from "effect"
import { allHold, checksTable, progress } from "../../../../lab/src/shared/checks.ts"
import * as backlog from "./backlog.ts"
import * as Databases from "./databases.ts"
import * as followers from "./followers.ts"
import * as stored from "./stored.ts"
import * as timers from "./timers.ts"
import * as updates from "./updates.ts"

export const parts = ["updates", "stored", "timers", "backlog", "followers"] as const

export interface Options extends updates.Options {
  readonly databases: ReadonlyArray<Databases.Kind>
  readonly parts: ReadonlyArray<typeof parts[number]>
}

const measureDatabase = Effect.fnUntraced(function*(kind: Databases.Kind, options: Options) {
  const create = yield* Databases.open(kind)
  const all = {
    updates: updates.measure(create, options),
    stored: stored.measure(create),
    timers: timers.measure(create),
    backlog: backlog.measure(create),
    followers: followers.measure(create)
  }
  return yield* Effect.forEach(
    options.parts,
    Effect.fnUntraced(function*(part) {
      const title = `${kind}: ${part}`
      yield* progress(title)
      const { checks, ...figures } = yield* all[part]
      return { kind, part, table: checksTable(title, checks), figures: { ...figures, holds: allHold(checks) } }
    })
  )
}, Effect.scoped)

export const measure = Effect.fnUntraced(function*(options: Options) {
  const results = (yield* Effect.forEach(options.databases, (kind) => measureDatabase(kind, options))).flat()
  const byDatabase: { [kind in Databases.Kind]?: object } = {}
  for (const { figures, kind, part } of results) byDatabase[kind] = { ...byDatabase[kind], [part]: figures }
  return {
    tables: results.map(({ table }) => table),
    figures: byDatabase,
    holds: results.every(({ figures }) => figures.holds)
  }
})
