import { GossipKeyValueStore } from "@effect-gossip/services"
import { assert } from "@effect/vitest"
import { Effect } from "effect"
import { KeyValueStore } from "effect/persistence"
import { suite } from "./suite.ts"

const Store = KeyValueStore.KeyValueStore

suite(
  { effect: KeyValueStore.layerMemory, gossip: GossipKeyValueStore.layer },
  {
    *"returns texts and bytes in both forms"({ a, b, spread }) {
      yield* a(Store.use(({ set }) => Effect.all([set("text", "A"), set("bytes", Uint8Array.of(255)), set("", "")])))
      yield* spread
      const keys = ["text", "bytes", "", "missing"]
      assert.deepStrictEqual(yield* b(Store.use(({ get }) => Effect.forEach(keys, get))), ["A", "/w==", "", undefined])
      assert.deepStrictEqual(
        yield* b(Store.use(({ getUint8Array }) => Effect.forEach(keys, getUint8Array))),
        [Uint8Array.of(65), Uint8Array.of(255), Uint8Array.of(), undefined]
      )
    },
    *"modifies, removes and clears keys"({ a, b, spread }) {
      yield* a(Store.use(({ set }) => Effect.forEach(["x", "y", "user/1"], (key) => set(key, "old"))))
      yield* spread
      yield* b(
        Store.use(({ clearPrefix, modify, remove }) =>
          Effect.all([modify("x", (text) => `${text}er`), remove("y"), clearPrefix("user/")])
        )
      )
      yield* spread
      assert.deepStrictEqual(
        yield* a(Store.use(({ get, has, keys, size }) => Effect.all([get("x"), has("y"), keys, size]))),
        ["older", false, ["x"], 1]
      )
      yield* a(Store.use(({ clear }) => clear))
      yield* spread
      assert.isTrue(yield* b(Store.use(({ isEmpty }) => isEmpty)))
    }
  }
)
