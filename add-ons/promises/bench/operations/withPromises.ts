/** The operations with promises, on a node of its own. */
import { join } from "@effect-gossip/promises"
import { Array, Effect } from "effect"
import { z } from "zod"
import * as Inputs from "./inputs.ts"
import { hotKey, hotKeys, keyAt, type Operations, repeatPromise as repeat, type Scale } from "./inputs.ts"

const Route = z.object({
  host: z.string().min(1),
  plan: z.enum(["free", "pro"]),
  limits: z.object({ perSecond: z.int(), burst: z.int() }),
  upstreams: z.array(z.object({ url: z.string(), weight: z.int() }))
})

const logger = { info: () => {}, warn: () => {}, error: console.error }

export const withPromises = Effect.fnUntraced(function*(scale: Scale, cluster: string) {
  const node = yield* Effect.acquireRelease(
    Effect.promise(() => join({ cluster, maps: ["values", "entries", "texts"], logger })),
    (node) => Effect.promise(() => node.close())
  )
  const route = Inputs.routeAt(scale)
  const values = node.map("values")
  const checked = node.map("values", { schema: Route })
  const entries = node.map("entries")
  const texts = node.map("texts")
  const batchKeys = Array.makeBy(Inputs.batchAt(scale), (index) => `batch-${index}`)
  const setEach = () => Promise.all(batchKeys.map((key) => values.set(key, Inputs.smallRoute)))
  yield* repeat((index) => values.set(hotKey(index), route))(hotKeys.length)
  yield* repeat(() => values.set("large", Inputs.largeRoute))(1)
  yield* repeat((index) => entries.set(keyAt(index), Inputs.smallRoute))(Inputs.entriesAt(scale))

  const events = node.channel("events")
  const heard = node.channel("heard")
  let onMessage = (_: unknown): void => {}
  heard.subscribe((message) => onMessage(message))
  const nextMessage = () =>
    new Promise((resolve) => {
      onMessage = resolve
    })

  const lock = repeat(() => node.lock("lock", () => {}))

  return {
    get: repeat((index) => values.get(hotKey(index))),
    "get of 10 kB with 200 objects": repeat(() => values.get("large")),
    "get with a schema of the application": repeat((index) => checked.get(hotKey(index))),
    getEntry: repeat((index) => values.getEntry(hotKey(index))),
    has: repeat((index) => values.has(hotKey(index))),
    set: repeat((index) => values.set(hotKey(index), route)),
    "set with a time to live": repeat((index) => values.set(hotKey(index), route, { timeToLive: 3_600_000 })),
    "set of a text of 10 kB": repeat((index) => texts.set(hotKey(index), Inputs.longText)),
    "set and delete": repeat(() => values.set("short", route).then(() => values.delete("short"))),
    "concurrent sets": repeat(setEach),
    "concurrent sets and deleteAll": repeat(() => setEach().then(() => values.deleteAll(batchKeys))),
    keys: repeat(() => entries.keys()),
    entries: repeat(() => entries.entries()),
    entriesWithPrefix: repeat((index) => entries.entriesWithPrefix(Inputs.prefixAt(index % 100))),
    publish: repeat(() => events.publish(route)),
    "publish and receive": repeat(() => Promise.all([nextMessage(), heard.publish(route)])),
    "listen and stop": repeat((index) => node.channel(hotKey(index)).subscribe(() => {})()),
    members: repeat(() => node.members()),
    "rate limit": repeat((index) =>
      node.limit(keyAt(index % Inputs.entriesAt(scale)), { limit: 1_000_000, window: 60_000 })
    ),
    lock,
    "lock with fsync at Redis": lock
  } satisfies Operations
})
