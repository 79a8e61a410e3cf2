/** Tests that a starting node waits for its listeners. */
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import * as TestNodes from "@effect-gossip/testkit/TestNodes"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Clock, Context, Effect, Exit, Layer, Schema, Scope } from "effect"
import * as Address from "../../../src/Address.ts"
import { PNCounter } from "../../../src/crdt/Crdt.ts"
import * as Gossip from "../../../src/Gossip.ts"
import { Readiness } from "../../../src/lifecycle/Readiness.ts"
import * as Swim from "../../../src/membership/Swim.ts"
import * as Presence from "../../../src/presence/Presence.ts"
import * as ReplicaStore from "../../../src/replication/ReplicaStore.ts"
import * as ReplicatedCrdt from "../../../src/replication/ReplicatedCrdt.ts"
import * as ReplicatedMap from "../../../src/replication/ReplicatedMap.ts"
import * as MemoryTransport from "../../../src/transport/MemoryTransport.ts"
import { recordListenerLogs } from "../../support/listenerLogs.ts"

const schemas = { key: Schema.Int, value: Schema.Int }
class Routes extends ReplicatedMap.Service<Routes>()("Routes", schemas) {}
class Early extends ReplicatedMap.Service<Early>()("Early", { ...schemas, waitForSync: false }) {}
class Players extends Presence.Service<Players>()("Players", schemas) {}
class Visits extends ReplicatedCrdt.Service<Visits>()("Visits", { crdt: PNCounter }) {}
class EarlyVisits
  extends ReplicatedCrdt.Service<EarlyVisits>()("EarlyVisits", { crdt: PNCounter, waitForSync: false })
{}

const collections = Layer.mergeAll(Routes.layer, Early.layer, Players.layer, Visits.layer, EarlyVisits.layer)
type Services = Layer.Success<typeof collections> | Layer.Services<typeof collections> | Readiness | Scope.Scope

const count = 100
const entries = Array.from({ length: count }, (_, key) => [key, key] as const)

const fill = Effect.all([
  Routes.use((map) => map.setAll(entries)),
  Early.use((map) => map.setAll(entries)),
  Players.use((players) => players.setAll(entries)),
  Visits.use((visits) => visits.update(PNCounter.increment)),
  EarlyVisits.use((visits) => visits.update(PNCounter.increment))
])

/** Takes 5 ms to add an element to the table. */
type Add = (element: unknown) => Effect.Effect<void>

const addKey = (add: Add) => (change: ReplicatedMap.Change<number, number>) =>
  change._tag === "Set" ? add(change.key) : Effect.void

interface Outcome {
  /** The size of the table when the node became ready. */
  readonly size: number
  readonly seconds: number
  readonly warnings: ReadonlyArray<string>
}

/** Tests the start of n1, whose application runs `listen`, after `prepare` has written the data. */
const testStart = (
  title: string,
  listen: (add: Add) => Effect.Effect<unknown, Error, Services>,
  expected: { readonly size: number; readonly givesUp?: true; readonly nodes?: ReadonlyArray<string> },
  prepare: (
    sim: Simulation.Simulation<Layer.Success<typeof collections>>
  ) => Effect.Effect<unknown, Error, Scope.Scope> = (sim) => Effect.andThen(sim.start("n0"), sim.on("n0", fill))
): void => {
  let outcome: Outcome | undefined
  const application = Layer.effectDiscard(Effect.gen(function*() {
    const { layer, lines } = recordListenerLogs()
    const table = new Set<unknown>()
    const began = yield* Clock.currentTimeMillis
    yield* Effect.provide(listen((element) => Effect.delay(Effect.sync(() => void table.add(element)), 5)), layer)
    yield* Effect.forkScoped(Effect.gen(function*() {
      yield* (yield* Readiness).await
      const size = table.size
      const seconds = Math.floor(((yield* Clock.currentTimeMillis) - began) / 1000)
      yield* Effect.sleep("11 seconds")
      outcome = { size, seconds, warnings: lines.filter(({ level }) => level === "Warn").map(({ text }) => text) }
    }))
  }))
  const stored = Layer.provide(collections, ReplicaStore.layerKeyValueStore())
  const layer = ({ name }: { readonly name: string }) =>
    name === "n1" ? Layer.provideMerge(application, stored) : stored

  it.simulation(title, { nodes: expected.nodes ?? 2, start: false, layer }, (sim) =>
    Effect.gen(function*() {
      yield* prepare(sim)
      yield* sim.advance("1 second")
      outcome = undefined
      yield* sim.start("n1")
      yield* sim.until(Effect.sync(() => outcome !== undefined), { atMost: "1 minute", every: "1 second" })
      const { seconds, size, warnings } = outcome!
      assert.strictEqual(size, expected.size)
      if (expected.givesUp === undefined) {
        assert.isBelow(seconds, 10)
        assert.isEmpty(warnings)
        return
      }
      assert.strictEqual(seconds, 10)
      assert.lengthOf(warnings, 1)
      assert.include(warnings[0], "a listener of map Routes has not handled the existing entries within 10 s")
    }))
}

