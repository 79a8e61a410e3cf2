/**
 * A transport within a single process, for tests and for several nodes in one process. This transport has the same
 * limits as a real network: datagrams have a maximum size, and requests can time out.
 *
 * The transports share a {@link MemoryNetwork}. The {@link NetworkModel} of the network decides when datagrams and
 * streams arrive. By default they arrive immediately. The simulated network of the testkit is an alternative
 * `NetworkModel`.
 *
 * **When to use**
 *
 * Use it for tests that need a working cluster but no faults. To test faults, use the `Simulation` of the testkit.
 *
 * @since 0.1.0
 */
import * as Cause from "effect/Cause"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import * as FiberSet from "effect/FiberSet"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import * as Address from "./Address.ts"
import { Exclusive } from "./internal/base/exclusive.ts"
import { decodeForTransport, duration, integer } from "./internal/base/optionSchema.ts"
import {
  AddressInUse,
  Closed,
  type DatagramReceiver,
  defaultMaxDatagramSize,
  defaultMaxExchangeSize,
  type Handler,
  Refused,
  TimedOut,
  TooLarge,
  Transport,
  TransportError,
  type TransportErrorReason,
  Unreachable
} from "./Transport.ts"

// -----------------------------------------------------------------------------
// model
// -----------------------------------------------------------------------------

const positive = { minimum: 1, maximum: Number.MAX_SAFE_INTEGER }

/**
 * Options of a transport.
 *
 * @category options
 * @since 0.1.0
 */
export const Options = Schema.Struct({
  /** The address of the transport. No other transport on the network may use the address. */
  address: Schema.toType(Address.Address),
  /** Maximum size of a datagram in bytes, at least 1. Default: 1400. */
  maxDatagramSize: integer(defaultMaxDatagramSize, positive),
  /** Maximum size of a request or a response in bytes, at least 1. Default: 4 MiB. */
  maxExchangeSize: integer(defaultMaxExchangeSize, positive),
  /** The time after which a request fails with `TimedOut`, 1 ms to 24 days. Default: 10 seconds. */
  streamTimeout: duration("10 seconds", { minimum: "1 millis", maximum: "24 days" }),
  /**
   * Maximum number of requests that are handled at the same time, at least 1. The transport refuses further requests.
   * Default: 1024, so that a thousand nodes can join through one seed.
   */
  maxInboundStreams: integer(1024, positive)
})

/**
 * @category options
 * @since 0.1.0
 */
export type Options = typeof Options.Encoded

/**
 * A datagram on the network.
 *
 * @category models
 * @since 0.1.0
 */
export interface Packet {
  readonly from: Address.Address
  readonly payload: Uint8Array
}

/**
 * The outcome of delivering a datagram. `Received`: the transport at the address has received it. `NotReceiving`: this
 * transport has no receiver, and has dropped it. `NoSuchAddress`: there is no transport at the address.
 *
 * @category models
 * @since 0.1.0
 */
export type Arrival = "Received" | "NotReceiving" | "NoSuchAddress"

/**
 * One direction of a stream: the request or the response. A refusal also counts as a response.
 *
 * @category models
 * @since 0.1.0
 */
export type Leg = "Request" | "Answer"

/**
 * The result of a stream. `Abandoned` means that the request has timed out or was interrupted.
 *
 * @category models
 * @since 0.1.0
 */
export type Outcome = "Answered" | "TooLarge" | "Refused" | "Unreachable" | "Closed" | "Broken" | "Abandoned"

/**
 * An open stream, with one request and one response.
 *
 * @category models
 * @since 0.1.0
 */
export interface Stream {
  /** The number of the stream. The first stream of a network has the number 0. */
  readonly id: number
  readonly from: Address.Address
  readonly to: Address.Address
  readonly isOpen: () => boolean
  /** Breaks the stream. The request then fails with `Unreachable`, and the handler of the peer is interrupted. */
  readonly breakUnsafe: () => void
}

