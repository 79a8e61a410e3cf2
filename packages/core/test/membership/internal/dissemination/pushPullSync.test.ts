import { assert, describe, it } from "@effect/vitest"
import { encodeMessage, type MemberUpdate } from "../../../support/wire.ts"
import { addressOf, peer, run, SwimNode, wallClock } from "../swim/harness.ts"

const comparison = (node: SwimNode) =>
  ({ _tag: "SyncRequest", id: node.id, address: node.address, table: node.tableHash }) as const

/** Advances time until the node starts a sync, and returns the request. */
const untilSync = (node: SwimNode) => {
  node.advance(31_000, { gossips: true })
  const [exchange] = node.syncs
  if (exchange?.message._tag !== "SyncRequest") throw new Error("no sync began")
  return { ...exchange, message: exchange.message }
}

/** Settings of a node that sends no probes, so that its table does not change. */
const quiet = { probeInterval: 3_600_000, probeTimeout: 1000, reconnectInterval: 3_600_000 }

describe("periodic syncs", () => {
  it("a periodic sync starts once per interval with a random live member, and first sends only hashes", () => {
    const node = new SwimNode({ peers: 5, settings: quiet })
    node.advance(30_000)
    assert.strictEqual(node.syncs.length, 1)
    const { message, to } = node.syncs[0]!
    assert.include([1, 2, 3, 4, 5].map(addressOf), to)
    assert(message._tag === "SyncRequest")
    assert.isUndefined(message.updates)
    assert.strictEqual(message.buckets?.length, 256)
    assert.strictEqual(message.table, node.tableHash)
    node.advance(30_000)
    assert.strictEqual(node.syncs.length, 2)
    assert.strictEqual(node.countOf("syncs periodic"), 2)
  })

  it("a periodic sync transfers no updates if the tables are equal", () => {
    const [a, b] = [new SwimNode({ index: 1, peers: 0 }), new SwimNode({ index: 2, peers: 0 })]
    for (const node of [a, b]) for (const index of [1, 2, 3]) node.receive(peer(index).alive)
    assert.strictEqual(a.tableHash, b.tableHash)
    const answer = b.ask({ ...comparison(a), buckets: new Uint8Array(256) })
    assert(answer?._tag === "SyncResponse")
    assert.isUndefined(answer.updates)
    assert.isUndefined(answer.buckets)
  })

  it("a periodic sync first gets the peer's updates from buckets that differ, and then sends its own", () => {
    const [a, b] = [new SwimNode({ index: 1, settings: quiet }), new SwimNode({ index: 2, settings: quiet })]
    for (const node of [a, b]) for (let index = 1; index <= 300; index++) node.receive(peer(index).alive)
    a.receive(peer(7, wallClock + 1).alive)
    b.receive(peer(8, wallClock + 1).alive)
    a.clear()
    // with 300 members, the sync interval is four times as long as in a small cluster
    a.advance(160_000)
    const [exchange] = a.takeRequests()
    assert(exchange?.message._tag === "SyncRequest")
    const answer = b.ask(exchange.message)
    assert(answer?._tag === "SyncResponse")
    const told = answer.updates!.map((update) => update.id)
    assert.includeMembers(told, ["n7", "n8"])
    assert.isBelow(told.length, 40)
    a.answer(exchange, answer)
    assert.strictEqual(a.incarnationOf(8), wallClock + 1)
    const [push] = a.syncs
    assert(push?.message._tag === "SyncRequest")
    assert.strictEqual(a.countOf("syncs push"), 1)
    const pushed = push.message.updates!.map((update) => update.id)
    assert.include(pushed, "n7")
    assert.isBelow(pushed.length, 40)
    a.answer(push, b.ask(push.message))
    assert.strictEqual(a.syncs.length, 1)
    assert.strictEqual(b.incarnationOf(7), wallClock + 1)
    assert.strictEqual(a.tableHash, b.tableHash)
  })

  it("a periodic sync sends no updates if the response has already resolved all differences", () => {
    const [a, b] = [new SwimNode({ index: 1 }), new SwimNode({ index: 2 })]
    for (const node of [a, b]) for (const index of [1, 2, 3]) node.receive(peer(index).alive)
    b.receive(peer(4).alive)
    a.answer(untilExchange(a), b.ask({ ...comparison(a), buckets: new Uint8Array(256) }))
    assert.strictEqual(a.countOf("syncs push"), 0)
    assert.strictEqual(a.statusOf(4), "Alive")
  })

  it("a periodic sync is counted as failed if no valid response arrives, and then changes nothing", () => {
    const node = new SwimNode({ peers: 3, settings: quiet })
    const exchange = untilSync(node)
    node.answer(exchange, undefined, "it timed out")
    assert.strictEqual(node.countOf("syncs failed"), 1)
    assert.match(node.logs[0]!, /^Debug: the periodic sync with 10\.0\.0\.\d:7946 failed: it timed out$/)
    node.requests = []
    node.answer(untilSync(node), peer(9).alive)
    assert.strictEqual(node.countOf("syncs failed"), 2)
    assert.isUndefined(node.statusOf(9))
  })

  it("a periodic sync is less frequent in a large cluster, as in memberlist", () => {
    const interval = (peers: number) => {
      const node = new SwimNode({ peers, settings: { ...quiet, maxMembers: 10_000 } })
      node.advance(1_000_000)
      return 1_000_000 / node.syncs.length
    }
    assert.closeTo(interval(31), 30_000, 2000)
    assert.closeTo(interval(32), 60_000, 5000)
    assert.closeTo(interval(127), 90_000, 8000)
  })
})

