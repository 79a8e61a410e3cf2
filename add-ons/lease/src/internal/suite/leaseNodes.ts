/**
 * Runs the nodes of a lease test on a network in memory. The nodes discover each other through the lease store under
 * test.
 */
import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import { Readiness } from "@effect-gossip/core/Readiness"
import { Transport } from "@effect-gossip/core/Transport"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import * as Schedule from "effect/Schedule"
import * as Scope from "effect/Scope"
import * as Socket from "effect/socket/Socket"
import { Lease, StoreDiscovery } from "../../index.ts"
import { LeaseStore } from "../../LeaseStore.ts"

export interface LeaseNode {
  readonly name: string
  readonly lease: Lease.Lease["Service"]
  readonly scope: Scope.Scope
  readonly stop: Effect.Effect<void>
  /** Blocks all messages from the node, and its writes to the store. It still receives messages, and reads the store. */
  readonly mute: Effect.Effect<unknown>
}

const names = ["n1", "n2", "n3"] as const

export const eventually = <A, E>(effect: Effect.Effect<A, E>, until: (value: A) => boolean) =>
  Effect.repeat(effect, { until, schedule: Schedule.spaced("50 millis") })

/** Wraps a connection, so that its writes wait while the latch is closed. */
const gatedConnection = ({ reader, writer }: Socket.Socket, link: Latch.Latch) =>
  Socket.make({
    reader,
    writer: Effect.map(writer, (inner): Socket.Writer => ({
      write: (chunk) => Socket.isCloseEvent(chunk) ? inner.write(chunk) : link.whenOpen(inner.write(chunk)),
      writeAll: (chunks) => link.whenOpen(inner.writeAll(chunks))
    }))
  })

const gatedTransport = (inner: Transport["Service"], link: Latch.Latch): Transport["Service"] => ({
  ...inner,
  send: (to, datagram) => link.isOpen() ? inner.send(to, datagram) : undefined,
  connect: (to) => Effect.map(inner.connect(to), (connection) => gatedConnection(connection, link)),
  accept: (handler, hasBeenReady) =>
    inner.accept((from, connection) => handler(from, gatedConnection(connection, link)), hasBeenReady)
})

/** Wraps the store and the transport of a node, so that closing the latch `link` mutes the node. */
const layerGated = (store: LeaseStore["Service"], link: Latch.Latch) =>
  Layer.merge(
    Layer.succeed(LeaseStore, {
      ...store,
      compareAndSet: (...args) => link.whenOpen(store.compareAndSet(...args)),
      delete: (...args) => link.whenOpen(store.delete(...args))
    }),
    Layer.effect(
      Transport,
      Transport.useSync((inner) => gatedTransport(inner, link))
    )
  )

/** Starts a node, and waits until it is ready. */
export const start = Effect.fnUntraced(function*(index: 0 | 1 | 2, store: LeaseStore["Service"]) {
  const name = names[index]
  const link = Latch.makeUnsafe(true)
  const scope = yield* Scope.fork(yield* Effect.scope)
  const context = yield* Lease.layer().pipe(
    Layer.provideMerge(Gossip.layer({ name, leaveTimeout: 0 })),
    Layer.provide([Swim.layer(), StoreDiscovery.layer]),
    Layer.provide(layerGated(store, link)),
    Layer.provide(MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${index + 1}:7946`) })),
    Layer.fresh,
    Layer.buildWithScope(scope)
  )
  // Open the link before the node stops, so that its last writes to the store do not block.
  yield* Scope.addFinalizer(scope, link.open)
  yield* eventually(Context.get(context, Readiness).isReady, (isReady) => isReady)
  const lease = Context.get(context, Lease.Lease)
  return { name, lease, scope, stop: Scope.close(scope, Exit.void), mute: link.close } satisfies LeaseNode
})
