/** The recipes of the guide for tasks, through a deploy and a kill. `tests/repository/recipes/support.ts` explains such tests. */
import { DurableEntity, EntityTest } from "@effect-gossip/cluster"
import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
import { Status } from "@effect-gossip/core"
import { Fault, Operation, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Array, Clock, type Context, DateTime, Effect, Layer, Schema } from "effect"
import { Entity, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { TestClock } from "effect/testing"
import { loadSample } from "../../../tests/repository/recipes/support.ts"

const guide = "add-ons/cluster/docs/actors.md"

type Sim = Simulation.Simulation<ClusterTest.Services>
type Step<A = unknown> = Effect.Effect<A, Simulation.SimulationError>
type Entities<R = never> = Layer.Layer<never, Error, R | Sharding.Sharding>
type Request = (id: string, key: string) => Effect.Effect<void, Error>

interface Listed<S> {
  list(): Effect.Effect<{ entities: ReadonlyArray<{ id: string; state: S }> }, Error, Sharding.Sharding>
}

const faults = [
  { name: "a deploy", inject: (sim: Sim): Step => sim.perform(Operation.rollingDeploy()) },
  { name: "a kill", inject: (sim: Sim): Step => Effect.andThen(sim.kill("n1"), sim.start("n1")) }
]

const run = <E>(entities: Entities, program: (sim: Sim) => Effect.Effect<void, E>): void =>
  Simulation.runSync(
    {
      nodes: 2,
      layer: ClusterTest.layer(entities, { shardingConfig: { shardsPerGroup: 8 } }),
      minimumLogLevel: "None"
    },
    (sim) => Effect.andThen(sim.until(ClusterTest.isServed(sim), { atMost: "20 seconds" }), program(sim))
  )

const onAny = <A, E>(sim: Sim, effect: Effect.Effect<A, E, Sharding.Sharding>) => sim.on(sim.running()[0]!, effect)

const statesOf = <S>(sim: Sim, entities: Listed<S>) =>
  Effect.map(onAny(sim, entities.list()), (page) => new Map(page.entities.map(({ id, state }) => [id, state])))

/** An external system that acts once for each key. It acts at once, and replies after 5 s, which a move does not wait for. */
const makeProvider = () => {
  const actions = new Map<string, { readonly id: string; readonly action: string }>()
  let unanswered = 0
  return {
    request: (action: string): Request =>
      Effect.fnUntraced(function*(id, key) {
        actions.set(`${action} ${key}`, { id, action })
        unanswered++
        yield* Effect.sleep("5 seconds")
        unanswered--
      }),
    actionsOf: (id: string) => [...actions.values()].filter((entry) => entry.id === id).map(({ action }) => action),
    assertWasInterrupted: () => assert.isAbove(unanswered, 0, "the requests that the fault has interrupted")
  }
}

describe("Pay, ship, or else refund", async () => {
  const Order = Entity.make("Order", [Rpc.make("Place"), Rpc.make("Cancel")])
  const { Orders, OrdersLive, Refused, Shop, Unavailable } = await loadSample<{
    Orders: Listed<{ readonly outcome: string }>
    OrdersLive: Entities<"Shop">
    Shop: Context.Service<"Shop", Record<"charge" | "ship" | "refund", Request>>
    Refused: new() => Error
    Unavailable: new() => Error
  }>(guide, "class Shop", ["Orders", "OrdersLive", "Refused", "Shop", "Unavailable"])

  /** The outcome of each kind of order, and what the shop has done for it. */
  const expected = {
    good: "shipped: charge,ship",
    poor: "declined: ",
    soldOut: "refunded: charge,refund",
    cancelled: "refunded: charge,refund",
    // Each reply to the charge is lost.
    unanswered: "charge unknown: charge",
    // Only the first reply to the shipment is lost.
    late: "shipped: charge,ship"
  }
  const orders = Object.entries(expected).flatMap(([kind, result]) =>
    Array.makeBy(4, (index) => ({ id: `${kind} ${index}`, result }))
  )

  // The fault comes during the charges, or during the shipments and refunds.
  const cases = faults.flatMap((fault) => [1, 7].map((seconds) => ({ ...fault, seconds })))

  it.each(cases)("each order ends once, through $name after $seconds s", ({ inject, seconds }) => {
    const provider = makeProvider()
    const refuse = Effect.delay(Effect.fail(new Refused()), "5 seconds")
    const loseReply = (request: Effect.Effect<void, Error>) => Effect.andThen(request, Effect.fail(new Unavailable()))
    const shop = Layer.succeed(Shop, {
      charge: (id, key) => {
        if (id.startsWith("poor")) return refuse
        const charge = provider.request("charge")(id, key)
        return id.startsWith("unanswered") ? loseReply(charge) : charge
      },
      ship: (id, key) => {
        if (id.startsWith("soldOut")) return refuse
        const ship = provider.request("ship")(id, key)
        return id.startsWith("late") && !provider.actionsOf(id).includes("ship") ? loseReply(ship) : ship
      },
      refund: provider.request("refund")
    })
    const place = Effect.fnUntraced(function*(id: string) {
      const order = (yield* Order.client)(id)
      yield* order.Place()
      if (id.startsWith("cancelled")) yield* order.Cancel()
    })

    run(
      Layer.provide(OrdersLive, shop),
      Effect.fnUntraced(function*(sim) {
        const problems = Effect.suspend(() =>
          Effect.forEach(sim.running(), (node) => sim.peek(node, Status.Status.use((status) => status.get)))
        )
        const reportsFailures = Effect.map(
          problems,
          (statuses) => statuses.some((status) => status.problems.some(({ kind }) => kind === "TasksFail"))
        )
        yield* onAny(sim, Effect.forEach(orders, ({ id }) => place(id), { concurrency: "unbounded" }))
        yield* sim.advance(seconds * 1000)
        yield* inject(sim)
        yield* sim.until(reportsFailures, { atMost: "1 minute", every: "1 second" })
        yield* sim.until(Effect.map(reportsFailures, (does) => !does), { atMost: "1 minute", every: "1 second" })
        yield* sim.advance("1 second")

        const states = yield* statesOf(sim, Orders)
        assert.deepStrictEqual(
          orders.map(({ id }) => ({ id, result: `${states.get(id)?.outcome}: ${provider.actionsOf(id).join()}` })),
          orders
        )
        provider.assertWasInterrupted()
      })
    )
  })
})

const ids = Array.makeBy(8, String)

describe("Wait for a change", () => {
  const Stock = Entity.make("Stock", [Rpc.make("Fill"), Rpc.make("Take", { success: Schema.Boolean })])
  const Stocks = DurableEntity.make(Stock, { state: Schema.Int, initial: 0 })
  const stocks = Stocks.toLayer((state) => ({
    Fill: () => Effect.asVoid(state.update(() => 10)),
    Take: Effect.fnUntraced(function*() {
      if ((yield* state.get) === 0) return false
      yield* state.update((count) => count - 1)
      return true
    })
  }))

  const Buyer = Entity.make("Buyer", [Rpc.make("Buy")])
  const Buyers = DurableEntity.make(Buyer, {
    state: Schema.Int,
    initial: 0,
    timer: { payload: Schema.Null },
    task: { payload: Schema.Null }
  })
  const buyers = Buyers.toLayer((state) => ({ Buy: () => state.addTask(null), onTimer: () => state.addTask(null) }), {
    onTask: Effect.fnUntraced(function*({ finish }) {
      const isTaken = yield* (yield* Stock.client)("lamps").Take()
      yield* Effect.sleep("5 seconds")
      if (isTaken) return finish((state) => state.update((count) => count + 1))
      return finish((state) => state.setTimer(null, { after: "1 second" }))
    })
  })

  it.each(faults)("a task that a timer adds again gets a new reply, through $name", ({ inject }) =>
    run(
      Layer.merge(stocks, buyers),
      Effect.fnUntraced(function*(sim) {
        yield* onAny(sim, Effect.flatMap(Buyer.client, (buyer) => Effect.forEach(ids, (id) => buyer(id).Buy())))
        yield* sim.advance("2 seconds")
        yield* onAny(sim, Effect.flatMap(Stock.client, (stock) => stock("lamps").Fill()))
        yield* sim.advance("5 seconds")
        yield* inject(sim)
        yield* sim.advance("30 seconds")
        assert.deepStrictEqual(yield* statesOf(sim, Buyers), new Map(ids.map((id) => [id, 1])))
        assert.deepStrictEqual(yield* statesOf(sim, Stocks), new Map([["lamps", 10 - ids.length]]))
      })
    ))
})

describe("Charge periodically", async () => {
  const Rental = Entity.make("Rental", [Rpc.make("Start"), Rpc.make("Stop")])
  const { Payments, Rentals, RentalsLive } = await loadSample<{
    Payments: Context.Service<"Payments", { readonly charge: Request }>
    Rentals: Listed<{ readonly paidMonths: number }>
    RentalsLive: Entities<"Payments">
  }>(guide, "class Payments", ["Payments", "Rentals", "RentalsLive"])

  const callAll = (tag: "Start" | "Stop") =>
    Effect.flatMap(Rental.client, (rental) => Effect.forEach(ids, (id) => rental(id)[tag]()))

  it.effect("charges once a month, on the last day of a month that is too short", () => {
    const charges: Array<string> = []
    const charge = () => Effect.map(DateTime.now, (now) => void charges.push(DateTime.formatIsoDate(now)))
    const entities = Layer.provide(RentalsLive, Layer.succeed(Payments, { charge }))
    return Effect.gen(function*() {
      yield* (yield* Rental.client)("ada").Start()
      yield* TestClock.adjust("125 days")
      assert.deepStrictEqual(charges, ["2028-01-31", "2028-02-29", "2028-03-31", "2028-04-30"])
    }).pipe(
      Effect.provide(EntityTest.layer(entities)),
      (test) => Effect.andThen(TestClock.setTime(Date.parse("2027-12-31T12:00Z")), test)
    )
  })

  it.each(faults)("each charge is recorded, through $name and a cancellation during a charge", ({ inject }) => {
    const provider = makeProvider()
    run(
      Layer.provide(RentalsLive, Layer.succeed(Payments, { charge: provider.request("charge") })),
      Effect.fnUntraced(function*(sim) {
        const start = yield* onAny(sim, DateTime.now)
        /** Moves the clocks forward, because it would take too long to simulate a month. */
        const skipTo = Effect.fnUntraced(function*(months: number) {
          const time = DateTime.toEpochMillis(DateTime.add(start, { months }))
          for (const node of sim.running()) {
            yield* sim.inject(Fault.clockJump(node, time - (yield* sim.on(node, Clock.currentTimeMillis))))
          }
        })
        const untilCharge = Effect.fnUntraced(function*(count: number) {
          yield* skipTo(count)
          yield* sim.until(Effect.sync(() => ids.every((id) => provider.actionsOf(id).length === count)), {
            atMost: "70 seconds",
            every: "1 second"
          })
        })
        yield* onAny(sim, callAll("Start"))
        yield* untilCharge(1)
        yield* inject(sim)
        yield* untilCharge(2)
        yield* onAny(sim, callAll("Stop"))
        yield* skipTo(3)
        yield* sim.advance("70 seconds")

        assert.deepStrictEqual(yield* statesOf(sim, Rentals), new Map(ids.map((id) => [id, { paidMonths: 2 }])))
        for (const id of ids) assert.lengthOf(provider.actionsOf(id), 2)
        provider.assertWasInterrupted()
      })
    )
  })
})

describe("Take items from a queue", async () => {
  interface Transfer {
    readonly id: string
    readonly from: string
    readonly to: string
    readonly cents: number
  }
  interface Queue {
    readonly pending: Effect.Effect<ReadonlyArray<Transfer>>
    acknowledge(id: string): Effect.Effect<void>
  }
  const { onTask, Transfers } = await loadSample<{
    onTask: () => Effect.Effect<void, Error, "Transfers" | Sharding.Sharding>
    Transfers: Context.Service<"Transfers", Queue>
  }>(guide, "class Transfers", ["onTask", "Transfers"])

  const Account = Entity.make("Account", [Rpc.make("Add", { payload: { cents: Schema.Int } })])
  const Accounts = DurableEntity.make(Account, { state: Schema.Int, initial: 0 })
  const accounts = Accounts.toLayer((state) => ({
    Add: ({ payload }) => Effect.asVoid(state.update((cents) => cents + payload.cents))
  }))
  const Importer = Entity.make("Importer", [Rpc.make("Start")])
  const Importers = DurableEntity.make(Importer, { state: Schema.Null, initial: null, task: { payload: Schema.Null } })

  it.each(faults)("each transfer counts once, through $name", ({ inject }) => {
    const provider = makeProvider()
    const queueOf = (importer: string): Queue => {
      let pending = [1, 10, 100].map((cents) => ({ id: `${importer}-${cents}`, from: "ann", to: "bob", cents }))
      return {
        pending: Effect.sync(() => pending),
        acknowledge: Effect.fnUntraced(function*(id) {
          yield* Effect.orDie(provider.request("acknowledge")(importer, id))
          pending = pending.filter((transfer) => transfer.id !== id)
        })
      }
    }
    const queues = new Map(ids.map((id) => [id, queueOf(id)]))
    const importers = Importers.toLayer((state) => ({ Start: () => state.addTask(null) }), {
      onTask: ({ entityId }) => Effect.provideService(onTask(), Transfers, queues.get(entityId)!)
    })

    run(
      Layer.merge(accounts, importers),
      Effect.fnUntraced(function*(sim) {
        yield* onAny(sim, Effect.flatMap(Importer.client, (client) => Effect.forEach(ids, (id) => client(id).Start())))
        // The first transfer has left its queue, and the second is made, but not acknowledged.
        yield* sim.advance("6 seconds")
        yield* inject(sim)
        yield* sim.advance("30 seconds")
        const total = 111 * ids.length
        assert.deepStrictEqual(yield* statesOf(sim, Accounts), new Map([["ann", -total], ["bob", total]]))
        provider.assertWasInterrupted()
      })
    )
  })
})
