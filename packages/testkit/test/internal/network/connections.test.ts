import type { Connection } from "@effect-gossip/core/Transport"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Num from "effect/Number"
import * as Queue from "effect/Queue"
import * as Scope from "effect/Scope"
import * as Socket from "effect/socket/Socket"
import { reasonOf } from "../../../../core/test/support/failures.ts"
import * as Latency from "../../../src/Latency.ts"
import * as SimulatedNetwork from "../../../src/SimulatedNetwork.ts"
import * as VirtualTime from "../../../src/VirtualTime.ts"
import { addressOf, cluster } from "./fixture.ts"

const [a, b, c] = [addressOf(1), addressOf(2), addressOf(3)]

const endOf = Effect.fnUntraced(function*(connection: Connection) {
  const pull = yield* Socket.readerBytes(connection)
  const { write } = yield* connection.writer
  const read = Effect.fnUntraced(function*(size: number) {
    const bytes = new Uint8Array(size)
    for (let at = 0; at < size;) {
      for (const chunk of yield* pull) {
        bytes.set(chunk, at)
        at += chunk.length
      }
    }
    return bytes
  })
  /** Waits for the end of the connection, and fails if bytes arrive first. */
  const closeCode = Effect.map(Effect.flip(pull), ({ reason }) => "code" in reason ? reason.code : undefined)
  return { read, write, closeCode }
})

/** Opens transports at `a` and `b`, on links of 10 ms. */
const setUp = Effect.gen(function*() {
  const network = yield* SimulatedNetwork.SimulatedNetwork
  const caller = yield* network.open({ address: a })
  const scope = yield* Scope.fork(yield* Effect.scope)
  const callee = yield* Scope.provide(network.open({ address: b }), scope)
  const accepted = yield* Queue.unbounded<Connection>()
  yield* callee.accept((_, connection) => Effect.andThen(Queue.offer(accepted, connection), Effect.never))
  const timed = Effect.fnUntraced(function*<A, E, R>(effect: Effect.Effect<A, E, R>) {
    const start = network.now()
    yield* effect
    return Math.round(network.now() - start)
  })
  const connect = Effect.gen(function*() {
    const client = yield* endOf(yield* caller.connect(b))
    const server = yield* endOf(yield* Queue.take(accepted))
    // wait for the last acknowledgement
    const rest = Effect.sleep(20)
    yield* rest
    /** Returns the time until the bytes have arrived. */
    const transfer = (size: number) =>
      Effect.tap(timed(Effect.all([client.write(new Uint8Array(size)), server.read(size)], { concurrency: 2 })), rest)
    /** Writes bytes whose first transmission is lost. */
    const lose = (size: number) =>
      Effect.acquireUseRelease(
        network.setLink(a, b, { loss: 1 }),
        () => client.write(new Uint8Array(size)),
        ({ reset }) => reset
      )
    return { client, server, transfer, lose }
  })
  return { network, caller, connect, timed, closeCallee: Scope.close(scope, Exit.void) }
})

type Services = Scope.Scope | SimulatedNetwork.SimulatedNetwork | VirtualTime.VirtualTime

const test = (
  name: string,
  body: (fixture: Effect.Success<typeof setUp>) => Effect.gen.Return<void, object, Services>,
  { link, seed }: SimulatedNetwork.Options = {}
) =>
  it(name, () =>
    Effect.flatMap(setUp, Effect.fnUntraced(body)).pipe(
      Effect.scoped,
      Effect.provide(SimulatedNetwork.layer({ seed, link: { latency: 10, ...link } })),
      VirtualTime.runSync
    ))

describe("opening a simulated connection", () => {
  test("takes a round trip", function*({ caller, timed }) {
    assert.strictEqual(yield* timed(caller.connect(b)), 20)
  })

  test("repeats a lost SYN after 1 and 3 seconds", function*({ caller, network, timed }) {
    const { heal } = yield* network.partition(a)
    yield* Effect.forkChild(Effect.delay(heal, 1500))
    assert.strictEqual(yield* timed(caller.connect(b)), 3020)
  })

  test("fails after 127 seconds if TCP is blocked", function*({ caller, network }) {
    assert.strictEqual((yield* reasonOf(caller.connect(b)))._tag, "Unreachable")
    assert.strictEqual(network.now(), 127_000)
  }, { link: { blocksTcp: true } })

  test("finds a closed port after a round trip if TCP is rejected", function*({ caller, network }) {
    yield* network.setLink(a, b, { rejectsTcp: true })
    assert.include(yield* reasonOf(caller.connect(b)), { _tag: "Unreachable", isPortClosed: true })
    assert.strictEqual(network.now(), 20)
  })

  test("leaves no socket and no timer if it is interrupted", function*({ caller, network }) {
    yield* Effect.timeoutOption(caller.connect(b), 15)
    yield* Effect.sleep(100)
    assert.strictEqual(network.totals().openConnections, 0)
    assert.strictEqual((yield* VirtualTime.VirtualTime).counters().pendingTimers, 0)
  })

  test("works while UDP is blocked", function*({ caller, connect, network }) {
    caller.send(b, new Uint8Array(1))
    assert.strictEqual(network.totals().datagramsDropped.Blocked, 1)
    assert.strictEqual(yield* (yield* connect).transfer(100), 10)
  }, { link: { blocksUdp: true } })
})

