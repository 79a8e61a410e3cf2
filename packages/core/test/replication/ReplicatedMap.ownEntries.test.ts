/** Tests that a write also protects an unreadable entry that the node itself has written. */
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import { findDataServer } from "../../src/internal.ts"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"
import { reasonTagOf } from "../support/failures.ts"
import { maps, type Sim } from "./maps.ts"

const alone = { nodes: 1, layer: maps }

const open = Effect.fnUntraced(function*<V>(sim: Sim, node: string, value: Schema.Codec<V, unknown>) {
  class Things extends ReplicatedMap.Service<Things>()("test/Things", { key: Schema.String, value }) {}
  return Context.get(yield* sim.on(node, Layer.buildWithScope(Things.layer, yield* Effect.scope)), Things)
})

const expectProtected = Effect.fnUntraced(function*<V>(map: ReplicatedMap.ReplicatedMap<string, V>, value: V) {
  assert.strictEqual(yield* reasonTagOf(map.get("a")), "UnreadableEntry")
  assert.strictEqual(yield* reasonTagOf(map.set("a", value)), "UnreadableEntry")
  assert.strictEqual(yield* reasonTagOf(map.setAll([["a", value]])), "UnreadableEntry")
  assert.strictEqual(yield* reasonTagOf(map.delete("a")), "UnreadableEntry")
})

describe("a write fails over an unreadable entry", () => {
  it.simulation("that the node has imported", alone, (sim) =>
    Effect.gen(function*() {
      const map = yield* open(sim, "n0", Schema.Int)
      yield* map.awaitSynced
      const serve = (yield* sim.on("n0", findDataServer("test/Things")))!
      const lines = [{ map: "test/Things", key: "a", value: "text" }]
      const flags = {
        isCheck: false,
        isBackup: true,
        ifAbsent: false,
        overwriteUnreadable: false,
        allowUnreadable: false,
        prefix: null
      }
      yield* sim.on("n0", serve({ _tag: "ImportLines", name: "test/Things", lines, ...flags }, () => Effect.void))
      yield* expectProtected(map, 1)
    }))

  it.simulation("that the node has restored", { nodes: 2, layer: maps }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
      const texts = yield* open(sim, "n0", Schema.String)
      const numbers = yield* open(sim, "n1", Schema.Int)
      yield* texts.setAll([["a", "text"], ["b", "text"]])
      yield* sim.advance("3 seconds")
      const partition = yield* sim.partition(["n1"])
      yield* texts.delete("a")
      yield* sim.advance("2 minutes")
      yield* partition.heal
      yield* sim.advance("1 minute")
      assert.strictEqual(yield* numbers.restoreDropped, 1)
      yield* expectProtected(numbers, 1)
    }))

  const Item = Schema.Struct({ id: Schema.Int })
  const OneOf = Schema.Union([
    Schema.Struct({ id: Schema.Int, email: Schema.String }),
    Schema.Struct({ id: Schema.Int, phone: Schema.optionalKey(Schema.String) })
  ], { mode: "oneOf" })
  const lossy: ReadonlyArray<readonly [string, Schema.Codec<unknown, unknown>, unknown]> = [
    ["a field that made it unique", Schema.Array(Item).check(Schema.isUnique()), [{ id: 1, x: 1 }, { id: 1, x: 2 }]],
    ["a field that a check counts", Item.check(Schema.isMinProperties(2)), { id: 1, x: 1 }],
    ["a field that told two members apart", OneOf, { id: 1, email: "a", phone: null }],
    ["a lone surrogate", Schema.String.check(Schema.isPattern(/^[^\ufffd]*$/)), "\ud800"]
  ]
  for (const [loss, schema, value] of lossy) {
    it.simulation(`whose encoding has lost ${loss}`, alone, (sim) =>
      Effect.gen(function*() {
        const map = yield* open(sim, "n0", schema)
        yield* map.set("a", value)
        yield* expectProtected(map, value)
      }))
  }
})
