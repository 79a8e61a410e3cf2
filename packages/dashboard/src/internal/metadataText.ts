/** Formats a member's metadata, for the page and for the command `members`. */
import type * as Status from "@effect-gossip/core/Status"
import { shorten } from "./shorten.ts"

/** A list of members shows at most this many sections of a member, and this many characters of each value. */
const maxSections = 8
const maxValueLength = 60

/** Returns whether effect-gossip uses a section of the metadata for itself. Only `members --json` shows such sections. */
const isInternal = (section: string): boolean => section === "@presence" || section.startsWith("@effect-gossip/")

const showValue = (value: unknown): string => {
  if (typeof value !== "string") return JSON.stringify(value)
  return /^[^\s"]+$/.test(value) ? value : `"${value}"`
}

/** Returns all of the application's sections of a member's metadata, each with its whole value as text. */
export const sectionsOf = (metadata: Status.Document["metadata"] = {}): Array<[section: string, value: string]> =>
  Object.entries(metadata)
    .filter(([section]) => !isInternal(section))
    .map(([section, value]) => [section, showValue(value)])

/** Returns short texts such as `app/Role=worker` for the first sections of a member's metadata. */
export const showMetadata = (metadata?: Status.Document["metadata"]): Array<string> => {
  const sections = sectionsOf(metadata)
  const shown = sections.slice(0, maxSections)
    .map(([section, value]) => `${shorten(section)}=${shorten(value, maxValueLength)}`)
  const omitted = sections.length - shown.length
  return omitted === 0 ? shown : [...shown, `and ${omitted} more`]
}
