import { Membership, Swim } from "@effect-gossip/core"
import type * as Address from "@effect-gossip/core/Address"
import * as Gossip from "@effect-gossip/core/Gossip"
import type { TransportError } from "@effect-gossip/core/Transport"
import * as UdpTransport from "@effect-gossip/transport-udp/UdpTransport"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Metric from "effect/Metric"
import * as Scope from "effect/Scope"
import * as TestClock from "effect/testing/TestClock"
import { reasonTagOf } from "../../core/test/support/failures.ts"
import { echo, roundTrip } from "../../testkit/src/internal/transportSuite/ends.ts"
import { bytes, connect, eventually, freeAddress, listen, open, portOf } from "./utils.ts"

/** Counts the open sockets and timers of this process by kind. */
const resources = () => {
  const counts: Record<string, number> = {}
  for (const name of process.getActiveResourcesInfo()) {
    // ignore other kinds, which the test runner uses
    if (/^(TCP|UDP|Timeout|Immediate|GetAddrInfo|QueryReq)/.test(name)) counts[name] = (counts[name] ?? 0) + 1
  }
  return counts
}

/** Runs an effect. Fails if any of its sockets, timers or fibers still exist afterwards. */
const leavesNothing = Effect.fnUntraced(function*<A, E, R>(effect: Effect.Effect<A, E, R>) {
  let fibers = 0
  const before = resources()
  const result = yield* Effect.forkChild(effect).pipe(
    Effect.flatMap(Fiber.join),
    Effect.provideService(Metric.FiberRuntimeMetrics, {
      recordFiberStart: () => void fibers++,
      recordFiberEnd: () => void fibers--
    })
  )
  yield* eventually("no fiber left", () => fibers, (left) => left === 0)
  yield* eventually(
    `no resource beyond ${JSON.stringify(before)}`,
    resources,
    (now) => Object.entries(now).every(([kind, count]) => count <= (before[kind] ?? 0))
  )
  return result
})

/** Opens a transport in a separate scope, which the test can close. */
const openIn = Effect.fnUntraced(function*(options?: Parameters<typeof open>[0]) {
  const scope = yield* Scope.make()
  const transport = yield* Scope.provide(open(options), scope)
  return { transport, close: Scope.close(scope, Exit.void) }
})

/** Opens a transport on a port that another transport has just closed. */
const rebind = (address: Address.Address) => Effect.scoped(open({ port: portOf(address) }))

