import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import { LocalMachine } from "@effect-gossip/core/AddOn"
import { Fault } from "@effect-gossip/testkit"
import { Links } from "@effect-gossip/testkit/SimulatedStore"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { assert, describe, it, vi } from "@effect/vitest"
import { Arbitrary, Context, Effect, Exit, Fiber, FileSystem, Layer, Option, String } from "effect"
import { SqlClient } from "effect/sql"
import { varySeed } from "../../../packages/testkit/src/internal/seedPrefix.ts"
import * as StoreServer from "../../../packages/testkit/src/internal/simulation/storeServer.ts"
import * as ClusterTest from "../src/ClusterTest.ts"
import * as EntityStore from "../src/EntityStore.ts"
import * as SimulatedStore from "../src/internal/store/simulatedStore.ts"
import { allDue, claim, eventsAt, history, open, put, suite, writeOf } from "./support/entityStoreSuite.ts"
import { runCluster } from "./support/runCluster.ts"

const memory = Effect.map(EntityStore.makeMemory, Layer.succeed(EntityStore.EntityStore))

/** The store must ignore the transforms of the application. */
const transforms = { transformQueryNames: String.snakeToCamel, transformResultNames: String.toUpperCase }

const file = FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped()).pipe(
  Effect.map((folder) => SqliteClient.layer({ filename: `${folder}/entities.sqlite`, ...transforms })),
  Effect.provide(NodeFileSystem.layer)
)

const Shop = EntityStore.layerSqlWith({ cluster: "shop" })

suite("the store in memory", memory)

suite("the store in SQLite", Effect.map(file, (client) => Layer.provide(Shop, client)))

suite(
  "the simulated store",
  Effect.zipWith(
    memory,
    StoreServer.make(),
    (server, { connect }) =>
      Layer.effect(EntityStore.EntityStore, SimulatedStore.connect).pipe(
        Layer.provide([server, Layer.effect(Links, connect("any"))])
      )
  )
)

describe("with SQLite", () => {
  const start = Effect.gen(function*() {
    const client = yield* file
    const connect = Effect.map(Layer.build(Layer.fresh(client)), Context.get(SqlClient.SqlClient))
    const sql = yield* connect
    const own = Layer.succeed(SqlClient.SqlClient, sql)
    return { connect, own, sql, store: yield* open(Layer.provide(Shop, own)) }
  })

  it.live("a write waits for another writer without blocking the event loop", () =>
    Effect.gen(function*() {
      const { connect, store } = yield* start
      yield* claim(store, ["A/1"])
      const write = yield* Effect.forkDetach(store.write([writeOf("A/1", { events: eventsAt(1) })])).pipe(
        Effect.tap((write) => Effect.map(Effect.sleep(50), () => assert.isUndefined(write.pollUnsafe()))),
        (yield* connect).withTransaction
      )
      assert.deepStrictEqual(yield* Fiber.join(write), ["A/1"])
    }))

  it.live("a commit reaches the disk although the application has turned that off", () =>
    Effect.gen(function*() {
      const { sql, store } = yield* start
      yield* sql`PRAGMA synchronous = OFF`
      yield* sql`CREATE TABLE modes (mode)`
      yield* sql`CREATE TRIGGER note AFTER UPDATE ON gossip_entities_shop
        BEGIN INSERT INTO modes SELECT synchronous FROM pragma_synchronous; END`
      yield* put(store, writeOf("A/1"))
      assert.deepStrictEqual(yield* sql`SELECT * FROM modes UNION ALL SELECT * FROM pragma_synchronous`.values, [
        [2],
        [0]
      ])
    }))

  it.live("a write whose events fail changes nothing", () =>
    Effect.gen(function*() {
      const { sql, store } = yield* start
      yield* sql`CREATE TRIGGER refuse BEFORE INSERT ON gossip_events_shop BEGIN SELECT RAISE(FAIL, 'refused'); END`
      assert.include((yield* Effect.flip(put(store, writeOf("A/1", { events: eventsAt(1) })))).message, "refused")
      assert.strictEqual((yield* store.inspect("A/1"))?.version, 0)
    }))

  it.live("a later page of due does not read the earlier rows again", () =>
    Effect.gen(function*() {
      const { sql, store } = yield* start
      const executeValues = vi.spyOn(yield* Effect.scoped(sql.reserve), "executeValues")
      yield* store.due({ ...allDue, after: { key: "A/1", wake: 5 } })
      const [text, parameters] = executeValues.mock.lastCall!
      assert.include((yield* sql.unsafe(`EXPLAIN QUERY PLAN ${text}`, parameters).values).join(), "(wake,key)>")
    }))

  it.live("each cluster has its own tables, which take their name from the node", () =>
    Effect.gen(function*() {
      const { own, store } = yield* start
      yield* put(store, writeOf("A/1", { events: eventsAt(1) }))
      const openIn = (cluster: string) =>
        open(EntityStore.layerSql.pipe(
          Layer.provide([own, Gossip.layer({ name: "a", cluster })]),
          Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe("127.0.0.1:7946") })]),
          Layer.provide(MemoryTransport.layerNetwork)
        ))
      assert.lengthOf(yield* history(yield* openIn("shop"), "A/1"), 1)
      for (const other of ["default", "Shop"]) assert.isEmpty(yield* history(yield* openIn(other), "A/1"))
    }))

  it.live("a node that other machines can reach refuses the store", () =>
    Effect.gen(function*() {
      const layer = Layer.provide(Shop, [yield* file, Layer.succeed(LocalMachine, { isOnNetwork: true })])
      assert.include((yield* Effect.flip(open(layer))).message, "each machine would have its own entities")
    }))
})

