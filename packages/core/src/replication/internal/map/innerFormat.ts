import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"

/**
 * The values of a map whose schema stores bytes in a format of its own. With it, the command `effect-gossip` shows and takes
 * the values themselves.
 *
 * @category replication
 * @since 0.2.0
 */
export interface InnerFormat {
  /** Throws if the bytes are malformed. */
  readonly decode: (bytes: Uint8Array) => unknown
  /** Throws if the format cannot hold the value. */
  readonly encode: (value: unknown) => Uint8Array
  /** Returns the reason if the application's own schema rejects the bytes. */
  readonly findProblem: (bytes: Uint8Array) => Effect.Effect<string | undefined>
}

/**
 * Provide it to the layer of a map whose values are `Schema.Uint8Array`.
 *
 * @category replication
 * @since 0.2.0
 */
export const InnerFormat: Context.Reference<InnerFormat | undefined> = Context.Reference<InnerFormat | undefined>(
  "@effect-gossip/core/replication/internal/map/innerFormat/InnerFormat",
  { defaultValue: () => undefined }
)

/** Returns the reason if the schema of a map has rejected a value, or if the application's own schema rejects it. */
export const findProblemOf = (
  inner: InnerFormat | undefined,
  decoded: Result.Result<unknown, string>
): Effect.Effect<string | undefined> =>
  Result.isFailure(decoded)
    ? Effect.succeed(decoded.failure)
    : inner?.findProblem(decoded.success as Uint8Array) ?? Effect.undefined