describe("closing", () => {
  it.live("closing a transport leaves no socket, fiber or timer", () =>
    leavesNothing(Effect.gen(function*() {
      const { close, transport } = yield* openIn()
      yield* close
      yield* rebind(transport.address)
    })))

  it.live("closing a transport leaves no socket, fiber or timer, even after the transport was used", () =>
    leavesNothing(Effect.scoped(Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      const receiver = yield* b.datagrams
      yield* b.accept(echo)
      for (let i = 0; i < 20; i++) {
        yield* a.send(b.address, bytes(i))
        yield* roundTrip(a, b.address, bytes(i))
      }
      yield* receiver.pull
    }))))

  it.live("all running operations fail with Closed, and leave nothing behind", () =>
    leavesNothing(Effect.scoped(Effect.gen(function*() {
      const { close, transport } = yield* openIn()
      const silent = yield* listen((socket) => socket.resume())
      const fork = <A, R>(effect: Effect.Effect<A, TransportError, R>) =>
        Effect.forkChild(reasonTagOf(Effect.asVoid(effect)), { startImmediately: true })

      const handling = yield* Deferred.make<void>()
      let interrupted = false
      yield* transport.accept(() =>
        Deferred.succeed(handling, void 0).pipe(
          Effect.andThen(Effect.never),
          Effect.onInterrupt(() => Effect.sync(() => interrupted = true))
        )
      )
      yield* transport.datagrams
      yield* transport.connect(silent.address)
      const peer = yield* connect(transport.address)
      yield* Deferred.await(handling)

      const pending = [
        yield* fork(Effect.scoped(transport.datagrams)),
        yield* fork(Effect.scoped(transport.accept(() => Effect.never)))
      ]
      yield* Effect.sleep("20 millis")
      for (const fiber of pending) assert.isUndefined(fiber.pollUnsafe())
      pending.push(yield* fork(transport.connect(silent.address)))

      yield* close
      for (const fiber of pending) assert.strictEqual(yield* Fiber.join(fiber), "Closed")
      assert.isTrue(interrupted)
      yield* peer.ended
      yield* eventually("closed connections", () => silent.open.size, (size) => size === 0)
      yield* rebind(transport.address)
    }))))

  it.live("a transport can be closed twice, and after a peer has closed its socket", () =>
    Effect.gen(function*() {
      const { close, transport } = yield* openIn()
      const peer = yield* connect(transport.address)
      peer.socket.destroy()
      yield* close
      yield* close
      yield* rebind(transport.address)
    }))

  it.live("closing a transport does not wait for a peer that does not read", () =>
    leavesNothing(Effect.scoped(Effect.gen(function*() {
      const { close, transport } = yield* openIn()
      yield* transport.accept(echo)
      const peer = yield* connect(transport.address)
      peer.socket.pause()
      peer.socket.write(new Uint8Array(64 * 1024 * 1024))
      yield* Effect.sleep("50 millis")
      yield* Effect.timeout(close, "1 second")
      yield* rebind(transport.address)
    }))))

  it.live("closing a transport makes the port available at once", () =>
    leavesNothing(Effect.gen(function*() {
      const address = yield* freeAddress
      for (let i = 0; i < 50; i++) {
        yield* Effect.scoped(Effect.gen(function*() {
          const transport = yield* open({ port: portOf(address) })
          yield* transport.accept(echo)
          yield* roundTrip(transport, address, bytes(i))
        }))
      }
    })))
})

describe("interrupting", () => {
  it.live("interrupting a transport while it opens leaks no resources and frees the port", () =>
    leavesNothing(Effect.gen(function*() {
      const address = yield* freeAddress
      for (const host of ["127.0.0.1", "localhost"]) {
        for (let moments = 0; moments < 20; moments++) {
          const opening = yield* Effect.forkChild(
            Effect.scoped(Effect.andThen(open({ host, port: portOf(address) }), Effect.never)),
            { startImmediately: true }
          )
          for (let i = 0; i < moments; i++) yield* Effect.yieldNow
          yield* Fiber.interrupt(opening)
          yield* rebind(address)
        }
      }
    })))

  it.live("interrupting a new connection leaks no resources", () =>
    leavesNothing(Effect.scoped(Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      yield* b.accept(echo)
      for (let moments = 0; moments < 30; moments++) {
        const asking = yield* Effect.forkChild(roundTrip(a, b.address, bytes(1)), { startImmediately: true })
        for (let i = 0; i < moments; i++) yield* Effect.yieldNow
        yield* Fiber.interrupt(asking)
      }
      assert.deepStrictEqual(yield* roundTrip(a, b.address, bytes(1)), bytes(1))
    }))))
})

it.effect("under TestClock, a node can close even if nobody adjusts the clock", () =>
  Effect.gen(function*() {
    const node = (name: string, seeds?: ReadonlyArray<string>) =>
      Gossip.layer({ name, seeds }).pipe(
        Layer.provide(Swim.layer()),
        Layer.provide(UdpTransport.layer({ host: "127.0.0.1", port: 0 }))
      )
    const { address } = yield* Context.get(yield* Layer.build(node("a")), Membership.Membership).self
    const b = Context.get(yield* Layer.build(node("b", [address])), Membership.Membership)
    // wait in real time, because the sockets do not use the `TestClock`
    while ((yield* b.members).length < 2) yield* TestClock.withLive(Effect.sleep("10 millis"))
  }))
