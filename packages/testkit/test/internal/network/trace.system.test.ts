import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as TestClock from "effect/testing/TestClock"
import { echo, roundTrip } from "../../../src/internal/transportSuite/ends.ts"
import * as Latency from "../../../src/Latency.ts"
import * as SimulatedNetwork from "../../../src/SimulatedNetwork.ts"
import * as VirtualTime from "../../../src/VirtualTime.ts"
import { addressOf, both, bytes, cluster, pair, peer } from "./fixture.ts"

/** Runs random traffic with all kinds of faults, and returns the trace hash and the events. */
const chatter = (seed: string | number, link: Partial<SimulatedNetwork.Link> = {}) =>
  VirtualTime.runSync(
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const nodes = yield* cluster(8)
      const lost = new Set<number>()
      const arrivals = new Map<number, number>()
      yield* network.observe((event) => {
        if (event._tag === "DatagramDropped" && event.reason === "Loss") lost.add(event.id)
        if (event._tag === "DatagramDelivered" && !arrivals.has(event.id)) arrivals.set(event.id, event.at)
      })
      for (const [i, node] of nodes.entries()) {
        yield* node.accept(echo)
        yield* Effect.forkScoped(Effect.forever(Effect.gen(function*() {
          yield* Effect.sleep(100 + i)
          const to = nodes[(i * 3 + 1) % 8]!.address
          yield* node.send(to, bytes(i, 1, 2, 3, 4))
          yield* Effect.forkChild(roundTrip(node, to, new Uint8Array(i * 10)))
        })))
      }
      yield* TestClock.adjust("2 seconds")
      const cut = yield* network.partition(nodes.slice(0, 3).map((node) => node.address))
      yield* TestClock.adjust("2 seconds")
      yield* cut.heal
      yield* network.disconnect(nodes[5]!.address)
      yield* TestClock.adjust("2 seconds")
      return { hash: network.traceHash(), totals: network.totals(), lost, arrivals }
    }).pipe(
      Effect.scoped,
      Effect.provide(SimulatedNetwork.layer({
        seed,
        link: {
          latency: Latency.logNormal({ median: "10 millis", p99: "60 millis" }),
          loss: 0.2,
          duplication: 0.1,
          reordering: { probability: 0.1, delay: "30 millis" },
          ...link
        }
      }))
    )
  )

