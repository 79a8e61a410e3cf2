/**
 * Encodes the batch of a commit, which contains the commit's changes. A snapshot is divided into parts of the same format.
 *
 * ```text
 * kind 1 | [length meta] | count (length key | length record)* | count (length key)*
 * ```
 *
 * `kind` has one byte, and `meta` is the metadata of the collection. The first list has the keys to write, and the
 * second the keys to remove. The kind is 0 without metadata, and 1 with metadata. The kind is 2 if the metadata may
 * describe entries that were lost when the store was damaged.
 */
import {
  fromBinaryString,
  Malformed,
  Reader,
  sizeOf,
  toBinaryString,
  varintSize,
  Writer
} from "../../../internal/encoding/bytes.ts"

/** Changes that are committed together. */
export interface Batch {
  readonly puts: ReadonlyArray<readonly [key: Uint8Array, record: Uint8Array]>
  readonly removes: ReadonlyArray<Uint8Array>
  /** The new metadata of the collection. Undefined if they do not change. */
  readonly meta: Uint8Array | undefined
}

/** A batch in the store. */
export interface StoredBatch extends Batch {
  /** False if the metadata may describe entries that were lost when the store was damaged. */
  readonly isConsistent?: boolean
}

const kinds = { withoutMeta: 0, consistentMeta: 1, inconsistentMeta: 2 } as const

export const encode = ({ isConsistent = true, meta, puts, removes }: StoredBatch): Uint8Array => {
  let size = 1 + varintSize(puts.length) + varintSize(removes.length) + (meta === undefined ? 0 : sizeOf(meta))
  for (const [key, record] of puts) size += sizeOf(key) + sizeOf(record)
  for (const key of removes) size += sizeOf(key)
  const kindWithMeta = isConsistent ? kinds.consistentMeta : kinds.inconsistentMeta
  const writer = new Writer(size).byte(meta === undefined ? kinds.withoutMeta : kindWithMeta)
  if (meta !== undefined) writer.bytes(meta)
  writer.varint(puts.length)
  for (const [key, record] of puts) writer.bytes(key).bytes(record)
  writer.varint(removes.length)
  for (const key of removes) writer.bytes(key)
  return writer.done()
}

/**
 * Decodes a batch. Throws {@link Malformed} if the bytes are not a valid batch. If the checksum was correct, this error
 * means that a newer version of the library wrote the batch.
 */
export const decode = (bytes: Uint8Array): StoredBatch => {
  const reader = new Reader(bytes)
  // copy the bytes, because a view would keep the complete file in memory
  const read = () => reader.bytes().slice()
  const kind = reader.byte()
  const isKnownKind = kind <= kinds.inconsistentMeta
  if (!isKnownKind) throw new Malformed(`a kind from 0 to ${kinds.inconsistentMeta}`)
  const meta = kind === kinds.withoutMeta ? undefined : read()
  const puts: Array<readonly [Uint8Array, Uint8Array]> = []
  for (let left = reader.varint(); left > 0; left--) puts.push([read(), read()])
  const removes: Array<Uint8Array> = []
  for (let left = reader.varint(); left > 0; left--) removes.push(read())
  if (!reader.isAtEnd) throw new Malformed("no bytes after the batch")
  return { puts, removes, meta, isConsistent: kind !== kinds.inconsistentMeta }
}

/** Approximate size of an entry without its key and its record, in bytes. */
const overhead = 8

/** All committed data of a collection. */
export class Contents {
  /** The records, indexed by the entry's key as a string (see `toBinaryString`). */
  readonly entries = new Map<string, Uint8Array>()
  meta: Uint8Array | undefined
  /** False if the metadata may describe lost entries. Committing new metadata makes it true again. */
  isConsistent = true
  /** Approximate size of a snapshot. */
  bytes = 0

  apply({ isConsistent = true, meta, puts, removes }: StoredBatch): void {
    for (const [key, record] of puts) {
      const encodedKey = toBinaryString(key)
      this.#remove(encodedKey)
      this.entries.set(encodedKey, record)
      this.bytes += encodedKey.length + record.length + overhead
    }
    for (const key of removes) this.#remove(toBinaryString(key))
    if (meta === undefined) return
    this.meta = meta
    this.isConsistent = isConsistent
  }

  #remove(key: string): void {
    const record = this.entries.get(key)
    if (record === undefined) return
    this.entries.delete(key)
    this.bytes -= key.length + record.length + overhead
  }

  /** Returns a copy that later commits do not change. */
  copy(): Contents {
    const copy = new Contents()
    for (const [key, record] of this.entries) copy.entries.set(key, record)
    copy.meta = this.meta
    copy.isConsistent = this.isConsistent
    copy.bytes = this.bytes
    return copy
  }

  /** Divides the contents into batches of about `size` bytes. */
  *parts(size: number): Generator<StoredBatch, void> {
    const { isConsistent } = this
    let puts: Array<readonly [Uint8Array, Uint8Array]> = []
    let meta = this.meta
    let bytes = 0
    for (const [encodedKey, record] of this.entries) {
      if (bytes > 0 && bytes + encodedKey.length + record.length > size) {
        yield { puts, removes: [], meta, isConsistent }
        puts = []
        meta = undefined
        bytes = 0
      }
      puts.push([fromBinaryString(encodedKey), record])
      bytes += encodedKey.length + record.length + overhead
    }
    yield { puts, removes: [], meta, isConsistent }
  }
}
