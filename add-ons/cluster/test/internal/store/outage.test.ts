/** Calls to durable entities while their database is away, or rejects their data. */
import { Fault } from "@effect-gossip/testkit"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, References } from "effect"
import { TestRunner } from "effect/cluster"
import { SqlClient } from "effect/sql"
import * as EntityStore from "../../../src/EntityStore.ts"
import { inCluster } from "../durable/cluster.ts"
import { add, boxes, call, outcome } from "../durable/scripts.ts"

const timeout = "5 seconds"

it("a call fails after its timeout if the outage also ends the shard locks", () =>
  inCluster(
    boxes({}, { timeout }),
    Effect.fnUntraced(function*({ other, owner, run, sim }) {
      yield* run("add", "first")
      yield* sim.inject(Fault.storeOutage({ mode: "refuse", for: "15 seconds" }))
      // the first call reaches the entity before its lock ends
      for (const node of [other, owner]) {
        const start = sim.now()
        assert.strictEqual(yield* sim.on(node, outcome(call("a", "add", "lost"))), "StoreUnavailable")
        assert.closeTo(sim.now() - start, 5500, 1000)
      }
      yield* sim.advance("10 seconds")
      assert.strictEqual(yield* run("get"), "first")
    }),
    { nodes: 2 }
  ))

it("a handler can take longer than the timeout", () =>
  inCluster(
    boxes({ slow: (state, text) => Effect.delay(add(state, text), "2 seconds") }, { timeout: "500 millis" }),
    Effect.fnUntraced(function*({ owner, run, sim }) {
      assert.strictEqual(yield* run("slow", "remote"), "remote")
      assert.strictEqual(yield* sim.on(owner, outcome(call("a", "slow", "local"))), "remote,local")
    }),
    { nodes: 2 }
  ))

it.live("a row that the database rejects fails only its own call", () =>
  Effect.gen(function*() {
    const sql = yield* SqlClient.SqlClient
    yield* sql`CREATE TRIGGER refuse BEFORE UPDATE OF value ON gossip_entities WHEN new.key = 'Box/3'
      BEGIN SELECT RAISE(ABORT, 'refused'); END`
    const ids = ["1", "2", "3", "4", "5"]
    const results = Effect.forEach(ids, (id) => outcome(call(id, "add", id)), { concurrency: "unbounded" })
    assert.deepStrictEqual(yield* Effect.timeout(results, "4 seconds"), ["1", "2", "StoreUnavailable", "4", "5"])
  }).pipe(
    Effect.provide(
      boxes().pipe(
        Layer.provide(EntityStore.layerSqlWith({ cluster: "default" })),
        Layer.provideMerge([TestRunner.layer, SqliteClient.layer({ filename: ":memory:" })])
      )
    ),
    Effect.provideService(References.MinimumLogLevel, "None")
  ))
