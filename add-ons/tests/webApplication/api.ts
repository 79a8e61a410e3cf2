/** The calls that a browser makes. Each one uses a feature of the library. */
import { DurableEntity } from "@effect-gossip/cluster"
import { Crdt } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Lease } from "@effect-gossip/lease"
import { Array, Deferred, Effect, Option, Schema, Stream } from "effect"
import { RateLimiter } from "effect/persistence"
import { Reactivity } from "effect/reactivity"
import { Rpc, RpcGroup } from "effect/rpc"
import { SqlClient } from "effect/sql"
import { Login } from "./login.ts"
import { Chat, Hits, News, OnDemand, Online, PriceOf, Prices, Themes, Wishes } from "./shared.ts"
import { look, Session, View } from "./witness.ts"
import { Accounts, Cart, Counted, Jobs, Likes, Reminders, Visits } from "./worker.ts"

const Names = Schema.Array(Schema.String)
const Numbers = Schema.Array(Schema.Int)

export class Api extends RpcGroup.make(
  Rpc.make("CallMember", { success: View }),
  Rpc.make("StreamFromMember", { success: Schema.Array(View) }),
  Rpc.make("NotifyMember"),
  Rpc.make("CallAnyWorker", { success: View }),
  Rpc.make("CallOwner", { success: View }),
  Rpc.make("Publish"),
  Rpc.make("ListenToChat", { success: Schema.Struct({ message: Schema.String, view: View }) }),
  Rpc.make("SetTheme", { success: Names }),
  Rpc.make("AddWish", { success: Names }),
  Rpc.make("GetWishes", { success: Names }),
  Rpc.make("Hit", { success: Schema.Int }),
  Rpc.make("GoOnline"),
  Rpc.make("Lock", { success: Schema.Struct({ token: Schema.Int, view: View }) }),
  Rpc.make("RunCron", { success: View }),
  Rpc.make("Visit", { success: Counted }),
  Rpc.make("NotifyEntity"),
  Rpc.make("Like", { success: Counted }),
  Rpc.make("Remind", { success: Names }),
  Rpc.make("Pay", { payload: { key: Schema.String }, success: Schema.Int }),
  Rpc.make("Buy", { success: Numbers }),
  Rpc.make("GetPrice", { success: Schema.Int }),
  Rpc.make("SetPrice", { payload: { price: Schema.Int }, success: Schema.Int }),
  Rpc.make("UseQuotas", { success: Numbers }),
  Rpc.make("Order")
).middleware(Login) {}

/** Makes a handler that gets the user of its request. Each failure is a defect. */
const forUser = <A, E, R>(handler: (user: string) => Effect.Effect<A, E, R>) => () =>
  Effect.orDie(Session.use(({ user }) => handler(user)))

/** With so many keys, each node owns some. */
export const quotas = Array.makeBy(16, (index) => `quota:${index}`)

const tea = new PriceOf({ product: "tea" })

export const ApiLive = Api.toLayer(Effect.gen(function*() {
  const sql = yield* SqlClient.SqlClient
  const prices = yield* Prices
  const limiter = yield* RateLimiter.RateLimiter
  // Each kind of call has its own client, so that its first request is also the first one of that client.
  const client = MemberRpc.client(Jobs)
  const pool = MemberRpc.pool("jobs", Jobs)
  const clients = yield* Effect.all({ once: client, stream: client, discard: client, any: pool, owner: pool })

  return Api.of({
    CallMember: forUser(() => clients.once.to("worker").Look()),
    StreamFromMember: forUser(() => Stream.runCollect(clients.stream.to("worker").LookTwice())),
    NotifyMember: forUser((user) =>
      clients.discard.to("worker").Report({ event: `job of ${user}` }, { discard: true })
    ),
    CallAnyWorker: forUser(() => clients.any.toAny().Look()),
    CallOwner: forUser(() => clients.owner.toOwner("tea").Look()),

    Publish: forUser((user) => News.use((news) => Effect.asVoid(news.publish(user)))),
    ListenToChat: forUser(Effect.fnUntraced(function*(user) {
      const chat = yield* Chat
      const heard = yield* Deferred.make<{ message: string; view: View }>()
      yield* chat.listen({
        onMessage: ({ payload }) => Deferred.into(Effect.map(look, (view) => ({ message: payload, view })), heard),
        onGap: () => Effect.void
      })
      yield* chat.publish(`hello from ${user}`)
      return yield* Deferred.await(heard)
    }, Effect.scoped)),

    SetTheme: forUser((user) => Themes.use((themes) => Effect.andThen(themes.set(user, "dark"), themes.keys))),
    AddWish: forUser((user) =>
      Wishes.use((wishes) => Effect.andThen(wishes.set(user, `tea for ${user}`), wishes.keys)).pipe(
        Effect.provide(OnDemand.get("wishes"))
      )
    ),
    GetWishes: forUser(() => Effect.provide(Wishes.use((wishes) => wishes.keys), OnDemand.get("wishes"))),
    Hit: forUser(() => Hits.use((hits) => Effect.andThen(hits.update(Crdt.GCounter.increment), hits.value))),
    GoOnline: forUser((user) => Online.use((online) => online.set(user, "phone"))),

    Lock: forUser(() => Lease.withLease("stock", ({ token }) => Effect.map(look, (view) => ({ token, view })))),
    RunCron: forUser(Effect.fnUntraced(function*() {
      const firstRun = yield* Deferred.make<View>()
      const schedule = Lease.cron("report", "* * * * * *", Deferred.into(look, firstRun))
      return yield* Effect.raceFirst(schedule, Deferred.await(firstRun))
    })),

    Visit: forUser(() => Effect.flatMap(Visits.client, (byId) => byId("home").Count())),
    NotifyEntity: forUser((user) =>
      Effect.flatMap(Visits.client, (byId) => byId("help").Report({ event: `visit of ${user}` }, { discard: true }))
    ),
    Like: forUser(() => Effect.flatMap(Likes.entity.client, (byId) => byId("tea").Count())),
    Remind: forUser(Effect.fnUntraced(function*(user) {
      const byId = yield* Reminders.entity.client
      yield* byId("sale").Remind({ user })
      const afterMail = Stream.filter(Reminders.states("sale"), (users) => users.includes(user))
      return Option.getOrThrow(yield* Stream.runHead(afterMail))
    })),
    Pay: ({ key }) =>
      Effect.flatMap(Accounts.entity.client, (byId) => byId("rent").Pay({ amount: 10 })).pipe(
        DurableEntity.withKey(key),
        Effect.orDie
      ),
    Buy: forUser((user) => Effect.flatMap(Cart.client, (byId) => DurableEntity.withKey(byId("food").Buy(), user))),

    GetPrice: forUser(() => prices.get(tea)),
    SetPrice: Effect.fnUntraced(function*({ price }) {
      yield* sql`UPDATE prices SET price = ${price} WHERE product = ${tea.product}`
      yield* prices.invalidate(tea)
      return yield* prices.get(tea)
    }, Effect.orDie),
    UseQuotas: forUser(() =>
      Effect.forEach(
        quotas,
        (key) => Effect.map(limiter.consume({ key, limit: 10, window: "1 hour" }), ({ remaining }) => remaining)
      )
    ),
    Order: forUser((user) => Effect.asVoid(Reactivity.mutation(sql`INSERT INTO orders VALUES (${user})`, ["orders"])))
  })
}))
