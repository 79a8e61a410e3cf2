/**
 * Channels between members: reliable, ordered streams of bytes. `MemberRpc` uses them for requests.
 *
 * A channel ends when one side closes it, or when the other member dies or leaves. A channel does not need an open
 * connection. Lost messages, short partitions and refuted suspicions only delay delivery.
 *
 * @since 0.1.0
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type * as Scope from "effect/Scope"
import { EndpointTaken, fail, type GossipError } from "../../GossipError.ts"
import * as GossipMetrics from "../../GossipMetrics.ts"
import { Channel, type Handlers } from "../channel/channel.ts"
import { type ChannelMachine, makeProtocol } from "../channel/machine.ts"
import { Node } from "../node/node.ts"

export type { Channel, EndReason, Handlers } from "../channel/channel.ts"

// -----------------------------------------------------------------------------
// service
// -----------------------------------------------------------------------------

/** The channels of a node. */
export class Channels extends Context.Service<Channels, {
  /** The name of this node. */
  readonly id: string

  /** Returns a channel to an endpoint on a member. The first call to `write` opens the channel. */
  readonly connect: (member: string, endpoint: string, handlers: Handlers) => Channel

  /**
   * Writes bytes, and waits until there is room for more. Do not change the bytes afterwards. Returns false if the
   * channel has ended.
   */
  readonly write: (channel: Channel, bytes: Uint8Array) => Effect.Effect<boolean>

  /** Closes a channel after the member has received all bytes. The effect returns without waiting for delivery. */
  readonly close: (channel: Channel) => Effect.Effect<void>

  /**
   * Serves an endpoint until the scope closes. `accept` is called for each channel that a member opens. `accept` runs
   * in the node's main loop, so it must return quickly. Fails with `EndpointTaken` if this node already serves the
   * endpoint.
   */
  readonly serve: (
    endpoint: string,
    accept: (channel: Channel) => Handlers
  ) => Effect.Effect<void, GossipError, Scope.Scope>
}>()("@effect-gossip/core/internal/services/channels") {}

// -----------------------------------------------------------------------------
// constructors
// -----------------------------------------------------------------------------

/** Runs the channels of a node until the scope closes. */
export const make = Effect.gen(function*() {
  const node = yield* Node
  const endpoints = new Map<string, (channel: Channel) => Handlers>()
  const { machine, run } = yield* node.attach(makeProtocol({ endpoints }), {
    onRestart: (before) => before.endAll()
  })
  node.gauge(GossipMetrics.channels, {}, () => machine().size)

  const runStep = (action: (machine: ChannelMachine) => void) =>
    Effect.ignore(run((machine, complete: (result: void) => void) => {
      action(machine)
      complete()
    }))

  return Channels.of({
    id: node.id,
    connect: (member, endpoint, handlers) => new Channel(member, endpoint, handlers),
    write: (channel, bytes) =>
      Effect.orElseSucceed(
        run<boolean>((machine, complete) => machine.write(channel, bytes, complete)),
        () => false
      ),
    close: (channel) => runStep((machine) => machine.close(channel)),
    serve: (endpoint, accept) =>
      Effect.asVoid(Effect.acquireRelease(
        Effect.suspend(() =>
          endpoints.has(endpoint)
            ? fail(new EndpointTaken({ endpoint }))
            : Effect.succeed(endpoints.set(endpoint, accept))
        ),
        () =>
          Effect.andThen(
            Effect.sync(() => endpoints.delete(endpoint)),
            Effect.timeoutOption(runStep((machine) => machine.closeEndpoint(endpoint)), "1 second")
          )
      ))
  })
})

// -----------------------------------------------------------------------------
// layers
// -----------------------------------------------------------------------------

/** Runs the channels of a node until the scope of the layer closes. `Gossip.layer` includes this layer. */
export const layer: Layer.Layer<Channels, never, Node> = Layer.effect(Channels, make)
