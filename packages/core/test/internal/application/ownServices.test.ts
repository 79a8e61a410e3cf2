import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Option, Schema, Scope, Stream } from "effect"
import { KeyValueStore } from "effect/persistence/KeyValueStore"
import { Rpc, RpcGroup } from "effect/rpc"
import { TransactionConnection } from "effect/sql/SqlClient"
import { Gossip, ReplicaStore, ReplicatedMap, Topic } from "../../../src/index.ts"
import { ownServices } from "../../../src/internal/application/ownServices.ts"
import { Lifecycle } from "../../../src/lifecycle/Lifecycle.ts"
import * as Status from "../../../src/node/Status.ts"
import { Overview } from "../../../src/observability/Overview.ts"
import * as MemberRpc from "../../../src/rpc/MemberRpc.ts"

const User = Context.Reference("@effect-gossip/core/test/internal/application/ownServices.test/User", {
  defaultValue: () => "nobody"
})

const Transaction = TransactionConnection(7)

const inRequestOf = (user: string) => <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  effect.pipe(
    Effect.provideService(User, user),
    Effect.provideService(Transaction, [{} as never, 0]),
    Effect.withSpan("request")
  )

/** Describes what the current fiber has of a request. */
const look: Effect.Effect<string> = Effect.gen(function*() {
  const found = [yield* User]
  if (Option.isSome(yield* Effect.serviceOption(Transaction))) found.push("transaction")
  if (Option.exists(yield* Effect.option(Effect.currentSpan), ({ name }) => name === "request")) found.push("span")
  return found.join()
})

describe("ownServices", () => {
  it.effect("keeps the services of the owner, except for its span and its SQL transaction", () =>
    Effect.gen(function*() {
      const asOwner = yield* inRequestOf("ada")(ownServices())
      assert.strictEqual(yield* inRequestOf("bob")(look), "bob,transaction,span")
      assert.strictEqual(yield* inRequestOf("bob")(asOwner(look)), "ada")
    }))

  it.effect("passes only the scope of the caller on", () =>
    Effect.gen(function*() {
      const asOwner = yield* Effect.scoped(ownServices())
      const scope = yield* Scope.make()
      assert.strictEqual(yield* inRequestOf("bob")(asOwner(look)), "nobody")
      assert.strictEqual(yield* Scope.provide(asOwner(Effect.scope), scope), scope)
    }))
})

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.String }) {}
class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

describe("after a request in a transaction", () => {
  const makeRecorder = () => {
    const seen = new Set<string>()
    return { record: Effect.map(look, (found) => seen.add(found)), seen: () => [...seen] }
  }

  it("the store of a map has opened, written and closed with the services of the node", () => {
    const { record, seen } = makeRecorder()
    const Watched = Layer.effect(
      KeyValueStore,
      KeyValueStore.useSync((store) => ({
        ...store,
        keys: Effect.andThen(record, store.keys),
        set: (key, value) => Effect.andThen(record, store.set(key, value))
      }))
    )
    const request = inRequestOf("ada")(Effect.provide(Flags.use((flags) => flags.set("a", "on")), Flags.layer))
    const parts = Layer.provide(ReplicaStore.layerKeyValueStore(), Watched)
    Simulation.runSync({ nodes: 1, parts }, (sim) => sim.on("n0", request))
    assert.deepStrictEqual(seen(), ["nobody"])
  })

  it("a handoff has run with the services of the node", () => {
    const { record, seen } = makeRecorder()
    const handoff = {
      name: "test",
      isEmpty: () => false,
      statusOf: () => Effect.succeed("Staying" as const),
      transfer: () => Effect.as(record, true)
    }
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.andThen(
        sim.advance("3 seconds"),
        sim.on("n0", inRequestOf("ada")(Lifecycle.use((lifecycle) => lifecycle.runHandoff(handoff))))
      ))
    assert.deepStrictEqual(seen(), ["nobody"])
  })

  it("its listeners keep its user, but not its transaction", () => {
    const { record, seen } = makeRecorder()
    const listen = Effect.all([
      News.use((news) => news.listen({ onMessage: () => record, onGap: () => Effect.void })),
      Flags.use((flags) => flags.listen(() => record)),
      Gossip.listen(Stream.make(1), () => record)
    ])
    const change = Effect.all([News.use((news) => news.publish("a")), Flags.use((flags) => flags.set("a", "on"))])
    Simulation.runSync(
      { nodes: 1, layer: Layer.merge(News.layer, Flags.layer) },
      (sim) => sim.on("n0", Effect.all([inRequestOf("ada")(listen), change, Effect.sleep("1 second")]))
    )
    assert.deepStrictEqual(seen(), ["ada"])
  })

  it("the handlers of its server keep its user, but not its transaction", () => {
    const Jobs = RpcGroup.make(Rpc.make("Look", { success: Schema.String }))
    const Server = Layer.provide(MemberRpc.layerServer(Jobs), Jobs.toLayer({ Look: () => look }))
    const call = Effect.flatMap(MemberRpc.client(Jobs), (client) => client.to("n0").Look())
    const found = Simulation.runSync(
      { nodes: 1 },
      (sim) => sim.on("n0", Effect.andThen(inRequestOf("ada")(Layer.build(Server)), call))
    )
    assert.strictEqual(found, "ada")
  })

  it("the overview, which its callers share, has been collected without it", () => {
    const { record, seen } = makeRecorder()
    const layer = Layer.effectDiscard(Status.addSection("test", Schema.Int, Effect.as(record, 1)))
    const request = inRequestOf("ada")(Overview.use((overview) => overview.get))
    Simulation.runSync({ nodes: 1, layer }, (sim) => sim.on("n0", request))
    assert.deepStrictEqual(seen(), ["nobody"])
  })
})
