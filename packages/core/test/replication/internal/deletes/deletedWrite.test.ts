import { assert, describe, it } from "@effect/vitest"
import { atMillis } from "../../../../src/replication/internal/clock/timestamp.ts"
import type { VersionedValue } from "../../../../src/replication/internal/collection/encoding.ts"
import { isDeletedWrite } from "../../../../src/replication/internal/deletes/deletedWrite.ts"
import {
  type Containers,
  type KeyRecord,
  knownKeys,
  recordOf
} from "../../../../src/replication/internal/deletes/keyRecord.ts"
import { VersionVector } from "../../../../src/replication/internal/versions/versionVector.ts"
import { key, stored, tombstone, value, writer } from "../writes.ts"

/** What the node knows of the key. By default, it knows nothing. */
interface Given {
  readonly held?: VersionedValue
  readonly dropped?: VersionedValue
  readonly remembered?: VersionedValue
  /** The time up to which the node has observed the writes of the writer. */
  readonly observedUpTo?: number
  readonly watermark?: number
}

/** Returns a container that has at most one record. */
const holding = <A>(record: A | undefined) => ({
  get: () => record,
  all: () => (record === undefined ? [] : [record]).values()
})

const containersOf = ({ dropped, held, remembered }: Given): Containers => ({
  entries: holding(held && stored(held)),
  dropped: holding(dropped && { encodedKey: key, entry: dropped, at: dropped }),
  remembered: holding(remembered && { ...remembered, encodedKey: key })
})

const isDeleted = (write: VersionedValue, given: Given) => {
  const { observedUpTo = 0, watermark = 0 } = given
  const observed = new VersionVector()
  observed.raise(writer, atMillis(observedUpTo))
  return isDeletedWrite(write, recordOf(key, containersOf(given)), observed, atMillis(watermark))
}

describe("the record of a key", () => {
  const all = { held: value(50), dropped: value(40), remembered: tombstone(30) }

  it.each<[string, Given, KeyRecord["_tag"]]>([
    ["is its value, whatever else the node has", all, "Value"],
    ["is its tombstone in the same way", { ...all, held: tombstone(50) }, "Tombstone"],
    [
      "is a dropped entry, although an earlier delete is remembered",
      { dropped: value(40), remembered: tombstone(30) },
      "Dropped"
    ],
    ["is a remembered delete, if nothing else is left", { remembered: tombstone(30) }, "Remembered"],
    ["is unknown otherwise", {}, "Unknown"]
  ])("%s", (_, given, expected) => {
    assert.strictEqual(recordOf(key, containersOf(given))._tag, expected)
    assert.deepStrictEqual([...knownKeys(containersOf(given))], expected === "Unknown" ? [] : [key])
  })
})

describe("a write with the time 30 counts as deleted", () => {
  it.each<[string, Given]>([
    ["if the node has observed it, and has removed a later tombstone", { observedUpTo: 50, watermark: 40 }],
    ["if the node has observed it, and holds an earlier tombstone", {
      held: tombstone(20),
      observedUpTo: 50,
      watermark: 40
    }],
    ["if the node has never observed it, but remembers a later delete", { remembered: tombstone(40) }],
    ["if the node has dropped this write", { dropped: value(30) }],
    ["if the node has dropped a later write", { dropped: value(40) }],
    ["if the node has dropped it after an earlier delete", { remembered: tombstone(20), dropped: value(30) }]
  ])("%s", (_, given) => assert.isTrue(isDeleted(value(30), given)))
})

describe("a write with the time 30 is not lost", () => {
  it.each<[string, Given]>([
    ["if the node has never observed it", { observedUpTo: 20, watermark: 40 }],
    ["if the node has removed no tombstone that is as late", { observedUpTo: 50, watermark: 20 }],
    ["if the node remembers only an earlier delete", { remembered: tombstone(20), watermark: 40 }],
    ["if the node has dropped only an earlier write", { dropped: value(20), watermark: 40 }],
    ["if the key has a value, which a clock correction has made earlier", {
      held: value(20),
      observedUpTo: 50,
      watermark: 40
    }],
    ["if an earlier tombstone has taken the place of a remembered delete", {
      held: tombstone(20),
      remembered: tombstone(40)
    }]
  ])("%s", (_, given) => assert.isFalse(isDeleted(value(30), given)))
})
