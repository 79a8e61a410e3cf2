/**
 * Decodes and shows what the entity store knows about a durable entity: its version, size and next timer. This includes
 * no data of the application.
 */
import * as Schema from "effect/Schema"
import { bytes, duration, padEnd, type Screen, wrap } from "./layout.ts"

/** The answer of the lookup `stored-entity:TYPE`. Times are Unix times in milliseconds, by the asked node's clock. */
export const Stored = Schema.Union([
  Schema.Struct({
    status: Schema.Literal("Stored"),
    version: Schema.Int,
    /** The bytes of the state and the timers. */
    size: Schema.Int,
    nextTimerAt: Schema.NullOr(Schema.Finite),
    readAt: Schema.Finite
  }),
  Schema.Struct({ status: Schema.Literals(["Empty", "StoreUnavailable"]) })
])

export type Stored = typeof Stored.Type

const showTimer = (at: number | null, now: number, { paint }: Screen): string => {
  if (at === null) return paint("dim", "none")
  // A negative value stands for a timer that was set without a time, and so is due immediately.
  if (at < 0) return "due"
  const distance = at > now ? `in ${duration(at - now)}` : paint("yellow", `due ${duration(now - at)} ago`)
  // The Swedish locale formats a date like ISO 8601, for example `2025-03-01 14:05:00`.
  return `${distance}  ${paint("dim", new Date(at).toLocaleString("sv-SE"))}`
}

export const showStored = (stored: Stored, screen: Screen): Array<string> => {
  const fact = (label: string, value: string) => `  ${screen.paint("dim", padEnd(label, 10))}  ${value}`
  switch (stored.status) {
    case "Stored":
      return [
        fact("Version", String(stored.version)),
        fact("Size", bytes(stored.size)),
        fact("Next timer", showTimer(stored.nextTimerAt, stored.readAt, screen))
      ]
    case "Empty":
      return wrap(screen, "  ", "Nothing is stored: the entity has never changed, or has deleted itself.")
    case "StoreUnavailable":
      return []
  }
}
