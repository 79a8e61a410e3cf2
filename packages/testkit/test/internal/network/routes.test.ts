import * as Address from "@effect-gossip/core/Address"
import type { GossipError } from "@effect-gossip/core/Gossip"
import type { TransportError } from "@effect-gossip/core/Transport"
import { assert, describe } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as TestClock from "effect/testing/TestClock"
import { reasonOf } from "../../../../core/test/support/failures.ts"
import { natTimeout } from "../../../src/internal/network/routes.ts"
import * as SimulatedNetwork from "../../../src/SimulatedNetwork.ts"
import { addressOf, both, bytes, peer } from "./fixture.ts"

const ipv6 = (index: number) => Address.fromStringUnsafe(`[fd00::${index}]:7946`)

const problemOf = <A, R>(effect: Effect.Effect<A, TransportError | GossipError, R>) => Effect.orDie(reasonOf(effect))

/** Opens a transport that records the source address of each datagram and of each request. */
const open = Effect.fnUntraced(function*(options: SimulatedNetwork.OpenOptions) {
  const network = yield* SimulatedNetwork.SimulatedNetwork
  const transport = peer(yield* network.open(options))
  const sources: Array<Address.Address> = []
  const callers: Array<string> = []
  const receiver = yield* transport.datagrams
  yield* Effect.forkScoped(
    Effect.forever(Effect.map(receiver.pull, (packets) => packets.forEach(({ from }) => sources.push(from))))
  )
  yield* transport.accept((from) => Effect.sync(() => void callers.push(Address.parts(from).host)))
  const ask = (to: Address.Address) =>
    Effect.gen(function*() {
      const fiber = yield* Effect.forkChild(Effect.result(transport.connect(to)))
      yield* TestClock.adjust("3 minutes")
      const result = yield* Fiber.join(fiber)
      return result._tag === "Success" ? "Answered" : result.failure.reason._tag
    })
  const send = (to: Address.Address) => Effect.andThen(transport.send(to, bytes(1)), TestClock.adjust("10 millis"))
  return { transport, sources, callers, ask, send }
})

describe("SimulatedNetwork addresses", () => {
  both(
    "a transport with both address families uses the family of the peer",
    Effect.gen(function*() {
      const dual = yield* open({ address: addressOf(1), addresses: [ipv6(1), addressOf(1)] })
      const old = yield* open({ address: addressOf(2) })
      const modern = yield* open({ address: addressOf(3), addresses: [ipv6(3)] })
      assert.strictEqual(dual.transport.address, ipv6(1))
      yield* dual.send(addressOf(2))
      yield* dual.send(ipv6(3))
      assert.deepStrictEqual([old.sources, modern.sources], [[addressOf(1)], [ipv6(1)]])
      assert.strictEqual(yield* dual.ask(addressOf(2)), "Answered")
      assert.strictEqual(yield* modern.ask(ipv6(1)), "Answered")
      assert.deepStrictEqual([old.callers, dual.callers], [[Address.parts(addressOf(1)).host], ["fd00::3"]])
      const refused = yield* problemOf(old.transport.send(ipv6(3), bytes(1)))
      assert.deepStrictEqual([refused._tag, yield* old.ask(ipv6(3))], ["Unreachable", "Unreachable"])
    })
  )

  both(
    "the old address of a moved transport is free for another one",
    Effect.gen(function*() {
      const moved = yield* open({ address: addressOf(1), addresses: [addressOf(9)] })
      const other = yield* open({ address: addressOf(2) })
      yield* other.send(addressOf(1))
      yield* other.send(addressOf(9))
      assert.deepStrictEqual(moved.sources, [addressOf(2)])
      assert.strictEqual(yield* other.ask(addressOf(1)), "Unreachable")
      const next = yield* open({ address: addressOf(3), addresses: [addressOf(1)] })
      yield* other.send(addressOf(1))
      assert.deepStrictEqual(next.sources, [addressOf(2)])
      const network = yield* SimulatedNetwork.SimulatedNetwork
      for (const taken of [addressOf(1), addressOf(2), addressOf(9)]) {
        const reason = yield* problemOf(network.open({ address: addressOf(4), addresses: [taken] }))
        assert.strictEqual(reason._tag, "AddressInUse")
      }
    })
  )

  both(
    "a NAT replaces the source address and accepts only replies",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const inside = yield* open({ address: addressOf(1) })
      const peer = yield* open({ address: addressOf(2) })
      const outside = Address.fromStringUnsafe("100.64.0.1:40000")
      const forwarded = yield* network.setNat(addressOf(1), { outside, reachable: true })
      yield* peer.send(outside)
      assert.deepStrictEqual(inside.sources, [])
      yield* inside.send(addressOf(2))
      yield* peer.send(outside)
      yield* peer.send(addressOf(1))
      assert.deepStrictEqual([peer.sources, inside.sources.length], [[outside], 2])
      assert.strictEqual(yield* peer.ask(addressOf(1)), "Answered")
      yield* forwarded.reset

      const closed = yield* network.setNat(addressOf(1), { outside, reachable: false })
      yield* peer.send(addressOf(1))
      yield* inside.send(addressOf(2))
      yield* peer.send(outside)
      yield* TestClock.adjust(natTimeout)
      yield* peer.send(outside)
      assert.strictEqual(inside.sources.length, 3)
      assert.deepStrictEqual(
        [yield* peer.ask(addressOf(1)), yield* inside.ask(addressOf(2))],
        ["Unreachable", "Answered"]
      )
      assert.deepStrictEqual(peer.callers, ["100.64.0.1"])
      assert.strictEqual(network.totals().datagramsDropped.Nat, 3)
      yield* closed.reset
      yield* peer.send(addressOf(1))
      assert.strictEqual(inside.sources.length, 4)
    })
  )
})
