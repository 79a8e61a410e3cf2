/** Reads and formats durations in flags, for example `250ms`, `10s`, `1.5m` or `2h`. */
import { TextForms } from "@effect-gossip/core/internal"
import { Duration, Option } from "effect"

/** Converts a duration to milliseconds. Returns `undefined` if the text is invalid. */
export const parseMillis = (text: string): number | undefined =>
  Option.getOrUndefined(Option.map(TextForms.parseDuration(text), Duration.toMillis))

/** Formats milliseconds in the shortest notation. */
export const formatMillis = (millis: number): string =>
  millis >= 1000 ? `${Number((millis / 1000).toFixed(3))}s` : `${Number(millis.toFixed(3))}ms`
