import { assert, describe, it } from "@effect/vitest"
import { addressOf, BusNode, gossipEntry, nodeTimeout, peer } from "./harness.ts"

const all = (count: number) => Array.from({ length: count }, (_, index) => index + 1)

describe("pings", () => {
  it("a ping is sent to a new member at the next tick", () => {
    const node = new BusNode({ peers: 3 })
    node.advance(100)
    for (const index of [1, 2, 3]) assert.strictEqual(node.pingsTo(index).length, 1)
  })

  it("a ping is sent to each member that has not answered for half the timeout", () => {
    const node = new BusNode({ peers: 8, settings: { nodeTimeout: 20_000 } })
    node.advance(200, all(8))
    node.clear()
    node.advance(10_200, all(8))
    for (const index of all(8)) assert.isAtLeast(node.pingsTo(index).length, 1, `n${index}`)
  })

  it("once per second, the node picks five random members and pings the one that has been silent longest", () => {
    const node = new BusNode({ peers: 30, settings: { nodeTimeout: 3_600_000 } })
    node.advance(200, all(30))
    const silence = new Map(all(30).map((index) => [index, node.now]))
    const ranks: Array<number> = []
    node.clear()
    for (let second = 0; second < 60; second++) {
      node.advance(1000, all(30))
      const pings = node.messages("BusPing")
      assert.strictEqual(pings.length, 1)
      const pinged = all(30).find((index) => node.pingsTo(index).length === 1)!
      const order = [...silence].sort((a, b) => a[1] - b[1])
      ranks.push(order.findIndex(([index]) => index === pinged))
      silence.set(pinged, node.now)
      node.clear()
    }
    // on average, one sixth of the members should have been silent for longer than the chosen one
    const mean = ranks.reduce((sum, rank) => sum + rank, 0) / ranks.length
    assert.isBelow(mean, 10)
    assert.isAbove(new Set(ranks).size, 3)
  })

  it("a ping is not necessary if another node has just reached the member, unless this node must report a PFAIL", () => {
    const node = new BusNode({ peers: 3 })
    node.advance(100, [1, 2, 3])
    const hearFor = (millis: number, answering: ReadonlyArray<number>) => {
      node.clear()
      for (let passed = 0; passed < millis; passed += 500) {
        node.pinged(3, [gossipEntry(1, 0, { uptime: node.now })])
        node.advance(500, answering)
      }
      return node.pingsTo(1).length
    }
    assert.isAtMost(hearFor(5000, [1, 2, 3]), 5)
    // n2 stops answering, so that this node marks it as PFAIL
    hearFor(3500, [1, 3])
    assert.strictEqual(node.statusOf(2), "Suspect")
    assert.isAtLeast(hearFor(5000, [1, 3]), 4)
  })

  it("a ping is repeated with the same nonce until the member answers", () => {
    const node = new BusNode({ peers: 1 })
    node.advance(1000)
    const nonces = node.pingsTo(1).map((ping) => ping.message.nonce)
    assert.isAtLeast(nonces.length, 3)
    assert.strictEqual(new Set(nonces).size, 1)
    node.ponged(1)
    assert.strictEqual(node.countOf("probes direct"), 1)
    node.clear()
    node.advance(2000)
    assert.notInclude(node.pingsTo(1).map((ping) => ping.message.nonce), nonces[0])
  })

  it("after half the timeout, a ping is repeated once over a connection, to at most 16 members at a time", () => {
    const node = new BusNode({ peers: 20 })
    node.advance(nodeTimeout / 2 - 100)
    assert.lengthOf(node.requests, 0)
    node.advance(300)
    assert.lengthOf(node.requests, 16)
    for (const request of node.requests) node.answer(request, undefined, "unreachable")
    node.advance(nodeTimeout)
    assert.sameMembers(node.requests.map(({ to }) => to), all(20).map(addressOf))
  })
})

describe("pongs", () => {
  it("a pong counts only once, and only if its nonce matches the ping", () => {
    const node = new BusNode({ peers: 1 })
    node.advance(100)
    const { message } = node.pingsTo(1)[0]!
    node.ponged(1)
    node.ponged(1)
    node.receive({ _tag: "BusPong", self: peer(1).alive, nonce: message.nonce + 1, gossip: [], uptime: 9 })
    assert.strictEqual(node.countOf("probes direct"), 1)
    assert.strictEqual(node.countOf("drops LatePong"), 2)
  })

  it("a pong does not count if it comes from another node at the address of the member", () => {
    const node = new BusNode({ peers: 1 })
    node.advance(100)
    const { message, to } = node.pingsTo(1)[0]!
    const other = { ...peer(1).alive, id: "other" }
    node.receive({ _tag: "BusPong", self: other, nonce: message.nonce, gossip: [], uptime: 1 }, to)
    assert.strictEqual(node.countOf("probes direct"), 0)
    node.advance(nodeTimeout + 200)
    assert.strictEqual(node.statusOf(1), "Suspect")
  })
})

