/** Starts the nodes of an example in this process, each on its own UDP port. */
import * as Gossip from "@effect-gossip/core/Gossip"
import { Membership } from "@effect-gossip/core/Membership"
import * as Swim from "@effect-gossip/core/Swim"
import * as UdpTransport from "@effect-gossip/transport-udp/UdpTransport"
import type * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { MinimumLogLevel } from "effect/References"
import * as Schedule from "effect/Schedule"

/** A running node. `context` contains the services of the node, for `Effect.provide`. */
export interface Node<R> {
  readonly name: string
  readonly context: Context.Context<Gossip.Services | R>
}

/** Starts nodes with the given names and application, and waits until each knows all others. */
export const startNodes = Effect.fnUntraced(function*<R, E>(
  names: ReadonlyArray<string>,
  application: Layer.Layer<R, E, Gossip.Services>
) {
  const nodes: Array<Node<R>> = []
  const seeds: Array<string> = []
  for (const name of names) {
    const context = yield* application.pipe(
      Layer.provideMerge(Gossip.layer({ name, seeds: [...seeds] })),
      Layer.provide(Swim.layer()),
      Layer.provide(UdpTransport.layer({ host: "127.0.0.1", port: 0 })),
      Layer.fresh,
      Layer.build,
      Effect.provideService(MinimumLogLevel, "Warn")
    )
    nodes.push({ name, context })
    const self = yield* Effect.provide(Membership.use((membership) => membership.self), context)
    if (seeds.length === 0) seeds.push(self.address)
  }
  for (const { context } of nodes) {
    yield* Membership.use((membership) => membership.members).pipe(
      Effect.repeat({ until: (members) => members.length === names.length, schedule: Schedule.spaced("20 millis") }),
      Effect.provide(context)
    )
  }
  return nodes
})
