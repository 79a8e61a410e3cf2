/** The status and the log of runners. */
import { Overview, Status, Swim } from "@effect-gossip/core"
import { AddOns } from "@effect-gossip/dashboard/internal"
import { Fault, Operation, Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Clock, Effect, Layer, Logger } from "effect"
import { logFormattedTo } from "../../../packages/core/test/support/logs.ts"
import * as ClusterTest from "../src/ClusterTest.ts"
import { cluster, type Sim, visitAll } from "./support/rooms.ts"

const observe = Effect.fnUntraced(function*(sim: Sim) {
  const now = yield* Clock.currentTimeMillis
  const documents = yield* Effect.forEach(sim.running(), (name) => sim.peek(name, Status.Status.use(({ get }) => get)))
  return Overview.compare(documents.map((document) => ({ document, askedAt: now, receivedAt: now })))
})

const run = <E>(test: (sim: Sim, lines: Array<string>) => Effect.Effect<void, E>) => {
  const lines: Array<string> = []
  const logger = logFormattedTo(lines)
  const options = cluster(3)
  Simulation.runSync(
    {
      ...options,
      seed: 1,
      minimumLogLevel: "Info",
      parts: Layer.merge(Swim.layer(), Logger.layer([])),
      layer: Layer.provide(options.layer, logger)
    },
    (sim) => Effect.andThen(sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds" }), test(sim, lines))
  )
}

it("the documents list each shard once, and neither its lease nor its entities", () =>
  run(
    Effect.fnUntraced(function*(sim) {
      yield* sim.on("n0", visitAll)
      yield* sim.advance("2 seconds")
      const documents = (yield* observe(sim)).reports.map(({ document }) => document)
      const hosted = documents.flatMap((document) => AddOns.shardsOf(document)[0]!.hosted)
      assert.sameMembers(hosted, Array.from({ length: 30 }, (_, index) => index + 1))
      for (const { events } of documents) assert.include(events.map(({ kind }) => kind), "ShardsMoved")
      assert.notMatch(JSON.stringify(documents), /room-|machine-id|default:\d/)
    })
  ))

it("the comparison finds shards with two owners, unless they have just moved", () =>
  run(
    Effect.fnUntraced(function*(sim) {
      // A second runner with the same shards is imitated by a copy of the first runner's document.
      const findOwners = Effect.map(observe(sim), ({ reports }) => {
        const twin = { ...reports[0]!, document: { ...reports[0]!.document, name: "twin" } }
        return Overview.compare([...reports, twin]).problems.find(({ kind }) => kind === "ShardsWithTwoOwners")?.nodes
      })
      yield* sim.advance("2 seconds")
      assert.isUndefined(yield* findOwners)
      yield* sim.advance("15 seconds")
      assert.deepStrictEqual(yield* findOwners, ["n0", "twin"])
    })
  ))

it("the comparison lists shards without an owner after their cause", () =>
  run(
    Effect.fnUntraced(function*(sim) {
      yield* sim.inject(Fault.storeOutage({ store: "leases", mode: "refuse" }))
      yield* sim.advance("20 seconds")
      const { problems } = yield* observe(sim)
      assert.deepStrictEqual(problems.map(({ kind }) => kind), ["LeaseStoreFails", "ShardsWithoutOwner"])
    })
  ))

it("a deploy of runners causes no problem", () =>
  run(
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("11 seconds")
      yield* sim.inject([Operation.rollingDeploy({ names: "new" }), Operation.scale(1, { at: "15 seconds" })])
      for (let step = 0; step < 120; step++) {
        yield* sim.advance("250 millis")
        assert.deepStrictEqual((yield* observe(sim)).problems, [])
      }
    })
  ))

it("a runner that is cut off logs the loss of its shards once, and their return only at the end", () =>
  run(
    Effect.fnUntraced(function*(sim, lines) {
      yield* sim.advance("2 seconds")
      lines.length = 0
      const { end } = yield* sim.inject([Fault.partition(["n2"]), Fault.storeOutage({ group: ["n2"] })])
      yield* sim.advance("15 seconds")
      const own = lines.filter((line) => !line.includes("Shard lock storage"))
      assert.isAtMost(own.length, 4, own.join("\n"))
      // The line names the first call that meets the outage. With this seed, that call is a read.
      assert.match(own[0]!, /the operation list of the lease store failed/)
      assert.match(own[1]!, /this runner stops its entities: the leases of this runner were not extended in time/)
      assert.notMatch(own.slice(2).join("\n"), /cause=|stops its entities|shards again/)
      const { problems } = yield* observe(sim)
      assert.deepStrictEqual(problems.map(({ kind, nodes }) => [kind, ...nodes]), [
        ["Split", "n2"],
        ["LeaseStoreFails", "n2"]
      ])
      yield* end
      yield* sim.until(Effect.sync(() => lines.some((line) => line.includes("hosts shards again"))), {
        atMost: "15 seconds"
      })
    })
  ))
