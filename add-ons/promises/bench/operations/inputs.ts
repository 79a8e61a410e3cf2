/** The operations of `pnpm add-ons bench operations`, and the data that all interfaces get for them. */
import { Array, Effect } from "effect"

export const scales = [1, 10] as const
export type Scale = typeof scales[number]

/** Runs an operation a number of times, one call after another. */
export type Repeat = (count: number) => Effect.Effect<void>

/** The operations that an interface has. */
export type Operations = { readonly [name in Name]?: Repeat }

/** The operations of `withPeers.ts`. They run after the others, which the idle work of their nodes would slow down. */
export const sizesWithPeers = {
  "stable set with two peers": "entries",
  "stable setAll with two peers": "batch",
  "lock that protects a map at three nodes": "entries",
  "call of an entity": "value",
  "call of an entity with waiting timers": "timers",
  "timers of one entity": "batch",
  "tasks of one entity": "batch",
  "timers of many entities": "batch",
  "tasks of many entities": "batch"
} as const

/** The operations of `withPool.ts`. They run last, for the same reason. */
export const sizesWithPool = { "choice among 12 members of a pool": "nothing" } as const

/** For each operation, the input that grows with the scale. The scale 10 multiplies its size by ten, and by more for a CRDT. */
export const sizes = {
  get: "value",
  "get of 10 kB with 200 objects": "nothing",
  "get with a schema of the application": "value",
  "get with a struct as the key": "value",
  getEntry: "value",
  has: "value",
  set: "value",
  "set with a time to live": "value",
  "set of a text of 10 kB": "nothing",
  update: "value",
  "set and delete": "value",
  setAll: "batch",
  "setAll and deleteAll": "batch",
  "concurrent sets": "batch",
  "concurrent sets and deleteAll": "batch",
  size: "entries",
  keys: "entries",
  entries: "entries",
  entriesWithPrefix: "entries",
  "add to a counter": "nothing",
  "value of a counter": "nothing",
  "add to a set and remove": "elements",
  "value of a set": "elements",
  "add to a counter in a map": "counters",
  "set in presence": "entries",
  "get in presence": "entries",
  "entries of presence": "entries",
  publish: "value",
  "publish and receive": "value",
  "listen and stop": "nothing",
  members: "nothing",
  "call a member": "value",
  "rate limit": "entries",
  lock: "nothing",
  "lock with fsync at Redis": "nothing",
  "get of a persisted value": "value",
  "set of a persisted value": "value",
  "clear of an empty store": "stored",
  ...sizesWithPeers,
  ...sizesWithPool
} as const

export type Name = keyof typeof sizes

export const entriesAt = (scale: Scale): number => 1000 * scale
export const elementsAt = (scale: Scale): number => scale === 1 ? 100 : 10_000
export const countersAt = (scale: Scale): number => scale === 1 ? 100 : 5000
export const batchAt = (scale: Scale): number => 100 * scale
export const storedAt = (scale: Scale): number => 5000 * scale

export const describeSize = (name: Name, scale: Scale): string =>
  ({
    nothing: "",
    value: `${JSON.stringify(routeAt(scale)).length} B`,
    batch: `${batchAt(scale)} at once`,
    entries: `${entriesAt(scale)} entries`,
    timers: `${batchAt(scale)} timers`,
    elements: `${elementsAt(scale)} elements`,
    counters: `${countersAt(scale)} counters`,
    stored: `beside ${storedAt(scale)} entries`
  })[sizes[name]]

export interface Route {
  readonly host: string
  readonly plan: "free" | "pro"
  readonly limits: { readonly perSecond: number; readonly burst: number }
  readonly upstreams: ReadonlyArray<{ readonly url: string; readonly weight: number }>
}

export const makeRoute = (upstreams: number): Route => ({
  host: "tenant-1.example.com",
  plan: "pro",
  limits: { perSecond: 100, burst: 200 },
  upstreams: Array.makeBy(upstreams, (index) => ({ url: `http://backend-${index}.internal:8080`, weight: index }))
})

export const routeAt = (scale: Scale): Route => makeRoute(scale === 1 ? 3 : 45)
export const smallRoute: Route = routeAt(1)
export const largeRoute: Route = makeRoute(200)
export const longText: string = "lorem ipsum ".repeat(850)

/** Ten keys share a prefix. */
export const keyAt = (index: number): string => `${prefixAt(Math.floor(index / 10))}${index % 10}`
export const prefixAt = (index: number): string => `tenant-${index}/`

/** The keys of the operations on one value. Each call takes the next one. */
export const hotKeys: ReadonlyArray<string> = Array.makeBy(100, keyAt)
export const hotKey = (index: number): string => hotKeys[index % hotKeys.length]!

export const repeatEffect = <E>(operation: (index: number) => Effect.Effect<unknown, E>): Repeat => (count) =>
  Effect.orDie(Effect.gen(function*() {
    for (let index = 0; index < count; index++) yield* operation(index)
  }))

export const repeatPromise = (operation: (index: number) => unknown): Repeat => (count) =>
  Effect.promise(async () => {
    for (let index = 0; index < count; index++) await operation(index)
  })
