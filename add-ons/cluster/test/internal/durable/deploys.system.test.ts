/** Deploys that change the types of entities, or their RPCs. */
import { Operation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Cause, Effect, Exit, Fiber, Layer, Schema, Stream } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as DurableEntity from "../../../src/DurableEntity.ts"

const options = { shardingConfig: { shardsPerGroup: 4, entityRegistrationTimeout: 1000 } }
const ids = Array.from({ length: 8 }, (_, index) => `id-${index}`)

/** The node n0 has the old code. */
const versions = <E>(old: Layer.Layer<never, E, ClusterTest.Services>, next: typeof old) => ({
  nodes: 2,
  layer: ({ name }: { readonly name: string }) => ClusterTest.layer(name === "n0" ? old : next, options)
})

const forAll = <A, E, R>(use: (id: string) => Effect.Effect<A, E, R>) =>
  Effect.forEach(ids, (id) => Effect.exit(use(id)), { concurrency: "unbounded" })

const errorsOf = (exits: ReadonlyArray<Exit.Exit<unknown, unknown>>) =>
  exits.filter(Exit.isFailure).map(({ cause }) => Cause.squash(cause))

const Counter = Entity.make("Counter", [Rpc.make("Add", { success: Schema.Int })])
const Counters = DurableEntity.make(Counter, { state: Schema.Int, initial: 0, timeout: "10 seconds" })
const CountersLive = Counters.toLayer((state) => ({ Add: () => state.update((count) => count + 1) }))
const add = (id: string) => Effect.flatMap(Counter.client, (counter) => counter(id).Add())

// after https://github.com/akka/akka-core/issues/31271
it.simulation(
  "calls and followers of a new type wait for a runner that has it",
  versions(Layer.empty, CountersLive),
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      const calls = yield* sim.on("n1", Effect.forkScoped(forAll(add)))
      const followers = yield* sim.on("n1", Effect.forkScoped(forAll((id) => Stream.runHead(Counters.follow(id)))))
      yield* sim.advance("5 seconds")
      yield* sim.stop("n0")
      assert.deepStrictEqual(yield* sim.on("n1", Fiber.join(calls)), ids.map(() => Exit.succeed(1)))
      assert.isEmpty(errorsOf(yield* sim.on("n1", Fiber.join(followers))))
    })
)

it.simulation(
  "a call fails after its timeout if its runner keeps lacking the type",
  versions(Layer.empty, CountersLive),
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      for (const node of ["n0", "n1"]) {
        const start = sim.now()
        const reasons = errorsOf(yield* sim.on(node, forAll(add))).map((error) => DurableEntity.reasonOf(error)?._tag)
        assert.deepStrictEqual([...new Set(reasons)], ["StoreUnavailable"])
        assert.closeTo(sim.now() - start, 10_000, 600)
      }
    })
)

it.simulation(
  "open calls and followers wait if their shard moves to their own runner, which lacks the type",
  versions(Layer.empty, CountersLive),
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      const follow = (id: string) => Effect.timeoutOption(Stream.runDrain(Counters.states(id)), "10 seconds")
      const followers = yield* sim.on("n0", Effect.forkScoped(forAll(follow)))
      yield* sim.crash("n1")
      const reasons = errorsOf(yield* sim.on("n0", forAll(add))).map((error) => DurableEntity.reasonOf(error)?._tag)
      assert.deepStrictEqual(reasons, ids.map(() => "StoreUnavailable"))
      assert.isEmpty(errorsOf(yield* sim.on("n0", Fiber.join(followers))))
    })
)

const Old = Entity.make("Account", [Rpc.make("Pay", { payload: { amount: Schema.Int }, success: Schema.Int })])
const New = Entity.make("Account", [
  Rpc.make("Pay", { payload: { amount: Schema.Int, note: Schema.optionalKey(Schema.String) }, success: Schema.Int })
])
const data = { state: Schema.Int, initial: 0 }
const accounts = versions(
  DurableEntity.make(Old, data).toLayer((state) => ({
    Pay: ({ payload }) => state.update((sum) => sum + payload.amount)
  })),
  DurableEntity.make(New, data).toLayer((state) => ({
    Pay: ({ payload }) => state.update((sum) => sum + payload.amount)
  }))
)

