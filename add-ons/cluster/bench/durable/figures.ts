/** Helpers for the figures of `pnpm add-ons bench durable`. */
import { Console } from "effect"

/** `share` is from 0 to 1. Without values, the result is `NaN`, which meets no target. */
export const percentile = (values: ReadonlyArray<number>, share: number): number =>
  values.toSorted((a, b) => a - b)[Math.min(values.length - 1, Math.floor(share * values.length))] ?? Number.NaN

export const round = (value: number): number => Number(value.toPrecision(3))

export const report = (holds: boolean, text: string) => Console.log(`${holds ? "✓" : "✗"} ${text}`)
