/**
 * The entity store in memory. `contract.ts` defines its operations and the fields of a row. As the simplest
 * implementation, this file also illustrates that contract.
 */
import * as Effect from "effect/Effect"
import type { Claim, Due, DueQuery, ListQuery, Operations, Receipt, Write } from "./contract.ts"

interface Row {
  readonly type: string
  readonly events: Map<number, string>
  owner: string
  version: number
  value: string | null
  calls: string | null
  isEmpty: boolean
  /** The time from which `collect` may clean the row. A claim of an empty row or a write sets it. */
  expires: number | undefined
}

/** The earliest timer of an entity. `wake` is its due time. */
interface Timer extends Due {
  readonly type: string
  readonly shard: string
}

const emptyRow = (type: string, owner: string): Row => ({
  type,
  events: new Map(),
  owner,
  version: 0,
  value: null,
  calls: null,
  isEmpty: true,
  expires: undefined
})

const byKey = (a: Due, b: Due) => {
  if (a.key === b.key) return 0
  return a.key < b.key ? -1 : 1
}

const byWake = (a: Due, b: Due) => a.wake - b.wake || byKey(a, b)

/** Joins an entity's key and a receipt's id. NUL is a safe separator, because a key never contains it. */
const receiptKey = (key: string, id: string) => `${key}\0${id}`

export const make = (now: () => number): Operations => {
  const rows = new Map<string, Row>()
  const receipts = new Map<string, Receipt>()
  const timers = new Map<string, Timer>()
  /** A cache of the sorted keys. It is cleared when a row is added. */
  let sorted: ReadonlyArray<string> | undefined

  const claim = ({ keepFor, key, type }: Claim, owner: string) => {
    const row = rows.get(key) ?? emptyRow(type, owner)
    if (!rows.has(key)) sorted = undefined
    rows.set(key, row)
    row.owner = owner
    if (row.isEmpty) row.expires = Math.max(row.expires ?? 0, now() + keepFor)
    return { key, version: row.version, value: row.value, calls: row.calls, now: now() }
  }

  const applyWrite = (row: Row, write: Write) => {
    const { calls, expires, isEmpty, key, shard, value, version, wake } = write
    Object.assign(row, { version, value, calls, isEmpty, expires })
    if (wake === null) timers.delete(key)
    else timers.set(key, { key, wake, shard, type: row.type })
    for (const event of write.events) row.events.set(event.position, event.value)
    for (let position = write.trim; position > write.trimmed; position--) row.events.delete(position)
    for (const receipt of write.receipts) receipts.set(receiptKey(key, receipt.id), receipt)
  }

  /** Returns the keys of the applied writes. A write of a former owner, or with an older version, is refused. */
  const writeAll = (writes: ReadonlyArray<Write>) => {
    const applied: Array<string> = []
    for (const write of writes) {
      const row = rows.get(write.key)
      const isAccepted = row !== undefined && row.owner === write.owner && row.version <= write.version
      if (!isAccepted) continue
      applyWrite(row, write)
      applied.push(write.key)
    }
    return applied
  }

  const events = ({ after, key, limit, maxLength = Infinity }: Parameters<Operations["events"]>[0]) => {
    const all = Array.from(rows.get(key)?.events ?? [], ([position, value]) => ({ position, value }))
    const later = all.filter(({ position }) => position > after).sort((a, b) => a.position - b.position)
    const page = []
    let length = 0
    for (const event of later) {
      if (page.length >= limit || length >= maxLength) break
      page.push(event)
      length += event.value.length
    }
    return page
  }

  const due = ({ after, except, limit, shards, types, until }: DueQuery) =>
    [...timers.values()]
      .filter((row) => row.wake <= until && (after === undefined || byWake(row, after) > 0))
      .filter((row) => types.includes(row.type) && (shards === undefined || shards.includes(row.shard)))
      .filter((row) => except?.includes(row.shard) !== true)
      .sort(byWake)
      .slice(0, limit)
      .map(({ key, wake }) => ({ key, wake }))

  const list = ({ after, limit, type }: ListQuery) => {
    const page = []
    sorted ??= [...rows.keys()].toSorted()
    for (const key of sorted) {
      if (page.length === limit) break
      if (after !== undefined && key <= after) continue
      const row = rows.get(key)
      if (row?.type === type && !row.isEmpty) page.push({ key, value: row.value! })
    }
    return page
  }

  const collect = (limit: number) => {
    const expired = <A extends Pick<Row, "expires">>(records: Map<string, A>) =>
      [...records].filter(([, { expires }]) => expires !== undefined && expires <= now()).slice(0, limit)
    const oldRows = expired(rows)
    const oldReceipts = expired(receipts)
    for (const [key, row] of oldRows) {
      if (row.isEmpty) rows.delete(key)
      else Object.assign(row, { calls: null, expires: undefined })
    }
    for (const [key] of oldReceipts) receipts.delete(key)
    return Math.max(oldRows.length, oldReceipts.length)
  }

  return {
    claim: (claims, owner) => Effect.sync(() => claims.map((each) => claim(each, owner))),
    write: (writes) => Effect.sync(() => writeAll(writes)),
    receipts: (queries) =>
      Effect.sync(() =>
        queries.flatMap(({ id, key }) => {
          const receipt = receipts.get(receiptKey(key, id))
          return receipt === undefined || receipt.expires <= now() ? [] : [{ key, id, value: receipt.value }]
        })
      ),
    events: (query) => Effect.sync(() => events(query)),
    due: (query) => Effect.sync(() => due(query)),
    list: (query) => Effect.sync(() => list(query)),
    collect: (limit) => Effect.sync(() => collect(limit)),
    inspect: (key) =>
      Effect.sync(() => {
        const row = rows.get(key)
        if (row === undefined) return undefined
        const size = new TextEncoder().encode(row.value ?? "").length
        return { version: row.version, size, wake: timers.get(key)?.wake ?? null, isEmpty: row.isEmpty }
      })
  }
}
