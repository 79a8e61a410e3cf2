/**
 * The application of `changedSchema.system.test.ts`. It keeps sending prices through a map, a topic and calls, and prints
 * each price that it reads. Its arguments are its release, `old` or `new`, and a name that no other process has had.
 */
import { Gossip, ReplicatedMap, Topic } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect, Layer, Schedule, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"

const [release, writer] = process.argv.slice(2)

// The new release makes the currency optional, and keeps writing it.
const Price: Schema.Codec<{ readonly id: string; readonly currency?: string | undefined }> = release === "old"
  ? Schema.Struct({ id: Schema.String, currency: Schema.String })
  : Schema.Struct({ id: Schema.String, currency: Schema.optional(Schema.String) })

class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Price }) {}
class Offers extends Topic.Service<Offers>()("Offers", { payload: Price }) {}
const Calls = RpcGroup.make(Rpc.make("Exchange", { payload: Price, success: Price }))

let count = 0
const nextPrice = () => {
  count++
  return { id: `${writer}/${count}`, currency: "CHF" }
}

const print = (feature: string, value: unknown) => Console.log(`read ${feature} ${JSON.stringify(value)}`)

const Server = MemberRpc.layerServer(Calls).pipe(
  Layer.provide(Calls.toLayer({ Exchange: (price) => Effect.map(print("payload", price), nextPrice) }))
)

const program = Effect.gen(function*() {
  const prices = yield* Prices
  const offers = yield* Offers
  const client = yield* MemberRpc.client(Calls)
  yield* offers.listen({ onMessage: ({ payload }) => print("topic", payload) })

  const printedKeys = new Set<string>()
  const printNewEntries = Effect.gen(function*() {
    for (const entry of yield* prices.entries) {
      if (!ReplicatedMap.isReadable(entry)) {
        yield* print("map", entry)
      } else if (!printedKeys.has(entry[0])) {
        printedKeys.add(entry[0])
        yield* print("map", entry[1])
      }
    }
  })

  const round = Effect.gen(function*() {
    const price = nextPrice()
    yield* prices.set(price.id, price)
    yield* Console.log(`stored ${price.id}`)
    yield* printNewEntries
    yield* offers.publish(price)
    yield* client.toAll((member) =>
      Effect.matchEffect(member.Exchange(price), {
        onSuccess: (reply) => print("reply", reply),
        // The other reasons are errors of the connection, which are normal while a member starts or stops.
        onFailure: ({ message, reason }) => reason._tag === "RpcClientDefect" ? print("reply", message) : Effect.void
      })
    )
  })
  return yield* Effect.repeat(round, Schedule.spaced("200 millis"))
})

const Main = Layer.mergeAll(Prices.layer, Offers.layer, Server).pipe(Gossip.provideNode(NodeGossip.layer()))

program.pipe(Effect.scoped, Effect.provide(Main), NodeRuntime.runMain)
