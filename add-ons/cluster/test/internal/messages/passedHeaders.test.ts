import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { Entity } from "effect/cluster"
import type { Headers } from "effect/http"
import { Rpc, RpcClient, RpcGroup } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as DurableEntity from "../../../src/DurableEntity.ts"
import { hosts } from "../../support/hosts.ts"

const Account = Entity.make("Account", [
  Rpc.make("Pay"),
  Rpc.make("Payments", { success: Schema.Int }),
  Rpc.make("HeaderNames", { success: Schema.String, stream: true })
])

const accounts = DurableEntity.make(Account, { state: Schema.Int, initial: 0 }).toLayer((state) => ({
  Pay: () => Effect.asVoid(state.update((count) => count + 1)),
  Payments: () => state.get,
  HeaderNames: ({ headers }) => Stream.fromIterable(Object.keys(headers))
}))

const account = Effect.map(Account.client, (accountOf) => accountOf("a"))

const payTwice = (headers: Headers.Input, options?: { readonly discard: boolean }) =>
  Effect.flatMap(account, (a) => Effect.repeat(a.Pay(undefined, options), { times: 1 })).pipe(
    RpcClient.withHeaders(headers),
    Effect.orDie,
    Effect.asVoid
  )

const Cart = Entity.make("Cart", [
  Rpc.make("Buy", { payload: { discard: Schema.Boolean } }),
  Rpc.make("BuyInStream", { success: Schema.Void, stream: true }),
  Rpc.make("Relay", { success: Schema.Array(Schema.String) })
])

const carts = Cart.toLayer({
  Buy: ({ headers, payload }) => payTwice(headers, payload),
  BuyInStream: ({ headers }) => Stream.fromEffect(payTwice(headers)),
  Relay: Effect.fnUntraced(function*({ headers }) {
    const a = yield* account
    const byOption = yield* Stream.runCollect(a.HeaderNames(undefined, { headers }))
    return [...byOption, ...yield* RpcClient.withHeaders(Stream.runCollect(a.HeaderNames()), headers)]
  }, Effect.orDie)
})

const cart = Effect.map(Cart.client, (cartOf) => cartOf("c"))

/** Returns the number of payments that a purchase with an idempotency key makes. */
const paymentsOf = Effect.fnUntraced(
  function*<E>(buy: (client: Effect.Success<typeof cart>) => Effect.Effect<void, E>) {
    const a = yield* account
    const before = yield* a.Payments()
    yield* DurableEntity.withKey(buy(yield* cart), `order ${before}`)
    return (yield* a.Payments()) - before
  }
)

describe.each(hosts)("$name", ({ callers, run }) => {
  const entities = Layer.merge(accounts, carts)

  it.each([false, true])("`RpcClient.withHeaders` passes no idempotency key on (discard: %s)", async (discard) => {
    assert.deepStrictEqual(await run(entities, paymentsOf((c) => c.Buy({ discard }))), Array(callers).fill(2))
  })

  it("the handler of a stream does not inherit the idempotency key of its caller", async () => {
    const payments = await run(entities, paymentsOf((c) => Stream.runDrain(c.BuyInStream())))
    assert.deepStrictEqual(payments, Array(callers).fill(2))
  })

  it("a stream gets the headers of the application, but none of another call's own", async () => {
    const relay = Effect.flatMap(cart, (c) => DurableEntity.withKey(c.Relay(undefined, { headers: { user: "" } }), "k"))
    assert.deepStrictEqual(await run(entities, relay), Array.from({ length: callers }, () => ["user", "user"]))
  })
})

const Checkout = RpcGroup.make(Rpc.make("Charge"))

const Order = Entity.make("Order", [Rpc.make("Place")])

const orders = {
  "a call of a member": Order.toLayer(Effect.map(MemberRpc.client(Checkout), (client) => ({
    Place: ({ headers }) => Effect.orDie(RpcClient.withHeaders(client.to("n1").Charge(), headers))
  }))),
  "a task": DurableEntity.make(Order, {
    state: Schema.Null,
    initial: null,
    task: { payload: Schema.Record(Schema.String, Schema.String) }
  })
    .toLayer((state) => ({ Place: ({ headers }) => Effect.asVoid(state.addTask({ ...headers })) }), {
      onTask: ({ payload }) => payTwice(payload)
    })
}

it.each(["a call of a member", "a task"] as const)("an idempotency key is not passed on through %s", (way) => {
  const server = Layer.provide(
    MemberRpc.layerServer(Checkout),
    Checkout.toLayer({ Charge: (_, { headers }) => payTwice(headers) })
  )
  const layer = ClusterTest.layer(Layer.mergeAll(accounts, server, orders[way]))
  const payments = Simulation.runSync({ nodes: 2, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      yield* sim.on("n0", Effect.flatMap(Order.client, (order) => DurableEntity.withKey(order("o").Place(), "k")))
      yield* sim.advance("1 second")
      return yield* sim.on("n0", Effect.flatMap(account, (a) => a.Payments()))
    }))
  assert.strictEqual(payments, 2)
})
