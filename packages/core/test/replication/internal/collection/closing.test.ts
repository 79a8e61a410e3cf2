import { Presence, ReplicaStore, ReplicatedCrdt, ReplicatedMap } from "@effect-gossip/core"
import { GCounter } from "@effect-gossip/core/Crdt"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Fiber, Latch, Layer, Schema, Stream } from "effect"
import { reasonTagOf } from "../../../support/failures.ts"

class Revoked extends ReplicatedMap.Service<Revoked>()("app/Revoked", { key: Schema.String, value: Schema.Boolean }) {}
class Visits extends ReplicatedCrdt.Service<Visits>()("app/Visits", { crdt: GCounter }) {}
class Online extends Presence.Service<Online>()("app/Online", { key: Schema.String, value: Schema.Boolean }) {}

const Stored = Layer.provide(Revoked.layer, ReplicaStore.layerKeyValueStore())
const cluster = { nodes: 2, layer: Layer.mergeAll(Stored, Visits.layer, Online.layer) }

const withToken = Revoked.use((map) => Effect.as(map.set("token", true), map))

it.simulation("a map never lacks a key while its store closes", cluster, (sim) =>
  Effect.gen(function*() {
    yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
    const map = yield* sim.on("n0", withToken)
    const disk = yield* sim.disk("n0")
    yield* disk.setFaults({ latency: "10 millis" })
    const seen = new Set<string>()
    yield* map.get("token").pipe(
      Effect.match({ onSuccess: ({ _tag }) => seen.add(_tag), onFailure: ({ reason }) => seen.add(reason._tag) }),
      Effect.delay("1 milli"),
      Effect.forever,
      Effect.forkScoped
    )
    yield* sim.advance("10 millis")
    yield* sim.stop("n0")
    yield* sim.advance("10 millis")
    assert.deepStrictEqual([...seen], ["Some", "CollectionClosed"])
  }))

it.simulation("a read of a closed CRDT or presence fails", cluster, (sim) =>
  Effect.gen(function*() {
    const visits = yield* sim.on("n0", Visits.use((visits) => Effect.as(visits.awaitSynced, visits)))
    const online = yield* sim.on("n0", Online.use((online) => Effect.as(online.awaitSynced, online)))
    yield* sim.stop("n0")
    assert.strictEqual(yield* reasonTagOf(visits.value), "CollectionClosed")
    assert.strictEqual(yield* reasonTagOf(online.entries), "CollectionClosed")
  }))

it.simulation(
  "a slow subscriber of a closed map is not told that a key was deleted",
  cluster,
  (sim) =>
    Effect.gen(function*() {
      const map = yield* sim.on("n0", withToken)
      const stopped = yield* Latch.make()
      const changes = yield* map.changes.pipe(Stream.tap(() => stopped.await), Stream.runCollect, Effect.forkScoped)
      yield* sim.advance("5 seconds")
      yield* sim.on("n0", map.set("token", false))
      yield* sim.stop("n0")
      yield* stopped.open
      assert.deepStrictEqual((yield* Fiber.join(changes)).map(({ _tag }) => _tag), ["Set"])
    })
)
