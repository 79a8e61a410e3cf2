/** More ids than `maxResidentEntities`. */
import { Status } from "@effect-gossip/core"
import { AddOns } from "@effect-gossip/dashboard/internal"
import { assert, describe, it } from "@effect/vitest"
import { Array, Effect, Exit, Layer, Stream } from "effect"
import { ClusterSchema, Entity, Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import { runCluster } from "../../support/runCluster.ts"
import type { Sim } from "../durable/cluster.ts"
import { add, boxes, call, declare } from "../durable/scripts.ts"

const limit = 10
const ids: ReadonlyArray<string> = Array.makeBy(5 * limit, String)
const together = { concurrency: "unbounded" } as const

const Plain = Entity.make("Plain", [Rpc.make("Ping"), Rpc.make("Post").annotate(ClusterSchema.Persisted, true)])
const ping = (id: string) =>
  Effect.flatMap(Plain.client, (plain) => plain(id).Ping()).pipe(
    Effect.match({ onSuccess: () => "pong", onFailure: ({ _tag }) => _tag })
  )

const statusOf = (sim: Sim) => sim.on("n0", Status.Status.use(({ get }) => get))
const problemsOf = (sim: Sim) => Effect.map(statusOf(sim), ({ problems }) => problems.map(({ message }) => message))

const run = <E>(
  options: { readonly nodes: number; readonly persistMessages?: boolean },
  program: (sim: Sim, counts: { plain: number; maxPlain: number; posts: number }) => Effect.Effect<void, E>
) => {
  const counts = { plain: 0, maxPlain: 0, posts: 0 }
  const count = (change: number) =>
    Effect.sync(() => counts.maxPlain = Math.max(counts.maxPlain, counts.plain += change))
  const handlers = Plain.of({ Ping: () => Effect.void, Post: () => Effect.sync(() => void counts.posts++) })
  const layer = Layer.merge(
    Plain.toLayer(Effect.as(Effect.acquireRelease(count(1), () => count(-1)), handlers), { maxIdleTime: "1 second" }),
    boxes({ later: (state) => state.setTimer("ring", { after: "1 second" }), ring: (state) => add(state, "rung") })
  )
  const shardingConfig = { shardsPerGroup: 4, maxResidentEntities: limit }
  const exit = runCluster(
    { ...options, seed: 0, layer, shardingConfig },
    (sim) => Effect.andThen(sim.until(ClusterTest.isServed(sim), { atMost: "20 seconds" }), program(sim, counts))
  )
  if (Exit.isFailure(exit)) Effect.runSync(exit)
}

const loaded = (sim: Sim) => Effect.map(statusOf(sim), (document) => AddOns.entitiesOf(document)[0]!.active)

describe.each([false, true])("with a message storage: %s", (persistMessages) => {
  it("any number of durable ids stops no call or timer, and their states stay bounded", () =>
    run(
      { nodes: 1, persistMessages },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", Effect.forEach(ids, (id) => call(`unknown-${id}`, "get")))
        yield* sim.on("n0", Effect.forEach(ids, (id) => call(id, "later"), together))
        assert.strictEqual(yield* loaded(sim), limit)
        assert.strictEqual(yield* sim.on("n0", ping("a")), "pong")
        assert.match((yield* problemsOf(sim)).join(), /maxResidentEntities \(10\) for Box/)
        yield* sim.advance("2 seconds")
        const states = yield* sim.on("n0", Effect.forEach(ids, (id) => call(id, "get")))
        assert.deepStrictEqual(states, ids.map(() => ["rung"]))

        yield* sim.advance("11 seconds")
        assert.strictEqual(yield* loaded(sim), 0)
        // each shard keeps one receiver of wake-ups
        assert.strictEqual(yield* sim.on("n0", Sharding.Sharding.use((sharding) => sharding.activeEntityCount)), 4)
        yield* sim.advance("50 seconds")
        assert.isEmpty(yield* problemsOf(sim))
      })
    ))

  it("ordinary entities stay bounded at each runner, and stop no durable one", () =>
    run(
      { nodes: 2, persistMessages },
      Effect.fnUntraced(function*(sim, counts) {
        const replies = yield* sim.on("n0", Effect.forEach([...ids, ...ids.map((id) => `x${id}`)], ping, together))
        assert.deepStrictEqual([new Set(replies), counts.maxPlain], [new Set(["pong", "MailboxFull"]), 2 * limit])
        assert.strictEqual(yield* sim.on("n0", ping("0")), "pong")
        assert.deepStrictEqual(yield* sim.on("n0", call("a", "add", "x")), ["x"])
        assert.match((yield* problemsOf(sim)).join(), /maxResidentEntities \(10\) for non-durable entities/)
        yield* sim.advance("11 seconds")
        assert.strictEqual(yield* sim.on("n0", ping("new")), "pong")
      })
    ))
})

it("persisted messages wait in their storage for a place", () =>
  run(
    { nodes: 1, persistMessages: true },
    Effect.fnUntraced(function*(sim, counts) {
      const plain = yield* sim.on("n0", Plain.client)
      yield* sim.on("n0", Effect.forEach(ids, (id) => plain(id).Post(undefined, { discard: true }), together))
      yield* sim.advance("25 seconds")
      assert.deepInclude(counts, { maxPlain: limit, posts: ids.length })
    })
  ))

it("followers of many ids keep their entities, and stop no other", () =>
  run(
    { nodes: 1 },
    Effect.fnUntraced(function*(sim) {
      let events = 0
      const count = Stream.runForEach(({ _tag }: { _tag: string }) =>
        Effect.sync(() => events += Number(_tag === "Event"))
      )
      yield* sim.on("n0", Effect.forEach(ids, (id) => Effect.forkScoped(count(declare().follow(id)))))
      yield* sim.advance("1 second")
      yield* sim.on("n0", Effect.forEach([...ids, "other"], (id) => call(id, "add")))
      yield* sim.advance("100 millis")
      assert.deepStrictEqual([events, yield* loaded(sim)], [ids.length, ids.length])
    })
  ))