/**
 * Decides when datagrams and streams arrive, and which of them are lost. The network calls the functions of a model
 * synchronously. The functions must not throw.
 *
 * @category models
 * @since 0.1.0
 */
export interface NetworkModel {
  /**
   * Called when a transport has sent a datagram. The datagram arrives when the model calls `deliver`. The model can do
   * this immediately, later, several times or never. The payload belongs to the receiver, so the model must pass a copy
   * if it calls `deliver` again.
   */
  readonly datagram: (
    packet: Packet,
    to: Address.Address,
    deliver: (packet: Packet, to: Address.Address) => Arrival
  ) => void

  /** Called when a stream opens. After that, `leg` is called for each direction. */
  readonly opened: (stream: Stream) => void

  /**
   * Called when a request or a response is sent. The data arrives when the model calls `arrive`. The model may call
   * `arrive` only once.
   */
  readonly leg: (stream: Stream, leg: Leg, bytes: number, arrive: () => void) => void

  /** Called when a stream has closed. Data that is still in transit will not arrive. */
  readonly closed: (stream: Stream, outcome: Outcome) => void
}

// -----------------------------------------------------------------------------
// service
// -----------------------------------------------------------------------------

/**
 * The network that the transports of one process share.
 *
 * @category services
 * @since 0.1.0
 */
export class MemoryNetwork extends Context.Service<MemoryNetwork, {
  /** Opens a transport until the scope closes. Fails with `AddressInUse` or `InvalidOption`. */
  readonly open: (options: Options) => Effect.Effect<Transport["Service"], TransportError, Scope.Scope>

  /** Returns the addresses of the open transports. */
  readonly addresses: () => ReadonlyArray<Address.Address>
}>()("@effect-gossip/core/MemoryTransport/MemoryNetwork") {}

// -----------------------------------------------------------------------------
// constructors
// -----------------------------------------------------------------------------

/**
 * A network without delay or loss.
 *
 * @category constructors
 * @since 0.1.0
 */
export const idealNetwork: NetworkModel = {
  datagram: (packet, to, deliver) => {
    deliver(packet, to)
  },
  opened: () => {},
  leg: (_stream, _leg, _bytes, arrive) => arrive(),
  closed: () => {}
}

/**
 * Makes a network. Default: {@link idealNetwork}.
 *
 * @category constructors
 * @since 0.1.0
 */
export const makeNetwork = (model: NetworkModel = idealNetwork): MemoryNetwork["Service"] => {
  const hub = new Hub(model)
  return MemoryNetwork.of({
    open: (options) => open(hub, options),
    addresses: () => Array.from(hub.endpoints.keys())
  })
}

// -----------------------------------------------------------------------------
// layers
// -----------------------------------------------------------------------------

