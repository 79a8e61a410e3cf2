/** One node with a protocol that records its inputs, and a peer that a test controls. The tests of `LocalNode` share them. */
import * as Address from "@effect-gossip/core/Address"
import type { Message, Tag } from "@effect-gossip/core/internal/testing"
import * as MemoryTransport from "@effect-gossip/core/MemoryTransport"
import { Transport } from "@effect-gossip/core/Transport"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Metric from "effect/Metric"
import * as References from "effect/References"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as TestClock from "effect/testing/TestClock"
import { peer as makePeer } from "../../../testkit/src/internal/transportSuite/peer.ts"
import { builtIn, type BuiltInContext, type BuiltInMachine } from "../../src/node/builtInProtocol.ts"
import type { Sender } from "../../src/node/directory.ts"
import { RecordType } from "../../src/node/internal/link/connections/records.ts"
import * as Node from "../../src/node/internal/node.ts"
import type { Protocol } from "../../src/node/Protocol.ts"
import { recordsOf } from "../support/records.ts"
import * as Frame from "../support/wire.ts"

export const here = Address.fromStringUnsafe("10.0.0.1:7946")
export const peer = Address.fromStringUnsafe("10.0.0.2:7946")
export const cluster = Frame.clusterHash("default")
export const hello = { _tag: "Hello", id: "b", address: peer, purpose: "bulk" } as const
export const syncRequest = Frame.encodeMessage({ _tag: "SyncRequest", id: "b", address: peer, table: 1 })

/**
 * A state machine that records its inputs and responds to each sync request. An ack with the nonce 13 causes a defect.
 */
export class Probe implements BuiltInMachine<Message> {
  readonly inputs: Array<string> = []
  readonly context: BuiltInContext<Message>
  readonly previous: Probe | undefined
  /** Number of state machines before this one. */
  defects = 0
  readonly saveState = (isRepeated: boolean): { readonly defects: number; readonly previous: Probe | undefined } => ({
    defects: this.defects + 1,
    previous: isRepeated ? undefined : this
  })
  readonly #events: Array<string>

  constructor(context: BuiltInContext<Message>, previous: Probe | undefined, events: Array<string>) {
    this.context = context
    this.previous = previous
    this.#events = events
  }

  #tell(event: string): void {
    this.context.defer(() => this.#events.push(event))
  }

  start(): void {
    this.#tell("started")
  }

