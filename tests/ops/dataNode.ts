/**
 * The program of `deploys.ts`: a node with a map, which says what it has when it is ready. `MAX_VALUE_SIZE` sets the
 * limit of the map. With `FILL`, the node first writes 100 keys, one of which has a value of that many bytes.
 */
import { Gossip, Readiness, ReplicatedMap } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect, Layer, Option, Schema } from "effect"

class Texts extends ReplicatedMap.Service<Texts>()("ops/Texts", {
  key: Schema.Int,
  value: Schema.String,
  maxValueSize: Number(process.env["MAX_VALUE_SIZE"] ?? 1024)
}) {}

const report = Effect.gen(function*() {
  const texts = yield* Texts
  yield* (yield* Readiness.Readiness).await
  const fill = process.env["FILL"]
  if (fill !== undefined) {
    for (let key = 0; key < 100; key++) yield* texts.set(key, "x".repeat(key === 0 ? Number(fill) : 1))
  }
  const first = Option.getOrElse(yield* texts.get(0), () => "")
  yield* Console.log(`ready with ${yield* texts.size} keys and a first value of ${first.length} bytes`)
})

Layer.effectDiscard(Effect.forkScoped(Effect.tapCause(report, Effect.logError))).pipe(
  Layer.provide(Texts.layer),
  Gossip.provideNode(NodeGossip.layer()),
  Layer.launch,
  NodeRuntime.runMain
)
