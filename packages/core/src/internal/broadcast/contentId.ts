/**
 * Calculates the ids of rumors that have large payloads.
 *
 * The id of a large rumor is a hash of its content. A node receives a large payload in pieces, possibly from several
 * peers. The id shows whether one of the pieces was wrong.
 */
import type { Rumor } from "../../Strategy.ts"
import { sha256 } from "../base/sha256.ts"

/** A rumor has a random id if its payload has at most this many bytes. Payloads this small are never sent in pieces. */
export const maxWholeSize = 8 * 1024

export type Content = Pick<Rumor, "origin" | "payload" | "publishedAt" | "strategy" | "topic">

/**
 * Returns the id of a rumor with a large payload. Returns `undefined` for a small payload, because such a rumor has a
 * random id.
 */
export const contentId = (content: Content): number | undefined =>
  content.payload.length <= maxWholeSize ? undefined : hashId(content)

/** Returns a hash of the content as an id. */
export const hashId = ({ origin, payload, publishedAt, strategy, topic }: Content): number => {
  // spaces are unambiguous separators, because topic names and node names contain no white space
  const text = `${topic} ${origin} ${publishedAt} ${strategy} ${sha256(payload).join(" ")}`
  const [high, low] = sha256(new TextEncoder().encode(text))
  return (high! >>> 11) * 0x1_0000_0000 + low!
}
