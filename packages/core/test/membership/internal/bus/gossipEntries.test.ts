import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Arbitraries from "../../../support/arbitraries.ts"
import { encodeMessage } from "../../../support/wire.ts"
import { addressOf, BusNode, gossipEntry, nodeTimeout, peer, settled, startedAt, wallClock } from "./harness.ts"

const all = (count: number) => Array.from({ length: count }, (_, index) => index + 1)

const gossipEntriesTold = (node: BusNode, to: number) => {
  node.clear()
  node.pinged(to)
  return node.messages("BusPong")[0]!.message.gossip
}

describe("pings and pongs", () => {
  for (const [size, expected] of [[2, 0], [3, 1], [4, 2], [5, 3], [10, 3], [30, 3], [50, 5]] as const) {
    it(`a ping or pong has ${expected} gossip entries in a cluster of ${size}`, () => {
      const node = new BusNode({ peers: size - 1 })
      node.advance(200, all(size - 1))
      const gossip = gossipEntriesTold(node, 1)
      assert.strictEqual(gossip.length, expected)
      assert.strictEqual(new Set(gossip.map(({ id }) => id)).size, expected)
      assert.notIncludeMembers(gossip.map(({ id }) => id), ["n0", "n1"])
    })
  }

  it("a ping or pong contains no gossip entry about a member that has never answered a ping", () => {
    const node = new BusNode({ peers: 9 })
    node.advance(200, [2, 3])
    assert.sameMembers(gossipEntriesTold(node, 1).map(({ id }) => id), ["n2", "n3"])
  })

  it("a gossip entry contains the time since the member's last pong, and the uptime reported in that pong", () => {
    const node = new BusNode({ peers: 2 })
    node.advance(100, [2])
    const { message } = node.pingsTo(1)[0]!
    node.receive({ _tag: "BusPong", self: peer(1).alive, nonce: message.nonce, gossip: [], uptime: 77 }, addressOf(1))
    node.advance(450, [2])
    assert.deepStrictEqual(gossipEntriesTold(node, 2), [gossipEntry(1, 450, { uptime: 77 })])
  })

  it("PFAIL reports that do not fit into one datagram are spread over several pings or pongs", () => {
    for (const name of ["n".repeat(128), "🦊".repeat(32), "n"]) {
      const node = new BusNode({ id: name, peers: 200, metadata: new Uint8Array(512).fill(255) })
      node.advance(2 * nodeTimeout, all(200).slice(100))
      const told = new Set<string>()
      for (let i = 0; i < 40; i++) {
        node.clear()
        node.pinged(150)
        const { message } = node.messages("BusPong")[0]!
        assert.isAtMost(encodeMessage(message).length, 1394)
        const healthy = message.gossip.filter(({ pong }) => pong !== undefined).length
        assert.isAtLeast(healthy, 3)
        for (const { id, pong } of message.gossip) if (pong === undefined) told.add(id)
      }
      assert.strictEqual(told.size, 100)
    }
  })

  it("each peer learns of all PFAIL members, even if the node sends more messages to other peers", () => {
    const node = new BusNode({ peers: 200 })
    node.advance(2 * nodeTimeout, all(200).slice(100))
    const told = new Map([150, 151, 152].map((peer) => [peer, new Set<string>()] as const))
    for (let i = 0; i < 6; i++) {
      // one peer sends more pings than the others
      for (const peer of [150, 151, 151, 152]) {
        node.clear()
        node.pinged(peer)
        for (const { id, pong } of node.messages("BusPong")[0]!.message.gossip) {
          if (pong === undefined) told.get(peer)!.add(id)
        }
      }
    }
    for (const names of told.values()) assert.strictEqual(names.size, 100)
  })

  it.prop(
    "a ping or pong never exceeds the size of a datagram",
    { self: Arbitraries.name, names: Arbitrary.array(Arbitraries.name, { minLength: 3, maxLength: 40 }) },
    ({ names, self }) => {
      const node = new BusNode({ id: self, maxDatagramSize: 700 })
      names.forEach((id, index) => {
        if (id !== self) node.know(index + 1, { id })
      })
      node.advance(2 * nodeTimeout)
      for (const { message } of node.messages("BusPing")) assert.isAtMost(encodeMessage(message).length, 700)
    },
    { arbitrary: { runs: 100 } }
  )
})

