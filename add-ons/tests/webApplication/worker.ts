/** The parts that only the worker runs: a server, a pool and the entities. */
import { DurableEntity, EntityStore } from "@effect-gossip/cluster"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Effect, Layer, Number, Ref, Schema, Stream } from "effect"
import { Entity } from "effect/cluster"
import { Headers } from "effect/http"
import { Rpc, RpcClient, RpcGroup, RpcMiddleware } from "effect/rpc"
import { lookWith, report, View } from "./witness.ts"

/** Tells the worker for which user a call is. */
class Signature extends RpcMiddleware.Service<Signature>()("shop/Signature") {}

export const signAs = (user: string) =>
  RpcMiddleware.layerClient(
    Signature,
    ({ next, request }) => next({ ...request, headers: Headers.set(request.headers, "x-signature", user) })
  )

const Look = Rpc.make("Look", { success: View }).middleware(Signature)
const Report = Rpc.make("Report", { payload: { event: Schema.String } }).middleware(Signature)

export class Jobs extends RpcGroup.make(
  Look,
  Rpc.make("LookTwice", { success: View, stream: true }).middleware(Signature),
  Report
) {}

const JobsLive = Jobs.toLayer({
  Look: (_, { headers }) => lookWith(headers),
  LookTwice: (_, { headers }) => Stream.take(Stream.fromEffectRepeat(lookWith(headers)), 2),
  Report: ({ event }, { headers }) => report(event, headers)
})

export const Counted = Schema.Struct({ count: Schema.Int, view: View })
const Count = Rpc.make("Count", { success: Counted }).middleware(Signature)

export const Visits = Entity.make("Visits", [Count, Report])

const VisitsLive = Visits.toLayer(Effect.gen(function*() {
  yield* report(`start of ${(yield* Entity.CurrentAddress).entityId}`)
  const count = yield* Ref.make(0)
  return {
    Count: ({ headers }) => Effect.all({ count: Ref.updateAndGet(count, Number.increment), view: lookWith(headers) }),
    Report: ({ headers, payload }) => report(payload.event, headers)
  }
}))

export const Likes = DurableEntity.make(Entity.make("Likes", [Count]), { state: Schema.Int, initial: 0 })

const LikesLive = Likes.toLayer((state) => ({
  Count: ({ headers }) => Effect.all({ count: state.update(Number.increment), view: lookWith(headers) })
}))

/** Its state lists the users whose mail a timer and then a task have sent. */
export const Reminders = DurableEntity.make(
  Entity.make("Reminders", [Rpc.make("Remind", { payload: { user: Schema.String } })]),
  {
    state: Schema.Array(Schema.String),
    initial: [],
    timer: { payload: Schema.String },
    task: { payload: Schema.String }
  }
)

const RemindersLive = Reminders.toLayer((state) => ({
  Remind: ({ payload }) => state.setTimer(payload.user, { after: "1 milli" }),
  onTimer: ({ payload: user }) => Effect.andThen(report(`timer for ${user}`), state.addTask(user))
}), {
  onTask: Effect.fnUntraced(function*({ finish, payload: user }) {
    yield* report(`task for ${user}`)
    return finish((state) => state.update((users) => [...users, user]))
  })
})

export const Accounts = DurableEntity.make(
  Entity.make("Account", [Rpc.make("Pay", { payload: { amount: Schema.Int }, success: Schema.Int })]),
  { state: Schema.Int, initial: 100 }
)

const AccountsLive = Accounts.toLayer((state) => ({
  Pay: ({ payload }) => state.update((balance) => balance - payload.amount)
}))

/** Pays 10 twice from the account with its own id, and passes the headers of its call on. */
export const Cart = Entity.make("Cart", [Rpc.make("Buy", { success: Schema.Array(Schema.Int) })])

const CartLive = Cart.toLayer(Effect.gen(function*() {
  const accountById = yield* Accounts.entity.client
  return {
    Buy: ({ address, headers }) => {
      const pay = accountById(address.entityId).Pay({ amount: 10 })
      return Effect.all([pay, pay]).pipe(RpcClient.withHeaders(headers), Effect.orDie)
    }
  }
}))

export const Entities = Layer.mergeAll(VisitsLive, LikesLive, RemindersLive, AccountsLive, CartLive).pipe(
  Layer.provide(EntityStore.layerSql)
)

export const AcceptSignatures = Layer.succeed(Signature, (handler) => handler)

/** Only the handlers get the shop's database. The servers have the services of the node, which has another one. */
export const layerServers = <A, E, R>(Shop: Layer.Layer<A, E, R>) =>
  Layer.merge(MemberRpc.layerServer(Jobs), MemberRpc.layerPool("jobs", Jobs)).pipe(
    Layer.provide(Layer.provide(JobsLive, Shop))
  )
