/** The entity store in memory. As the simplest implementation, it also illustrates the contract in `EntityStore.ts`. */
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
  expires: number
}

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
  const timers = new Map<string, Due & { readonly type: string; readonly shard: string }>()
  /** A cache of the sorted keys. It is cleared when a row is added. */
  let sorted: ReadonlyArray<string> | undefined

  const claim = ({ keepFor, key, type }: Claim, owner: string) => {
    const row = rows.get(key) ??
      { type, events: new Map(), owner, version: 0, value: null, calls: null, isEmpty: true, expires: 0 }
    if (!rows.has(key)) sorted = undefined
    rows.set(key, row)
    row.owner = owner
    if (row.isEmpty) row.expires = Math.max(row.expires, now() + keepFor)
    return { key, version: row.version, value: row.value, calls: row.calls, now: now() }
  }

  const write = ({ calls, expires, isEmpty, key, owner, shard, value, version, wake, ...added }: Write) => {
    const row = rows.get(key)
    if (row === undefined || row.owner !== owner || row.version > version) return false
    Object.assign(row, { version, value, calls, isEmpty, expires })
    if (wake === null) timers.delete(key)
    else timers.set(key, { key, wake, shard, type: row.type })
    for (const event of added.events) row.events.set(event.position, event.value)
    for (let position = added.trim; position > added.trimmed; position--) row.events.delete(position)
    for (const receipt of added.receipts) receipts.set(receiptKey(key, receipt.id), receipt)
    return true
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
    const expired = <A extends { readonly expires: number }>(records: Map<string, A>) =>
      [...records].filter(([, { expires }]) => expires <= now()).slice(0, limit)
    const oldRows = expired(rows)
    const oldReceipts = expired(receipts)
    for (const [key, row] of oldRows) {
      if (row.isEmpty) rows.delete(key)
      else Object.assign(row, { calls: null, expires: Infinity })
    }
    for (const [key] of oldReceipts) receipts.delete(key)
    return Math.max(oldRows.length, oldReceipts.length)
  }

  return {
    claim: (claims, owner) => Effect.sync(() => claims.map((each) => claim(each, owner))),
    write: (writes) => Effect.sync(() => writes.filter(write).map(({ key }) => key)),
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
