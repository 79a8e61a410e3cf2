/**
 * A process whose event loop needs 1 s for each turn, from the moment at which it is ready and has written to its map.
 * Its argument is the `localDirectory`.
 */
import { Gossip, Readiness, ReplicatedMap } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { Effect, Schema } from "effect"

class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}

/** Blocks the event loop as a computation does, but needs no CPU time. */
const work = () => {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000)
  setImmediate(work)
}

const program = Effect.gen(function*() {
  yield* Readiness.Readiness.use((readiness) => readiness.await)
  yield* Prices.use((prices) => prices.set("tea", 3))
  console.log("busy")
  setImmediate(work)
  return yield* Effect.never
})

const Node = NodeGossip.layer({ cluster: "shop", localDirectory: process.argv[2]!, socket: false })
await program.pipe(Effect.provide(Gossip.provideNode(Prices.layer, Node)), Effect.runPromise)
