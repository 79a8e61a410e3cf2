/** The recipes of the two pages on presence: see `support.ts`. */
import { Presence } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import type { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema, type Scope, Stream } from "effect"
import { HttpServerRequest, type HttpServerResponse } from "effect/http"
import type { Rpc, RpcGroup } from "effect/rpc"
import {
  assertEverywhere,
  crashAndStart,
  loadSample,
  recordLines,
  runInBackground,
  settle,
  threeNodes
} from "./support.ts"

const guide = "docs/presence.md"

// These services have the names and schemas of those in the samples, so the tests and the samples share their data.
class OnlineUsers extends Presence.Service<OnlineUsers>()("app/OnlineUsers", {
  key: Schema.String,
  value: Schema.Struct({ device: Schema.String })
}) {}
class Visitors extends Presence.Service<Visitors>()("app/Visitors", {
  key: Schema.Struct({ room: Schema.String, user: Schema.String }),
  value: Schema.Null,
  group: (visitor) => visitor.room
}) {}
class Statuses extends Presence.Service<Statuses>()("app/Statuses", { key: Schema.String, value: Schema.String }) {}
declare const Api: RpcGroup.RpcGroup<Rpc.Rpc<"Away">>

const listing = await loadSample<{
  App: Layer.Layer<OnlineUsers, never, Simulation.Services>
  program: Effect.Effect<void, never, OnlineUsers | Scope.Scope>
}>(guide, "is online at", ["App", "program"])

const server = await loadSample<{
  Visitors: typeof Visitors
  handleEvents: Effect.Effect<
    HttpServerResponse.HttpServerResponse,
    never,
    Visitors | HttpServerRequest.ParsedSearchParams | Scope.Scope
  >
}>(guide, "const handleEvents", ["Visitors", "handleEvents"])

describe("List the users of all processes", () => {
  const ownersOf = (user: string) =>
    OnlineUsers.use((users) => Effect.map(users.get(user), (entries) => entries.map(({ owner }) => owner)))
  const { layer, linesOf } = recordLines(listing.App)

  it.simulation(
    "a user goes offline in a partition, and returns once, although her process has restarted in the meantime",
    { nodes: ["node-1", "node-2"], gossip: { seeds: ["node-1", "node-2"] }, layer },
    Effect.fn(function*(sim) {
      const lines = linesOf("node-1")
      yield* runInBackground(sim, "node-1", listing.program)
      yield* runInBackground(sim, "node-2", listing.program)
      yield* settle(sim)
      assert.sameMembers(lines.splice(0), ["ada is online at node-1", "grace is online at node-2"])

      const partition = yield* sim.partition(["node-2"])
      yield* crashAndStart(sim, "node-2")
      yield* runInBackground(sim, "node-2", listing.program)
      yield* sim.advance("1 minute")
      assert.deepStrictEqual(lines.splice(0), ["grace is no longer online at node-2"])
      // The new process has reached no seed node, so it has gone on without the entries of node-1.
      assert.deepStrictEqual(yield* sim.on("node-2", ownersOf("ada")), [])

      yield* partition.heal
      yield* settle(sim)
      assert.deepStrictEqual(lines, ["grace is online at node-2"])
      assert.deepStrictEqual(linesOf("node-2"), ["grace is online at node-2", "ada is online at node-1"])
      yield* assertEverywhere(sim, ownersOf("ada"), ["node-1"])
      yield* assertEverywhere(sim, OnlineUsers.use((users) => users.of("node-2")), [
        { owner: "node-2", key: "grace", value: { device: "phone" } }
      ])
    })
  )
})

describe("Show a room in the browser", () => {
  const options = { ...threeNodes, layer: server.Visitors.layer }

  /** Requests the events of a room from a node. `shown` has each list of users that the page has shown. */
  const openTab = Effect.fnUntraced(
    function*(sim: Simulation.Simulation<Visitors>, node: string, user: string, room = "lobby") {
      const shown: Array<string> = []
      const request = Effect.gen(function*() {
        const { body } = yield* server.handleEvents
        assert(body._tag === "Stream")
        yield* Stream.runForEach(
          Stream.splitLines(Stream.decodeText(Stream.orDie(body.stream))),
          (line) =>
            Effect.sync(() => {
              if (line.startsWith("data: ")) shown.push(JSON.parse(line.slice("data: ".length)).join(", "))
            })
        )
      }).pipe(Effect.scoped, Effect.provideService(HttpServerRequest.ParsedSearchParams, { room, user }))
      const fiber = yield* sim.on(node, Effect.forkScoped(request))
      return { shown, close: sim.on(node, Fiber.interrupt(fiber)) }
    }
  )

  it.simulation(
    "each page shows the users of its side of a partition, and all users after it, also after a new request",
    options,
    Effect.fn(function*(sim) {
      const ada = yield* openTab(sim, "n0", "ada")
      const grace = yield* openTab(sim, "n2", "grace")
      yield* openTab(sim, "n1", "alan")
      yield* openTab(sim, "n1", "edsger", "kitchen")
      yield* settle(sim)
      assert.strictEqual(grace.shown.at(-1), "ada, alan, grace")

      const partition = yield* sim.partition(["n2"])
      yield* crashAndStart(sim, "n1")
      const alan = yield* openTab(sim, "n1", "alan")
      yield* sim.advance("1 minute")
      assert.deepStrictEqual([ada, alan, grace].map(({ shown }) => shown.at(-1)), ["ada, alan", "ada, alan", "grace"])

      yield* partition.heal
      yield* settle(sim)
      for (const { shown } of [ada, alan, grace]) assert.strictEqual(shown.at(-1), "ada, alan, grace")
    })
  )

  it.simulation(
    "a user with several tabs appears once, and disappears when her last tab closes",
    options,
    Effect.fn(function*(sim) {
      const ada = yield* openTab(sim, "n0", "ada")
      const counts: Array<number> = []
      const followCount = Visitors.use((visitors) =>
        Stream.runForEach(visitors.group("lobby").liveCount, (count) => Effect.sync(() => counts.push(count)))
      )
      yield* sim.on("n0", Effect.forkScoped(followCount))
      yield* settle(sim)
      const first = yield* openTab(sim, "n1", "grace")
      const last = yield* openTab(sim, "n1", "grace")
      yield* openTab(sim, "n2", "grace")
      yield* settle(sim)

      const partition = yield* sim.partition(["n2"])
      yield* first.close
      yield* crashAndStart(sim, "n2")
      yield* sim.advance("1 minute")
      yield* partition.heal
      yield* settle(sim)
      assert.deepStrictEqual(counts, [1, 2])

      yield* last.close
      yield* sim.advance("1 second")
      assert.deepStrictEqual(counts, [1, 2, 1])
      assert.deepStrictEqual(ada.shown.filter((users, index) => users !== ada.shown[index - 1]), [
        "ada",
        "ada, grace",
        "ada"
      ])
    })
  )
})

