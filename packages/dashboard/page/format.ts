/** Turns numbers and times into text. Each function accepts any number, because the numbers come from other nodes. */

const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 })
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 })
const scientific = new Intl.NumberFormat("en", { notation: "scientific", maximumSignificantDigits: 2 })
const tenths = new Intl.NumberFormat("en", { maximumFractionDigits: 1 })
const clock = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" })

export const count = (value: number): string =>
  (Math.abs(value) < 1e6 ? whole : Math.abs(value) < 1e15 ? compact : scientific).format(value)

export const plural = (value: number, noun: string): string => `${count(value)} ${noun}${value === 1 ? "" : "s"}`

/** Formats a rate or another number that can have a fraction. */
export const decimal = (value: number): string => Math.abs(value) < 100 ? tenths.format(value) : count(value)

/** Formats a measured time, such as `4.2 ms` or `1.5 s`. */
export const millis = (value: number): string =>
  value < 1000 ? `${decimal(value)} ms` : value < 60_000 ? `${decimal(value / 1000)} s` : age(value)

/** Formats milliseconds in one whole unit, such as `12 s` or `3 h`. */
export const age = (value: number): string => {
  const seconds = Math.max(0, Math.floor(value / 1000))
  if (seconds < 120) return `${seconds} s`
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`
  if (seconds < 172_800) return `${Math.floor(seconds / 3600)} h`
  return `${count(Math.floor(seconds / 86_400))} d`
}

/** Formats a Unix time in milliseconds as the local time of day. */
export const timeOfDay = (at: number): string => Math.abs(at) < 8e15 ? clock.format(at) : "unknown"

/** Lists the first names, and counts the others. */
export const names = (all: ReadonlyArray<string>, limit = 3): string =>
  all.length <= limit ? all.join(", ") : `${all.slice(0, limit).join(", ")} and ${count(all.length - limit)} more`

/** Compares names so that `node-2` comes before `node-10`. */
export const compareNames: (a: string, b: string) => number = new Intl.Collator("en", { numeric: true }).compare

/**
 * Replaces the invisible characters in a JSON text with visible escapes. Such characters can reverse the text around a
 * name, or make two names look the same.
 */
export const revealInvisible = (json: string): string =>
  json.replaceAll(
    /\\\\|\\u(00[01][\da-f])|[\p{Cf}\p{Zl}\p{Zp}\x7f-\x9f]/gu,
    (found, control: string | undefined) =>
      found === "\\\\" ? found : `\\\\u{${(control ? parseInt(control, 16) : found.codePointAt(0)!).toString(16)}}`
  )
