/** Uses each feature steadily, and checks that an old node costs as much as a young one. */
import { Crdt, Metadata, Presence, Protocol, ReplicatedCrdt, ReplicatedMap, Topic } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema, Scope, Stream } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { assertNoLeak } from "./support/leaks.ts"

const schemas = { key: Schema.Int, value: Schema.Int }
const IntSet = Crdt.ORSet(Schema.Int)
const day = 86_400_000

class Sessions extends ReplicatedMap.Service<Sessions>()("Sessions", { ...schemas, timeToLive: "30 days" }) {}
class Game extends ReplicatedMap.Service<Game>()("Game", { ...schemas, timeToLive: "1 day" }) {}
class Tags extends ReplicatedCrdt.Service<Tags>()("Tags", { crdt: IntSet }) {}
class Players extends Presence.Service<Players>()("Players", { ...schemas, group: (key) => key }) {}
class Chat extends Topic.Service<Chat>()("Chat", { payload: Schema.Int }) {}
class Pages extends Topic.Service<Pages>()("Pages", { payload: Schema.String }) {}
class Load extends Metadata.Service<Load>()("Load", { value: Schema.Int }) {}
class Calls extends RpcGroup.make(Rpc.make("Answer"), Rpc.make("Hang")) {}

/** A protocol of a user, which cancels its timers long before they are due. */
class Deadlines extends Protocol.Service<Deadlines>()("Deadlines", {
  messages: Schema.Union([Schema.TaggedStruct("Unused", {})]),
  make: (context) => ({
    // This timer is due first, so that the cancelled timers never reach the front of the queue.
    start: () => {
      context.setTimer(day, () => {})
    },
    receive: () => {},
    commands: { setAndCancel: () => context.setTimer(2 * day, () => {}).cancel() }
  })
}) {}

const Handlers = Calls.toLayer({ Answer: () => Effect.void, Hang: () => Effect.never })
const Server = Layer.provide(MemberRpc.layerServer(Calls), Handlers)
const Worker = Layer.provide(MemberRpc.layerPool("workers", Calls), Handlers)
const App = Layer.mergeAll(
  Sessions.layer,
  Tags.layer,
  Players.layer,
  Chat.layer,
  Pages.layer,
  Load.layer,
  Deadlines.layer,
  Server
)

const useMap = Effect.fnUntraced(function*(round: number) {
  const sessions = yield* Sessions
  yield* sessions.listen(() => Effect.void, { onCaughtUp: Effect.void })
  // The next expiry of the map alternates between 30 days and 50 ms.
  yield* sessions.set(-1, round)
  yield* sessions.set(round, round, { timeToLive: "50 millis" })

  // This key is fixed, because a map remembers its last 65,536 deleted keys on purpose.
  const deletedKey = -2
  yield* sessions.set(deletedKey, round, { timeToLive: "1 second" })
  const deletion = yield* sessions.delete(deletedKey)
  yield* sessions.awaitStable(deletion, { timeout: "1 hour" })
  yield* sessions.deleteAll([deletedKey])
  yield* sessions.getEntry(-1)
  yield* sessions.keys
})

const openAndCloseMap = (round: number) => Effect.provide(Game.use((game) => game.set(0, round)), Game.layer)

const useCrdt = Effect.fnUntraced(function*(round: number) {
  const tags = yield* Tags
  yield* tags.listen(() => Effect.void)
  yield* tags.update((state, writer) => IntSet.add(state, writer, round))
  yield* tags.update((state) => IntSet.remove(state, round - 1))
})

const usePresence = Effect.fnUntraced(function*(round: number) {
  const players = yield* Players
  yield* players.listen(() => Effect.void)
  yield* players.track(round, round)
  yield* Effect.forkScoped(Stream.runDrain(players.group(round).liveCount))
})

const useTopic = Effect.fnUntraced(function*(round: number) {
  const chat = yield* Chat
  yield* chat.publish(round)
  const room = chat.channel(`room ${round}`)
  yield* room.listen(() => Effect.void)
  yield* room.publish(round)
  // This message needs a connection.
  yield* Pages.use((pages) => pages.publish("x".repeat(2000)))
})

it("neither memory nor traffic grows under a steady load", () =>
  Simulation.runSync({
    nodes: 2,
    gossip: { broadcast: { retention: "2 seconds" }, replication: { maxOfflineTime: "2 seconds" } },
    // Each map that n0 opens makes it unready for a moment. In the pool, that would add membership events to each round.
    layer: ({ name }) => name === "n1" ? Layer.merge(App, Worker) : App
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      yield* sim.on("n1", Chat.use((chat) => chat.listen(() => Effect.void)))
      yield* sim.on("n1", Sessions.use((sessions) => sessions.listen(() => Effect.void)))
      const client = yield* sim.on("n0", MemberRpc.client(Calls))
      const pool = yield* sim.on("n0", MemberRpc.pool("workers", Calls))

      const connection = yield* Effect.scope

      const useAll = Effect.fnUntraced(function*(round: number) {
        yield* useMap(round)
        yield* openAndCloseMap(round)
        yield* useCrdt(round)
        yield* usePresence(round)
        // One connection lasts for the whole test, and changes its value in each round.
        yield* Players.use((players) => Scope.provide(players.track(-1, round), connection))
        yield* useTopic(round)
        yield* Load.use((load) => load.set(round))
        yield* Deadlines.use((deadlines) => deadlines.setAndCancel())
        yield* client.to("n1").Answer()
        yield* Effect.timeoutOption(client.to("n1").Hang(), "100 millis")
        yield* pool.toAny().Answer()
        yield* pool.toOwner(`key ${round}`).Answer()
        // This call waits for a member.
        yield* Effect.timeoutOption(pool.toAny(() => false).Answer(), "150 millis")
      }, Effect.scoped)

      const sentBytes = () => sim.network.totals().datagramBytesSent + sim.network.totals().connectionBytesSent
      const bytesByWindow: Array<number> = []
      let bytesBeforeWindow = sentBytes()
      const afterWindow = Effect.gen(function*() {
        yield* sim.advance("30 seconds")
        bytesByWindow.push(sentBytes() - bytesBeforeWindow)
        bytesBeforeWindow = sentBytes()
      })

      yield* assertNoLeak({
        runRound: (round) => sim.on("n0", useAll(round)),
        afterWindow,
        // The simulator records all membership events. Each change of the metadata adds one event at each node.
        keptPerRound: { "elements of Array": 2, Object: 4, Uint8Array: 2, ArrayBuffer: 2 }
      })
      assert.isBelow(bytesByWindow.at(-1)!, 1.2 * bytesByWindow[0]!, "the bytes that the last window has sent")
    })))