describe("Handle errors", () => {
  class Players extends Presence.Service<Players>()("app/Players", {
    key: Schema.String,
    value: Schema.Null,
    maxEntries: 4
  }) {}

  const publish = (keys: string) => Players.use((players) => players.setAll(Array.from(keys, (key) => [key, null])))
  const keys = Players.use(({ entries }) => Effect.map(entries, (all) => all.map(({ key }) => key).sort().join("")))

  it.simulation(
    "a service that a partition has overfilled shows all entries, but refuses new ones until others end",
    { ...threeNodes, layer: Players.layer },
    Effect.fn(function*(sim) {
      yield* settle(sim)
      const partition = yield* sim.partition(["n2"])
      yield* sim.on("n0", publish("ab"))
      yield* sim.on("n1", publish("kl"))
      yield* sim.on("n2", publish("xy"))
      yield* sim.advance("30 seconds")
      yield* partition.heal
      yield* settle(sim)
      yield* assertEverywhere(sim, keys, "abklxy")
      assert.strictEqual((yield* sim.on("n0", Effect.flip(publish("c")))).reason._tag, "ReplicaFull")

      yield* crashAndStart(sim, "n1")
      yield* sim.on("n0", Players.use((players) => players.delete("a")))
      yield* settle(sim)
      yield* sim.on("n0", publish("c"))
      yield* settle(sim)
      yield* assertEverywhere(sim, keys, "bcxy")
    })
  )
})

const away = await loadSample<{
  Statuses: typeof Statuses
  Api: typeof Api
  Server: Layer.Layer<never, never, Statuses | Simulation.Services>
  markAway: (
    client: MemberRpc.Client<RpcGroup.Rpcs<typeof Api>>,
    user: string
  ) => Effect.Effect<unknown, never, Statuses>
}>(guide, "markAway", ["Statuses", "Api", "Server", "markAway"])

describe("Change a value", () => {
  it.simulation(
    "a request at any process changes each entry of a user, and none outlasts her tabs",
    { ...threeNodes, layer: Layer.provideMerge(away.Server, away.Statuses.layer) },
    Effect.fn(function*(sim) {
      const tab = Effect.scoped(Effect.andThen(Statuses.use((all) => all.track("ada", "active")), Effect.never))
      const values = Statuses.use((all) => Effect.map(all.entries, (entries) => entries.map(({ value }) => value)))
      const tabs = yield* Effect.forEach(["n0", "n1"], (name) => sim.on(name, Effect.forkScoped(tab)))
      yield* settle(sim)
      assert.isFalse(yield* sim.on("n2", Statuses.use((all) => all.update("ada", "away"))))
      yield* sim.on("n2", Effect.flatMap(MemberRpc.client(away.Api), (client) => away.markAway(client, "ada")))
      yield* settle(sim)
      yield* assertEverywhere(sim, values, ["away", "away"])
      yield* Fiber.interruptAll(tabs)
      yield* settle(sim)
      yield* assertEverywhere(sim, values, [])
    })
  )

  it.simulation(
    "after `track` and `update`, the entry ends with its scope, and no old value returns",
    { ...threeNodes, layer: OnlineUsers.layer },
    Effect.fn(function*(sim) {
      const seen: Array<string> = []
      const listen = OnlineUsers.use((users) =>
        users.listen((change) => Effect.sync(() => seen.push(change._tag === "Left" ? "Left" : change.value.device)))
      )
      const connection = OnlineUsers.use(Effect.fn(function*(users) {
        yield* users.track("ada", { device: "phone" })
        yield* Effect.sleep("5 seconds")
        yield* users.update("ada", { device: "laptop" })
        yield* Effect.sleep("5 seconds")
      }))
      yield* settle(sim)
      yield* sim.on("n1", listen)
      yield* sim.on("n0", Effect.scoped(connection))
      yield* settle(sim)
      assert.deepStrictEqual(seen, ["phone", "laptop", "Left"])
    })
  )
})