it.simulation(
  "a key survives a new optional field at the caller and at the runner",
  accounts,
  (sim) =>
    Effect.gen(function*() {
      const pay = (key: string, payload: { amount: number; note?: string }) =>
        forAll((id) =>
          Effect.flatMap(New.client, (account) => account(id).Pay(payload)).pipe(DurableEntity.withKey(key))
        )
      const payOld = forAll((id) =>
        Effect.flatMap(Old.client, (account) => account(id).Pay({ amount: 1 })).pipe(DurableEntity.withKey("b"))
      )
      const expect = (sum: number) => ids.map(() => Exit.succeed(sum))
      yield* sim.advance("5 seconds")
      yield* sim.on("n1", pay("a", { amount: 5, note: "rent" }))
      yield* sim.on("n0", payOld)
      yield* sim.stop("n0")
      assert.deepStrictEqual(yield* sim.on("n1", pay("a", { amount: 5, note: "rent" })), expect(5))
      assert.deepStrictEqual(yield* sim.on("n1", pay("b", { amount: 1, note: "fee" })), expect(6))

      // a required field always counts, and an optional one counts within one version
      yield* sim.on("n1", pay("c", { amount: 1 }))
      for (const reused of [pay("a", { amount: 6, note: "rent" }), pay("c", { amount: 1, note: "tip" })]) {
        const reasons = errorsOf(yield* sim.on("n1", reused)).map((error) => DurableEntity.reasonOf(error)?._tag)
        assert.deepStrictEqual(reasons, ids.map(() => "KeyReused"))
      }
    })
)

const Note = Schema.Struct({ note: Schema.optionalKey(Schema.String) })
const WithoutFields = Entity.make("Card", [Rpc.make("Charge")])
const WithFields = Entity.make("Card", [Rpc.make("Charge", { payload: Note, success: Note })])
const withOrderKey = <A, E, R>(call: Effect.Effect<A, E, R>): Effect.Effect<unknown, never, R> =>
  call.pipe(DurableEntity.withKey("order-7"), Effect.orDie)

for (const isRollback of [false, true]) {
  const change = isRollback ? "loses its only" : "gains its first"
  let runs = 0
  const count = Effect.sync(() => {
    runs++
  })
  const without = {
    layer: DurableEntity.make(WithoutFields, data).toLayer((state) => ({
      Charge: () => Effect.andThen(state.update((sum) => sum + 1), count)
    })),
    charge: Effect.flatMap(WithoutFields.client, (card) => card("ann").Charge()).pipe(withOrderKey)
  }
  const withNote = {
    layer: DurableEntity.make(WithFields, data).toLayer((state) => ({
      Charge: ({ payload }) => state.update((sum) => sum + 1).pipe(Effect.andThen(count), Effect.as(payload))
    })),
    charge: Effect.flatMap(WithFields.client, (card) => card("ann").Charge({ note: "rent" })).pipe(withOrderKey)
  }
  const [before, after] = isRollback ? [withNote, without] : [without, withNote]

  it.simulation(
    `a retry is recognized after a call ${change} optional field, in its payload and its reply`,
    { nodes: 1, layer: ({ version }) => ClusterTest.layer(version === 1 ? before.layer : after.layer, options) },
    (sim) =>
      Effect.gen(function*() {
        runs = 0
        yield* sim.on("n0", before.charge)
        yield* sim.perform(Operation.rollingDeploy({ names: "new", surge: 1, version: 2 }))
        const reply = yield* sim.on("n0.1", after.charge)
        assert.deepStrictEqual(reply, isRollback ? undefined : {})
        assert.strictEqual(runs, 1)
      })
  )
}

const Amount = Schema.Struct({ amount: Schema.Int })
const Cents = Schema.Struct({ cents: Schema.Int })
const Auction = Entity.make("Auction", [Rpc.make("Get", { success: Amount })])
const AuctionsLive = DurableEntity.make(Auction, { state: Amount, initial: { amount: 0 } })
  .toLayer((state) => ({ Get: () => state.get }))
const get = forAll((id) => Effect.flatMap(Auction.client, (auction) => auction(id).Get()))

const toCents = {
  up: ({ amount }: { amount: number }) => ({ cents: amount * 100 }),
  down: ({ cents }: { cents: number }) => ({ amount: cents / 100 })
}
const migrated = { state: Cents, initial: { cents: 0 }, versions: { state: { migrations: [toCents], write: 1 } } }

const keepsReply = DurableEntity.make(Auction, migrated)
  .toLayer((state) => ({ Get: () => Effect.map(state.get, ({ cents }) => ({ amount: cents / 100 })) }))

it.simulation(
  "old code reads a migrated entity whose reply keeps its schema",
  versions(AuctionsLive, keepsReply),
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      assert.isEmpty(errorsOf(yield* sim.on("n0", get)))
    })
)

const changesReply = DurableEntity.make(Entity.make("Auction", [Rpc.make("Get", { success: Cents })]), migrated)
  .toLayer((state) => ({ Get: () => state.get }))

it.simulation(
  "a reply that does not decode names the entity, the RPC and the node",
  versions(AuctionsLive, changesReply),
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      const [error] = errorsOf(yield* sim.on("n0", get))
      assert.match(String(error), /the reply to Get of Auction\/id-\d from the node n1\..*Missing key/s)
    })
)
