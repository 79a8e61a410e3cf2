/** Tests the attempts that a deploy or the timeout interrupts. */
import * as Operation from "@effect-gossip/testkit/Operation"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { type Duration, Effect, Layer, Logger, References, Schema, Stream } from "effect"
import { ClusterError, ClusterSchema, Entity, EntityAddress, EntityId, ShardId, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../../src/ClusterTest.ts"
import * as DurableEntity from "../../../../src/DurableEntity.ts"

const Wallet = Entity.make("Wallet", [
  Rpc.make("Add", { payload: { amount: Schema.Int } }),
  Rpc.make("Get", { success: Schema.Int }),
  Rpc.make("Watch", { success: Schema.Int, stream: true }),
  Rpc.make("Consult", { payload: { other: Schema.String } })
])

const Wallets = DurableEntity.make(Wallet, { state: Schema.Int, initial: 100 })

const wallets = Wallets.toLayer((state) => ({
  Add: ({ payload }) => Effect.asVoid(state.update((balance) => balance + payload.amount)),
  Get: () => state.get,
  Watch: () => state.changes,
  Consult: ({ payload }) => Effect.delay(add(payload.other, 0), "500 millis")
}))

const Audit = Entity.make("Audit", [Rpc.make("Check"), Rpc.make("Refund")]).annotateRpcs(ClusterSchema.Persisted, true)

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

interface Options {
  /** The timeout of a task. With it, there is no deploy. */
  readonly timeout?: Duration.Input
  readonly tasksPerOrder?: number
  /** Gets each line of the log, with its level. */
  readonly log?: Array<string>
}

const run = (work: (task: Task) => Step, { log, tasksPerOrder = 1, timeout }: Options = {}): Result => {
  let failures = 0
  let auditedRefunds = 0
  const logging = Logger.layer([Logger.make(({ logLevel, message }) => {
    log?.push(`${logLevel} ${String(message)}`)
    if (String(message).includes("has failed, and runs again")) failures++
  })])
  const Orders = DurableEntity.make(Order, {
    state: Schema.String,
    initial: "new",
    task: { payload: Schema.Null, timeout }
  })
  const application = Layer.mergeAll(
    wallets,
    Audit.toLayer({ Check: () => Effect.void, Refund: () => Effect.asVoid(Effect.sync(() => auditedRefunds++)) }),
    Orders.toLayer((state) => ({
      Place: () => Effect.replicateEffect(state.addTask(null), tasksPerOrder, { discard: true }),
      Get: () => state.get
    }), {
      onTask: (task) => Effect.map(work(task), () => task.finish((state) => state.update(() => "shipped")))
    })
  )
  const layer = Layer.provideMerge(
    ClusterTest.layer(application, { persistMessages: true, shardingConfig: { shardsPerGroup: 4 } }),
    [logging, Layer.succeed(References.MinimumLogLevel, "Info")]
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
    }, { timeout: "2 seconds" })
    assert.deepStrictEqual(result, allShipped(70, ids.length))
  })

  const watch = (id: string): Step =>
    Effect.orDie(Effect.flatMap(Wallet.client, (wallet) => Stream.runHead(wallet(id).Watch())))

  it.each([["Add", (id: string) => add(id, 30)], ["Watch", watch]] as const)(
    "logs its refused call %s, once a minute in each process",
    (tag, release) => {
      const log: Array<string> = []
      run(({ entityId, failures }) => failures > 0 ? Effect.void : Effect.ensuring(Effect.never, release(entityId)), {
        timeout: "2 seconds",
        log
      })
      const lines = log.filter((line) => line.includes("was not sent"))
      assert.isNotEmpty(lines)
      assert.isAtMost(lines.length, 3)
      for (const line of lines) assert.include(line, `Warn the call ${tag} to Wallet/`)
    }
  )

  const restartsIn = (log: ReadonlyArray<string>): ReadonlyArray<string> =>
    log.filter((line) => line.includes("starts again at the next runner"))

  it("is logged in a deploy, once a minute in each process, and as no warning", () => {
    const log: Array<string> = []
    run(() => Effect.sleep("20 seconds"), { tasksPerOrder: 3, log })
    const lines = restartsIn(log)
    assert.isNotEmpty(lines)
    assert.isAtMost(lines.length, 6)
    for (const line of lines) assert.match(line, /^Info a task of Order\/\d+ was interrupted/)
  })

  it("is not logged as a move at its timeout", () => {
    const log: Array<string> = []
    run(({ failures }) => failures > 0 ? Effect.void : Effect.never, { timeout: "2 seconds", log })
    assert.isEmpty(restartsIn(log))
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

  it("leaves the grace period to the other tasks of its entity", () => {
    const firstTasks = new Map<string, string>()
    let interruptedMails = 0
    const sendMail = Effect.onInterrupt(Effect.sleep("1500 millis"), () => Effect.sync(() => interruptedMails++))
    const result = run(({ entityId, id }) => {
      if (!firstTasks.has(entityId)) firstTasks.set(entityId, id)
      return firstTasks.get(entityId) === id ? payInSteps(entityId) : sendMail
    }, { tasksPerOrder: 2 })
    assert.deepStrictEqual([result, interruptedMails], [allShipped(70), 0])
  })

  const otherCalls: Record<string, (id: string) => Effect.Effect<unknown, Error, Sharding.Sharding>> = {
    "a persisted call": (id) => Effect.flatMap(Audit.client, (audit) => audit(id).Check()),
    "a stream": (id) => Effect.flatMap(Wallet.client, (wallet) => Stream.runHead(wallet(id).Watch())),
    "a follower": (id) => Stream.runHead(Wallets.states(id))
  }

  it.each(Object.entries(otherCalls))("refunds no order if the stop ends %s", (_, call) => {
    const result = run(({ entityId }) =>
      Effect.replicateEffect(Effect.delay(call(entityId), "500 millis"), 30).pipe(
        Effect.onError(() => refund(entityId)),
        Effect.orDie
      )
    )
    assert.deepStrictEqual(result, allShipped(100))
  })

  it("is no failure if the stop ends a call of the handler that it has called", () => {
    const consult = (id: string): Step =>
      Effect.orDie(Effect.flatMap(Wallet.client, (wallet) => wallet(`till ${id}`).Consult({ other: id })))
    assert.deepStrictEqual(run(({ entityId }) => Effect.replicateEffect(consult(entityId), 30)), allShipped(100))
  })

  it("differs from one that fails with the error of a stop, although its process goes on", () => {
    const [entityType, shardId] = [Wallet.type, ShardId.make("default", 1)]
    const address = EntityAddress.make({ entityType, entityId: EntityId.make("a"), shardId })
    const attempts = new Map<string, number>()
    const result = run(({ id }) => {
      attempts.set(id, (attempts.get(id) ?? 0) + 1)
      return attempts.get(id)! > 2 ? Effect.void : Effect.die(new ClusterError.EntityNotAssignedToRunner({ address }))
    }, { timeout: "2 seconds" })
    assert.deepStrictEqual(result, allShipped(100, 2 * ids.length))
  })
})