describe("members that do not answer", () => {
  it("a silent member is marked PFAIL locally, and the node sends no membership update about it", () => {
    const node = new BusNode({ peers: 3 })
    node.advance(100, [1, 2, 3])
    node.clear()
    node.advance(nodeTimeout / 2 + nodeTimeout + 300, [2, 3])
    assert.strictEqual(node.statusOf(1), "Suspect")
    assert.deepStrictEqual(node.eventTags, ["Suspected n1"])
    assert.isFalse(node.machine.updates().some((update) => update._tag !== "Alive"))
    node.advance(10 * nodeTimeout, [2, 3])
    assert.strictEqual(node.statusOf(1), "Suspect")
  })

  it("a silent member is reported as PFAIL in each ping and pong", () => {
    const node = new BusNode({ peers: 6 })
    node.advance(100, [1, 2, 3, 4, 5, 6])
    node.advance(2 * nodeTimeout, [2, 3, 4, 5, 6])
    node.clear()
    node.advance(nodeTimeout, [2, 3, 4, 5, 6])
    node.pinged(4)
    const told = [...node.messages("BusPing"), ...node.messages("BusPong")].filter(({ to }) => to !== peer(1).address)
    assert.isAtLeast(told.length, 6)
    for (const { message } of told) assert.deepInclude(message.gossip, gossipEntry(1))
  })

  it("a silent member is alive again after a pong, and needs no new incarnation for this", () => {
    const node = new BusNode({ peers: 3 })
    node.advance(3 * nodeTimeout, [2, 3])
    assert.strictEqual(node.statusOf(1), "Suspect")
    node.clear()
    node.advance(nodeTimeout, [1, 2, 3])
    assert.strictEqual(node.statusOf(1), "Alive")
    assert.deepStrictEqual(node.eventTags, ["Refuted n1"])
    assert.strictEqual(node.machine.member("n1")!.incarnation, peer(1).incarnation)
  })

  it("a silent member becomes alive again when it announces a new incarnation, and its timeout restarts", () => {
    const node = new BusNode({ peers: 1 })
    node.advance(2 * nodeTimeout)
    assert.strictEqual(node.statusOf(1), "Suspect")
    node.clear()
    node.receive(peer(1, peer(1).incarnation + 1).alive)
    assert.deepStrictEqual(node.eventTags, ["Refuted n1"])
    node.advance(nodeTimeout - 100)
    assert.strictEqual(node.statusOf(1), "Alive")
    node.advance(300)
    assert.strictEqual(node.statusOf(1), "Suspect")
  })

  it("a silent member gets additional time if this node itself was paused", () => {
    const node = new BusNode({ peers: 1 })
    node.advance(500)
    // after the pause, the timers run first, before the node reads the messages that have arrived meanwhile
    node.now += 10 * nodeTimeout
    node.advance(100)
    assert.strictEqual(node.statusOf(1), "Alive")
    node.advance(nodeTimeout)
    assert.strictEqual(node.statusOf(1), "Suspect")
  })

  it("after a pause, the node marks a silent member PFAIL after the usual timeout, whether messages or timers run first", () => {
    for (const isMailFirst of [true, false]) {
      const node = new BusNode({ peers: 4 })
      node.advance(10_000, [1, 2, 3, 4])
      node.now += 3_600_000
      // this gossip entry reports a new incarnation of n4, so that the node pings n4 at once
      if (isMailFirst) node.pinged(1, [gossipEntry(4, 10, { incarnation: peer(4).incarnation + 1 })])
      node.advance(1.4 * nodeTimeout, [1, 2, 3])
      assert.deepStrictEqual([1, 2, 3].map((index) => node.statusOf(index)), ["Alive", "Alive", "Alive"])
      node.advance(0.2 * nodeTimeout, [1, 2, 3])
      assert.strictEqual(node.statusOf(4), "Suspect")
    }
  })

  it("a silent member is PFAIL in time even if this node is busy and its timers are late", () => {
    const node = new BusNode({ peers: 2 })
    node.advance(1000, [1, 2])
    const from = node.now
    while (node.statusOf(1) === "Alive" && node.now < from + 10 * nodeTimeout) {
      node.now += 300
      node.advance(0, [2])
    }
    assert.isAtMost(node.now - from, 2 * nodeTimeout)
    assert.strictEqual(node.statusOf(2), "Alive")
  })
})

describe("probes requested by the application", () => {
  it("a requested probe pings the member immediately, and marks it PFAIL if it does not answer within the timeout", () => {
    const node = new BusNode({ peers: 4 })
    node.advance(100, [1, 2, 3, 4])
    node.clear()
    const results: Array<boolean> = []
    const probe = () => node.step(() => node.machine.probeNow("n1", (hasAnswered) => results.push(hasAnswered)))
    probe()
    assert.strictEqual(node.pingsTo(1).length, 1)
    node.advance(nodeTimeout - 100, [2, 3, 4])
    assert.deepStrictEqual(results, [])
    node.advance(200, [2, 3, 4])
    assert.strictEqual(node.statusOf(1), "Suspect")
    assert.deepStrictEqual(results, [false])
    probe()
    node.ponged(1)
    assert.deepStrictEqual(results, [false, true])
  })
})

describe("reported pongs", () => {
  it("a pong that another node reports counts only once", () => {
    const node = new BusNode({ peers: 2, settings: { nodeTimeout: 20_000 } })
    node.advance(100, [1, 2])
    node.clear()
    // n2 repeatedly reports the same pong, and claims each time that it has just arrived
    for (let i = 0; i < 11; i++) {
      node.pinged(2, [gossipEntry(1, 0, { uptime: 1_000_000 })])
      node.advance(1000)
    }
    assert.isAtLeast(node.pingsTo(1).length, 1)
  })
})
