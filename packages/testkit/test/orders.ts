/** A fake database that all simulated nodes share. */
import { SimulatedStore, Simulation } from "@effect-gossip/testkit"
import { Context, Effect, Layer } from "effect"

export class Orders extends Context.Service<Orders, {
  readonly add: Effect.Effect<number, string>
  readonly count: Effect.Effect<number, string>
}>()("@effect-gossip/testkit/test/orders") {}

const FakeOrders = Layer.sync(Orders, () => {
  let count = 0
  return { add: Effect.sync(() => ++count), count: Effect.sync(() => count) }
})

export const SimulatedOrders = Layer.effect(
  Orders,
  Effect.gen(function*() {
    const orders = yield* Orders
    const link = yield* SimulatedStore.link("orders")
    return { add: link(orders.add, (problem) => problem), count: link(orders.count, (problem) => problem) }
  })
).pipe(Layer.provide(Simulation.shared(FakeOrders)))