const untilExchange = (node: SwimNode) => {
  node.requests = []
  node.live(31_000)
  return node.syncs[0]!
}

describe("synced updates", () => {
  const told = (node: SwimNode, ...updates: ReadonlyArray<MemberUpdate>) =>
    node.ask({ _tag: "SyncRequest", id: "n9", address: addressOf(9), table: 0, updates })

  it("a synced update that declares a member dead starts a suspicion", () => {
    const node = new SwimNode({ peers: 3 })
    told(node, peer(1).dead)
    assert.strictEqual(node.statusOf(1), "Suspect")
    assert.deepStrictEqual(node.eventTags, ["Suspected n1"])
    assert.strictEqual(node.countOf("suspicions started"), 1)
  })

  it("a synced update about an earlier incarnation is ignored", () => {
    const node = new SwimNode({ peers: 3 })
    told(node, peer(1, wallClock - 1).dead)
    assert.strictEqual(node.statusOf(1), "Alive")
  })

  it("a synced update about a leave is applied", () => {
    const node = new SwimNode({ peers: 3 })
    told(node, peer(1).left)
    assert.strictEqual(node.statusOf(1), "Left")
  })

  it("a synced update that declares this node dead is refuted", () => {
    const node = new SwimNode({ peers: 3 })
    told(node, peer(0).dead)
    assert.strictEqual(node.incarnationOf(0), wallClock + 1)
  })

  it("a synced update is passed on to others by gossip", () => {
    const node = new SwimNode({ peers: 3 })
    node.advance(5000)
    told(node, peer(9).alive)
    assert.isAbove(node.machine.piggyback(1394, addressOf(1)).length, 0)
  })
})

describe("tables that exceed the size of a sync", () => {
  it("a large table is sent in parts: each sync starts at a random entry", () => {
    const maxRequestSize = 8000
    const node = new SwimNode({ maxRequestSize, peers: 400 })
    const seen = new Set<string>()
    for (let i = 0; i < 200; i++) {
      const updates = node.updates
      assert.isBelow(updates.length, 200)
      assert.isAbove(updates.length, 20)
      const message = {
        _tag: "SyncResponse",
        id: node.id,
        address: node.address,
        table: 0,
        buckets: new Uint8Array(256),
        updates
      } as const
      assert.isAtMost(encodeMessage(message).length, maxRequestSize)
      for (const update of updates) seen.add(update.id)
    }
    assert.strictEqual(seen.size, 401)
  })
})

