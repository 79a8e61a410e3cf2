import * as Gossip from "@effect-gossip/core/Gossip"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { describe } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { check } from "../../../packages/core/test/support/optionRanges.ts"
import * as Lease from "../src/Lease.ts"

const cronJob = (options: object) => {
  const job = Lease.Lease.use((lease) => Effect.timeoutOption(lease.cron("job", "0 * * * *", Effect.void, options), 1))
  return Layer.provide(Layer.effectDiscard(job), LeaseTest.layer())
}

describe("a node starts with each value in the range of an option, or the error names that option", () => {
  check("a node with leases", Gossip.Options, (gossip) => ({ gossip, layer: LeaseTest.layer() }))
  check("leases", Lease.Options, (options) => ({ layer: LeaseTest.layer(options) }))
  check("a cron job", Lease.CronOptions, (options) => ({ layer: cronJob(options) }))
})
