import { Gossip, Membership, Swim } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Config, Console, Effect, Layer, Stream } from "effect"

const program = Effect.gen(function*() {
  const membership = yield* Membership.Membership
  const self = yield* membership.self
  yield* Console.log(`${self.id} listens at ${self.address}`)

  // first the known members, then every change
  yield* Stream.runForEach(membership.changes, (event) =>
    event._tag === "Conflict"
      ? Console.log(`two nodes are named ${event.id}`)
      : Console.log(`${event._tag}: ${event.member.id}`))
})

// the environment variables GOSSIP_NAME and GOSSIP_SEEDS configure the node
const Node = Gossip.layerFromEnv().pipe(
  Layer.provide(Swim.layer()),
  Layer.provide(UdpTransport.layerConfig({
    host: Config.succeed("127.0.0.1"),
    port: Config.Int("GOSSIP_PORT").pipe(Config.withDefault(7946))
  }))
)

// Ctrl-C leaves the cluster
program.pipe(Effect.provide(Node), NodeRuntime.runMain)
