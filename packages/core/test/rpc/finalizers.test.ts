/** Processes that hand their items over in a finalizer, with `layerServer`. Unlike a pool, it takes calls until its own layer closes. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { Membership } from "../../src/membership/Membership.ts"
import * as MemberRpc from "../../src/rpc/MemberRpc.ts"

class Api extends RpcGroup.make(Rpc.make("Take", { payload: { items: Schema.Array(Schema.String) } })) {}

/** Makes three nodes, each with one item. `items` has the items of each node. */
const makeCluster = (handsOver: "before its server stops" | "after its server has stopped") => {
  const items: Record<string, Array<string>> = { n0: ["a"], n1: ["b"], n2: ["c"] }
  const ownName = Membership.use(({ self }) => Effect.map(self, ({ id }) => id))

  const Handlers = Api.toLayer(Effect.map(ownName, (name) => ({
    Take: (request: { readonly items: ReadonlyArray<string> }) =>
      Effect.sync(() => {
        items[name]!.push(...request.items)
      })
  })))

  // The finalizer gives the items to the first other node that accepts them.
  const HandOver = Layer.effectDiscard(Effect.gen(function*() {
    const name = yield* ownName
    const client = yield* MemberRpc.client(Api)
    const others = Object.keys(items).filter((other) => other !== name)
    yield* Effect.addFinalizer(() => {
      const request = { items: [...items[name]!] }
      return Effect.ignore(Effect.firstSuccessOf(others.map((other) => client.to(other).Take(request))))
    })
  }))

  // A layer closes before the layers that are provided to it.
  const Server = MemberRpc.layerServer(Api).pipe(Layer.provide(Handlers))
  const layer = handsOver === "before its server stops"
    ? Layer.provide(HandOver, Server)
    : Layer.provide(Server, HandOver)
  return { items, layer }
}

/** Stops some nodes at the same time, and returns the items that the remaining nodes have then. */
const itemsAfterStop = (names: ReadonlyArray<string>, { items, layer }: ReturnType<typeof makeCluster>) =>
  Simulation.runSync({ nodes: 3, link: { latency: "5 millis" }, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      yield* Effect.forEach(names, (name) => sim.stop(name), { concurrency: "unbounded" })
      return sim.running().flatMap((name) => items[name]!)
    }))

it("a finalizer can still call other members", () => {
  assert.sameMembers(itemsAfterStop(["n0"], makeCluster("before its server stops")), ["a", "b", "c"])
})

it("two stopping processes can hand their items to each other, and both drop them", () => {
  const cluster = makeCluster("before its server stops")
  assert.sameMembers(itemsAfterStop(["n0", "n1"], cluster), ["c"])
  assert.include(cluster.items["n0"]!, "b")
  assert.include(cluster.items["n1"]!, "a")
})

it("two stopping processes lose no item if their servers stop first", () => {
  assert.sameMembers(itemsAfterStop(["n0", "n1"], makeCluster("after its server has stopped")), ["a", "b", "c"])
})
