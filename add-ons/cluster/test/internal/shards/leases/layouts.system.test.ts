/** Runners with a lease store, in clusters of other sizes and with other roles. */
import { ClusterBus, Membership, Swim } from "@effect-gossip/core"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import { ClusterSchema, Entity, Singleton } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../../src/ClusterTest.ts"
import * as GossipCluster from "../../../../src/GossipCluster.ts"
import { cluster, visitAll } from "../../../support/rooms.ts"

const ownName = Membership.Membership.use(({ self }) => Effect.map(self, ({ id }) => id))
const Place = Entity.make("Place", [Rpc.make("Where", { success: Schema.String })])
const Places = Place.toLayer({ Where: () => ownName })
const askAll = (entity: typeof Place) =>
  Effect.flatMap(
    entity.client,
    (place) => Effect.forEach(Array(20).keys(), (id) => place(`p${id}`).Where(), { concurrency: 20 })
  ).pipe(Effect.map((names) => [...new Set(names)].sort()), Effect.timeout("4500 millis"))

const { gossip, hosts } = cluster(1)

it.simulation("300 shards move within 4.5 s after 7 of 12 runners crash", {
  nodes: 12,
  layer: ClusterTest.layer(Places),
  invariants: [ClusterTest.oneOwner]
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.until(ClusterTest.isServed(sim), { atMost: "3 seconds", every: "250 millis" })
    for (const node of sim.running().slice(0, 7)) yield* sim.crash(node)
    yield* sim.on("n11", askAll(Place))
  }))

const Grouped = Place.annotate(ClusterSchema.ShardGroup, () => "large")
const roleOf = (name: string) =>
  Grouped.toLayer({ Where: () => ownName }).pipe(
    Layer.provideMerge(GossipCluster.layer({
      storage: "leases",
      clientOnly: name === "n0",
      shardingConfig: {
        shardsPerGroup: 10,
        availableShardGroups: ["default", "large"],
        assignedShardGroups: [name === "n1" ? "default" : "large"]
      }
    })),
    Layer.provide(LeaseTest.layer())
  )

it.simulation("the calls of a client follow a shard group to a runner with a new name", {
  nodes: 3,
  layer: ({ name }) => roleOf(name)
}, (sim) =>
  Effect.gen(function*() {
    assert.deepStrictEqual(yield* sim.on("n0", askAll(Grouped)), ["n2"])
    yield* sim.inject(Fault.pause("n2", { for: "10 seconds" }))
    yield* sim.join("n3")
    assert.deepStrictEqual(yield* sim.on("n0", askAll(Grouped)), ["n3"])
  }))

class Copies extends Context.Service<Copies, { live: number; most: number }>()(
  "test/Copies"
) {}

const slowToStop = Copies.use((copies) =>
  Effect.acquireRelease(
    Effect.sync(() => copies.most = Math.max(copies.most, ++copies.live)),
    () => Effect.delay(Effect.sync(() => copies.live--), "5 seconds")
  )
)
const singleton = Singleton.make("job", Effect.andThen(slowToStop, Effect.never))
const applications = {
  "an entity": Place.toLayer(Effect.as(slowToStop, { Where: () => ownName })),
  "a singleton that closes first": Layer.provide(singleton, Places),
  "a singleton that closes last": Layer.provide(Places, singleton)
}

for (const [name, application] of Object.entries(applications)) {
  it.simulation(`the lock waits for the slow finalizer of ${name}`, {
    nodes: 1,
    gossip,
    hosts,
    layer: ClusterTest.layer(
      Layer.provideMerge(application, Simulation.shared(Layer.sync(Copies, () => ({ live: 0, most: 0 })))),
      { shardingConfig: { shardsPerGroup: 1 } }
    )
  }, (sim) =>
    Effect.gen(function*() {
      const copies = yield* sim.peek("n0", Copies)
      const call = Effect.flatMap(Place.client, (place) => place("a").Where())
      yield* sim.on("n0", call)
      for (let index = 1; index < 5; index++) {
        yield* sim.join(`n${index}`)
        yield* sim.advance("1 second")
        yield* Effect.all([sim.stop(`n${index - 1}`), sim.on(`n${index}`, Effect.delay(call, 100))], { concurrency: 2 })
        yield* sim.advance("1 second")
        assert.deepStrictEqual(copies, { live: 1, most: 1 })
      }
    }))
}

for (const [name, parts] of Object.entries({ Swim: Swim.layer(), ClusterBus: ClusterBus.layer() })) {
  it.simulation(
    `a missing link moves no shard, with ${name}`,
    { ...cluster(3), parts },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        yield* sim.inject(Fault.missingLink("n0", "n1"))
        for (let count = 0; count < 15; count++) {
          yield* sim.advance("2 seconds")
          assert.isTrue(yield* ClusterTest.isServed(sim))
        }
        yield* sim.on("n2", visitAll)
      })
  )

  for (const [nodes, group] of [[2, ["n0", "n1"]], [3, ["n0", "n2"]]] as const) {
    it.simulation(`keeps no shard after an outage of the store at the cut-off one of ${nodes} runners, with ${name}`, {
      ...cluster(nodes),
      parts
    }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        yield* sim.partition(["n1"])
        yield* sim.advance("30 seconds")
        yield* sim.on("n0", visitAll)
        // n1 is the first to reach the store again
        yield* sim.inject(group.map((node) => Fault.storeOutage({ group: [node], for: node === "n1" ? 9000 : 10_000 })))
        yield* sim.advance("20 seconds")
        yield* sim.on("n0", visitAll)
        yield* sim.heal
        yield* sim.until(ClusterTest.isServed(sim), { atMost: "1 minute", every: "1 second" })
      }))
  }
}

it.simulation(
  "one runner takes all shards if no two runners reach each other",
  cluster(3),
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      yield* sim.inject([Fault.partition(["n0"]), Fault.partition(["n1"])])
      yield* sim.advance("30 seconds")
      const results = yield* Effect.forEach(sim.running(), (node) => Effect.isSuccess(sim.on(node, visitAll)))
      assert.sameMembers(results, [true, false, false])
    })
)
