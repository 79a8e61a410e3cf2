/** SQLite has one connection, so a transaction that waits for the store of a map also blocks that store. */
import { Crdt, ReplicaStore, ReplicatedCrdt, ReplicatedMap } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { SqliteClient } from "@effect/sql-sqlite-node"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Exit, Fiber, Layer, Option, Schema, Scope } from "effect"
import { KeyValueStore } from "effect/persistence"
import { SqlClient } from "effect/sql"

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.String }) {}
class Visits extends ReplicatedCrdt.Service<Visits>()("Visits", { crdt: Crdt.GCounter }) {}

const Database = SqliteClient.layer({ filename: ":memory:" })

const SqlStore = ReplicaStore.layerKeyValueStore().pipe(
  Layer.provide(KeyValueStore.layerSql()),
  Layer.provide(Database),
  Layer.orDie
)

const inTransaction = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  SqlClient.SqlClient.use((sql) => sql.withTransaction(effect))

const run = <A, E>(
  program: Effect.Effect<A, E, Simulation.Services | SqlClient.SqlClient | Scope.Scope>,
  parts: Layer.Layer<ReplicaStore.ReplicaStore> = SqlStore
): A =>
  Simulation.runSync({ nodes: 1, parts, layer: Database }, (sim) => sim.on("n0", Effect.timeout(program, "1 minute")))

type Write = Effect.Effect<unknown, Effect.Error<ReturnType<Flags["Service"]["update"]>>, Flags>

const set = (value: string) => Flags.use((flags) => flags.set("a", value))
const readAfterReopening = Effect.provide(Flags.use((flags) => flags.get("a")), Flags.layer)

describe("a transaction that holds the connection of the store", () => {
  it("fails to open a map, which opens after the transaction", () => {
    const write = Effect.provide(set("on"), Flags.layer)
    const [error, , stored] = run(Effect.all([Effect.flip(inTransaction(write)), write, readAfterReopening]))
    assert.include(error.message, "Open the map or CRDT before the transaction begins")
    assert.deepStrictEqual(stored, Option.some("on"))
  })

  it.each(Object.entries<Write>({
    set: set("on"),
    setAll: Flags.use((flags) => flags.setAll([["a", "on"]])),
    update: Flags.use((flags) => flags.update("a", () => Option.some("on"))),
    "a set that has outlived its savepoint": Effect.gen(function*() {
      const sql = Option.getOrThrow(yield* Effect.serviceOption(SqlClient.SqlClient))
      yield* Fiber.join(yield* Effect.orDie(sql.withTransaction(Effect.forkChild(set("on")))))
    }),
    "a set behind another writer of the key": Effect.gen(function*() {
      const sql = yield* Effect.serviceOption(SqlClient.SqlClient)
      const services = yield* Effect.context<Flags>()
      Effect.runForkWith(Context.omit(Option.getOrThrow(sql).transactionService)(services))(set("earlier"))
      yield* Effect.delay(set("on"), "1 second")
    })
  }))("fails %s, which has happened, and is stored later", (_, write) => {
    const failing = Effect.provide(
      Effect.tap(Effect.flip(inTransaction(Effect.asVoid(write))), Effect.sleep("1 second")),
      Flags.layer
    )
    const [error, stored] = run(Effect.all([failing, readAfterReopening]))
    assert.include(error.message, "The write has happened")
    assert.deepStrictEqual(stored, Option.some("on"))
  })

  it("fails the update of a CRDT", () => {
    const update = Visits.use((visits) => visits.update((count, writer) => Crdt.GCounter.increment(count, writer, 1)))
    const error = run(Effect.provide(Effect.flip(inTransaction(update)), Visits.layer))
    assert.include(error.message, "The write has happened")
  })

  it("can close a map", () => {
    const stored = run(Effect.gen(function*() {
      const scope = yield* Scope.make()
      yield* Effect.provideContext(set("on"), yield* Layer.buildWithScope(Flags.layer, scope))
      yield* inTransaction(Scope.close(scope, Exit.void))
      return yield* readAfterReopening
    }))
    assert.deepStrictEqual(stored, Option.some("on"))
  })

  it("only delays the write of a fiber whose own transaction has ended", () => {
    const program = Effect.gen(function*() {
      const writer = yield* inTransaction(Effect.forkScoped(Effect.delay(set("on"), "1 second")))
      yield* inTransaction(Effect.sleep("30 seconds"))
      yield* Fiber.join(writer)
    })
    assert.deepStrictEqual(
      run(Effect.andThen(Effect.provide(program, Flags.layer), readAfterReopening)),
      Option.some("on")
    )
  })

  it("only delays a write from outside", () => {
    const stored = run(Effect.gen(function*() {
      const flags = yield* Layer.build(Flags.layer)
      const transaction = yield* Effect.forkChild(inTransaction(Effect.sleep("30 seconds")))
      yield* Effect.provideContext(Effect.delay(set("on"), "1 second"), flags)
      yield* Fiber.join(transaction)
      return yield* Effect.provideContext(Flags.use((map) => map.get("a")), flags)
    }))
    assert.deepStrictEqual(stored, Option.some("on"))
  })
})

it("a transaction waits for a slow store that is not over a KeyValueStore", () => {
  const slow = Layer.succeed(ReplicaStore.ReplicaStore, {
    isDurable: true,
    open: (collection) => Effect.delay(ReplicaStore.memory.open(collection), "15 seconds")
  })
  assert.deepStrictEqual(run(inTransaction(readAfterReopening), slow), Option.none())
})
