import type { LeaseStore } from "@effect-gossip/lease"
import { Lease } from "@effect-gossip/lease"
import { assert, describe, expectTypeOf, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import type { Reasons } from "../../../packages/core/test/support/reasons.ts"
import { fail } from "../src/errors.ts"

type Ended = "Stopped" | "PermanentFailure"

describe("the type of an operation lists only its own reasons", () => {
  it("leases", () => {
    type Service = Lease.Lease["Service"]
    expectTypeOf<Reasons<typeof Lease.withLease<void, never, never>>>().toEqualTypeOf<
      Ended | "InvalidOption" | "LeaseLost"
    >()
    expectTypeOf<Reasons<Service["cron"]>>().toEqualTypeOf<Ended | "InvalidOption">()
    expectTypeOf<Reasons<Service["refresh"]>>().toEqualTypeOf<"InvalidOption">()
    expectTypeOf<Reasons<LeaseStore.LeaseStore["Service"]["read"]>>().toEqualTypeOf<"LeaseStoreFailed">()
  })
})

describe("an error", () => {
  const reason = new Lease.LeaseLost({ lease: "report" })
  const lost: Effect.Effect<string, Effect.Error<ReturnType<typeof Lease.withLease<string, never, never>>>> = fail(
    reason
  )

  it("has the message of its reason", () => {
    assert.strictEqual(new Lease.LeaseError({ reason }).message, reason.message)
  })

  it.effect("can be caught by its tag or by its reason", () =>
    Effect.gen(function*() {
      const byTag = Effect.catchTag(lost, "LeaseError", ({ reason }) => Effect.succeed(reason.lease))
      expectTypeOf<Reasons<typeof byTag>>().toEqualTypeOf<Ended | "InvalidOption">()
      assert.strictEqual(yield* byTag, "report")
      assert.strictEqual(
        yield* Effect.catchReason(lost, "LeaseError", "LeaseLost", ({ lease }) => Effect.succeed(lease)),
        "report"
      )
    }))

  it.effect("has a reason that can be encoded", () =>
    Effect.gen(function*() {
      const codec = Schema.fromJsonString(Lease.LeaseLost)
      const unwrapped = yield* Effect.flip(Effect.unwrapReason(fail(reason), "LeaseError"))
      assert.deepStrictEqual(Schema.decodeSync(codec)(Schema.encodeSync(codec)(unwrapped)), reason)
    }))
})
