/** Tests of a map and a CRDT that have the same name, as in a deploy that changes the kind of a collection. */
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Context, Effect, Layer, Schema, Scope } from "effect"
import { constVoid } from "effect/Function"
import * as Crdt from "../../src/crdt/Crdt.ts"
import type * as Gossip from "../../src/Gossip.ts"
import { MapOptions } from "../../src/replication/internal/collection/options.ts"
import { findDataServer } from "../../src/replication/internal/dataServer/findDataServer.ts"
import type { Request } from "../../src/replication/internal/dataServer/requests.ts"
import * as ReplicatedCrdt from "../../src/replication/ReplicatedCrdt.ts"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"
import { Replication } from "../../src/replication/Replication.ts"

const name = "test/Bans"
class Bans extends ReplicatedMap.Service<Bans>()(name, { key: Schema.String, value: Schema.Boolean }) {}
const Count = Crdt.GCounter
class BanCount extends ReplicatedCrdt.Service<BanCount>()(name, { crdt: Count }) {}

/** With such a name, the state of a counter also has the form of a map's record. */
const longName = `crdt-${"worker-".repeat(8)}`

/** Each node has only one of the two services. */
const layer = (node: { readonly name: string }) => {
  const one: unknown = node.name.startsWith("crdt") ? BanCount.layer : Bans.layer
  return one as Layer.Layer<Bans | BanCount, Error, Gossip.Services>
}

const keys = Bans.use((bans) => bans.keys)
const increment = BanCount.use((count) => count.update((state, writer) => Count.increment(state, writer)))
const ask = (request: Request) => Effect.flatMap(findDataServer(name), (serve) => serve!(request, () => Effect.void))

describe("a map and a CRDT of one name", () => {
  for (const canary of ["crdt", longName]) {
    it.simulation(
      `keep nothing of each other, with a node ${canary}`,
      { nodes: 2, layer },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.join(canary)
          yield* sim.on(canary, increment)
          yield* sim.advance("20 seconds")
          yield* sim.on("n0", Bans.use((bans) => bans.set("mallory", true)))
          yield* sim.advance("20 seconds")
          for (const node of ["n0", "n1"]) assert.deepStrictEqual(yield* sim.on(node, keys), ["mallory"])
          assert.strictEqual(yield* sim.on(canary, BanCount.use((count) => count.value)), 1)
        })
    )
  }

  it.simulation(
    "leave nothing in a new map, whose first sync meets the CRDT",
    { nodes: 2, layer },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.join(longName)
        yield* sim.on(longName, increment)
        yield* sim.advance("20 seconds")
        yield* sim.join("n2")
        yield* sim.advance("5 seconds")
        yield* sim.stop(longName)
        yield* sim.advance("2 minutes")
        assert.deepStrictEqual(yield* sim.on("n2", keys), [])
      })
  )

  it.simulation("name the other kind if the map has data", { nodes: 2, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.on("n0", Bans.use((bans) => bans.set("mallory", true)))
      yield* sim.advance("3 seconds")
      yield* sim.join("crdt")
      const error = yield* sim.on("crdt", Effect.flip(BanCount.use((count) => count.value)))
      assert.include(error.message, "another kind of map or CRDT")
    }))
})

describe("a map that has stored the write of a CRDT", () => {
  const emptyKey = { $stored: "" }

  it.simulation("starts at a new node, which can delete that entry", { nodes: 1 }, (sim) =>
    Effect.gen(function*() {
      const scope = yield* Effect.scope
      const limits = Schema.decodeSync(MapOptions)({})
      const options = { kind: { _tag: "lww" }, limits, onChanges: constVoid, onRestart: constVoid } as const
      const damaged = yield* sim.on(
        "n0",
        Replication.use(({ manager }) => Scope.provide(manager.open(name, options), scope))
      )
      yield* damaged.write([{ key: new Uint8Array(), encodedKey: "", value: Uint8Array.of(1, 0) }])
      yield* sim.join("n1")
      const bans = Context.get(yield* sim.on("n1", Layer.buildWithScope(Bans.layer, scope)), Bans)
      assert.strictEqual((yield* sim.on("n1", Effect.flip(bans.keys))).reason._tag, "UnreadableEntry")

      yield* sim.on("n1", ask({ _tag: "Delete", name, key: JSON.stringify(emptyKey), overwriteUnreadable: true }))
      yield* sim.advance("1 second")
      assert.deepStrictEqual(yield* bans.keys, [])
      assert.strictEqual(damaged.handle.size().keys, 0)
    }))

  it.simulation("is restored from its backup without that entry", { nodes: 2, layer }, (sim) =>
    Effect.gen(function*() {
      const lines = [{ map: name, key: emptyKey, value: { $stored: "AQA=" } }, { map: name, key: "eve", value: true }]
      const flags = {
        isCheck: false,
        isBackup: true,
        ifAbsent: false,
        overwriteUnreadable: false,
        allowUnreadable: false
      }
      yield* sim.on("n0", keys)
      yield* sim.on("n0", ask({ _tag: "ImportLines", name, prefix: null, lines, ...flags }))
      yield* sim.advance("1 second")
      for (const node of ["n0", "n1"]) assert.deepStrictEqual(yield* sim.on(node, keys), ["eve"])
    }))
})
