/** Bounds the size of a status document. */
import type { StatusDocument } from "../../StatusDocument.ts"
import { shorten } from "./binary.ts"

const maxRows = {
  notReady: 64,
  problems: 64,
  members: 2048,
  connections: 256,
  topics: 256,
  collections: 256,
  leases: 256,
  shards: 64,
  stalls: 64,
  propagation: 256
}

/** Maximum length of a text. Any valid name fits. */
const maxText = 1024

const clip = (value: unknown): unknown => {
  if (typeof value === "string") return shorten(value, maxText)
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map(clip)
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, clip(field)]))
}

/** Shortens long lists and texts. `sections` has its own limit. */
export const limit = ({ sections, ...document }: StatusDocument): StatusDocument => {
  const kept: Record<string, unknown> = document
  const omitted: Record<string, number> = {}
  for (const [name, max] of Object.entries(maxRows)) {
    const rows = kept[name] as ReadonlyArray<unknown>
    if (rows.length <= max) continue
    kept[name] = rows.slice(0, max)
    omitted[name] = rows.length - max
  }
  return { ...clip(kept) as typeof document, sections, ...Object.keys(omitted).length > 0 && { omitted } }
}
