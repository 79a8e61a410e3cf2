/**
 * Uses each feature in a request of Ada, and then in one of Bob. No service, header, span or transaction of the first
 * request may reach the second one, or anything that outlives the first.
 */
import { Membership, Readiness } from "@effect-gossip/core"
import { PgClient } from "@effect/sql-pg"
import { assert, describe, it } from "@effect/vitest"
import { Context, Deferred, Effect, Exit, Fiber, Layer, Redacted, References, Schedule, Scope, Tracer } from "effect"
import { FetchHttpClient, HttpServer } from "effect/http"
import { RpcClient, type RpcClientError, RpcSerialization } from "effect/rpc"
import { SqlClient } from "effect/sql"
import * as Postgres from "../servers/postgres.ts"
import { shareServer } from "../servers/shareServer.ts"
import { Api, quotas } from "./api.ts"
import { createTables, layerApplication, type NodeName } from "./application.ts"
import { logInAs } from "./login.ts"
import { makeWitness, type View, Witness } from "./witness.ts"

interface Scenario {
  /** The node that gets both requests. */
  readonly node: NodeName
  /** How the transaction of the first request ends. That of the second one commits. */
  readonly first: "commits" | "rolls back"
  /** Whether that is before or after the whole second request. */
  readonly when: "before" | "after"
}

const scenarios: ReadonlyArray<Scenario> = [
  { node: "web", first: "rolls back", when: "before" },
  { node: "web", first: "commits", when: "after" },
  { node: "worker", first: "commits", when: "before" },
  { node: "worker", first: "rolls back", when: "after" }
]

const test = <E>(title: string, body: () => Generator<Effect.Effect<unknown, E>, void, never>) =>
  it.live(title, () => Effect.gen(body))

const nodes = ["web", "worker"] as const
const users = ["ada", "bob"] as const

const makeClient = RpcClient.make(Api)
type Call<A> = (api: Effect.Success<typeof makeClient>) => Effect.Effect<A, RpcClientError.RpcClientError>

/** Starts both nodes with empty databases. */
const start = Effect.fnUntraced(function*(postgres: Postgres.Server, id: number) {
  const urls = yield* Effect.all({ shop: postgres.create(`shop_${id}`), leases: postgres.create(`leases_${id}`) })
  const database = yield* Layer.build(PgClient.layer({ url: Redacted.make(urls.shop) }))
  yield* Effect.provideContext(createTables, database)

  const witness = makeWitness()
  const scope = yield* Scope.fork(yield* Effect.scope)
  const startNode = (name: NodeName) =>
    Layer.buildWithScope(layerApplication(name, urls), scope).pipe(
      Effect.provideService(Witness, witness),
      Effect.provideService(Tracer.Tracer, witness.tracer)
    )
  const services = yield* Effect.all({ worker: startNode("worker"), web: startNode("web") })
  for (const node of Object.values(services)) {
    yield* Context.get(node, Membership.Membership).awaitMembers(2)
    yield* Context.get(node, Readiness.Readiness).await
  }

  /** Makes one request, as a browser would. */
  const request = <A>(node: NodeName, user: string, call: Call<A>, isDryRun = false) => {
    const url = `${HttpServer.formatAddress(Context.get(services[node], HttpServer.HttpServer).address)}/rpc`
    const Http = Layer.provide(RpcClient.layerProtocolHttp({ url }), [
      RpcSerialization.layerNdjson,
      FetchHttpClient.layer
    ])
    return Effect.flatMap(makeClient, call).pipe(Effect.scoped, Effect.provide([Http, logInAs(user, isDryRun)]))
  }
  return { request, witness, sql: Context.get(database, SqlClient.SqlClient), stop: Scope.close(scope, Exit.void) }
}, Effect.provideService(References.MinimumLogLevel, "Error"))

