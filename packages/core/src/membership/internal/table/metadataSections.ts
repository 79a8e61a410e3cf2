/**
 * The format of a member's metadata: named sections, so that each part of an application changes only its own data.
 *
 * Other members store and forward the metadata as bytes, and need not know the sections.
 */
import * as Schema from "effect/Schema"
import { attempt, fromUtf8, toUtf8, Writer } from "../../../internal/encoding/bytes.ts"
import { Zone } from "../../../internal/encoding/messageFields.ts"

/** The content of each section, by the id of the section. */
export type Sections = ReadonlyMap<string, Uint8Array>

/** The id of the section with the zone of a member. Applications neither see nor change this section. */
export const zoneSection = "@zone"

/** Encodes the sections, and the zone if there is one. Each section is written as its id followed by its content. */
export const packSections = (sections: Sections, zone?: string): Uint8Array => {
  const writer = new Writer()
  if (zone !== undefined) writer.bytes(toUtf8(zoneSection)).bytes(toUtf8(zone))
  for (const [id, content] of sections) writer.bytes(toUtf8(id)).bytes(content)
  return writer.done()
}

const unpack = (bytes: Uint8Array) =>
  attempt(bytes, (reader) => {
    const sections = new Map<string, Uint8Array>()
    while (!reader.isAtEnd) {
      const id = fromUtf8(reader.bytes())
      if (id === undefined) return undefined
      sections.set(id, reader.bytes())
    }
    return sections
  })

/** Returns the sections of the application, or `undefined` for malformed bytes. */
export const unpackSections = (bytes: Uint8Array): Sections | undefined => {
  const sections = unpack(bytes)
  sections?.delete(zoneSection)
  return sections
}

const isZone = Schema.is(Zone)

/** Returns the zone in the metadata of a member. A malformed zone counts as none. */
export const zoneOf = (bytes: Uint8Array): string | undefined => {
  const content = bytes.length === 0 ? undefined : unpack(bytes)?.get(zoneSection)
  const zone = content && fromUtf8(content)
  return zone !== undefined && isZone(zone) ? zone : undefined
}