describe("the speed of a simulated connection", () => {
  test("starts with 10 segments, and doubles in each round trip", function*({ connect }) {
    for (const [segments, millis] of [[10, 10], [11, 30], [30, 30], [31, 50], [700, 130]] as const) {
      assert.strictEqual(yield* (yield* connect).transfer(segments * 1448), millis)
    }
  })

  test("grows with large transfers, but not with small ones", function*({ connect }) {
    const { transfer } = yield* connect
    yield* Effect.replicateEffect(transfer(1000), 50)
    assert.deepStrictEqual([yield* transfer(20_000), yield* transfer(20_000)], [30, 10])
  })

  test("reaches the bandwidth of the link", function*({ connect }) {
    assert.approximately(yield* (yield* connect).transfer(5_000_000), 5020, 10)
  }, { link: { bandwidth: 1_000_000 } })

  test("is shared equally between two large transfers", function*({ connect }) {
    const transfers = [(yield* connect).transfer(1_000_000), (yield* connect).transfer(1_000_000)]
    for (const millis of yield* Effect.all(transfers, { concurrency: 2 })) assert.approximately(millis, 2000, 100)
  }, { link: { bandwidth: 1_000_000 } })

  test("lets a small transfer pass a large one after half the queue", function*({ connect }) {
    const [large, small] = [yield* connect, yield* connect]
    yield* Effect.forkChild(large.transfer(4_000_000))
    yield* Effect.sleep(1000)
    assert.approximately(yield* small.transfer(100), 10 + 50, 5)
  }, { link: { bandwidth: 1_000_000, queue: 100_000 } })

  test("is close to the formula of Mathis at 1% loss", function*({ connect }) {
    const bytesPerMilli = 1448 / 20 * 1.22 / Math.sqrt(0.01)
    const { transfer } = yield* connect
    // The formula describes the average of a long connection. So leave out the first 12 MB, because a slow start with a
    // late first loss can be seven times as fast, and then measure 60 MB, which have about 400 losses.
    const size = 3_000_000
    yield* Effect.replicateEffect(transfer(size), 4)
    const durations = yield* Effect.replicateEffect(transfer(size), 20)
    const measured = durations.length * size / Num.sumAll(durations)
    // The formula assumes that a loss halves the window. The simulation keeps 70% of it, and so is 1.4 times as fast.
    assert.approximately(measured / bytesPerMilli, 1.4, 0.2)
  }, { link: { loss: 0.01 } })

  test("costs few timers for a megabyte", function*({ connect }) {
    const { counters } = yield* VirtualTime.VirtualTime
    yield* (yield* connect).transfer(1_000_000)
    assert.isBelow(counters().timers, 30)
  })
})

describe("loss on a simulated connection", () => {
  test("costs one round trip if later bytes reveal it", function*({ connect, timed }) {
    const { client, lose, server } = yield* connect
    yield* lose(100)
    yield* client.write(new Uint8Array(100))
    assert.strictEqual(yield* timed(server.read(200)), 20 + 10)
  })

  test("is found by a probe after two round trips if it hits the last segments", function*({ connect, timed }) {
    const { lose, server } = yield* connect
    yield* lose(3000)
    assert.strictEqual(yield* timed(server.read(3000)), 42 + 20 + 10)
  })

  test("costs a timeout if it hits the only segment", function*({ connect, timed }) {
    const { lose, server } = yield* connect
    yield* lose(100)
    assert.strictEqual(yield* timed(server.read(100)), 220 + 10)
  })

  for (const seed of [1, 2, 3, 4]) {
    test(`changes neither the bytes nor their order, seed ${seed}`, function*({ connect }) {
      const { client, server } = yield* connect
      const bytes = Uint8Array.from({ length: 200_000 }, (_, index) => index % 251)
      for (let at = 0; at < bytes.length; at += 5000) yield* client.write(bytes.subarray(at, at + 5000))
      yield* client.write(new Socket.CloseEvent())
      assert.isTrue((yield* server.read(bytes.length)).every((byte, index) => byte === bytes[index]))
      assert.strictEqual(yield* server.closeCode, 1000)
    }, { seed, link: { loss: 0.2, duplication: 1, corruption: 1, mtu: 100, latency: Latency.uniform(1, 100) } })
  }
})

