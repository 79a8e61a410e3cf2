/** Redis Cluster's failure detection under `TestClock`. No real time passes, and each run is the same. */
import { Address, ClusterBus, Gossip, Membership } from "@effect-gossip/core"
import { SimulatedNetwork, TestNodes } from "@effect-gossip/testkit"
import { Console, Context, Effect, Layer, References } from "effect"
import { TestClock } from "effect/testing"

const names = ["a", "b", "c", "d", "e"]
const addressOf = (name: string) => Address.fromStringUnsafe(`10.0.0.${names.indexOf(name) + 1}:7946`)
const labels = { Alive: "·", Suspect: "PFAIL", Dead: "FAIL", Left: "left" }
const row = (cells: Array<string>) => Console.log(cells.map((cell) => cell.padStart(8)).join(""))

const node = (name: string) =>
  Gossip.layer({ name, seeds: [addressOf("a")] }).pipe(
    Layer.provide(ClusterBus.layer({ nodeTimeout: "5 seconds" })),
    Layer.provide(SimulatedNetwork.layerTransport({ address: addressOf(name) }))
  )

/** Prints the opinions of the observers about a member for 15 seconds, whenever one of them changes. */
const watch = Effect.fn(function*(member: string, observers: Array<Membership.Membership["Service"]>) {
  yield* row(["", ...names.slice(0, observers.length)])
  let previous = ""
  for (let tenths = 0; tenths <= 150; tenths++) {
    const opinions = observers.map((observer) => labels[observer.getUnsafe(member)!.status])
    if (opinions.join() !== previous || tenths === 150) yield* row([`${(tenths / 10).toFixed(1)} s`, ...opinions])
    previous = opinions.join()
    yield* TestClock.adjust("100 millis")
  }
})

const program = Effect.gen(function*() {
  const network = yield* SimulatedNetwork.SimulatedNetwork
  const services = yield* TestNodes.start(names.map(node))
  const nodes = services.map(Context.get(Membership.Membership))
  yield* TestClock.adjust("5 seconds")

  yield* Console.log("· alive   PFAIL: it has not answered me for 5 s   FAIL: a majority says so")
  yield* Console.log("\nOf five nodes, e is disconnected. What do the others think of e?")
  yield* network.disconnect(addressOf("e"))
  yield* watch("e", nodes.slice(0, 4))

  yield* Console.log("\nNow c and d are disconnected too. Two of five are no majority, so d stays PFAIL.")
  yield* network.disconnect(addressOf("c"))
  yield* network.disconnect(addressOf("d"))
  yield* watch("d", nodes.slice(0, 2))
})

await program.pipe(
  Effect.scoped,
  Effect.provide(SimulatedNetwork.layer().pipe(Layer.provideMerge(TestClock.layer()))),
  Effect.provideService(References.MinimumLogLevel, "None"),
  Effect.runPromise
)
