import { Status } from "@effect-gossip/core"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { document } from "../../../packages/core/test/observability/observing.ts"
import { run } from "../../../packages/core/test/support/deploys.ts"

const leaseNames = ({ sections }: Status.Document) =>
  (sections["@effect-gossip/lease/leases"] as Array<{ name: string }>).map(({ name }) => name)

describe("the status document", () => {
  it("describes the leases of a node", () =>
    run(
      { nodes: 2, layer: LeaseTest.layer() },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n1", Effect.forkScoped(Lease.withLease("job", Effect.never)))
        yield* sim.advance("3 seconds")
        const status = yield* sim.peek("n1", document)
        assert.deepStrictEqual(
          Schema.decodeSync(Schema.fromJsonString(Status.Document))(JSON.stringify(status)),
          status
        )
        assert.match(status.settings["leases"]!, /^the lease store/)
        assert.deepStrictEqual(leaseNames(status), ["job"])
        assert.sameMembers(status.events.map(({ kind }) => kind), ["Joined", "LeaseGranted"])
        assert.deepStrictEqual([status.problems, status.notReady, status.stalls], [[], [], []])
      })
    ))

  it("keeps the leases beside a section of the application that is named leases", () =>
    run(
      { nodes: 1, layer: LeaseTest.layer() },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", Effect.forkScoped(Lease.withLease("job", Effect.never)))
        yield* sim.on("n0", Status.addSection("leases", Schema.String, Effect.succeed("12 flats")))
        yield* sim.advance("3 seconds")
        const status = yield* sim.peek("n0", document)
        assert.strictEqual(status.sections["leases"], "12 flats")
        assert.deepStrictEqual(leaseNames(status), ["job"])
      })
    ))

  it("names no lease whose prefix is hidden", () =>
    run(
      { nodes: 1, layer: LeaseTest.layer() },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", Lease.Lease.use((lease) => lease.hide("user:")))
        for (const name of ["user:ada", "job"]) {
          yield* sim.on("n0", Effect.forkScoped(Lease.withLease(name, Effect.never)))
        }
        yield* sim.advance("3 seconds")
        const status = yield* sim.peek("n0", document)
        assert.deepStrictEqual(leaseNames(status), ["job"])
        assert.notInclude(JSON.stringify(status), "user:ada")
      })
    ))

  it("shows the error of a lease store without its password", () => {
    const cause = new Error("no answer from redis://app:secret@db:6379/?password=secret")
    const reason = new Lease.LeaseStoreFailed({ operation: "list", cause })
    const store = {
      ...Effect.runSync(LeaseStore.makeMemory),
      list: Effect.fail(new Lease.LeaseError({ reason }))
    }
    return run(
      { nodes: 1, layer: Layer.provide(Lease.layer(), Layer.succeed(LeaseStore.LeaseStore, store)) },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", Effect.forkScoped(Lease.withLease("job", Effect.never)))
        yield* sim.advance("10 seconds")
        const text = JSON.stringify(yield* sim.peek("n0", document))
        assert.include(text, "redis://<redacted>@db:6379")
        assert.notInclude(text, "secret")
      })
    )
  })
})
