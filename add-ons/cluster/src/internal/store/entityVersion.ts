import type { FormatVersion } from "@effect-gossip/lease/internal"

/**
 * The version of the SQL tables of durable entities, and of the JSON in their rows. This release can read the versions
 * from `oldest` to `newest`, and writes the version `written`. `tables.ts` checks the stored version at the start.
 */
export const entityVersion: FormatVersion = { written: 1, oldest: 1, newest: 1 }
