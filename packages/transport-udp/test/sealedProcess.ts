/** A sealed node in its own process. It answers each message of its parent with its address and its peak memory. */
import { Gossip, Membership, Swim } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { Effect, Layer, Redacted } from "effect"

const Node = Gossip.layer({ name: "a", keys: Redacted.make(btoa("key".padEnd(32))) }).pipe(
  Layer.provide([Swim.layer(), UdpTransport.layer({ host: "127.0.0.1", port: 0 })])
)

Effect.gen(function*() {
  const { address } = yield* (yield* Membership.Membership).self
  process.on("message", () => process.send!({ address, peakMiB: process.resourceUsage().maxRSS / 1024 }))
  process.on("disconnect", () => process.exit())
  return yield* Effect.never
}).pipe(Effect.provide(Node), Effect.runFork)
