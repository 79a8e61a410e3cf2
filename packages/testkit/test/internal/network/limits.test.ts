import { assert, describe } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as TestClock from "effect/testing/TestClock"
import { echo, roundTrip } from "../../../src/internal/transportSuite/ends.ts"
import * as SimulatedNetwork from "../../../src/SimulatedNetwork.ts"
import { addressOf, both, cluster, pair } from "./fixture.ts"

/** Returns `size` bytes that start with `first`. */
const sized = (size: number, first = 0) => {
  const payload = new Uint8Array(size)
  payload[0] = first
  return payload
}

/** Records the arrival time of each datagram by its id, in milliseconds from now. */
const arrivals = Effect.gen(function*() {
  const network = yield* SimulatedNetwork.SimulatedNetwork
  const at: Array<number> = []
  yield* network.observe((event) => {
    if (event._tag === "DatagramDelivered") at[event.id] = event.at
  })
  return at
})

describe("SimulatedNetwork bandwidth", () => {
  both(
    "on a link with limited bandwidth, a datagram's delay depends on its size and on the datagrams queued before it",
    Effect.gen(function*() {
      const [a, b] = yield* pair
      const at = yield* arrivals
      yield* a.send(b.address, sized(100))
      yield* a.send(b.address, sized(50))
      yield* TestClock.adjust("1 second")
      yield* a.send(b.address, sized(10))
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(at, [101, 151, 1011])
    }),
    { link: { bandwidth: 1000 } }
  )

  both(
    "each direction of each link has its own queue",
    Effect.gen(function*() {
      const [a, b, c] = yield* Effect.map(cluster(3), (nodes) => [nodes[0]!, nodes[1]!, nodes[2]!] as const)
      const at = yield* arrivals
      yield* a.send(b.address, sized(100))
      yield* b.send(a.address, sized(100))
      yield* a.send(c.address, sized(100))
      yield* c.send(b.address, sized(100))
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(at, [101, 101, 101, 101])
    }),
    { link: { bandwidth: 1000 } }
  )

  both(
    "a datagram is dropped when the queue is full, and does not delay others",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const [a, b] = yield* pair
      const at = yield* arrivals
      for (let i = 0; i < 5; i++) yield* a.send(b.address, sized(100, i))
      yield* TestClock.adjust("100 millis")
      yield* a.send(b.address, sized(100, 5))
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(b.seen, [0, 1, 2, 5])
      assert.deepStrictEqual([at[2], at[5]], [301, 401])
      assert.strictEqual(network.totals().datagramsDropped.LinkFull, 2)
    }),
    { link: { bandwidth: 1000, queue: 300 } }
  )

  both(
    "the default queue holds 64 KiB",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const [a, b] = yield* pair
      for (let i = 0; i < 100; i++) yield* a.send(b.address, sized(1024))
      assert.strictEqual(network.totals().datagramsDropped.LinkFull, 36)
    }),
    { link: { bandwidth: 1000 } }
  )

  both(
    "a connection delays a datagram by at most half the queue capacity",
    Effect.gen(function*() {
      const [a, b] = yield* pair
      yield* b.accept(echo)
      const at = yield* arrivals
      yield* Effect.forkChild(roundTrip(a, b.address, new Uint8Array(5000)))
      yield* TestClock.adjust("100 millis")
      yield* a.send(b.address, sized(100))
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(at, [701])
    }),
    { link: { bandwidth: 1000, queue: 1000 } }
  )

  both(
    "lost and duplicated datagrams use the bandwidth once",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const [a, b] = yield* pair
      const at = yield* arrivals
      yield* a.send(b.address, sized(100))
      yield* network.setDefaultLink({ bandwidth: 1000, duplication: 1 })
      yield* a.send(b.address, sized(100))
      yield* a.send(b.address, sized(100))
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(at.filter(() => true), [201, 301])
      assert.strictEqual(network.totals().datagramsReceived, 4)
    }),
    { link: { bandwidth: 1000, loss: 1 } }
  )

  both(
    "a datagram does not wait after the limit of the link has been removed",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const [a, b] = yield* pair
      const slow = yield* network.setLink(a.address, b.address, { bandwidth: 1000 })
      yield* a.send(b.address, sized(1000, 1))
      yield* slow.reset
      yield* a.send(b.address, sized(1000, 2))
      yield* TestClock.adjust("1 millis")
      assert.deepStrictEqual(b.seen, [2])
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(b.seen, [2, 1])
    })
  )
})

describe("SimulatedNetwork MTU", () => {
  both(
    "datagrams above the MTU are lost without an error",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const [a, b] = yield* pair
      for (const size of [1280, 1281, 1, 1400]) yield* a.send(b.address, sized(size, size & 0xff))
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(b.seen, [1280 & 0xff, 1])
      assert.strictEqual(network.totals().datagramsDropped.TooBig, 2)
    }),
    { link: { mtu: 1280 } }
  )

  both(
    "a datagram above the MTU uses no bandwidth",
    Effect.gen(function*() {
      const [a, b] = yield* pair
      const at = yield* arrivals
      yield* a.send(b.address, sized(500))
      yield* a.send(addressOf(2), sized(100))
      yield* TestClock.adjust("1 second")
      assert.strictEqual(b.seen.length, 1)
      assert.strictEqual(at[1], 101)
    }),
    { link: { mtu: 100, bandwidth: 1000 } }
  )
})
