/**
 * Handles the RPCs from the rate limiters of other nodes. `messages.ts` describes the calls.
 *
 * `../../README.md` defines the terms _owner_, _count_, _check_ and _role_.
 */
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import * as Effect from "effect/Effect"
import * as FiberSet from "effect/FiberSet"
import type * as Headers from "effect/http/Headers"
import * as Layer from "effect/Layer"
import type { RateLimiterStore } from "effect/persistence/RateLimiter"
import { monotonicTime } from "../monotonicTime.ts"
import type { Counts } from "./counts.ts"
import type { CountHandoff } from "./handoff.ts"
import { endpoint, type KeyedCount, maxBatch, Requests, type Role } from "./messages.ts"
import { unpackChecks } from "./packing.ts"
import type { Peers } from "./peers.ts"
import type { Router } from "./router.ts"

export const make = Effect.fnUntraced(function*({ adaptive, counts, handoff, peers, router }: {
  readonly adaptive: RateLimiterStore["Service"]
  readonly counts: Counts
  readonly handoff: CountHandoff
  readonly peers: Peers
  readonly router: Router
}) {
  const now = yield* monotonicTime
  const runningChecks = yield* FiberSet.make()
  const trackCheck = Effect.withFiber((fiber) => FiberSet.add(runningChecks, fiber))

  /** Records the role of the caller, and returns its name. */
  const recordRole = (role: Role, { headers }: { readonly headers: Headers.Headers }) => {
    const name = MemberRpc.caller(headers)
    return Effect.as(peers.recordRole(name, role), name)
  }

  /** Merges the counts of a peer, and passes on those that have another owner. Returns the role of this node. */
  const merge = (batch: ReadonlyArray<KeyedCount>, sender: string): Role => {
    for (const count of batch) counts.merge(count.key, count, sender, now())
    if (batch.some(({ key }) => peers.owners().ownerOf(key) !== peers.self)) handoff.scheduleSending()
    return peers.role()
  }

  const handlers = Requests.toLayer({
    greet: ({ role }, call) => Effect.asVoid(recordRole(role, call)),
    check: ({ checks, hops, role, trip }, call) =>
      recordRole(role, call).pipe(
        Effect.andThen(trackCheck),
        Effect.andThen(router.serve(trip, unpackChecks(checks.keys, checks.rows), hops))
      ),
    read: ({ keys, role }, call) =>
      Effect.map(recordRole(role, call), () => counts.read(keys, now()).slice(0, maxBatch)),
    merge: ({ counts, role }, call) => Effect.map(recordRole(role, call), (sender) => merge(counts, sender)),
    // The caller may have lost the counts that it once had, so forget what it knows before sending.
    handOver: ({ role }, call) =>
      recordRole(role, call).pipe(Effect.map((name) => counts.forget(name)), Effect.andThen(handoff.sendAllCounts)),
    adaptiveConsume: (options) => Effect.orDie(adaptive.adaptiveConsume(options)),
    adaptiveFeedback: (options) => Effect.orDie(adaptive.adaptiveFeedback(options))
  })
  yield* Layer.build(Layer.provide(MemberRpc.layerServer(Requests, { endpoint }), handlers)).pipe(
    Effect.withTracerEnabled(false)
  )

  return {
    /**
     * Waits until all checks that peers have sent are answered. If the server closed before that, the callers would
     * repeat these checks elsewhere, and the tokens would be consumed twice.
     */
    drain: FiberSet.awaitEmpty(runningChecks)
  }
})
