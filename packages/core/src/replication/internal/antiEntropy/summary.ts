/**
 * The summary of one collection, from which a peer sees whether its own copy differs. Each field takes 4 bytes:
 *
 * ```text
 * hash of the name · checksum of the entries (count · high · low · checked) · hash of the version vector
 * ```
 */
import { Reader, Writer } from "../../../internal/encoding/bytes.ts"
import type { Checksum } from "../../../reconciliation/itemIndex.ts"
import type { CollectionState } from "../collection/collectionState.ts"
import { summarySize } from "../messages.ts"

export interface CollectionSummary extends Checksum {
  readonly nameHash: number
  readonly versionsHash: number
}

export const summarize = ({ entries, nameHash, writes }: CollectionState): CollectionSummary => {
  entries.refresh()
  return { nameHash, ...entries.index.checksum, versionsHash: writes.committed.hash }
}

export const hasSameEntries = (a: Checksum, b: Checksum): boolean =>
  a.count === b.count && a.high === b.high && a.low === b.low && a.checked === b.checked

export const writeNameAndChecksum = (writer: Writer, summary: CollectionSummary): Writer =>
  writer.uint32(summary.nameHash).uint32(summary.count).uint32(summary.high).uint32(summary.low).uint32(summary.checked)

export const packSummaries = (summaries: ReadonlyArray<CollectionSummary>): Uint8Array => {
  const writer = new Writer(summaries.length * summarySize)
  for (const summary of summaries) writeNameAndChecksum(writer, summary).uint32(summary.versionsHash)
  return writer.done()
}

export const unpackSummaries = (bytes: Uint8Array): ReadonlyArray<CollectionSummary> => {
  const reader = new Reader(bytes)
  return Array.from({ length: Math.floor(bytes.length / summarySize) }, () => ({
    nameHash: reader.uint32(),
    count: reader.uint32(),
    high: reader.uint32(),
    low: reader.uint32(),
    checked: reader.uint32(),
    versionsHash: reader.uint32()
  }))
}