describe("different table hashes", () => {
  it("a hash mismatch that gossip does not resolve in time starts a sync, up to a limit per interval", () => {
    const node = new SwimNode({ peers: 3, settings: { ...quiet, syncInterval: 600_000 } })
    const began = node.syncs.length
    const syncs = () => node.countOf("syncs divergence")
    node.receive({ _tag: "Ping", nonce: 1, target: "n0", table: node.tableHash }, addressOf(1))
    showAnother(node)
    assert.strictEqual(syncs(), 0)
    node.advance(300)
    showAnother(node)
    assert.strictEqual(syncs(), 0)
    node.advance(200)
    showAnother(node)
    assert.strictEqual(syncs(), 1)
    assert.strictEqual(node.syncs[began]!.to, addressOf(1))
    const differ = (seconds: number) => {
      const before = syncs()
      for (let i = 0; i < seconds; i++) {
        node.advance(1000)
        showAnother(node)
      }
      return syncs() - before
    }
    // a few syncs can start at once, and then six per interval
    assert.isAtMost(differ(90), 6)
    assert.strictEqual(differ(600), 6)
  })

  it("a hash mismatch with an unknown node does not start a sync", () => {
    const node = new SwimNode({ peers: 5 })
    node.live(60_000)
    node.clear()
    for (let i = 0; i < 300; i++) {
      node.receive({ _tag: "Ping", nonce: 1, target: "n0", table: 12_345 }, addressOf(77))
      node.advance(100)
    }
    assert.strictEqual(node.countOf("syncs divergence"), 0)
    assert.isFalse(node.syncs.some(({ to }) => to === addressOf(77)))
    assert.isAtLeast(node.messages("Ack").length, 300)
  })

  it("table hashes that differ because of false metadata become equal when the member announces a new incarnation", () => {
    const nodes = [0, 1, 2].map((index) => new SwimNode({ index, seeds: index === 0 ? [] : [addressOf(0)] }))
    const [one, other] = nodes as [SwimNode, SwimNode]
    run(nodes, 30_000)
    const { incarnation } = other.machine.self
    one.receive({ ...peer(1).alive, incarnation, metadata: Uint8Array.of(1, 2, 3) })
    assert.strictEqual(one.machine.member("n1")!.metadata.length, 3)
    run(nodes, 60_000)
    for (const node of nodes) {
      assert.strictEqual(node.machine.member("n1")!.metadata.length, 0)
      assert.strictEqual(node.machine.member("n1")!.incarnation, incarnation + 1)
      assert.strictEqual(node.tableHash, one.tableHash)
    }
  })

  it("a hash mismatch does not start a sync if the tables have matched in the meantime", () => {
    const node = new SwimNode({ peers: 3, settings: { ...quiet, syncInterval: 600_000 } })
    for (let i = 0; i < 50; i++) {
      showAnother(node)
      node.advance(300)
      node.receive({ _tag: "Ping", nonce: 1, target: "n0", table: node.tableHash }, addressOf(1))
      node.advance(300)
      node.receive({ _tag: "Ping", nonce: 1, target: "n0", table: 0 }, addressOf(77))
      node.receive({ _tag: "Ping", nonce: 1, target: "n0", table: node.tableHash }, addressOf(1))
    }
    assert.strictEqual(node.countOf("syncs divergence"), 0)
  })
})

const showAnother = (node: SwimNode) =>
  node.receive({ _tag: "Ping", nonce: 1, target: "n0", table: (node.tableHash ^ 1) >>> 0 }, addressOf(1))

describe("sync messages", () => {
  it("a sync message is dropped if it arrives in a datagram", () => {
    const node = new SwimNode()
    node.receive({ _tag: "SyncRequest", id: "n9", address: addressOf(9), table: 0, updates: [peer(1).alive] })
    node.receive({ _tag: "SyncResponse", id: "n9", address: addressOf(9), table: 0, updates: [peer(1).alive] })
    assert.strictEqual(node.countOf("drops Unexpected"), 2)
    assert.isUndefined(node.statusOf(1))
  })

  it("a sync message on a connection is refused if it is not a request", () => {
    const node = new SwimNode()
    assert.isUndefined(node.ask(peer(1).alive))
    assert.isUndefined(node.ask({ _tag: "SyncResponse", id: "n9", address: addressOf(9), table: 0 }))
    assert.isUndefined(node.statusOf(1))
  })
})
