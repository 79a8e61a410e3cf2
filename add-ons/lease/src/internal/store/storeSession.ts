/**
 * Creates, renews and deletes the lease session of this process. `../../README.md` defines the term _lease session_.
 */
import { secretBytes, withinAtStop } from "@effect-gossip/core/AddOn"
import { LocalNode } from "@effect-gossip/core/LocalNode"
import * as Effect from "effect/Effect"
import * as Hex from "effect/encoding/Hex"
import * as Option from "effect/Option"
import type { LeaseError, LeaseStoreFailed } from "../../errors.ts"
import type { LeaseStore } from "../../LeaseStore.ts"
import type { Moment, SessionLeases } from "./sessionLeases.ts"
import { encodeSession, sessionPrefix } from "./sessionRecord.ts"

/**
 * Returns 96 random bits as hexadecimal digits. It does not use `Random`, because an application can give that service
 * a fixed seed, and two processes would then get the same id.
 */
export const randomId = Effect.map(secretBytes(12), Hex.encode)

/**
 * Returns the function `renew`, which renews the session or starts a new one. Closing the scope deletes the session,
 * unless `letExpire` was called. The session then stays in the store, so that its leases stay taken until it expires.
 */
export const make = Effect.fnUntraced(function*(
  store: LeaseStore["Service"],
  leases: SessionLeases,
  { duration, now }: { readonly duration: number; readonly now: () => Moment }
) {
  const { address, id: node } = yield* LocalNode
  /** The stored session. It is `undefined` before the first write, and after another process has deleted the session. */
  let record: { readonly key: string; readonly version: string } | undefined
  let renewal = 0
  let mustExpire = false

  /**
   * Reads the session again after a conflict. A conflict has two possible causes: an earlier write has succeeded
   * although its answer never arrived, or another process has deleted the session.
   */
  const reload = Effect.suspend(() =>
    record === undefined ? Effect.void : Effect.map(store.read(record.key), (entry) => {
      record = Option.getOrUndefined(entry)
      if (record === undefined) leases.ended()
    })
  )

  /** Returns whether the store has accepted the write. `sessionRecord.ts` describes the fields, such as `isStarving`. */
  const write = Effect.fnUntraced(function*(isStarving: boolean) {
    // Use a new key for each attempt to create a session, so that a delayed write cannot bring back a deleted session.
    const key = record?.key ?? sessionPrefix + (yield* randomId)
    const value = encodeSession({ node, address, duration, renewal, isStarving })
    renewal++
    const sentAt = now()
    const version = yield* store.compareAndSet(key, record?.version, value)
    if (Option.isNone(version)) return false
    record = { key, version: version.value }
    leases.renewed(key, sentAt)
    return true
  })

  const remove = Effect.suspend(() =>
    record === undefined ? Effect.succeed(true) : store.delete(record.key, record.version)
  )

  /** Runs a conditional write. After a conflict, reads the session again, and makes one more attempt. */
  const withReload = (attempt: Effect.Effect<boolean, LeaseError<LeaseStoreFailed>>) =>
    Effect.filterOrElse(attempt, (isDone) => isDone, () => Effect.andThen(reload, attempt))

  yield* Effect.addFinalizer(() => {
    leases.release(leases.held().map(({ name }) => name))
    leases.ended()
    if (mustExpire) return Effect.void
    // Wait long enough for three calls of the store, each of up to half the lease duration. If a renewal is still in
    // flight, the first `delete` meets a newer version, and a `read` and a second `delete` follow.
    return Effect.ignore(withinAtStop(1.5 * duration, withReload(remove)))
  })
  return {
    renew: (isStarving: boolean) => withReload(write(isStarving)),
    letExpire: (): void => {
      mustExpire = true
    }
  }
})
