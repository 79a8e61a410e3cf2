/** The operations with node-redis and JSON. Each read uses the client-side cache if that cache supports its command. */
import { Array, Effect, Record } from "effect"
import { createClient } from "redis"
import { cpuMicrosOf } from "../../../../tests/support/servers/redis.ts"
import * as Inputs from "./inputs.ts"
import { hotKey, hotKeys, keyAt, type Operations, repeatPromise as repeat, type Scale } from "./inputs.ts"

const connect = (url: string) =>
  Effect.acquireRelease(
    Effect.promise(() => createClient({ url, RESP: 3, clientSideCache: { ttl: 0, maxEntries: 0 } }).connect()),
    (client) => Effect.sync(() => client.destroy())
  )

/**
 * Returns a clock for the CPU time of a server, in microseconds. It keeps a connection, because the start of `redis-cli`
 * would disturb the next turn.
 */
export const serverCpuClock = (url: string) =>
  Effect.map(connect(url), (redis) => ({ read: Effect.promise(async () => cpuMicrosOf(await redis.info("cpu"))) }))

/** @param durableUrl a server that flushes each write to the disk before it answers, as our lock does */
export const withRedis = Effect.fnUntraced(function*(scale: Scale, url: string, durableUrl: string) {
  const redis = yield* connect(url)
  const durable = yield* connect(durableUrl)
  const subscriber = yield* connect(url)
  const route = Inputs.routeAt(scale)
  const keys = Array.makeBy(Inputs.entriesAt(scale), keyAt)
  const batchKeys = Array.makeBy(Inputs.batchAt(scale), (index) => `batch-${index}`)
  const get = async (key: string): Promise<Inputs.Route> => JSON.parse((await redis.get(key))!)
  const set = (key: string, value: unknown = route) => redis.set(key, JSON.stringify(value))
  const setBatch = () => redis.mSet(batchKeys.map((key): [string, string] => [key, JSON.stringify(Inputs.smallRoute)]))
  const setEach = () => Promise.all(batchKeys.map((key) => set(key, Inputs.smallRoute)))
  const lockAt = (server: typeof redis) =>
    repeat(() => server.set("lock", "holder", { condition: "NX" }).then(() => server.del("lock")))
  const readHash = async (name: string) => Record.map(await redis.hGetAll(name), (text): unknown => JSON.parse(text))
  const hashOf = (value: unknown) => Record.fromEntries(keys.map((key) => [key, JSON.stringify(value)]))
  let onMessage = (_: unknown): void => {}
  const nextMessage = () =>
    new Promise((resolve) => {
      onMessage = resolve
    })

  yield* Effect.promise(async () => {
    await Promise.all([...hotKeys.map((key) => set(key)), set("large", Inputs.largeRoute)])
    await redis.hSet("entries", hashOf(Inputs.smallRoute))
    await redis.hSet("online", hashOf({ device: "phone" }))
    await redis.sAdd("blocked", keys.slice(0, Inputs.elementsAt(scale)))
    await redis.hSet("votes", Record.fromEntries(keys.slice(0, Inputs.countersAt(scale)).map((key) => [key, 1])))
    await subscriber.subscribe("heard", (text) => onMessage(JSON.parse(text)))
  })

  const readPrefix = async (prefix: string) => {
    for await (const found of redis.hScanIterator("entries", { MATCH: `${prefix}*`, COUNT: 1000 })) {
      for (const { value } of found) JSON.parse(value)
    }
  }

  return {
    get: repeat((index) => get(hotKey(index))),
    "get of 10 kB with 200 objects": repeat(() => get("large")),
    "get with a schema of the application": repeat((index) => get(hotKey(index))),
    "get with a struct as the key": repeat((index) => get(hotKey(index))),
    getEntry: repeat((index) => Promise.all([get(hotKey(index)), redis.pTTL(hotKey(index))])),
    has: repeat((index) => redis.exists(hotKey(index))),
    set: repeat((index) => set(hotKey(index))),
    "set with a time to live": repeat((index) => redis.setEx(hotKey(index), 3600, JSON.stringify(route))),
    "set of a text of 10 kB": repeat((index) => set(`text-${hotKey(index)}`, Inputs.longText)),
    update: repeat(async (index) => set(hotKey(index), await get(hotKey(index)))),
    "set and delete": repeat(() => set("short").then(() => redis.del("short"))),
    setAll: repeat(setBatch),
    "setAll and deleteAll": repeat(() => setBatch().then(() => redis.del(batchKeys))),
    "concurrent sets": repeat(setEach),
    "concurrent sets and deleteAll": repeat(() => setEach().then(() => redis.del(batchKeys))),
    size: repeat(() => redis.hLen("entries")),
    keys: repeat(() => redis.hKeys("entries")),
    entries: repeat(() => readHash("entries")),
    entriesWithPrefix: repeat((index) => readPrefix(Inputs.prefixAt(index % 100))),
    "add to a counter": repeat(() => redis.incr("counter")),
    "value of a counter": repeat(() => redis.get("counter")),
    "add to a set and remove": repeat(() => redis.sAdd("blocked", "short").then(() => redis.sRem("blocked", "short"))),
    "value of a set": repeat(() => redis.sMembers("blocked")),
    "add to a counter in a map": repeat((index) => redis.hIncrBy("votes", hotKey(index), 1)),
    "set in presence": repeat((index) =>
      redis.hSet("online", hotKey(index), JSON.stringify({ device: `phone ${index}` }))
    ),
    "get in presence": repeat(async (index) => JSON.parse((await redis.hGet("online", hotKey(index)))!)),
    "entries of presence": repeat(() => readHash("online")),
    publish: repeat(() => redis.publish("events", JSON.stringify(route))),
    "publish and receive": repeat(() => Promise.all([nextMessage(), redis.publish("heard", JSON.stringify(route))])),
    "listen and stop": repeat(async (index) => {
      await subscriber.subscribe(hotKey(index), () => {})
      await subscriber.unsubscribe(hotKey(index))
    }),
    "rate limit": repeat((index) => redis.incr(`limit:${keys[index % keys.length]}`)),
    lock: lockAt(redis),
    "lock with fsync at Redis": lockAt(durable),
    "get of a persisted value": repeat((index) => get(hotKey(index))),
    "set of a persisted value": repeat((index) => set(hotKey(index)))
  } satisfies Operations
})
