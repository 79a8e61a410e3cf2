/** A tracer that derives span ids from a seed. Effect's default tracer uses `Math.random` instead. */
import * as Option from "effect/Option"
import type * as Random from "effect/Random"
import * as Tracer from "effect/Tracer"
import * as SplitRandom from "../splitRandom.ts"

class SeededSpan extends Tracer.NativeSpan {
  readonly #random: Random.Random
  #traceId: string | undefined
  #spanId: string | undefined

  constructor(random: Random.Random, options: ConstructorParameters<typeof Tracer.NativeSpan>[0]) {
    super(options)
    this.#random = random
  }

  override get traceId(): string {
    this.#traceId ??= Option.getOrUndefined(this.parent)?.traceId ?? hex(this.#random, 32)
    return this.#traceId
  }

  override get spanId(): string {
    this.#spanId ??= hex(this.#random, 16)
    return this.#spanId
  }
}

const hex = (random: Random.Random, digits: number): string => {
  let text = ""
  while (text.length < digits) {
    text += Math.floor(random.nextDoubleUnsafe() * 0x100000000).toString(16).padStart(8, "0")
  }
  return text
}

export const make = (seed: string): Tracer.Tracer => {
  const random = SplitRandom.make(`${seed}/spans`)
  return Tracer.make({ span: (options) => new SeededSpan(random, options) })
}