const listenToRoutes = (add: Add) => Routes.use((routes) => routes.listen(addKey(add)))

describe("a starting node waits until its listener has had", () => {
  testStart("the entries of a map", listenToRoutes, { size: count })
  testStart("the entries of a map with `waitForSync: false`", (add) => Early.use((map) => map.listen(addKey(add))), {
    size: count
  })
  testStart(
    "the entries of a presence service",
    (add) => Players.use((players) => players.listen(({ key }) => add(key))),
    { size: count }
  )
  testStart("the value of a CRDT", (add) => Visits.use((visits) => visits.listen(add)), { size: 1 })
  testStart(
    "the cluster's value of a CRDT with `waitForSync: false`",
    (add) => EarlyVisits.use((visits) => visits.listen((value) => value === 1 ? add(value) : Effect.void)),
    { size: 1 }
  )

  testStart(
    "the stored entries after a restart",
    listenToRoutes,
    { size: count, nodes: ["n1"] },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.start("n1")
        yield* sim.on("n1", fill)
        yield* sim.stop("n1")
      })
  )

  testStart(
    "the entries, although another listener is faster",
    (add) => Effect.andThen(listenToRoutes(add), listenToRoutes(() => Effect.void)),
    { size: count }
  )

  testStart(
    "the entries, although its handler fails",
    (add) => listenToRoutes((key) => Effect.andThen(add(key), Effect.interrupt)),
    { size: count }
  )

  testStart(
    "the entries, but not the changes that arrive meanwhile",
    (add) =>
      Routes.use((routes) =>
        routes.listen((change) => {
          if (change._tag !== "Set") return Effect.void
          // The later events take so long that a node that waited for them would give up.
          if (change.value !== change.key) return Effect.sleep("1 second")
          return Effect.all([add(change.key), routes.set(change.key, change.value + 1)])
        })
      ),
    { size: count }
  )

  testStart("the entries that are not deleted meanwhile", (add) =>
    Routes.use((routes) =>
      routes.listen((change) => {
        if (change._tag !== "Set") return Effect.void
        return Effect.all([
          add("any"),
          Effect.forEach(change.key % 50 === 0 ? entries : [], ([key]) => routes.delete(key))
        ])
      })
    ), { size: 1 })
})

describe("a starting node does not wait for", () => {
  testStart("the listener of an empty map", listenToRoutes, { size: 0 }, (sim) => sim.start("n0"))

  testStart("a listener that has been closed", () =>
    Effect.gen(function*() {
      const scope = yield* Scope.make()
      yield* Scope.provide(listenToRoutes(() => Effect.never), scope)
      yield* Effect.forkScoped(Effect.delay(Scope.close(scope, Exit.void), "1 second"))
    }), { size: 0 })

  testStart("the listener of a map that has closed", () =>
    Effect.gen(function*() {
      class Game extends ReplicatedMap.Service<Game>()("Game", schemas) {}
      const scope = yield* Scope.make()
      const game = Context.get(yield* Layer.buildWithScope(Game.layer, scope), Game)
      yield* Scope.close(scope, Exit.void)
      yield* game.listen(() => Effect.void)
    }), { size: 0 })

  testStart("a handler that hangs for over 10 s", () => listenToRoutes(() => Effect.never), { size: 0, givesUp: true })

  testStart(
    "a handler that awaits readiness for over 10 s",
    (add) =>
      Readiness.use((readiness) =>
        Routes.use((routes) => routes.listen(() => Effect.andThen(readiness.await, add(1))))
      ),
    { size: 0, givesUp: true }
  )
})

it.simulation(
  "a listener does not make a ready node unready",
  { nodes: 1, layer: collections },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.on("n0", fill)
      yield* sim.on("n0", Readiness.use((readiness) => readiness.await))
      yield* sim.on("n0", listenToRoutes(() => Effect.never))
      assert.isTrue(yield* sim.on("n0", Readiness.use((readiness) => readiness.isReady)))
    })
)

describe("under TestClock", () => {
  const node = (add: Add) =>
    Layer.effectDiscard(Effect.andThen(Routes.use((routes) => routes.setAll(entries)), listenToRoutes(add))).pipe(
      Layer.provide(Routes.layer),
      Gossip.provideNode(
        Layer.provide(
          Gossip.layer({ name: "n1" }),
          [Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:7946") })]
        )
      )
    )

  it.effect("a node with a listener becomes ready while the clock stands still", () =>
    Effect.gen(function*() {
      let handled = 0
      const services = yield* Layer.build(node(() => Effect.sync(() => void handled++)))
      yield* Context.get(services, Readiness).await
      assert.strictEqual(handled, count)
    }).pipe(Effect.scoped, Effect.provide(MemoryTransport.layerNetwork)))

  it.effect("`TestNodes.start` waits for a slow listener", () =>
    Effect.gen(function*() {
      let handled = 0
      yield* TestNodes.start([node(() => Effect.delay(Effect.sync(() => void handled++), 5))])
      assert.strictEqual(handled, count)
    }).pipe(Effect.scoped, Effect.provide(MemoryTransport.layerNetwork)))
})
