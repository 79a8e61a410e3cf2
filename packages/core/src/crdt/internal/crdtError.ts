/** The error that a failed CRDT write returns. The module `Crdt` exports it. */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { printableError } from "../../internal/errors/printableError.ts"

/**
 * The reason why a write is impossible. Nothing was written.
 *
 * - `CounterOverflow`: the total of the replica would be above 2^53 - 1.
 * - `InvalidArgument`: an argument is invalid, or the schema rejects the value.
 *
 * @category errors
 * @since 0.1.0
 */
export class CrdtError extends printableError(
  Schema.TaggedError<CrdtError>()("CrdtError", {
    kind: Schema.Literals(["CounterOverflow", "InvalidArgument"]),
    problem: Schema.String
  })
) {
  override get message() {
    return this.problem
  }
}

export const invalidArgument = (problem: string): CrdtError => new CrdtError({ kind: "InvalidArgument", problem })

/** Runs a function that may throw {@link CrdtError}. */
export const attempt = <A>(write: () => A): Result.Result<A, CrdtError> => {
  try {
    return Result.succeed(write())
  } catch (error) {
    if (error instanceof CrdtError) return Result.fail(error)
    throw error
  }
}