describe("faults of a simulated connection", () => {
  test("a partition delays bytes until the next retransmission after it", function*({ connect, network }) {
    const { transfer } = yield* connect
    const { heal } = yield* network.partition(a)
    yield* Effect.forkChild(Effect.delay(heal, 2000))
    assert.strictEqual(yield* transfer(100), 220 * (1 + 1 + 2 + 4 + 8) + 10)
  })

  test("only the first window arrives while acknowledgements are lost", function*({ connect, network }) {
    const { client, server } = yield* connect
    yield* network.oneWayPartition(b)
    yield* client.write(new Uint8Array(100_000))
    yield* server.read(14_480)
    assert.strictEqual((yield* Effect.timeoutOption(server.read(1), "1 minute"))._tag, "None")
  })

  test("a sender gives up after about 15 minutes", function*({ connect, network }) {
    const { client } = yield* connect
    yield* network.partition(a)
    yield* client.write("x")
    assert.strictEqual(yield* client.closeCode, 1006)
    assert.approximately(network.now() / 60_000, 15, 1)
  })

  test("a close during a partition delivers the bytes afterwards", function*({ connect, network }) {
    const { client, server } = yield* connect
    const { heal } = yield* network.partition(a)
    yield* client.write("x")
    yield* client.write(new Socket.CloseEvent())
    yield* Effect.delay(heal, "1 minute")
    yield* server.read(1)
    assert.strictEqual(yield* server.closeCode, 1000)
    assert.strictEqual(network.totals().openConnections, 0)
  })

  test("a reset during a partition discards the bytes, and the peer notices when it writes", function*(fixture) {
    const { client, server } = yield* fixture.connect
    const { heal } = yield* fixture.network.partition(a)
    yield* client.write("x")
    yield* client.write(new Socket.CloseEvent(1006))
    yield* heal
    yield* Effect.sleep("1 minute")
    assert.deepStrictEqual([a, b].map((address) => fixture.network.countersOf(address).openConnections), [0, 1])
    yield* server.write("y")
    assert.strictEqual(yield* server.closeCode, 1006)
  })

  test("a machine without power is silent, and resets the connection after its restart", function*(fixture) {
    const { client } = yield* fixture.connect
    yield* fixture.network.powerOff(b)
    yield* fixture.closeCallee
    yield* client.write("x")
    assert.strictEqual((yield* Effect.timeoutOption(client.closeCode, 2000))._tag, "None")
    yield* fixture.network.open({ address: b })
    assert.strictEqual(yield* Effect.timeout(client.closeCode, 2000), 1006)
  })

  test("`resetConnections` discards the bytes in transit, and fails both ends", function*({ connect, network }) {
    const { client, server } = yield* connect
    yield* client.write("x")
    yield* network.resetConnections()
    yield* Effect.sleep(100)
    assert.deepStrictEqual([yield* client.closeCode, yield* server.closeCode], [1006, 1006])
  })

  it("`resetConnections` selects connections by group, whichever side opened them", () => {
    const countOf = (...groups: Parameters<SimulatedNetwork.SimulatedNetwork["Service"]["resetConnections"]>) =>
      Effect.gen(function*() {
        const nodes = yield* cluster(3)
        for (const node of nodes) yield* node.accept(() => Effect.never)
        for (const node of nodes) yield* Effect.forEach([a, b, c], (to) => node.connect(to))
        return yield* (yield* SimulatedNetwork.SimulatedNetwork).resetConnections(...groups)
      }).pipe(Effect.scoped, Effect.provide(SimulatedNetwork.layer()), VirtualTime.runSync)
    assert.deepStrictEqual([countOf(a), countOf(a, "others"), countOf([a, b], c), countOf(b, c)], [5, 4, 4, 2])
    assert.strictEqual(countOf(), 9)
  })
})