  receive({ address: from }: Sender, message: Message): void {
    const { context } = this
    if (message._tag === "Ping") return context.send(from, { _tag: "Ack", nonce: message.nonce })
    if (message._tag !== "Ack") return this.#tell(`got ${message._tag}`)
    this.inputs.push(`ack ${message.nonce}`)
    switch (message.nonce) {
      case 7: {
        context.setTimer(100, () => this.#tell("due late"))
        context.setTimer(50, () => this.#tell("due early"))
        return
      }
      case 13:
        throw new Error("unlucky")
      case 21: {
        const request = { _tag: "SyncRequest", id: "a", address: here, table: 0 } as const
        return context.request(peer, request, (response, failure) => this.#tell(response?._tag ?? failure!.problem))
      }
      default:
        return this.#tell("got Ack")
    }
  }

  respond(_sender: Sender, message: Message): Message | undefined {
    return message._tag === "SyncRequest" ? { ...message, _tag: "SyncResponse" } : undefined
  }

  onClockSet(): void {
    this.#tell(`clock ${this.context.wallClock}`)
  }

  onStop(): void {
    this.context.send(peer, { _tag: "Ack", nonce: 99 })
  }

  never(): void {
    this.inputs.push("never")
  }
}

export const makeProtocol = (events: Array<string>): Protocol<Message, Probe> => builtIn<Message, Probe>({
  name: "probe",
  messages: Schema.Union([Frame.Ping, Frame.Ack, Frame.SyncRequest, Frame.SyncResponse]),
  accepts: "Anyone",
  isEssential: true,
  make: (context, saved) => Object.assign(new Probe(context, saved?.previous, events), { defects: saved?.defects ?? 0 })
})

export const answering = (text: string) => (_: Probe, complete: (result: string) => void) => complete(text)
export const never = (probe: Probe, _complete: (result: never) => void) => probe.never()
export const broken = (_probe: Probe, _complete: (result: never) => void) => {
  throw new Error("asked to")
}

/** Returns a function that opens transports on a shared in-memory network. */
export const network = Effect.map(
  Layer.build(MemoryTransport.layerNetwork),
  (context) => (address: Address.Address) =>
    Effect.map(
      Layer.build(Layer.fresh(MemoryTransport.layer({ address }))),
      (opened) => Context.get(opened, Transport)
    ).pipe(Effect.provideContext(context))
)

export const setup = Effect.fnUntraced(function*(
  options: Partial<Node.Options> = {},
  idempotent: ReadonlyArray<Tag> = [],
  wrap: (transport: Transport["Service"]) => Transport["Service"] = (transport) => transport
) {
  const open = yield* network
  const remote = makePeer(yield* open(peer))
  const received: Array<Message> = []
  const receiver = yield* remote.datagrams
  yield* Effect.forkScoped(Effect.forever(Effect.map(receiver.pull, (packets) => {
    for (const { payload } of packets) received.push(...Frame.decode(payload).messages)
  })))
  const nodeScope = yield* Scope.make()
  yield* Effect.addFinalizer(() => Scope.close(nodeScope, Exit.void))
  const registry: Metric.MetricRegistry = new Map()
  const events: Array<string> = []
  const restarts: Array<readonly [Probe, Probe]> = []
  const node = yield* Node.make({ id: "a", cluster: "default", ...Node.defaults, ...options }).pipe(
    Effect.provideService(Transport, wrap(yield* open(here))),
    Effect.provideService(Metric.MetricRegistry, registry),
    Effect.provideService(References.MinimumLogLevel, "None"),
    Scope.provide(nodeScope)
  )
  const protocol = { ...makeProtocol(events), idempotent }
  const attached = yield* Scope.provide(
    node.attach(protocol, { onRestart: (before, now) => restarts.push([before, now]) }),
    nodeScope
  )
  // a message passes through the node in several steps, and each needs an adjustment of the test clock
  const settle = Effect.forEach([1, 2, 3, 4, 5], () => TestClock.adjust("1 millis"), { discard: true })
  yield* settle
  return {
    node,
    nodeScope,
    remote,
    received,
    events,
    restarts,
    settle,
    ...attached,
    send: (message: Message) => Effect.andThen(remote.send(here, Frame.encode(cluster, message)), settle),
    /** Opens a connection to the node, and reads the answer to the first frame. */
    connect: Effect.fnUntraced(function*(first: Uint8Array = Frame.encode(cluster, hello)) {
      const { read, write } = yield* recordsOf(yield* remote.connect(here))
      yield* write(RecordType.Handshake, first)
      return {
        answer: yield* read,
        write,
        ask: (request: Uint8Array) =>
          write(RecordType.Request, request).pipe(Effect.andThen(settle), Effect.andThen(read))
      }
    }),
    /** Answers the first frame of each connection with `answer`, and the first request with a copy of it. */
    accept: (answer: Uint8Array) =>
      remote.accept((_, socket) =>
        Effect.gen(function*() {
          const { read, write } = yield* recordsOf(socket)
          yield* read
          yield* write(RecordType.Handshake, answer)
          yield* write(RecordType.Response, yield* read)
        }).pipe(Effect.scoped, Effect.ignore)
      ),
    count: (name: string, label?: string) => {
      let total = 0
      for (const metric of Metric.snapshotUnsafe(Context.make(Metric.MetricRegistry, registry))) {
        if (metric.id !== name || metric.type !== "Counter") continue
        if (label === undefined || Object.values(metric.attributes ?? {}).includes(label)) {
          total += Number(metric.state.count)
        }
      }
      return total
    },
    series: () => registry.size
  }
})
