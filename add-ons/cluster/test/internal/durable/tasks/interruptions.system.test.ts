/** Tests the attempts that a deploy or the timeout interrupts. */
import * as Operation from "@effect-gossip/testkit/Operation"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { type Duration, Effect, Layer, Logger, Schema } from "effect"
import { ClusterSchema, Entity, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../../src/ClusterTest.ts"
import * as DurableEntity from "../../../../src/DurableEntity.ts"

const Wallet = Entity.make("Wallet", [
  Rpc.make("Add", { payload: { amount: Schema.Int } }),
  Rpc.make("Get", { success: Schema.Int })
])

const wallets = DurableEntity.make(Wallet, { state: Schema.Int, initial: 100 }).toLayer((state) => ({
  Add: ({ payload }) => Effect.asVoid(state.update((balance) => balance + payload.amount)),
  Get: () => state.get
}))

const Audit = Entity.make("Audit", [Rpc.make("Refund").annotate(ClusterSchema.Persisted, true)])

const Order = Entity.make("Order", [Rpc.make("Place"), Rpc.make("Get", { success: Schema.String })])

type Task = DurableEntity.Task<string, never, never, null>
type Step = Effect.Effect<unknown, never, Sharding.Sharding>

const add = (id: string, amount: number): Effect.Effect<void, never, Sharding.Sharding> =>
  Effect.orDie(Effect.flatMap(Wallet.client, (wallet) => wallet(id).Add({ amount })))

const ids = Array.from({ length: 12 }, (_, id) => `${id}`)

interface Result {
  /** For each order, its state and the balance of its wallet. */
  readonly orders: ReadonlyArray<string>
  readonly failures: number
  readonly auditedRefunds: number
}

const run = (work: (task: Task) => Step, timeout?: Duration.Input): Result => {
  let failures = 0
  let auditedRefunds = 0
  const logging = Logger.layer([Logger.make(({ message }) => {
    if (String(message).includes("has failed, and runs again")) failures++
  })])
  const Orders = DurableEntity.make(Order, {
    state: Schema.String,
    initial: "new",
    task: { payload: Schema.Null, timeout }
  })
  const application = Layer.mergeAll(
    wallets,
    Audit.toLayer({ Refund: () => Effect.asVoid(Effect.sync(() => auditedRefunds++)) }),
    Orders.toLayer((state) => ({ Place: () => state.addTask(null), Get: () => state.get }), {
      onTask: (task) => Effect.map(work(task), () => task.finish((state) => state.update(() => "shipped")))
    })
  )
  const layer = Layer.provideMerge(
    ClusterTest.layer(application, { persistMessages: true, shardingConfig: { shardsPerGroup: 4 } }),
    logging
  )
  const describeOrder = Effect.fnUntraced(function*(id: string) {
    return `${yield* (yield* Order.client)(id).Get()} ${yield* (yield* Wallet.client)(id).Get()}`
  })
  const orders = Simulation.runSync(
    { nodes: 3, layer, minimumLogLevel: "Warn" },
    Effect.fnUntraced(function*(sim) {
      yield* sim.until(ClusterTest.isServed(sim), { atMost: "20 seconds" })
      yield* sim.on("n0", Effect.forEach(ids, (id) => Effect.flatMap(Order.client, (order) => order(id).Place())))
      if (timeout === undefined) yield* sim.perform(Operation.rollingDeploy())
      yield* sim.advance("40 seconds")
      return yield* sim.on(sim.running()[0]!, Effect.forEach(ids, describeOrder))
    })
  )
  return { orders, failures, auditedRefunds }
}

const allShipped = (balance: number, failures = 0): Result => ({
  orders: ids.map(() => `shipped ${balance}`),
  failures,
  auditedRefunds: 0
})

const refund = (id: string): Effect.Effect<void, never, Sharding.Sharding> =>
  Effect.andThen(Effect.exit(Effect.flatMap(Audit.client, (audit) => audit(id).Refund())), add(id, 30))

describe("an attempt that the library interrupts", () => {
  it("refunds no order in a deploy", () => {
    const result = run(({ entityId }) =>
      Effect.andThen(add(entityId, -30), Effect.onError(Effect.sleep("5 seconds"), () => refund(entityId)))
    )
    assert.deepStrictEqual(result, allShipped(70))
  })

  it("refunds no order at its timeout", () => {
    const result = run(({ entityId, failures }) => {
      const ship = failures === 0 ? Effect.never : Effect.void
      return Effect.andThen(add(entityId, -30), Effect.onError(ship, () => refund(entityId)))
    }, "2 seconds")
    assert.deepStrictEqual(result, allShipped(70, ids.length))
  })

  const payInSteps = (id: string): Step =>
    Effect.replicateEffect(Effect.delay(add(id, -1), "500 millis"), 30, { discard: true })

  it("is no failure if the stop of its process ends a call", () => {
    const result = run(({ entityId }) => Effect.onError(payInSteps(entityId), () => refund(entityId)))
    assert.deepStrictEqual(result, allShipped(70))
  })

  it("commits no result if it has caught the end of that call", () => {
    assert.deepStrictEqual(run(({ entityId }) => Effect.exit(payInSteps(entityId))), allShipped(70))
  })
})
