/** Operations on the times of a hybrid logical clock. */
import { maxMillis, type Time } from "../../../internal/time/hybridLogicalClock.ts"

export type { Time }

/** A time before all writes. */
export const zero: Time = { millis: 0, counter: 0 }

/** The size of an encoded time, in bytes. */
export const timeSize = 8

export const isAfter = (a: Time, b: Time): boolean =>
  a.millis === b.millis ? a.counter > b.counter : a.millis > b.millis

export const later = (a: Time, b: Time): Time => isAfter(b, a) ? b : a

export const earlier = (a: Time, b: Time): Time => isAfter(a, b) ? b : a

export const isZero = (time: Time): boolean => time.millis === 0 && time.counter === 0

/** Copies only the time fields from an object. */
export const timeOf = ({ counter, millis }: Time): Time => ({ millis, counter })

/** Returns the earliest time within a millisecond. */
export const atMillis = (millis: number): Time => ({
  millis: Math.min(Math.max(0, Math.floor(millis)), maxMillis),
  counter: 0
})