describe("in a simulation", () => {
  const claimOn = EntityStore.EntityStore.use((store) => Effect.timeoutOption(claim(store, ["A/1"]), "1 second"))
  const inspect = EntityStore.EntityStore.use((store) => store.inspect("A/1"))
  const options = { nodes: 2, layer: Layer.empty, shardingConfig: { shardsPerGroup: 4 } }

  it("a stalled operation takes effect after its process has crashed", () =>
    assert.deepStrictEqual(
      runCluster(options, (sim) =>
        Effect.gen(function*() {
          yield* sim.inject(Fault.storeOutage({ group: ["n1"], for: "5 seconds" }))
          assert.isTrue(Option.isNone(yield* sim.on("n1", claimOn)))
          yield* sim.crash("n1")
          assert.isUndefined(yield* sim.on("n0", inspect))
          yield* sim.advance("5 seconds")
          assert.isDefined(yield* sim.on("n0", inspect))
        })),
      Exit.void
    ))

  it.effect("a search draws outages of both stores, and of only the entity store", () =>
    Effect.gen(function*() {
      const schedules = Fault.arbitraryUnsafe(["n0", "n1"], ClusterTest.faults)
      const drawn = (yield* Arbitrary.sampleEffect(schedules, { count: 50, seed: varySeed(1), size: 100 })).flat()
      const stores = drawn.flatMap((fault) => fault._tag === "StoreOutage" ? [fault.store ?? "both"] : [])
      assert.sameMembers([...new Set(stores)], ["both", "entities"])
    }))

  it.each(["entities", "leases"] as const)(
    "an outage can affect only the store of %s",
    (store) =>
      assert.deepStrictEqual(
        runCluster(options, (sim) =>
          Effect.gen(function*() {
            yield* sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds" })
            yield* sim.inject(Fault.storeOutage({ store }))
            yield* sim.advance("5 seconds")
            assert.strictEqual(yield* ClusterTest.isServed(sim), store === "entities")
            assert.strictEqual(Option.isSome(yield* sim.on("n1", claimOn)), store === "leases")
          })),
        Exit.void
      )
  )
})
