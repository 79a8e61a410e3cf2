import type { FormatVersion } from "@effect-gossip/lease/internal"

/** The version of the SQL tables of durable entities, and of the JSON in their rows. */
export const entityVersion: FormatVersion = { written: 1, oldest: 1, newest: 1 }