describe.skipIf(Postgres.isSkipped)("a web application", { timeout: 30_000 }, () => {
  const postgres = shareServer(Postgres.start)

  describe.each(scenarios)("at $node, where the first request $first $when the second one", (scenario) => {
    const id = scenarios.indexOf(scenario)
    const application = shareServer(Effect.flatMap(postgres, (server) => start(server, id)))
    const isDryRun = scenario.first === "rolls back"
    const committed = isDryRun ? ["bob"] : [...users]

    /** The view of code that belongs to no request. */
    const ofNobody: View = {
      database: `shop_${id}`,
      transaction: null,
      session: null,
      trace: null,
      logAnnotation: null,
      outgoingHeader: null,
      incomingHeader: null,
      signature: null
    }
    /** The view of code that is a part of a request. */
    const inRequestOf = (user: string): View => ({
      ...ofNobody,
      transaction: user,
      session: user,
      trace: user,
      logAnnotation: user,
      outgoingHeader: user
    })
    /** The view of a handler that a request has called. */
    const calledBy = (user: string): View => ({ ...ofNobody, trace: user, incomingHeader: user, signature: user })

    /** Returns the answers to Ada and to Bob. Also checks that their transactions have ended as they should. */
    const twice = Effect.fnUntraced(function*<A>(ofAda: Call<A>, ofBob: Call<A> = ofAda) {
      const { request, sql, witness } = yield* application
      yield* sql`DELETE FROM requests`
      const adaIsDone = yield* Deferred.make<void>()
      const adaMayEnd = yield* Deferred.make<void>()
      const pause = Effect.andThen(Deferred.succeed(adaIsDone, undefined), Deferred.await(adaMayEnd))
      witness.beforeEnd = (user) => user === "ada" && scenario.when === "after" ? pause : Effect.void

      const first = yield* Effect.forkChild(request(scenario.node, "ada", ofAda, isDryRun))
      yield* Effect.raceFirst(Fiber.join(first), Deferred.await(adaIsDone))
      const bob = yield* Effect.ensuring(request(scenario.node, "bob", ofBob), Deferred.succeed(adaMayEnd, undefined))
      const ada = yield* Fiber.join(first)

      const rows = yield* sql<{ customer: string }>`SELECT customer FROM requests ORDER BY customer`
      assert.deepStrictEqual(rows.map(({ customer }) => customer), committed)
      return [ada, bob] as const
    })

    const viewAt = (event: string) =>
      Effect.flatMap(application, ({ witness }) => Deferred.await(witness.viewAt(event)))

    /** Waits until the listeners of both nodes have had an event, and checks their views. */
    const assertHeard = Effect.fnUntraced(function*(event: string, expected: View) {
      for (const node of nodes) assert.deepStrictEqual(yield* viewAt(`${event} at ${node}`), expected, node)
    })

    test("a call to a member has the headers and the trace of its own request", function*() {
      assert.deepStrictEqual(yield* twice((api) => api.CallMember()), [calledBy("ada"), calledBy("bob")])
    })

    test("a stream from a member has the headers and the trace of its own request", function*() {
      const [ada, bob] = yield* twice((api) => api.StreamFromMember())
      assert.deepStrictEqual(ada, [calledBy("ada"), calledBy("ada")])
      assert.deepStrictEqual(bob, [calledBy("bob"), calledBy("bob")])
    })

    test("a call with `discard` has the headers and the trace of its own request", function*() {
      yield* twice((api) => api.NotifyMember())
      for (const user of users) assert.deepStrictEqual(yield* viewAt(`job of ${user}`), calledBy(user))
    })

    test("a call to any worker of a pool has the headers and the trace of its own request", function*() {
      assert.deepStrictEqual(yield* twice((api) => api.CallAnyWorker()), [calledBy("ada"), calledBy("bob")])
    })

    test("a call to the owner of a key has the headers and the trace of its own request", function*() {
      assert.deepStrictEqual(yield* twice((api) => api.CallOwner()), [calledBy("ada"), calledBy("bob")])
    })

    test("a topic delivers to listeners that get only the trace of the publisher", function*() {
      yield* twice((api) => api.Publish())
      for (const user of users) yield* assertHeard(`news of ${user}`, { ...ofNobody, trace: user })
    })

    test("a listener that a request starts sees only that request, but not its transaction", function*() {
      assert.deepStrictEqual(yield* twice((api) => api.ListenToChat()), [
        { message: "hello from ada", view: { ...inRequestOf("ada"), transaction: null } },
        { message: "hello from bob", view: { ...inRequestOf("bob"), transaction: null } }
      ])
    })

    test("a map keeps and replicates the writes of both requests", function*() {
      assert.deepStrictEqual(yield* twice((api) => api.SetTheme()), [["ada"], ["ada", "bob"]])
      for (const user of users) yield* assertHeard(`theme of ${user}`, ofNobody)
    })

    test("a map that opens during a request stores its writes outside of the transaction", function*() {
      const { request, sql } = yield* application
      assert.deepStrictEqual(yield* twice((api) => api.AddWish()), [["ada"], ["ada", "bob"]])
      const rows = yield* sql<{ text: string }>`SELECT encode(value, 'escape') AS text FROM ${
        sql(`maps_of_${scenario.node}`)
      }`
      for (const user of users) assert.include(rows.map(({ text }) => text).join(), `tea for ${user}`)
      for (const node of nodes) {
        assert.sameMembers([...yield* request(node, "cy", (api) => api.GetWishes())], [...users])
      }
    })

    test("a CRDT counts and replicates the updates of both requests", function*() {
      assert.deepStrictEqual(yield* twice((api) => api.Hit()), [1, 2])
      yield* assertHeard("2 hits", ofNobody)
    })

    test("presence shows the users of both requests", function*() {
      yield* twice((api) => api.GoOnline())
      for (const user of users) yield* assertHeard(`${user} online`, ofNobody)
    })

    test("the work of a lock runs in its own request, with a higher token each time", function*() {
      const [ada, bob] = yield* twice((api) => api.Lock())
      assert.deepStrictEqual([ada.view, bob.view], [inRequestOf("ada"), inRequestOf("bob")])
      assert.isAbove(bob.token, ada.token)
    })

    test("a cron job sees only the request that has scheduled it, but not its trace or transaction", function*() {
      const expected = users.map((user) => ({ ...inRequestOf(user), trace: null, transaction: null }))
      assert.deepStrictEqual<ReadonlyArray<View>>(yield* twice((api) => api.RunCron()), expected)
    })

    test("an entity keeps its state, and each call sees only its own request", function*() {
      // As in Effect, a handler also gets the services of a local caller that waits for it.
      const localCall = (user: string): View => ({
        ...calledBy(user),
        transaction: user,
        session: user,
        outgoingHeader: user
      })
      const callOf = scenario.node === "worker" ? localCall : calledBy
      const answers = yield* twice((api) => api.Visit())
      assert.deepStrictEqual(yield* viewAt("start of home"), ofNobody)
      assert.deepStrictEqual(answers, [{ count: 1, view: callOf("ada") }, { count: 2, view: callOf("bob") }])
    })

    test("a call to an entity with `discard` has only the headers and the trace of its request", function*() {
      yield* twice((api) => api.NotifyEntity())
      for (const user of users) assert.deepStrictEqual(yield* viewAt(`visit of ${user}`), calledBy(user))
    })

    test("a durable entity commits its state, and keeps nothing of the request that has started it", function*() {
      assert.deepStrictEqual(yield* twice((api) => api.Like()), [
        { count: 1, view: calledBy("ada") },
        { count: 2, view: calledBy("bob") }
      ])
    })

    test("timers and tasks see no request, and a follower gets their results", function*() {
      assert.deepStrictEqual(yield* twice((api) => api.Remind()), [["ada"], ["ada", "bob"]])
      for (const event of ["timer for ada", "task for ada", "timer for bob", "task for bob"]) {
        assert.deepStrictEqual(yield* viewAt(event), ofNobody, event)
      }
    })

    test("an idempotency key pays once, and does not reach a request with another key", function*() {
      const pay = (key: string): Call<number> => (api) => api.Pay({ key })
      assert.deepStrictEqual(yield* twice(pay("may")), [90, 90])
      assert.deepStrictEqual(yield* twice(pay("june"), pay("july")), [80, 70])
    })

    test("an entity that passes its headers on does not pass its idempotency key on", function*() {
      assert.deepStrictEqual(yield* twice((api) => api.Buy()), [[90, 80], [70, 60]])
    })

    test("the cache shows a change to others only after its commit", function*() {
      const { request } = yield* application
      const priceAt = (node: NodeName) => request(node, "cy", (api) => api.GetPrice())
      for (const node of nodes) assert.strictEqual(yield* priceAt(node), 10)

      const finalPrice = isDryRun ? 10 : 12
      const answers = yield* twice((api) => api.SetPrice({ price: 12 }), (api) => api.GetPrice())
      assert.deepStrictEqual(answers, [12, scenario.when === "before" ? finalPrice : 10])
      assert.strictEqual(yield* priceAt(scenario.node), finalPrice)
      // The invalidation needs some time to reach the other node.
      for (const node of nodes) {
        yield* Effect.repeat(priceAt(node), {
          until: (price) => price === finalPrice,
          schedule: Schedule.spaced("10 millis")
        })
      }
    })

    test("the rate limiter counts both requests", function*() {
      assert.deepStrictEqual(yield* twice((api) => api.UseQuotas()), [quotas.map(() => 9), quotas.map(() => 8)])
    })

    test("a live query sees the committed orders, and no request", function*() {
      yield* twice((api) => api.Order())
      yield* assertHeard(`orders of [${committed}]`, ofNobody)
    })

    // This test comes last, because it stops the nodes.
    test("no fiber runs with the services of a request that has ended", function*() {
      const { stop, witness } = yield* application
      const remnantsExcept = (calls: ReadonlyArray<string>) =>
        witness.remnants.values().filter(({ call }) => !calls.includes(call)).toArray()
      // A layer that a request builds keeps the services of that request, but not its transaction.
      const withLayer = ["AddWish", "GetWishes"]
      assert.deepStrictEqual(remnantsExcept(withLayer), [])
      assert.deepStrictEqual(remnantsExcept([]).filter(({ hasTransaction }) => hasTransaction), [])

      // The stop also wakes the fibers that only wait. Effect Cluster starts one in the first call to another runner.
      yield* stop
      assert.deepStrictEqual(remnantsExcept([...withLayer, "Visit"]), [])
    })
  })
})
