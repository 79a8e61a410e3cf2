/** Writes and entries of one key, for the tests of decisions that need no cluster. */
import { toBinaryString } from "../../../src/internal/encoding/bytes.ts"
import type { VersionedValue } from "../../../src/replication/internal/collection/encoding.ts"
import { StoredEntry } from "../../../src/replication/internal/collection/entries.ts"
import { type ReplicaId, replicaId } from "../../../src/replication/internal/versions/versionVector.ts"

export const key = "key"

export const writer = replicaId("writer", 1)

/** Returns a write of a value at the time `millis`. */
export const value = (millis: number, text = "value", replica: ReplicaId = writer): VersionedValue => ({
  millis,
  counter: 0,
  replica,
  value: new TextEncoder().encode(text)
})

export const tombstone = (millis: number): VersionedValue => ({ ...value(millis), value: undefined })

/** Gives a write a time to live. If the write is a tombstone, the result stands for a value that has expired. */
export const expiring = (write: VersionedValue, timeToLive = 1000): VersionedValue => ({
  ...write,
  lifetime: { timeToLive, expiresAt: write.millis + timeToLive }
})

/** Returns the entry of a node that has stored a write. */
export const stored = ({ value, ...fields }: VersionedValue): StoredEntry =>
  Object.assign(new StoredEntry(key), fields, {
    encodedValue: value && toBinaryString(value),
    size: key.length + (value?.length ?? 0)
  })
