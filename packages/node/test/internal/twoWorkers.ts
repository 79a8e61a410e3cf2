/** Starts a node in each of two workers of `node:cluster`. Ends when both nodes run, and fails if a worker ends. */
import { NodeGossip } from "@effect-gossip/node"
import { Effect, Layer } from "effect"
import cluster from "node:cluster"
import { once } from "node:events"

if (cluster.isPrimary) {
  cluster.on("exit", () => process.exit(1))
  await Promise.all([cluster.fork(), cluster.fork()].map((worker) => once(worker, "message")))
  process.exit(0)
}

const reportAndWait = Effect.andThen(Effect.sync(() => process.send!("started")), Effect.never)
await Effect.runPromise(
  Effect.scoped(Effect.andThen(Layer.build(NodeGossip.layer({ cluster: "shop" })), reportAndWait))
)
