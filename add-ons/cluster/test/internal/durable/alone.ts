/** Runs the entity in `scripts.ts` without a cluster, under `TestClock`. */
import { Effect, Latch, Layer } from "effect"
import { Entity, type Sharding, ShardingConfig } from "effect/cluster"
import type { Rpc } from "effect/rpc"
import { TestClock } from "effect/testing"
import * as EntityStore from "../../../src/EntityStore.ts"
import { Box, outcome } from "./scripts.ts"

/** A store in memory whose writes wait while `writes` is closed. */
export const makeStore = Effect.map(EntityStore.makeMemory, (memory) => {
  const writes = Latch.makeUnsafe(true)
  const written: Array<EntityStore.Write> = []
  const write: typeof memory.write = (batch) =>
    writes.whenOpen(Effect.andThen(Effect.sync(() => written.push(...batch)), memory.write(batch)))
  return { memory, writes, written, layer: Layer.sync(EntityStore.EntityStore, () => ({ ...memory, write })) }
})

export type Store = Effect.Success<typeof makeStore>

/** Starts a process. Two processes with one store act as two owners without any lock. */
export const start = <Type extends string, Rpcs extends Rpc.Any, E>(
  entity: Entity.Entity<Type, Rpcs>,
  layer: Layer.Layer<never, E, Sharding.Sharding | EntityStore.EntityStore>,
  store: Store
) =>
  Entity.makeTestClient(entity, Layer.provide(layer, store.layer)).pipe(
    Effect.provideService(ShardingConfig.ShardingConfig, ShardingConfig.defaults)
  )

export const startBox = Effect.fnUntraced(function*<E>(
  layer: Layer.Layer<never, E, Sharding.Sharding | EntityStore.EntityStore>,
  shared?: Store
) {
  const store = shared ?? (yield* makeStore)
  const clientOf = yield* start(Box, layer, store)
  const client = yield* clientOf("a")
  return { store, client, clientOf, run: (name: string, text = "") => outcome(client.Run({ name, text })) }
})

/** Lets all fibers run until they wait for the clock. */
export const settle = Effect.replicateEffect(Effect.yieldNow, 30, { discard: true })

export const advance = (seconds: number) =>
  Effect.gen(function*() {
    yield* settle
    yield* TestClock.adjust(seconds * 1000)
    yield* settle
  })
