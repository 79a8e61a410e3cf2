import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Context, Effect, Layer, Option } from "effect"
import { SqlClient } from "effect/sql"
import { onDemand } from "../../src/internal/node/leaseStores.ts"
import * as Lease from "../../src/Lease.ts"
import { LeaseStore } from "../../src/LeaseStore.ts"
import * as LeaseTest from "../../src/LeaseTest.ts"

const Transaction = SqlClient.TransactionConnection(0)

const inTransaction = Effect.provideService(Transaction, [] as never)

const isInTransaction = Effect.map(Effect.serviceOption(Transaction), Option.isSome)

const layer = Layer.provide(Lease.layer(), LeaseTest.layerStore)

it.simulation(
  "the runs of a job stay out of the transaction that has started it",
  { nodes: 1, layer },
  (sim) =>
    Effect.gen(function*() {
      const seen: Array<boolean> = []
      const job = Effect.map(isInTransaction, (is) => seen.push(is))
      yield* sim.on("n0", inTransaction(Effect.forkScoped(Lease.cron("report", "* * * * * *", job))))
      yield* sim.until(Effect.sync(() => seen.length > 0), { atMost: "1 minute" })
      assert.notInclude(seen, true)
    })
)

it.simulation(
  "the store stays out of the transaction in which the service has started, but the work of a lock joins it",
  { nodes: 1, layer: LeaseTest.layerStore },
  (sim) =>
    Effect.gen(function*() {
      const seen = new Set<boolean>()
      const record = Effect.map(isInTransaction, (is) => seen.add(is))
      const watched = Layer.effect(
        LeaseStore,
        LeaseStore.useSync((store) => ({
          ...store,
          compareAndSet: (...args) => Effect.andThen(record, store.compareAndSet(...args))
        }))
      )
      const lock = Effect.provide(Lease.withLease("stock", isInTransaction), Layer.provide(Lease.layer(), watched))
      assert.isTrue(yield* sim.on("n0", inTransaction(lock)))
      assert.deepStrictEqual([...seen], [false])
    })
)

const User = Context.Reference("test/User", { defaultValue: () => "nobody" })

it.simulation("a store that opens on demand gets no service of its first user", {
  nodes: 1,
  layer: LeaseTest.layerStore
}, (sim) =>
  Effect.gen(function*() {
    const store = yield* sim.on("n0", LeaseStore)
    const users: Array<string> = []
    const open = yield* sim.on("n0", onDemand(Effect.as(User.useSync((user) => users.push(user)), store)))
    yield* sim.on("n0", Effect.provideService(open, User, "admin"))
    assert.deepStrictEqual(users, ["nobody"])
  }))
