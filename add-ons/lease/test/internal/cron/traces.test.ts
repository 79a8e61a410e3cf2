import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Lease from "../../../src/Lease.ts"
import * as LeaseTest from "../../../src/LeaseTest.ts"

const layer = Layer.provide(Lease.layer(), LeaseTest.layerStore)

it.simulation("each run of a job has a trace of its own", { nodes: 1, layer }, (sim) =>
  Effect.gen(function*() {
    const traces: Array<string> = []
    const job = Effect.withSpan(Effect.map(Effect.currentSpan, ({ traceId }) => traces.push(traceId)), "report")
    yield* sim.on("n0", Effect.withSpan(Effect.forkScoped(Lease.cron("report", "* * * * * *", job)), "start"))
    yield* sim.until(Effect.sync(() => traces.length >= 2), { atMost: "1 minute" })
    assert.notStrictEqual(traces[0], traces[1])
  }))
