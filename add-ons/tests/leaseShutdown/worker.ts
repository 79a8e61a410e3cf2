/** A process whose job ignores its signal. The job ends when a line arrives on standard input. */
import { Gossip } from "@effect-gossip/core"
import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect, Layer } from "effect"
import { once } from "node:events"

const report = (event: string) => process.stdout.write(`${event} at ${Date.now()}\n`)

const job = Lease.withLease("report", async ({ signal }) => {
  report("started")
  signal.addEventListener("abort", () => report("aborted"))
  await once(process.stdin, "data")
  report("finished")
})

Layer.effectDiscard(Effect.forkScoped(job)).pipe(
  Layer.provide(Lease.layer()),
  Gossip.provideNode(LeaseNode.layer({ cluster: "reports", socket: false })),
  Layer.launch,
  NodeRuntime.runMain
)
