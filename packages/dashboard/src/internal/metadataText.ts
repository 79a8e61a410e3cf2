/** Formats a member's metadata, for the page and for the command `members`. */
import type * as Status from "@effect-gossip/core/Status"
import { shorten } from "./shorten.ts"

/** A member shows at most this many sections of its metadata, and this many characters of each value. */
const maxSections = 8
const maxValueLength = 60

/** Returns whether effect-gossip uses a section of the metadata for itself. Only `members --json` shows such sections. */
const isInternal = (section: string): boolean => section === "@presence" || section.startsWith("@effect-gossip/")

const showValue = (value: unknown): string => {
  if (typeof value !== "string") return JSON.stringify(value)
  return /^[^\s"]+$/.test(value) ? value : `"${value}"`
}

/** Returns a text such as `app/Role=worker` for each section of a member's metadata. */
export const showMetadata = (metadata: Status.Document["metadata"] = {}): Array<string> => {
  const sections = Object.entries(metadata).filter(([section]) => !isInternal(section))
  const shown = sections.slice(0, maxSections)
    .map(([section, value]) => `${shorten(section)}=${shorten(showValue(value), maxValueLength)}`)
  const omitted = sections.length - shown.length
  return omitted === 0 ? shown : [...shown, `and ${omitted} more`]
}
