import type { Address } from "@effect-gossip/core/Address"
import type { DatagramReceiver } from "@effect-gossip/core/Transport"
import { assert, describe } from "@effect/vitest"
import { Clock, Effect } from "effect"
import { addressOf, collidingKey, keyOf, type Mode, newKey, oldKey, plainTransport, seal, test } from "./sealing.ts"

/** A transport that recognizes a `TestClock` starts with an age. These tests check the defence as it is in production. */
const hideTestClock = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Clock.clockWith((clock) =>
    Effect.provideService(effect, Clock.Clock, {
      currentTimeMillisUnsafe: () => clock.currentTimeMillisUnsafe(),
      currentTimeMillis: clock.currentTimeMillis,
      currentTimeNanosUnsafe: () => clock.currentTimeNanosUnsafe(),
      currentTimeNanos: clock.currentTimeNanos,
      monotonicTimeNanosUnsafe: () => clock.monotonicTimeNanosUnsafe(),
      monotonicTimeNanos: clock.monotonicTimeNanos,
      sleep: (duration) => clock.sleep(duration)
    })
  )

/** Two sealed transports on a wire that the test controls. */
const makePair = Effect.fnUntraced(function*(options: { client?: string; server?: string; mode?: Mode } = {}) {
  const base = yield* plainTransport(9)
  const receivers = new Map<Address, DatagramReceiver>()
  const wire = { datagrams: [] as Array<Uint8Array>, isCut: false }
  const start = (address: Address, keys?: string, delay = 1000) =>
    seal(
      {
        ...base,
        send: (to, datagram) => {
          wire.datagrams.push(datagram)
          if (!wire.isCut) receivers.get(to)?.(address, datagram)
          return undefined
        },
        listen: (receive) => Effect.sync(() => void receivers.set(address, receive))
      },
      keys,
      options.mode
    ).pipe(hideTestClock, Effect.delay(delay), Effect.tap(Effect.sleep("1 second")))
  const client = yield* start(addressOf(0), options.client)
  const startServer = (delay?: number) =>
    Effect.map(
      start(addressOf(1), options.server, delay),
      (server) => ({ ...server, numbers: () => server.received.map((payload) => payload[1]) })
    )
  return {
    wire,
    client,
    startServer,
    server: yield* startServer(),
    /** Sends a frame that contains a number, and returns the datagram. */
    send: (number: number, size = 9) => {
      const index = wire.datagrams.length
      client.send(addressOf(1), new Uint8Array(size).fill(number).with(0, 0xe6))
      return wire.datagrams[index]!
    },
    inject: (datagram: Uint8Array, from = 0) => receivers.get(addressOf(1))!(addressOf(from), datagram),
    injectAtClient: (datagram: Uint8Array) => receivers.get(addressOf(0))!(addressOf(1), datagram)
  }
})

