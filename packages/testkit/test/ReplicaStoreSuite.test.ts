import { ReplicaStore } from "@effect-gossip/core"
import * as ReplicaStoreSuite from "@effect-gossip/testkit/ReplicaStoreSuite"
import { assert } from "@effect/vitest"
import { Effect, Layer } from "effect"

// This store keeps the documented contract. It relies on "Commits never run at the same time", as a store on a pool of
// connections would, and returns its entries in an order of its own.
const storage = Effect.sync(() => {
  const all = new Map<string, { rows: Map<string, readonly [Uint8Array, Uint8Array]>; meta?: Uint8Array | undefined }>()
  let isCommitting = false
  const begin = Effect.sync(() => {
    assert.isFalse(isCommitting, "two commits run at the same time")
    isCommitting = true
  })
  return Layer.succeed(ReplicaStore.ReplicaStore, {
    isDurable: true,
    open: (name) =>
      Effect.sync(() => {
        if (!all.has(name)) all.set(name, { rows: new Map() })
        const data = all.get(name)!
        return {
          load: Effect.sync(() => ({
            entries: [...data.rows.values()].reverse(),
            meta: data.meta,
            losses: [],
            isConsistent: true
          })),
          commit: ({ meta, puts, removes }) =>
            Effect.map(Effect.andThen(begin, Effect.yieldNow), () => {
              isCommitting = false
              for (const entry of puts) data.rows.set(entry[0].join(), entry)
              for (const key of removes) data.rows.delete(key.join())
              data.meta = meta ?? data.meta
            })
        }
      })
  })
})

ReplicaStoreSuite.suite("a store that keeps the documented contract", { storage })
