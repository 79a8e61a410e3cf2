/**
 * Calculates the ids of rumors that have large payloads.
 *
 * If a payload exceeds `maxBulkMessageSize` (60 KiB), the id of its rumor is a hash of the content. A node may receive
 * such a payload in chunks, and from several peers. The id shows whether one of the chunks was wrong.
 */
import { sha256 } from "@noble/hashes/sha2.js"
import * as Hex from "effect/encoding/Hex"
import { toUtf8, uint32At } from "../../../internal/encoding/bytes.ts"
import type { Cipher } from "../../../transport/Cipher.ts"
import type { Rumor } from "../../Strategy.ts"
import { maxBulkMessageSize } from "../messageSizes.ts"

export type Content = Pick<Rumor, "origin" | "payload" | "publishedAt" | "strategy" | "topic">

/**
 * Returns the id of a rumor with a large payload. Returns `undefined` for a small payload, because such a rumor has a
 * random id.
 */
export const contentId = (
  { origin, payload, publishedAt, strategy, topic }: Content,
  cipher?: Cipher["Service"]
): number | undefined => {
  // a payload this small is never sent in chunks
  if (payload.length <= maxBulkMessageSize) return undefined
  // spaces are unambiguous separators, because topic names and node names contain no white space
  const text = `${topic} ${origin} ${publishedAt} ${strategy} ${Hex.encode((cipher?.sha256 ?? sha256)(payload))}`
  const hash = sha256(toUtf8(text))
  // The id of a rumor has 53 bits.
  const high21Bits = uint32At(hash, 0) >>> 11
  const low32Bits = uint32At(hash, 4)
  return high21Bits * 0x1_0000_0000 + low32Bits
}
