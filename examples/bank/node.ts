/** The processes of the bank. */
import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip, Membership, Swim } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { Console, Effect, Layer } from "effect"
import { States } from "./accounts.ts"

/** The processes that host accounts. They also grant the locks, so no database is necessary. */
export const runners = ["bank-0", "bank-1", "bank-2"]

/** A process of the cluster. With `clientOnly` it calls accounts and hosts none. */
export const layer = (
  options: { readonly name: string; readonly seeds: ReadonlyArray<string>; readonly clientOnly?: boolean }
) =>
  States.layer.pipe(
    Layer.provideMerge(GossipCluster.layer({ storage: "none", voters: runners, clientOnly: options.clientOnly })),
    Layer.provideMerge(Gossip.layer({ name: options.name, seeds: options.seeds })),
    Layer.provide(Swim.layer()),
    Layer.provide(UdpTransport.layer({ host: "127.0.0.1", port: 0 }))
  )

/** Prints the address of this process, so that the other processes can join through it. */
export const announce = Effect.gen(function*() {
  const { address } = yield* (yield* Membership.Membership).self
  yield* Console.log(`address ${address}`)
})
