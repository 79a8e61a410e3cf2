/** `pnpm add-ons bench durable`: measures durable entities in real processes. Each part has new processes and an empty database. */
import { Console, Effect } from "effect"
import * as Databases from "./databases.ts"
import * as followers from "./followers.ts"
import * as stored from "./stored.ts"
import * as timers from "./timers.ts"
import * as updates from "./updates.ts"

export const parts = ["updates", "stored", "timers", "followers"] as const

export interface Options extends updates.Options {
  readonly databases: ReadonlyArray<Databases.Kind>
  readonly parts: ReadonlyArray<typeof parts[number]>
}

const measureDatabase = Effect.fnUntraced(function*(kind: Databases.Kind, options: Options) {
  yield* Console.log(kind)
  const create = yield* Databases.open(kind)
  const all = {
    updates: updates.measure(create, options),
    stored: stored.measure(create),
    timers: timers.measure(create),
    followers: followers.measure(create)
  }
  const results: Record<string, { readonly holds: boolean }> = {}
  for (const part of options.parts) results[part] = yield* all[part]
  return results
}, Effect.scoped)

export const measure = Effect.fnUntraced(function*(options: Options) {
  const results: { [kind in Databases.Kind]?: Effect.Success<ReturnType<typeof measureDatabase>> } = {}
  for (const kind of options.databases) results[kind] = yield* measureDatabase(kind, options)
  const holds = Object.values(results).flatMap((parts) => Object.values(parts)).every(({ holds }) => holds)
  return { ...results, holds }
})
