/**
 * Limits the bytes per second that all processes together write to the lease table in Kubernetes.
 *
 * Each lock writes the whole table. etcd keeps each version for up to 10 minutes, and refuses all writes of its
 * Kubernetes cluster when it is full. So a version of the table must reach a minimum age before a process replaces it:
 * the time that the new bytes take at `bytesPerMillisecond`. A process counts that age from when it first saw the
 * version, and its write succeeds only if that version is still stored. So the limit holds for any number of processes,
 * without a common clock. Other records never wait, so the limit cannot delay a renewal.
 *
 * For example, a table of 40 kB must be 40 ms old. The process that has written it waits for 80 ms. That process is
 * the first to see its version, and would otherwise win every conflict.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import type { Entry, LeaseStore } from "../../LeaseStore.ts"
import { tableKey } from "./leaseTable.ts"
import { decodeSession } from "./sessionRecord.ts"
import { timesOf } from "./times.ts"

/** Ten minutes at this rate take 600 MB of the 2 GiB that etcd has by default. */
const bytesPerMillisecond = 1000

/** A version of the table, and the time at which this process first saw it. */
interface Sighting {
  readonly version: string
  readonly at: number
  readonly writer: "self" | "other"
}

const encoder = new TextEncoder()

/** Returns the time from which this process may replace a version with `value`. */
const earliestWrite = ({ at, writer }: Sighting, value: string): number => {
  const minAge = encoder.encode(value).length / bytesPerMillisecond
  return at + (writer === "self" ? 2 * minAge : minAge)
}

/**
 * Returns a store with the limit. Under a short lease duration, the wait can exceed the timeout of one call. The write
 * then reports a conflict, so that the round tries again, and the version keeps the age that it has reached.
 */
export const limitWriteRate = Effect.fnUntraced(
  function*(store: LeaseStore["Service"]): Effect.fn.Return<LeaseStore["Service"]> {
    const clock = yield* Clock.Clock
    let latest: Sighting | undefined
    /** The longest wait in one call. The session of this process shows its lease duration, and thus its timeout. */
    let maxWait = Infinity

    const see = (version: string): Sighting => {
      if (latest?.version !== version) latest = { version, at: monotonicMillis(clock), writer: "other" }
      return latest
    }

    const seeTable = (entries: ReadonlyArray<Entry>): void => {
      const table = entries.find(({ key }) => key === tableKey)
      if (table !== undefined) see(table.version)
    }

    const replaceTable = Effect.fnUntraced(function*(expected: string, value: string) {
      const wait = earliestWrite(see(expected), value) - monotonicMillis(clock)
      if (wait > 0) yield* Effect.sleep(Math.min(wait, maxWait))
      if (wait > maxWait) return Option.none<string>()
      const version = yield* store.compareAndSet(tableKey, expected, value)
      if (Option.isSome(version)) latest = { version: version.value, at: monotonicMillis(clock), writer: "self" }
      return version
    })

    return {
      ...store,
      list: Effect.tap(store.list, (entries) => Effect.sync(() => seeTable(entries))),
      compareAndSet: (key, expected, value) =>
        Effect.suspend(() => {
          if (key === tableKey && expected !== undefined) return replaceTable(expected, value)
          const session = decodeSession({ key, value })
          // Leave two thirds of the timeout to the API server.
          if (session !== undefined) maxWait = timesOf(session.duration).callTimeout / 3
          return store.compareAndSet(key, expected, value)
        })
    }
  }
)