describe("a receiver of sealed datagrams", () => {
  test("challenges a series once after its start, and loses no datagram", function*() {
    const { send, server, wire } = yield* makePair()
    for (const number of [1, 2, 3]) send(number, 20)
    assert.deepStrictEqual([server.numbers(), server.refusals], [[1, 2, 3], []])
    assert.deepStrictEqual(wire.datagrams.map(({ length }) => length), [52, 41, 41, 52, 52])
  })

  test("needs no challenge after its first 30 s, and accepts each datagram once in any order", function*() {
    const { inject, send, server, wire } = yield* makePair()
    yield* Effect.sleep("30 seconds")
    wire.isCut = true
    const sent = [0, 1, 2].map((number) => send(number))
    for (const index of [2, 0, 2, 1, 0]) inject(sent[index]!)
    assert.deepStrictEqual([server.numbers(), server.refusals], [[2, 0, 1], ["Replay", "Replay"]])
    assert.lengthOf(wire.datagrams, 3)
  })

  test("neither accepts nor answers a datagram that is changed or cut short", function*() {
    const { inject, send, server, wire } = yield* makePair()
    yield* Effect.sleep("30 seconds")
    wire.isCut = true
    const sealed = send(1)
    for (let bit = 0; bit < 8 * sealed.length; bit++) inject(sealed.with(bit >> 3, sealed[bit >> 3]! ^ 1 << bit % 8))
    for (let size = 0; size < sealed.length; size++) inject(sealed.subarray(0, size))
    assert.deepStrictEqual([server.received, wire.datagrams.length], [[], 1])
    const expected = Array.from({ length: 9 * sealed.length }, (_, bit) => bit < 16 ? "UnknownKey" : "BadSeal")
    assert.deepStrictEqual(server.refusals, expected)
  })

  test("refuses a datagram that an attacker has held back for 31 s", function*() {
    const { inject, send, server, wire } = yield* makePair()
    send(1)
    wire.isCut = true
    const held = send(2)
    wire.isCut = false
    yield* Effect.sleep("31 seconds")
    inject(held)
    assert.deepStrictEqual([server.numbers(), server.refusals], [[1], ["StaleClock", "Replay"]])
  })

  for (const [delay, numbers] of [[9, [1, 2]], [11, [1]]] as const) {
    test(`allows at most 10 s more if the attacker also holds back the answer to a challenge: ${delay} s`, function*() {
      const { inject, injectAtClient, send, server, wire } = yield* makePair()
      send(1)
      wire.isCut = true
      const bait = send(0)
      yield* Effect.sleep("2 seconds")
      const held = send(2)
      yield* Effect.sleep("29 seconds")
      // The bait is 31 s old, so the server sends a challenge.
      inject(bait)
      injectAtClient(wire.datagrams.at(-1)!)
      const proof = wire.datagrams.at(-1)!
      yield* Effect.sleep(delay * 1000)
      inject(proof)
      inject(held)
      assert.deepStrictEqual(server.numbers(), [...numbers])
    })
  }

  for (const isKnown of [false, true]) {
    test(`logs no warning if it reads datagrams of a ${isKnown ? "known" : "new"} peer 45 s late`, function*() {
      const { inject, send, server, wire } = yield* makePair()
      if (isKnown) send(1)
      wire.isCut = true
      const unread = Array.from({ length: 1030 }, () => send(2))
      yield* Effect.sleep("45 seconds")
      for (const datagram of unread) inject(datagram)
      wire.isCut = false
      yield* Effect.sleep("1 second")
      inject(unread[0]!)
      assert.notInclude(server.numbers(), 2)
      assert.isAtLeast(server.refusals.length, unread.length)
      assert.deepStrictEqual(server.warnings, [])
    })
  }

  test("warns of a replay, and not of the clocks, if a copy arrives after 45 s", function*() {
    const { inject, send, server, wire } = yield* makePair()
    const recorded = send(1)
    yield* Effect.sleep("45 seconds")
    wire.isCut = true
    inject(recorded)
    assert.deepStrictEqual([server.numbers(), server.refusals], [[1], ["Replay"]])
    assert.include(server.warnings[0], "replays recorded traffic")
  })

  for (const isCut of [false, true]) {
    test(`refuses a recording from before its restart if the sender is ${isCut ? "silent" : "present"}`, function*() {
      const { inject, send, startServer, wire } = yield* makePair()
      send(1)
      const server = yield* startServer()
      wire.isCut = isCut
      // the recording includes the answer to an earlier challenge
      for (const datagram of wire.datagrams.slice()) inject(datagram)
      wire.isCut = false
      yield* Effect.sleep("1 second")
      send(2)
      assert.deepStrictEqual(server.numbers(), [2])
    })
  }

  test("refuses a datagram from 1 ms before its restart", function*() {
    const { inject, send, startServer } = yield* makePair()
    const recorded = send(1)
    const server = yield* startServer(1)
    inject(recorded)
    send(2)
    assert.deepStrictEqual(server.numbers(), [2])
  })

  for (const isProven of [false, true]) {
    const when = isProven ? "after" : "before"
    test(`only counts a datagram from just before its restart, if it reads it ${when} the sender's proof`, function*() {
      const { inject, send, startServer } = yield* makePair()
      const early = send(1)
      const server = yield* startServer(20)
      if (isProven) send(2)
      inject(early)
      assert.notInclude(server.numbers(), 1)
      assert.deepStrictEqual([server.refusals, server.warnings], [["Replay"], []])
    })
  }

  test("warns of a copy of an accepted datagram, also in its first seconds", function*() {
    const { inject, send, server } = yield* makePair()
    inject(send(1))
    assert.deepStrictEqual([server.numbers(), server.refusals], [[1], ["Replay"]])
    assert.include(server.warnings[0], "replays recorded traffic")
  })

  test("warns of a recording that is a minute older than its restart", function*() {
    const { inject, send, startServer } = yield* makePair()
    const recorded = send(1)
    const server = yield* startServer(60_000)
    inject(recorded)
    assert.isEmpty(server.received)
    assert.include(server.warnings.join(), "replays recorded traffic")
  })

  test("reports no replay if a lost challenge has held a datagram back", function*() {
    const { inject, send, server, wire } = yield* makePair()
    wire.isCut = true
    inject(send(1))
    wire.isCut = false
    yield* Effect.sleep("5 seconds")
    send(2)
    assert.deepStrictEqual([server.numbers().at(-1), server.refusals], [2, []])
  })

  test("sends no challenge that is larger than the datagram", function*() {
    const { send, wire } = yield* makePair()
    send(1, 8)
    assert.lengthOf(wire.datagrams, 1)
  })

  test("repeats a challenge only after 200 ms, or for another address", function*() {
    const { inject, send, wire } = yield* makePair()
    wire.isCut = true
    const datagram = send(1)
    for (const [delay, from, challenges] of [[0, 0, 1], [199, 0, 1], [1, 0, 2], [1, 0, 2], [0, 5, 3]] as const) {
      yield* Effect.sleep(delay)
      inject(datagram, from)
      assert.lengthOf(wire.datagrams, 1 + challenges)
    }
  })

  test("holds at most 1024 datagrams, and drops stale ones first", function*() {
    const { inject, send, startServer, wire } = yield* makePair()
    const stale = send(1)
    const server = yield* Effect.delay(startServer(), "1 minute")
    wire.isCut = true
    inject(send(2))
    for (let count = 0; count < 1024; count++) inject(stale, 5)
    wire.isCut = false
    send(3)
    assert.deepStrictEqual(server.numbers(), [2, 3])
    assert.lengthOf(server.refusals.filter((reason) => reason === "Unproven"), 2)
  })

  test("keeps holding the datagrams of one series while another series answers", function*() {
    const { client, inject, send, server, wire } = yield* makePair({ server: `${oldKey},${newKey}` })
    // a slow answer cannot prove that a datagram from the first seconds is newer than the receiver
    yield* Effect.sleep("5 seconds")
    wire.isCut = true
    inject(send(1))
    wire.isCut = false
    for (const [key, number] of [[newKey, 2], [oldKey, 3]] as const) {
      yield* client.setKeys(key)
      send(number)
    }
    assert.deepStrictEqual([server.numbers(), server.refusals], [[2, 1, 3], []])
  })

  test("names an unknown key in its warning", function*() {
    const { send, server } = yield* makePair({ server: newKey })
    send(1)
    assert.match(server.warnings.join(), /10.0.0.1:7946 \(key 76bf\).*Give all nodes the same keys/)
  })

  test("tells keys with the same id apart, and refuses a removed one", function*() {
    const { send, server } = yield* makePair({ server: `${collidingKey},${oldKey}` })
    send(1)
    yield* server.setKeys(collidingKey)
    send(2)
    assert.deepStrictEqual(server.numbers(), [1])
  })

  test("refuses a copy after its key was removed and added again", function*() {
    const { inject, send, server } = yield* makePair()
    const datagram = send(1)
    for (const key of [newKey, oldKey]) yield* server.setKeys(key)
    inject(datagram)
    assert.deepStrictEqual([server.numbers(), server.refusals], [[1], ["Replay"]])
  })

  test("keeps its keys if the file becomes invalid", function*() {
    const { send, server } = yield* makePair()
    yield* server.setKeys("nonsense")
    send(1)
    assert.deepStrictEqual(server.numbers(), [1])
  })

  test("accepts a key whose hash begins like a plain frame", function*() {
    const { send, server } = yield* makePair({ client: keyOf("587"), server: keyOf("587") })
    send(1)
    assert.deepStrictEqual(server.numbers(), [1])
  })

  for (const [mode, size, numbers] of [["accept", 9, [1, 2]], ["send", 41, [1, 2]], ["require", 41, [1]]] as const) {
    test(`follows the mode ${mode}, whatever its peer has sent before`, function*() {
      const { inject, send, server } = yield* makePair({ mode })
      assert.lengthOf(send(1), size)
      inject(Uint8Array.of(0xe6, 2))
      assert.deepStrictEqual(server.numbers(), [...numbers])
    })
  }
})

describe("a sealed transport", () => {
  test("sends no key to a peer, whether that peer knows the key or not", function*() {
    const { client, send, server, wire } = yield* makePair()
    for (const keys of [[oldKey], [oldKey, newKey], [newKey, oldKey], [newKey]]) {
      yield* client.setKeys(...keys)
      send(1)
      yield* Effect.sleep("5 seconds")
    }
    assert.isNotEmpty(server.received)
    assert.include(server.refusals, "UnknownKey")

    const sent = wire.datagrams.map((datagram) => String.fromCharCode(...datagram)).join("")
    for (const key of [oldKey, newKey]) {
      assert.notInclude(sent, key)
      assert.notInclude(sent, atob(key))
    }
  })
})
