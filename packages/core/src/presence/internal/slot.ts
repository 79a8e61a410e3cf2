/**
 * A slot of a presence list, and its encoding. A slot is _free_ after its entry was deleted. The owner broadcasts
 * changed slots as rumors. `../README.md` defines the terms _owner_, _list_ and _slot_.
 *
 * The encodings have these fields:
 *
 * ```text
 *  slot:  index · revision · version · service (empty for a free slot) · key · value
 *  rumor: list id · slots
 * ```
 *
 * In memory, `service`, `key` and `value` are binary strings, with one character for each byte.
 */
import { sha256 } from "@noble/hashes/sha2.js"
import { attempt, type Reader, toBinaryString, toUtf8, Writer } from "../../internal/encoding/bytes.ts"

export interface Content {
  /** Identifies the presence service of the entry, by the first 6 bytes of a hash of its name. */
  readonly service: string
  readonly key: string
  readonly value: string
}

export interface Slot extends Content {
  readonly owner: string
  readonly index: number
  /** Number of changes to this slot so far. */
  readonly revision: number
  /** Number of changes to the whole list, up to the last change of this slot. */
  readonly version: number
}

/** Identifies a list. Each process of an owner draws a new `id`. */
export interface ListName {
  readonly owner: string
  readonly id: number
}

export const free: Content = { service: "", key: "", value: "" }

/** Returns the 6 bytes that stand for the name of a service in each of its slots. */
export const serviceId = (name: string): string => toBinaryString(sha256(toUtf8(name)).subarray(0, 6))

const writeSlot = (writer: Writer, { index, key, revision, service, value, version }: Slot): Writer => {
  writer.varint(index).varint(revision).varint(version)
  for (const text of [service, key, value]) writer.varint(text.length).binaryString(text)
  return writer
}

/** Returns `known` if it is equal to `text`. Slots then share one string in memory, instead of holding a copy each. */
const shared = (text: string, known: string | undefined): string => text === known ? known : text

const readSlot = (reader: Reader, owner: string, before: Slot | undefined): Slot => ({
  owner,
  index: reader.varint(),
  revision: reader.varint(),
  version: reader.varint(),
  service: shared(toBinaryString(reader.bytes()), before?.service),
  key: toBinaryString(reader.bytes()),
  value: toBinaryString(reader.bytes())
})

/**
 * Packs as many slots as fit into `maxSize` bytes, from the index `start` on. The first slot is always packed, even if
 * it is larger.
 */
export const packSlots = (
  slots: ReadonlyArray<Slot>,
  maxSize: number,
  start = 0
): { readonly bytes: Uint8Array; readonly count: number } => {
  const writer = new Writer()
  let size = 0
  let count = 0
  for (; start + count < slots.length; count++) {
    writeSlot(writer, slots[start + count]!)
    if (count > 0 && writer.size > maxSize) break
    size = writer.size
  }
  return { bytes: writer.done().subarray(0, size), count }
}

/** Returns `undefined` if a slot is malformed. */
export const unpackSlots = ({ owner }: ListName, bytes: Uint8Array): Array<Slot> | undefined =>
  attempt(bytes, (reader) => {
    const slots: Array<Slot> = []
    while (!reader.isAtEnd) slots.push(readSlot(reader, owner, slots.at(-1)))
    return slots
  })

/**
 * Packs slots of this node into rumors of at most `maxSize` bytes of slots each. A slot that is larger gets a rumor of
 * its own.
 */
export function* packRumors(list: ListName, slots: ReadonlyArray<Slot>, maxSize: number): Generator<Uint8Array> {
  for (let start = 0; start < slots.length;) {
    const { bytes, count } = packSlots(slots, maxSize, start)
    start += count
    yield new Writer().varint(list.id).raw(bytes).done()
  }
}

/**
 * Reads the slots of a rumor. Returns an empty array if the rumor has another list id, for example because it comes
 * from an earlier process of the owner. Returns `undefined` for a malformed rumor.
 */
export const unpackRumor = (list: ListName, bytes: Uint8Array): Array<Slot> | undefined =>
  attempt(bytes, (reader) => reader.varint() === list.id ? unpackSlots(list, reader.rest()) : [])
