/** Test cases of `LeaseStoreSuite` that run `Lease` on three nodes. They must pass with every `LeaseStore`. */
import type { GossipError } from "@effect-gossip/core/Gossip"
import { assert } from "@effect/vitest"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import type { LeaseError } from "../../errors.ts"
import type { HeldLease } from "../../service.ts"
import { eventually, type LeaseNode } from "./leaseNodes.ts"

const together = { concurrency: "unbounded" } as const

/** Takes the lease `job`, and keeps it until it is lost. */
const hold = Effect.fnUntraced(function*({ lease, scope }: LeaseNode) {
  const granted = yield* Deferred.make<HeldLease>()
  const job = lease.withLease("job", (held) => Effect.andThen(Deferred.succeed(granted, held), Effect.never))
  const fiber = yield* Effect.forkIn(job, scope)
  return { token: (yield* Deferred.await(granted)).token, loss: Effect.flip(Fiber.join(fiber)) }
})

export const leaseCases: Record<
  string,
  (a: LeaseNode, b: LeaseNode, c: LeaseNode) => Effect.fn.Return<void, LeaseError | GossipError>
> = {
  *"gives a lease to one node at a time, to each in turn, with rising tokens"(...nodes) {
    const turns = nodes.map(() => 0)
    let lastToken = 0
    const work = ({ lease }: LeaseNode, index: number) =>
      lease.withLease("job", ({ token }) => {
        assert.lengthOf(nodes.filter((node) => node.lease.holds("job")), 1)
        assert.isAbove(token, lastToken)
        lastToken = token
        turns[index]!++
        return Effect.sleep("20 millis")
      }).pipe(Effect.repeat({ until: () => Math.min(...turns) >= 2 }))
    yield* Effect.forEach(nodes, work, together)
  },

  *"grants many leases in one call, and lists their holder"(a, b) {
    const shards = Array.from({ length: 300 }, (_, index) => `shard:${index}`)
    const take = ({ lease }: LeaseNode) => eventually(lease.acquire(shards), ({ length }) => length === shards.length)
    yield* take(a)
    assert.isEmpty(yield* b.lease.acquire(shards))
    yield* eventually(b.lease.holders("shard:"), (holders) => shards.every((name) => holders.get(name) === a.name))
    yield* a.lease.release(shards)
    yield* take(b)
  },

  *"hands a lease over when its node stops"(a, b) {
    const first = yield* hold(a)
    yield* a.stop
    assert.isAbove((yield* hold(b)).token, first.token)
  },

  *"extends a lease until its node can no longer write, and ends it before the next holder starts"(a, b) {
    const first = yield* hold(a)
    const waiter = yield* Effect.forkChild(hold(b))
    yield* Effect.sleep(1.2 * a.lease.duration)
    assert.deepStrictEqual([a.lease.holds("job"), b.lease.holds("job")], [true, false])
    yield* a.mute
    assert.isAbove((yield* Fiber.join(waiter)).token, first.token)
    assert.isFalse(a.lease.holds("job"))
    assert.strictEqual((yield* first.loss).reason._tag, "LeaseLost")
  }
}