/**
 * Provides a network without delay or loss.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerNetwork: Layer.Layer<MemoryNetwork> = Layer.sync(MemoryNetwork, () => makeNetwork())

/**
 * Provides a transport that is attached to the {@link MemoryNetwork}. Fails with `AddressInUse` or `InvalidOption`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer = (options: Options): Layer.Layer<Transport, TransportError, MemoryNetwork> =>
  Layer.effect(Transport, MemoryNetwork.use((network) => network.open(options)))

// -----------------------------------------------------------------------------
// internals
// -----------------------------------------------------------------------------

const fail = (reason: TransportErrorReason): Effect.Effect<never, TransportError> =>
  Effect.fail(new TransportError({ reason }))

const closed = Effect.suspend(() => fail(new Closed({})))

// `slice` of a Node Buffer returns a view of the same bytes
const copy = (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes)

type Settings = typeof Options.Type

class Hub {
  readonly endpoints = new Map<Address.Address, Endpoint>()
  readonly model: NetworkModel
  streams = 0

  constructor(model: NetworkModel) {
    this.model = model
  }

  readonly deliver = (packet: Packet, to: Address.Address): Arrival => {
    const endpoint = this.endpoints.get(to)
    if (endpoint === undefined) return "NoSuchAddress"
    if (endpoint.receiver.current === undefined) return "NotReceiving"
    endpoint.receiver.current(packet.from, packet.payload)
    return "Received"
  }
}

const open = (hub: Hub, options: Options): Effect.Effect<Transport["Service"], TransportError, Scope.Scope> =>
  Effect.gen(function*() {
    const settings = yield* decodeForTransport(Options, options)
    const { address } = settings
    const acquire = Effect.suspend(() =>
      hub.endpoints.has(address)
        ? fail(new AddressInUse({ address }))
        : Effect.succeed(new Endpoint(hub, settings))
    )
    const endpoint = yield* Effect.acquireRelease(acquire, (endpoint) => Effect.sync(() => endpoint.close()))
    return endpoint.transport
  })

/** An open transport. */
class Endpoint {
  readonly transport: Transport["Service"]
  readonly limits: Settings
  readonly receiver = new Exclusive<DatagramReceiver, TransportError>(closed)
  /** Starts the handler for a request. */
  readonly server = new Exclusive<
    (stream: StreamState, request: Uint8Array) => Fiber.Fiber<Uint8Array>,
    TransportError
  >(
    closed
  )
  /** The open requests of this endpoint. `handling` contains the requests from peers that it is handling. */
  readonly calls = new Set<StreamState>()
  readonly handling = new Set<StreamState>()
  private isClosed = false
  private readonly hub: Hub
  private readonly address: Address.Address

  constructor(hub: Hub, settings: Settings) {
    const { address } = settings
    this.hub = hub
    this.address = address
    this.limits = settings
    hub.endpoints.set(address, this)
    this.transport = Transport.of({
      address,
      maxDatagramSize: settings.maxDatagramSize,
      maxExchangeSize: settings.maxExchangeSize,
      resolve: (address) => Effect.succeed([address]),
      send: (to, datagram) => this.send(to, datagram),
      listen: (receive) => this.receiver.hold(receive),
      exchange: (to, request) => Effect.suspend(() => this.exchange(to, request)),
      serve: (handler) => this.serve(handler)
    })
  }

  close(): void {
    this.isClosed = true
    this.hub.endpoints.delete(this.address)
    this.receiver.close()
    this.server.close()
    for (const stream of Array.from(this.calls)) stream.end("Closed", closed)
    for (const stream of Array.from(this.handling)) stream.refuse()
  }

  private send(to: Address.Address, datagram: Uint8Array): TooLarge | Closed | undefined {
    if (this.isClosed) return new Closed({})
    const limit = this.limits.maxDatagramSize
    if (datagram.length > limit) return new TooLarge({ what: "datagram", size: datagram.length, limit })
    this.hub.model.datagram({ from: this.address, payload: copy(datagram) }, to, this.hub.deliver)
    return undefined
  }

  private exchange(to: Address.Address, request: Uint8Array): Effect.Effect<Uint8Array, TransportError> {
    if (this.isClosed) return closed
    const limit = this.limits.maxExchangeSize
    if (request.length > limit) return fail(new TooLarge({ what: "request", size: request.length, limit }))
    const answer = Effect.withFiber((fiber) =>
      Effect.callback<Uint8Array, TransportError>((resume) => {
        // The response arrives in a new task. Otherwise the call stack could grow without a limit when a response
        // causes the next request.
        const settle = (result: Effect.Effect<Uint8Array, TransportError>) =>
          fiber.currentDispatcher.scheduleTask(() => resume(result), 0)
        const stream = new StreamState(this.hub, this, this.address, to, settle)
        const bytes = copy(request)
        this.hub.model.leg(stream, "Request", bytes.length, () => stream.request(bytes))
        return Effect.sync(() => stream.end("Abandoned", undefined))
      })
    )
    return Effect.timeoutOrElse(answer, {
      duration: this.limits.streamTimeout,
      orElse: () => fail(new TimedOut({ address: to }))
    })
  }