describe("gossip entries", () => {
  it("when gossip mentions an unknown node, this node pings it and adds it as a member if it answers", () => {
    const node = new BusNode({ peers: 2 })
    node.pinged(1, [gossipEntry(7, 10)])
    node.advance(0)
    assert.strictEqual(node.pingsTo(7).length, 1)
    assert.isUndefined(node.statusOf(7))
    node.ponged(7)
    assert.strictEqual(node.statusOf(7), "Alive")
    assert.strictEqual(node.countOf("drops LatePong"), 0)
  })

  it("until an unknown node answers, this node gossips about it only to the peer that first mentioned it", () => {
    const node = new BusNode({ peers: 3 })
    node.pinged(1, [gossipEntry(7)])
    node.advance(nodeTimeout + 100, [1, 2, 3])
    assert.isAtLeast(node.pingsTo(7).length, 5)
    assert.isUndefined(node.statusOf(7))
    assert.deepInclude(gossipEntriesTold(node, 1), gossipEntry(7))
    assert.notDeepInclude(gossipEntriesTold(node, 2), gossipEntry(7))
    // the handshake has timed out
    node.advance(2 * nodeTimeout + 200, [1, 2, 3])
    assert.notDeepInclude(gossipEntriesTold(node, 1), gossipEntry(7))
  })

  it("many gossip entries about unknown nodes start only a limited number of handshakes", () => {
    const node = settled(1)
    for (let i = 0; i < 20; i++) {
      node.pinged(1, Array.from({ length: 100 }, (_, index) => gossipEntry(1000 + 100 * i + index, 1)))
    }
    node.advance(0)
    assert.strictEqual(node.messages("BusPing").length, 1024)
    assert.strictEqual(node.countOf("drops HandshakesFull"), 2000 - 1024)
  })

  it("a gossip entry from an unknown sender is ignored", () => {
    const node = new BusNode({ peers: 1 })
    node.receive(peer(9).left, peer(1).address)
    node.advance(0)
    node.pinged(9, [gossipEntry(7, 1)])
    node.advance(0)
    assert.strictEqual(node.pingsTo(7).length, 0)
  })

  it("a peer that gossips about a member that has left is told about the leave", () => {
    const node = new BusNode({ peers: 2 })
    node.receive(peer(2).left)
    for (const gossip of [[gossipEntry(2, 1)], [gossipEntry(2)]]) {
      node.clear()
      node.pinged(1, gossip)
      assert.deepStrictEqual(node.messages("Left").map(({ message, to }) => [to, message.id]), [[addressOf(1), "n2"]])
    }
  })

  it("when a peer gossips about a FAIL member, the node pings the member if the peer reached it, or else sends the peer a FAIL", () => {
    const node = new BusNode({ peers: 3 })
    node.receive({ _tag: "Fail", update: { ...peer(2).dead, from: "n3" } })
    node.pinged(1, [gossipEntry(2)])
    assert.deepStrictEqual(node.messages("Fail").map(({ message, to }) => [to, message.update.id]), [[
      addressOf(1),
      "n2"
    ]])
    node.clear()
    node.pinged(1, [gossipEntry(2, 10)])
    assert.deepStrictEqual(node.messages("Fail"), [])
    assert.strictEqual(node.pingsTo(2).length, 1)
    // the member answers the ping, and is then told that it was declared FAIL
    node.ponged(2)
    assert.strictEqual(node.statusOf(2), "Dead")
    assert.deepStrictEqual(node.messages("Fail").map(({ to }) => to), [addressOf(2)])
    // a later incarnation counts as alive only when it has answered a ping, because a node may be able to send but not
    // to receive
    const next = peer(2, peer(2).incarnation + 1).alive
    node.receive(next, addressOf(2))
    assert.strictEqual(node.statusOf(2), "Dead")
    const { nonce } = node.pingsTo(2).at(-1)!.message
    node.receive({ _tag: "BusPong", self: next, nonce, gossip: [], uptime: 1 }, addressOf(2))
    assert.strictEqual(node.statusOf(2), "Alive")
  })

  it("the node pings a member when gossip reports a later incarnation for it", () => {
    const node = new BusNode({ peers: 2 })
    node.advance(100, [1, 2])
    node.clear()
    node.pinged(1, [gossipEntry(2, 1, { incarnation: peer(2).incarnation + 1 })])
    assert.strictEqual(node.pingsTo(2).length, 1)
  })

  it("a gossip entry about this node or about its sender is ignored", () => {
    const node = settled(2)
    node.pinged(1, [gossipEntry(0), gossipEntry(1), gossipEntry(0, 1)])
    assert.deepStrictEqual(node.eventTags, [])
    assert.strictEqual(node.messages("BusPing").length, 0)
  })
})

describe("received messages", () => {
  it.prop(
    "a received message never breaks the state machine, and never changes this node's own status",
    { messages: Arbitrary.array(Arbitraries.message, { maxLength: 60 }), seed: Arbitraries.name },
    ({ messages }) => {
      const node = new BusNode({ peers: 3 })
      for (const message of messages) {
        node.receive(message)
        if (message._tag === "Meet") node.ask(message)
        node.advance(100)
      }
      assert.strictEqual(node.machine.self.status, "Alive")
    },
    { arbitrary: { runs: 100 } }
  )

  it("a message with an incarnation too far in the future is refused", () => {
    const node = new BusNode({ peers: 1 })
    const ahead = wallClock + (node.now - startedAt) + 366 * 24 * 60 * 60 * 1000
    node.receive({ _tag: "BusPing", self: peer(1, ahead).alive, nonce: 1, gossip: [] })
    assert.strictEqual(node.machine.member("n1")!.incarnation, peer(1).incarnation)
    assert.strictEqual(node.countOf("drops FutureIncarnation"), 1)
  })
})
