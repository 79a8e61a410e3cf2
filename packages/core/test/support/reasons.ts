/** Reads the reasons of errors from a type. */
import type { Effect, Layer, Stream } from "effect"
import type { ReasonTags } from "effect/Types"

/** The tags of the reasons of an effect, stream or layer, or of a function that returns one. */
export type Reasons<T> = T extends (...args: never) => infer Result ? Reasons<Result>
  : T extends Effect.Effect<unknown, infer E, unknown> ? ReasonTags<E>
  : T extends Stream.Stream<unknown, infer E, unknown> ? ReasonTags<E>
  : T extends Layer.Layer<never, infer E, unknown> ? ReasonTags<E>
  : never