describe("SimulatedNetwork counters and trace", () => {
  both(
    "the counters contain the traffic of each address",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const [a, b] = yield* pair
      yield* b.accept(echo)
      yield* a.send(b.address, new Uint8Array(7))
      yield* a.send(b.address, new Uint8Array(8))
      yield* a.send(addressOf(9), new Uint8Array(100))
      const exchange = yield* Effect.forkChild(roundTrip(a, b.address, new Uint8Array(20)))
      yield* TestClock.adjust("1 second")
      yield* Fiber.join(exchange)
      assert.deepStrictEqual(network.countersOf(a.address), {
        datagramsSent: 3,
        datagramBytesSent: 115,
        datagramsReceived: 0,
        datagramBytesReceived: 0,
        connections: 1,
        openConnections: 0,
        connectionBytesSent: 20
      })
      assert.deepInclude(network.countersOf(b.address), {
        datagramsReceived: 2,
        datagramBytesReceived: 15,
        connections: 0,
        openConnections: 0,
        connectionBytesSent: 20
      })
      assert.deepInclude(network.totals(), {
        datagramsSent: 3,
        datagramBytesSent: 115,
        datagramsReceived: 2,
        datagramBytesReceived: 15,
        connections: 1,
        openConnections: 0,
        connectionBytesSent: 40
      })
      assert.deepInclude(network.countersOf(addressOf(77)), { datagramsSent: 0 })
    })
  )

  both(
    "a datagram without a receiver counts as dropped",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const a = peer(yield* network.open({ address: addressOf(1) }))
      const b = peer(yield* network.open({ address: addressOf(2) }))
      yield* a.send(b.address, bytes(1))
      yield* TestClock.adjust("1 second")
      yield* b.datagrams
      for (let i = 0; i < 5; i++) yield* a.send(b.address, bytes(1))
      yield* TestClock.adjust("1 second")
      assert.deepInclude(network.totals().datagramsDropped, { NotReceiving: 1 })
    })
  )

  both(
    "observers get all events in order until their scope closes",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const [a, b] = yield* pair
      yield* b.accept(echo)
      const events: Array<string> = []
      const scope = yield* Scope.make()
      yield* Scope.provide(network.observe((event) => events.push(`${event.at} ${event._tag}`)), scope)
      yield* a.send(b.address, bytes(1))
      yield* TestClock.adjust("1 millis")
      const exchange = yield* Effect.forkChild(roundTrip(a, b.address, bytes(1)))
      yield* TestClock.adjust("5 millis")
      yield* Fiber.join(exchange)
      yield* network.note("here")
      yield* network.partition(a.address)
      yield* a.send(b.address, bytes(1))
      yield* Scope.close(scope, Exit.void)
      yield* a.send(b.address, bytes(1))
      assert.deepStrictEqual(events, [
        "0 DatagramSent",
        "1 DatagramDelivered",
        "1 ConnectionOpened",
        "3 ConnectionDataSent",
        "4 ConnectionDataDelivered",
        "4 ConnectionDataSent",
        "5 ConnectionDataDelivered",
        "6 ConnectionClosed",
        "6 Note",
        "6 Note",
        "6 DatagramSent",
        "6 DatagramDropped"
      ])
    })
  )

  it("the same seed gives the same trace", () => {
    for (let seed = 0; seed < 5; seed++) assert.strictEqual(chatter(seed).hash, chatter(seed).hash)
  })

  it("different seeds give different traces", () => {
    assert.strictEqual(new Set(Array.from({ length: 20 }, (_, seed) => chatter(seed).hash)).size, 20)
  })

  it("the same seed gives the same trace on every machine", { tags: "pinned-seed" }, () => {
    // if a change to the simulated network alters the order of events, update this hash
    assert.strictEqual(chatter("pinned").hash, "2a3ccd7c6e432cf7")
  })

  it("additional faults on a link do not change other random decisions", () => {
    const plain = chatter(1, { duplication: 0, reordering: { probability: 0, delay: 0 }, loss: 0 })
    const duplicating = chatter(1, { duplication: 0.5, reordering: { probability: 0, delay: 0 }, loss: 0 })
    const losing = chatter(1, { duplication: 0, reordering: { probability: 0, delay: 0 }, loss: 0.3 })
    const losingMore = chatter(1, { duplication: 0.5, reordering: { probability: 0.5, delay: 5 }, loss: 0.3 })
    assert.isAbove(losing.lost.size, 50)
    assert.deepStrictEqual(losing.lost, losingMore.lost)
    for (const [id, at] of losing.arrivals) assert.strictEqual(plain.arrivals.get(id), at)
    for (const [id, at] of plain.arrivals) assert.isAtMost(duplicating.arrivals.get(id)!, at)
  })

  it("corruption, bandwidth and MTU do not change other random decisions", () => {
    const losing = chatter(1, { duplication: 0, loss: 0.3 })
    const corrupting = chatter(1, { duplication: 0, loss: 0.3, corruption: 0.5 })
    const limited = chatter(1, { duplication: 0, loss: 0.3, bandwidth: 1e12, mtu: 1400 })
    assert.isAbove(corrupting.totals.datagramsCorrupted, 50)
    assert.deepStrictEqual(corrupting.lost, losing.lost)
    assert.deepStrictEqual(corrupting.arrivals, losing.arrivals)
    assert.deepStrictEqual(limited.arrivals, losing.arrivals)
  })

  it("corruption, bandwidth and MTU change the trace", () => {
    const hashes = [{}, { corruption: 0.1 }, { bandwidth: 1000 }, { mtu: 4 }]
      .map((link) => chatter(3, link).hash)
    assert.strictEqual(new Set(hashes).size, hashes.length)
    assert.strictEqual(chatter(3, { corruption: 0.1 }).hash, hashes[1])
    assert.strictEqual(chatter(3, { bandwidth: 1000 }).hash, hashes[2])
  })

  it.prop(
    "the trace hash covers the content of every datagram",
    { payload: Schema.Array(Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 255 }))), flip: Schema.Int },
    ({ flip, payload }) => {
      const hashOf = (payload: Uint8Array) =>
        VirtualTime.runSync(
          Effect.gen(function*() {
            const network = yield* SimulatedNetwork.make()
            const a = peer(yield* network.open({ address: addressOf(1) }))
            yield* a.send(addressOf(2), payload)
            return network.traceHash()
          }).pipe(Effect.scoped)
        )
      const original = Uint8Array.from(payload)
      const changed = Uint8Array.from([...payload, 0])
      assert.notStrictEqual(hashOf(original), hashOf(changed))
      if (payload.length === 0) return
      const flipped = original.slice()
      flipped[Math.abs(flip) % payload.length]! ^= 1 << (Math.abs(flip) % 8)
      assert.notStrictEqual(hashOf(original), hashOf(flipped))
    }
  )
})
