import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { measure } from "./measure.ts"

// Both times exceed the limit of the test, so its result does not depend on the speed of the machine.
it.live("after a save under node --watch, entities wait neither for old leases nor for old seeds", () =>
  measure(2, { GOSSIP_LEASE_DURATION: "4 minutes", GOSSIP_JOIN_TIMEOUT: "1 hour" }).pipe(
    Effect.map(({ figures }) => assert.lengthOf(figures.millis, 2)),
    Effect.provide(NodeServices.layer)
  ))
