/** Forges updates, rumors, writes and requests. */
import type { Member } from "@effect-gossip/core/Membership"
import { crc32 } from "node:zlib"
import { wireVersion } from "../../../packages/core/src/internal/encoding/formatVersion.ts"
import * as Wire from "../wire.ts"
import type { Attacker } from "./attacker.ts"
import { Accounts, honest, intruder, Orders, writer } from "./cluster.ts"

// -----------------------------------------------------------------------------
// membership
// -----------------------------------------------------------------------------

export type Subject = Pick<Member, "id" | "address" | "incarnation">

export const subject = ({ address, id, incarnation }: Subject, raise = 0): Subject => ({
  id,
  address,
  incarnation: incarnation + raise
})

export const alive = (
  member: Subject
) => ({ _tag: "Alive", ...subject(member), protocolVersion: wireVersion.written } as const)

export const sync = ({ address, askAs }: Attacker, to: string, updates: ReadonlyArray<Wire.MemberUpdate>): void =>
  askAs(intruder, to, { _tag: "SyncRequest", id: intruder, address, table: 0, updates })

/** Sends updates by gossip and by a sync. */
export const forge = (attacker: Attacker, updates: ReadonlyArray<Wire.MemberUpdate>): void => {
  // send updates about the attacker's address from that address, because no member would confirm them
  const own = updates.filter(({ address }) => address === attacker.address)
  if (own.length > 0) attacker.announce(own)
  if (own.length < updates.length) attacker.tell(updates.filter((update) => !own.includes(update)))
  sync(attacker, writer, updates)
}

// -----------------------------------------------------------------------------
// topics and maps
// -----------------------------------------------------------------------------

/** The numeric id of `DirectMailWithRepair`, which is the default strategy. */
export const strategy = 3

/** Derives the id from the content, so that different forgeries get different ids. */
export const withNewId = (rumor: Wire.Rumor): Wire.Rumor => ({
  ...rumor,
  id: crc32(rumor.payload, crc32(rumor.origin))
})

const rumor = (topic: string, origin: string, publishedAt: number, payload: Uint8Array): Wire.Rumor =>
  withNewId({ _tag: "Rumor", id: 0, topic, origin, publishedAt, strategy, payload })

/** The header of a batch: the process id, the number 1, and no time since a previous batch. */
const firstBatch = [0, 0, 0, 0, 1, 0]

export const publishAs = (attacker: Attacker, origin: string, now: number, text: string): void => {
  const payload = Uint8Array.of(...firstBatch, ...Wire.messageFrame(text))
  attacker.tell([{ ...rumor(Orders.key, origin, now, payload), batch: true }])
}

interface Entry {
  readonly key: Uint8Array
  readonly versioned: Wire.VersionedValue
}

/** Sends entries as anti-entropy does, under the attacker's own name and under those of two members. */
const transfer = (attacker: Attacker, to: string, entries: ReadonlyArray<Entry>): void => {
  const packed = Wire.packEntries(entries.map(({ key, versioned }) => Wire.packEntry(key, Wire.packRecord(versioned))))
  for (const sender of [intruder, ...honest.filter((name) => name !== to).slice(-2)]) {
    const request = { _tag: "TransferEntries", entries: packed } as const
    attacker.askAs(sender, to, { _tag: "ReconcileRequest", collection: Accounts.key, request })
  }
}

/** Writes one value to several keys, or deletes them. Half of the keys go in a rumor, and half by anti-entropy. */
export const writeAs = (
  attacker: Attacker,
  origin: string,
  millis: number,
  keys: ReadonlyArray<string>,
  text: string | undefined
): void => {
  const to = honest.at(-1)!
  const value = text === undefined ? undefined : Wire.encodeValue(text)
  const writes = keys.map((key, counter) => ({ key: Wire.encodeValue(key), time: { millis, counter }, value }))
  const replica = Wire.replicaId(origin, millis)
  const entries = writes.splice(writes.length / 2)
    .map(({ key, time }) => ({ key, versioned: { ...time, replica, value } }))
  const batch = Wire.packBatch({ incarnation: millis, previous: { millis: 0, counter: 0 }, writes })
  attacker.tell([rumor(`oneshot:${Accounts.key}`, origin, millis, batch)], [to])
  transfer(attacker, to, entries)
}
