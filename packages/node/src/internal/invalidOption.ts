/** Makes the `InvalidOption` errors of `NodeGossip`, which tell the user which option or variable to correct. */
import { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import { Variables } from "@effect-gossip/core/internal"
import type { TransportError } from "@effect-gossip/core/Transport"
import * as Effect from "effect/Effect"
import * as Predicate from "effect/Predicate"

/** Makes the error for an option that prevents the start. */
export const invalid = (option: string, problem: string): GossipError<InvalidOption> =>
  new GossipError({ reason: new InvalidOption({ option, problem }) })

const describeFailure = (cause: unknown): string => {
  if (!(cause instanceof Error)) return String(cause)
  // On a read-only file system, the recursive `mkdir` of Node.js fails with ENOENT instead of EROFS.
  const { code, syscall } = cause as NodeJS.ErrnoException
  const mayBeReadOnly = code === "ENOENT" && syscall === "mkdir"
  return mayBeReadOnly ? `${cause.message}. The file system may be read-only` : cause.message
}

/** Returns a function that turns any failure into an `InvalidOption` for this option, and appends `advice`. */
export const toInvalidOption = (option: string, advice: string) => (cause: unknown): GossipError<InvalidOption> =>
  invalid(option, `${describeFailure(cause)}. ${advice}`)

/** For each reason of a `TransportError`, the options that can cause it. */
const causes: Record<string, ReadonlyArray<string>> = {
  AddressInUse: ["port"],
  PermissionDenied: ["port"],
  AddressNotAvailable: ["host"],
  UnknownHost: ["host", "advertise"]
}

/** Compares the tag, because under tsx in a CommonJS project, the TLS transport has its own copy of the class. */
const isTransportError = (error: unknown): error is TransportError => Predicate.isTagged(error, "TransportError")

/**
 * Fails with the error. If the faulty option came from an environment variable, the error names that variable.
 * `Variables.explain` does that for `InvalidOption`, and this function also does it for transport errors. For example,
 * `AddressInUse` can name `GOSSIP_PORT`.
 *
 * @param variableOf returns the name of the variable for an option, or `undefined` if the program has set the option
 */
export const explain = Effect.fnUntraced(function*<E>(error: E, variableOf: (option: string) => string | undefined) {
  if (!isTransportError(error)) return yield* Variables.explain(error, variableOf)
  const { reason }: TransportError = error
  for (const option of causes[reason._tag] ?? []) {
    const name = variableOf(option)
    if (name === undefined) continue
    const value = yield* Effect.orElseSucceed(Variables.text(name), () => undefined)
    if (value === undefined) continue
    const isAboutOtherHost = reason._tag === "UnknownHost" && !value.toLowerCase().includes(reason.host)
    if (isAboutOtherHost) continue
    return yield* Variables.explain(invalid(option, reason.message), variableOf)
  }
  return yield* Effect.fail<E>(error)
})
