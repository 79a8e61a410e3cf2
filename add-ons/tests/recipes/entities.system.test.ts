/** The recipes of the guides on entities. `tests/repository/recipes/support.ts` explains such tests. */
import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
import { Presence } from "@effect-gossip/core"
import type { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Entity, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { logFormattedTo } from "../../../packages/core/test/support/logs.ts"
import { assertEverywhere, loadSample, settle, threeNodes } from "../../../tests/repository/recipes/support.ts"

describe("List the running entities", async () => {
  // This list has the name and the schemas of the one in the sample, but is full much sooner.
  class OpenRooms extends Presence.Service<OpenRooms>()("app/OpenRooms", {
    key: Schema.String,
    value: Schema.Struct({ openedAt: Schema.Int }),
    maxEntries: 2
  }) {}
  const Room = Entity.make("Room", [Rpc.make("Join")])

  const { App, listRooms, RoomLive } = await loadSample<{
    App: Layer.Layer<OpenRooms, never, Simulation.Services | Sharding.Sharding>
    RoomLive: Layer.Layer<never, never, OpenRooms | Sharding.Sharding>
    listRooms: Effect.Effect<ReadonlyArray<{ readonly key: string }>, never, OpenRooms>
  }>("add-ons/cluster/docs/cluster.md", "class OpenRooms", ["App", "listRooms", "RoomLive"])

  const join = (ids: ReadonlyArray<string>) =>
    Effect.flatMap(Room.client, (room) => Effect.forEach(ids, (id) => room(id).Join()))
  const listed = Effect.map(listRooms, (entries) => entries.map(({ key }) => key).toSorted())
  const options = { shardingConfig: { shardsPerGroup: 8, entityMaxIdleTime: 20_000 } }

  it.simulation(
    "each node lists the rooms until they stop, also if one id is too long",
    { ...threeNodes, layer: ClusterTest.layer(App, options) },
    Effect.fnUntraced(function*(sim) {
      yield* settle(sim)
      yield* sim.on("n0", join(["x".repeat(1100), "a", "b", "c"]))
      yield* sim.advance("1 second")
      yield* assertEverywhere(sim, listed, ["a", "b", "c"])
      yield* sim.advance("45 seconds")
      yield* assertEverywhere(sim, listed, [])
    })
  )

  const lines: Array<string> = []
  const WithSmallList = ClusterTest.layer(Layer.provideMerge(RoomLive, OpenRooms.layer), options)
  it.simulation(
    "a room logs that the list is full, and still handles its calls",
    { nodes: 1, layer: Layer.provideMerge(WithSmallList, logFormattedTo(lines)), minimumLogLevel: "Warn" },
    Effect.fnUntraced(function*(sim) {
      yield* sim.on("n0", join(["a", "b", "c"]))
      yield* assertEverywhere(sim, listed, ["a", "b"])
      assert.match(lines.join("\n"), /could not list the room c.*has reached its limit/s)
    })
  )
})
