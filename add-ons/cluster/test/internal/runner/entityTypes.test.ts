import { assert, it } from "@effect/vitest"
import { Effect, Exit, Layer, Schema, Stream } from "effect"
import { ClusterSchema, Entity, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { logTo } from "../../../../../packages/core/test/support/logs.ts"
import * as DurableEntity from "../../../src/DurableEntity.ts"
import { runCluster } from "../../support/runCluster.ts"

const Room = Entity.make("Room", [Rpc.make("Say")])
const Rooms = DurableEntity.make(Room, { state: Schema.Int, initial: 0 })

const say = (entity: typeof Room) => Effect.flatMap(entity.client, (room) => room("lobby").Say())

/** Starts a program twice on a runner without entities, and returns the warnings about missing layers. */
const warningsOf = (program: Effect.Effect<unknown, Error, Sharding.Sharding>) => {
  const lines: Array<string> = []
  const exit = runCluster({
    nodes: 1,
    seed: 1,
    minimumLogLevel: "Warn",
    parts: logTo(lines),
    layer: Layer.effectDiscard(Effect.forEach([program, program], (program) => Effect.forkScoped(program))),
    shardingConfig: { shardsPerGroup: 1 }
  }, (sim) => sim.advance("7 seconds"))
  if (Exit.isFailure(exit)) Effect.runSync(exit)
  return lines.flatMap((line) => /has no layer for the entity \w+/.exec(line) ?? [])
}

it("a runner warns once if it calls a type without its layer", () =>
  assert.deepStrictEqual(warningsOf(say(Room)), ["has no layer for the entity Room"]))

it("a runner warns if it follows a type without its layer", () =>
  assert.deepStrictEqual(warningsOf(Stream.runDrain(Rooms.follow("lobby"))), ["has no layer for the entity Room"]))

it("a runner does not warn if the layer starts soon after the call", () => {
  const host = Effect.delay(Layer.launch(Room.toLayer({ Say: () => Effect.void })), "2 seconds")
  assert.isEmpty(warningsOf(Effect.all([say(Room), host], { concurrency: 2 })))
})

it("a runner does not warn about a shard group that it does not host", () =>
  assert.isEmpty(warningsOf(say(Room.annotate(ClusterSchema.ShardGroup, () => "other")))))
