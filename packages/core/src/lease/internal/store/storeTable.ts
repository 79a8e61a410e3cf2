/** Reads and writes the table of leases in a lease store, and ends the sessions of failed processes. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { toUtf8 } from "../../../internal/bytes.ts"
import { LocalNode } from "../../../node/LocalNode.ts"
import { fail, LeaseStoreFailed } from "../../errors.ts"
import { type Entry, type LeaseStore, maxValueSize } from "../../LeaseStore.ts"
import * as Table from "./leaseTable.ts"
import type { SessionLeases } from "./sessionLeases.ts"
import { sessionPrefix } from "./sessionRecord.ts"
import { SessionWatch } from "./sessionWatch.ts"
import { randomId } from "./storeSession.ts"

/** The size in bytes above which the table takes no new entries. The rest is for numbers that get more digits. */
const maxTableSize = maxValueSize - 10_000

/** Maximum number of sessions that a process ends at the same time. */
const concurrency = 8

/** @param onTable gets each table that the process has read or written, without the expired sessions */
export const make = Effect.fnUntraced(
  function*(
    store: LeaseStore["Service"],
    leases: SessionLeases,
    now: () => number,
    onTable: (table: Table.LeaseTable) => Effect.Effect<unknown>
  ) {
    const node = yield* LocalNode
    const watch = new SessionWatch()
    /** The table that this process has last read or written. */
    let known = { value: "", table: Table.emptyTable(yield* randomId) }

    const decode = Effect.fnUntraced(function*(entry: Entry | undefined) {
      // a deleted table gets its id and its token back
      if (entry === undefined) return { ...known.table, holders: [], waiters: [] }
      if (entry.value === known.value) return known.table
      const result = Table.decodeTable(entry.value)
      if (result._tag === "Failure") {
        const cause =
          `the record "${entry.key}" is malformed, so all leases count as held. If another release has written it, `
          + `run that release. Otherwise stop all nodes, and delete the record. ${result.failure.message}`
        return yield* fail(new LeaseStoreFailed({ operation: "list", cause }))
      }
      known = { value: entry.value, table: result.success }
      return known.table
    })

    /** Deletes expired sessions. Returns the sessions that have ended for good. */
    const endSessions = Effect.fnUntraced(function*(entries: ReadonlyArray<Entry>, table: Table.LeaseTable) {
      watch.observe(entries.filter(({ key }) => key.startsWith(sessionPrefix)), now())
      const expired = watch.expired(now())
      const keysOf = (sessions: typeof expired) => new Set(sessions.map(({ key }) => key))
      // a missing table has no id yet
      if (entries.some(({ key }) => key === Table.tableKey)) {
        yield* onTable(Table.withoutSessions(table, keysOf(expired)))
      }
      const deleted = keysOf(
        yield* Effect.filter(expired, ({ key, version }) => store.delete(key, version), { concurrency })
      )
      const live = new Set(entries.map(({ key }) => key))
      for (const { key } of expired) live.delete(key)
      // A renewal can win against the deletion. A list is no snapshot, so it can also lack a new session.
      const doubtful = [...Table.sessionsOf(table)].filter((key) => !live.has(key))
      const hasEnded = (key: string) =>
        deleted.has(key) ? Effect.succeed(true) : Effect.map(store.read(key), Option.isNone)
      return new Set(yield* Effect.filter(doubtful, hasEnded, { concurrency }))
    })

    const planWithinLimit = (table: Table.LeaseTable) => {
      const plan = leases.plan(table, true)
      if (plan === undefined || Table.isSameTable(plan.table, table)) return plan
      if (toUtf8(Table.encodeTable(plan.table)).length <= maxTableSize) return plan
      node.warn(
        "lease table",
        `leases are refused, because they need over ${maxTableSize} bytes. Use fewer or shorter names`,
        { kind: "LeasesRefused", severity: "Error" }
      )
      return leases.plan(table, false)
    }

    /** Writes all local changes at once. Returns the table, or `undefined` if another process has written first. */
    const update = Effect.gen(function*() {
      const entries = yield* store.list
      const entry = entries.find(({ key }) => key === Table.tableKey)
      const stored = yield* decode(entry)
      const plan = planWithinLimit(Table.withoutSessions(stored, yield* endSessions(entries, stored)))
      if (plan === undefined) {
        return yield* fail(
          new LeaseStoreFailed({ operation: "compareAndSet", cause: "the session was not renewed in time" })
        )
      }
      if (entry === undefined || !Table.isSameTable(plan.table, stored)) {
        const value = Table.encodeTable(plan.table)
        if (Option.isNone(yield* store.compareAndSet(Table.tableKey, entry?.version, value))) return undefined
        known = { value, table: plan.table }
      }
      leases.confirm(plan)
      yield* onTable(plan.table)
      return plan.table
    })

    return { update, nextExpiry: () => watch.nextExpiry(now()), starvingAt: () => watch.starvingAt }
  }
)
