/** Serves the pool with four slots, and prints the id of each call that it begins. */
import { Gossip, Readiness } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect, Layer, Stream } from "effect"
import { counts, Jobs, Node } from "./services.ts"

// Each handler prints outside of its effect, so that a call also counts if only the handler's function has run.
const Handlers = Jobs.toLayer({
  Run: ({ id }) => {
    console.log(`began ${id}`)
    return Effect.sleep("500 millis")
  },
  Count: ({ id }) => {
    console.log(`began ${id}`)
    return Stream.tap(Stream.fromIterable(counts), () => Effect.sleep("250 millis"))
  }
})

const Main = MemberRpc.layerPool("jobs", Jobs, { concurrency: 4 }).pipe(
  Layer.provide(Handlers),
  Gossip.provideNode(Node)
)

Effect.gen(function*() {
  yield* (yield* Readiness.Readiness).await
  console.log("worker is ready")
  return yield* Effect.never
}).pipe(Effect.provide(Main), NodeRuntime.runMain)