  private readonly serve: Transport["Service"]["serve"] = Effect.fnUntraced(
    { self: this },
    function*(handler: Handler) {
      const run = yield* FiberSet.makeRuntime<never, Uint8Array, never>()
      yield* this.server.hold((stream, request) =>
        run(
          // the request also arrives in a new task
          Effect.andThen(Effect.yieldNow, Effect.suspend(() => handler(endOf(stream), request))).pipe(
            Effect.tapCause((cause) =>
              Cause.hasInterruptsOnly(cause)
                ? Effect.void
                : Effect.logDebug(`refused a request of ${stream.from}, because its handler has failed`, cause)
            )
          )
        )
      )
    }
  )
}

/**
 * Returns the address of the caller's end of a stream. As with TCP, the port of this address is random, and no
 * transport listens there.
 */
const endOf = ({ from, id }: Stream): Address.Address =>
  Address.makeUnsafe({ host: Address.parts(from).host, port: 49_152 + id % 16_384 })

/** A single stream, from the request to its result. */
class StreamState implements Stream {
  readonly id: number
  readonly from: Address.Address
  readonly to: Address.Address
  private readonly hub: Hub
  private readonly caller: Endpoint
  private readonly settle: (result: Effect.Effect<Uint8Array, TransportError>) => void
  private peer: Endpoint | undefined
  private fiber: Fiber.Fiber<Uint8Array> | undefined
  private open = true
  private replied = false

  constructor(
    hub: Hub,
    caller: Endpoint,
    from: Address.Address,
    to: Address.Address,
    settle: (result: Effect.Effect<Uint8Array, TransportError>) => void
  ) {
    this.id = hub.streams++
    this.from = from
    this.to = to
    this.hub = hub
    this.caller = caller
    this.settle = settle
    caller.calls.add(this)
    hub.model.opened(this)
  }

  readonly isOpen = () => this.open

  readonly breakUnsafe = () => this.end("Broken", fail(new Unreachable({ address: this.to })))

  /** Called when the request has arrived at the peer. */
  request(bytes: Uint8Array): void {
    if (!this.open || this.peer !== undefined) return
    const peer = this.hub.endpoints.get(this.to)
    if (peer === undefined) return this.reply("Unreachable", 0, fail(new Unreachable({ address: this.to })))
    const handle = peer.server.current
    if (
      handle === undefined || peer.handling.size >= peer.limits.maxInboundStreams ||
      bytes.length > peer.limits.maxExchangeSize
    ) {
      return this.refuse()
    }
    this.peer = peer
    peer.handling.add(this)
    this.fiber = handle(this, bytes)
    this.fiber.addObserver((exit) => this.answer(exit))
  }

  /** Called when the peer closes the stream without a response. */
  refuse(): void {
    this.reply("Refused", 0, fail(new Refused({ address: this.to })))
  }

  end(outcome: Outcome, result: Effect.Effect<Uint8Array, TransportError> | undefined): void {
    if (!this.open) return
    this.open = false
    this.caller.calls.delete(this)
    this.hub.model.closed(this, outcome)
    this.release()
    if (result !== undefined) this.settle(result)
  }

  private answer(exit: Exit.Exit<Uint8Array>): void {
    this.fiber = undefined
    if (!this.open) return
    if (Exit.isFailure(exit)) return this.refuse()
    const size = exit.value.length
    const limit = Math.min(this.caller.limits.maxExchangeSize, this.peer!.limits.maxExchangeSize)
    if (size > limit) return this.reply("TooLarge", 0, fail(new TooLarge({ what: "answer", size, limit })))
    this.reply("Answered", size, Effect.succeed(copy(exit.value)))
  }

  private reply(outcome: Outcome, bytes: number, result: Effect.Effect<Uint8Array, TransportError>): void {
    if (!this.open || this.replied) return
    this.replied = true
    this.release()
    this.hub.model.leg(this, "Answer", bytes, () => this.end(outcome, result))
  }

  // Called when the peer has responded, or when its response is no longer needed.
  private release(): void {
    this.peer?.handling.delete(this)
    const fiber = this.fiber
    this.fiber = undefined
    fiber?.interruptUnsafe()
  }
}
