/** The targets of `pnpm add-ons bench operations`. Each one but `duration` is a ratio of two figures of the same run. */
import { Record } from "effect"
import type { Check } from "../../../../lab/src/shared/checks.ts"
import { describeSize, type Name, type Scale, sizesWithPeers } from "./inputs.ts"

export const interfaces = ["effect", "promises", "redis", "command"] as const
export type Interface = typeof interfaces[number]

/** The microseconds of one call through each interface that has the operation. */
type Micros = { readonly [name in Interface]?: number | undefined }

/** The elapsed time of an operation. `cpu` has its CPU time, which includes the server for Redis. */
export interface Row extends Micros {
  readonly name: Name
  readonly scale: Scale
  readonly cpu: Micros
}

interface Target {
  readonly name: Name
  /** The value of the result is `NaN` if the operation was not measured. */
  readonly check: (rows: ReadonlyArray<Row>) => Check
}

const rowOf = (rows: ReadonlyArray<Row>, name: Name, scale: Scale): Row | undefined =>
  rows.find((row) => row.name === name && row.scale === scale)

const ratio = (dividend: number | undefined, divisor: number | undefined): number =>
  (dividend ?? NaN) / (divisor ?? NaN)

const titleOf = (name: Name, scale: Scale, by: Interface): string =>
  [name, describeSize(name, scale), `with ${by}`].filter((part) => part !== "").join(", ")

const speed = (name: Name, scale: Scale, by: Interface, atLeast: number): Target => ({
  name,
  check: (rows) => {
    const row = rowOf(rows, name, scale)
    return { title: titleOf(name, scale, by), value: ratio(row?.redis, row?.[by]), unit: "× as fast as Redis", atLeast }
  }
})

/** The elapsed time of a write to Redis is mostly its round trip, so the targets for writes compare CPU time. */
const cpuTime = (name: Name, scale: Scale, atMost: number): Target => ({
  name,
  check: (rows) => {
    const cpu = rowOf(rows, name, scale)?.cpu
    const value = ratio(cpu?.effect, cpu?.redis)
    return { title: titleOf(name, scale, "effect"), value, unit: "× the CPU time of Redis", atMost }
  }
})

const growth = (name: Name, work = 1): Target => ({
  name,
  check: (rows) => ({
    title: `${name}, from ${describeSize(name, 1)} to ${describeSize(name, 10)}`,
    value: ratio(rowOf(rows, name, 10)?.effect, rowOf(rows, name, 1)?.effect),
    unit: "× the time",
    atMost: 1.5 * work
  })
})

const duration = (name: Name, atMost: number): Target => ({
  name,
  check: (rows) => ({ title: name, value: rowOf(rows, name, 1)?.effect ?? NaN, unit: "µs", atMost })
})

const againstRedis: ReadonlyArray<Target> = [
  speed("get", 1, "effect", 2),
  speed("get of 10 kB with 200 objects", 1, "effect", 2),
  speed("get", 1, "promises", 1),
  speed("get of 10 kB with 200 objects", 1, "promises", 1),
  cpuTime("set", 1, 0.5),
  cpuTime("set with a time to live", 1, 0.6),
  cpuTime("set with a time to live", 10, 1.5),
  cpuTime("set of a text of 10 kB", 1, 1.7),
  cpuTime("setAll", 10, 7),
  speed("add to a set and remove", 10, "effect", 2),
  speed("add to a counter in a map", 10, "effect", 2),
  speed("value of a set", 10, "effect", 50)
]

export const isComparedWithRedis = (name: Name): boolean => againstRedis.some((target) => target.name === name)

export const targets: ReadonlyArray<Target> = [
  ...againstRedis,
  duration("choice among 12 members of a pool", 5),
  growth("has"),
  growth("add to a set and remove"),
  growth("add to a counter in a map"),
  growth("clear of an empty store"),
  // A commit writes the whole row of an entity, so its state and its timers count as work.
  ...Record.toEntries(sizesWithPeers).map(([name, size]) => growth(name, size === "entries" ? 1 : 10))
]
