/** The gossip node of a chat process. `README.md` lists its environment variables. */
import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip, Lease, Membership, ReplicaStore, Swim } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Config, Effect, Layer, Schema } from "effect"
import { hostname } from "node:os"

const settings = Config.all({
  keys: Config.Redacted("GOSSIP_KEYS"),
  directory: Config.String("GOSSIP_DIRECTORY"),
  name: Config.String("GOSSIP_NAME").pipe(Config.withDefault(`${hostname()}-${process.pid}`)),
  host: Config.String("GOSSIP_HOST").pipe(Config.withDefault("127.0.0.1")),
  port: Config.Int("GOSSIP_PORT").pipe(Config.withDefault(0))
})

const logAddress = Effect.gen(function*() {
  const { address } = yield* (yield* Membership.Membership).self
  yield* Effect.log(`Other processes can join with GOSSIP_SEEDS=${address}`)
})

const Member = Layer.unwrap(
  Effect.map(
    settings,
    ({ directory, host, keys, name, port }) =>
      Gossip.layerFromEnv({ cluster: "chat", name, keys }).pipe(
        Layer.provide([Swim.layer(), UdpTransport.layer({ host, port }), ReplicaStore.layerFileSystem({ directory })]),
        Layer.provide(NodeServices.layer),
        Layer.tap((node) => Effect.provide(logAddress, node))
      )
  )
)

export const Node = GossipCluster.layer({ storage: "none" }).pipe(
  Layer.provideMerge(Lease.layerConfig({ voters: Config.Array(Schema.String, "LEASE_VOTERS") })),
  Layer.provideMerge(Member)
)
