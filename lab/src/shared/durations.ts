/** Reads and formats durations in flags, for example `250ms`, `10s`, `1.5m` or `2h`. */
const units: { readonly [unit: string]: number } = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 }

/** Converts a duration to milliseconds. Returns `undefined` if the text is invalid. */
export const parseMillis = (text: string): number | undefined => {
  const parts = /^(\d+(?:\.\d+)?)\s?(ms|s|m|h)$/.exec(text.trim())
  return parts === null ? undefined : Number(parts[1]) * units[parts[2]!]!
}

/** Formats milliseconds in the shortest notation. */
export const formatMillis = (millis: number): string =>
  millis >= 1000 ? `${Number((millis / 1000).toFixed(3))}s` : `${Number(millis.toFixed(3))}ms`
