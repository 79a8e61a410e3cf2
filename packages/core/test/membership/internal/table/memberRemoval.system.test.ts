import { assert, describe, it } from "@effect/vitest"
import { keyOf } from "../../../../src/membership/internal/table/memberTable.ts"
import { generator } from "../../../support/generator.ts"
import type { MemberUpdate } from "../../../support/wire.ts"
import { addressOf, decodeMessage, peer, SwimNode, wallClock } from "../swim/harness.ts"

const hour = 60 * 60 * 1000
const day = 24 * hour

/** Settings with very long intervals, so that the node does nothing except reap members. */
const idle = {
  probeInterval: 1000 * day,
  probeTimeout: 1000,
  syncInterval: day,
  reconnectInterval: day,
  gossipInterval: hour
}

/** Sends updates in a sync from the member n9, which also confirms them. */
const tell = (node: SwimNode, ...updates: ReadonlyArray<MemberUpdate>) => {
  node.receive(peer(9).alive)
  node.ask({ _tag: "SyncRequest", id: "n9", address: addressOf(9), table: 0, updates })
  node.advance(0)
}

describe("dead members and members that have left", () => {
  it("dead members are listed until their retention time has passed, and are then reaped", () => {
    const node = new SwimNode({ peers: 3, settings: idle })
    node.die(peer(1))
    node.receive(peer(2).left)
    node.clear()
    node.advance(day - 1000)
    assert.deepStrictEqual([node.statusOf(1), node.statusOf(2)], ["Dead", "Left"])
    node.advance(day / 60 + 1000)
    assert.deepStrictEqual([node.statusOf(1), node.statusOf(2)], [undefined, undefined])
    assert.deepStrictEqual(node.eventTags.filter((event) => event.startsWith("Reaped")).sort(), [
      "Reaped n1",
      "Reaped n2"
    ])
    assert.strictEqual(node.machine.members().length, 2)
  })

  it("members are not reaped if they have returned", () => {
    const node = new SwimNode({ peers: 3, settings: idle })
    node.die(peer(1))
    node.advance(hour)
    node.receive(peer(1, peer(1).incarnation + 1).alive)
    node.advance(2 * day)
    assert.strictEqual(node.statusOf(1), "Alive")
  })

  it("a node never reaps itself, even long after it has left", () => {
    const node = new SwimNode({ peers: 3, settings: idle })
    node.leave()
    node.advance(3 * day)
    assert.strictEqual(node.statusOf(0), "Left")
  })

  it("dead members leave no data behind when they are removed from a full table", () => {
    const node = new SwimNode({ settings: { maxMembers: 50 } })
    for (let index = 1; index < 20; index++) node.receive(peer(index).alive)
    node.clear()
    for (let index = 1000; index < 3000; index++) {
      node.receive(peer(index).alive)
      node.receive(peer(index).dead)
      node.advance(1000)
    }
    assert.strictEqual(node.machine.members().length, 50)
    assert.strictEqual(node.eventTags.filter((tag) => tag.startsWith("Reaped")).length, 2000 - 30)
    // the queue contains at most one update for each known member
    const told = new Set<string>()
    for (let updates = node.machine.piggyback(1394, addressOf(1)); updates.length > 0;) {
      for (const bytes of updates) told.add(keyOf(decodeMessage(bytes) as MemberUpdate))
      updates = node.machine.piggyback(1394, addressOf(1))
    }
    assert.isAtMost(told.size, 50)
    // the node sends gossip only to members in its table, which may be dead
    node.gossiped = []
    for (let round = 0; round < 100; round++) {
      node.receive(peer(1, wallClock + round).alive)
      node.advance(200)
    }
    const known = new Set(node.machine.members().map(({ address }) => address))
    for (const to of node.gossiped) assert.isTrue(known.has(to), to)
  })

  it("a sync contains the time since a member left or died, so that all nodes reap the member at about the same time", () => {
    const node = new SwimNode({ peers: 3, settings: idle })
    node.die(peer(1))
    node.advance(hour)
    assert.deepInclude(node.updates, { ...peer(1).dead, from: "n0", age: hour / 1000 })
    const other = new SwimNode({ index: 5, settings: idle })
    tell(other, { ...peer(1).dead, age: (day - hour) / 1000 })
    assert.deepInclude(other.updates, { ...peer(1).dead, from: "n5", age: (day - hour) / 1000 })
    other.advance(hour + day / 60)
    assert.sameMembers(other.updates.map(({ id }) => id), ["n5", "n9"])
  })

  it("a sync neither sends nor accepts members whose retention time has passed", () => {
    const node = new SwimNode({ peers: 3, settings: idle })
    node.die(peer(1))
    // the retention time has passed, but the node has not reaped the member yet
    node.advance(day + 1)
    assert.notInclude(node.updates.map((update) => update._tag), "Dead")
    const other = new SwimNode({ index: 5, settings: idle })
    tell(other, { ...peer(1).dead, age: day / 1000 }, { ...peer(2).left, age: 2 ** 32 - 1 })
    assert.sameMembers(other.updates.map(({ id }) => id), ["n5", "n9"])
  })

  it("dead members are removed by all nodes, even if the nodes reap at different times and sync with each other", () => {
    const random = generator("tombstones")
    const settings = { ...idle, deadRetention: 60_000 }
    const nodes = Array.from({ length: 5 }, (_, i) => new SwimNode({ index: 10 + i, settings, now: 5000 + 300 * i }))
    tell(nodes[0]!, peer(1).dead)
    const start = nodes[0]!.now
    // while some nodes reap the member, others still send it in syncs
    while (nodes[0]!.now - start < 90_000) {
      for (const node of nodes) {
        node.advance(50 + random.int(100))
        tell(random.pick(nodes), ...node.updates)
      }
    }
    for (const node of nodes) assert.notInclude(node.updates.map((update) => update.id), "n1")
  })
})

describe("reconnect attempts", () => {
  /** Counts the reconnect attempts of one node in 2000 intervals, to members that have been missing for a long time. */
  const tries = (options: { readonly live: number; readonly dead: number; readonly seeds: ReadonlyArray<number> }) => {
    const intervals = 2000
    const node = new SwimNode({
      settings: { ...idle, reconnectInterval: 30_000, syncInterval: 1000 * day, deadRetention: 365 * day },
      seeds: options.seeds.map((index) => addressOf(index))
    })
    for (let i = 1; i <= options.live + options.dead; i++) node.receive(peer(i).alive)
    for (let i = options.live + 1; i <= options.live + options.dead; i++) node.receive(peer(i).dead)
    // skip the first minutes, in which attempts are more frequent
    node.advance(5 * 60_000)
    // End these attempts, as their timeouts would. A node does not repeat an attempt that is still open.
    for (const request of node.takeRequests()) node.answer(request, undefined, "no")
    const tried = new Map<string, number>()
    for (let i = 0; i < intervals; i++) {
      node.advance(30_000)
      for (const request of node.takeRequests()) {
        tried.set(request.to, (tried.get(request.to) ?? 0) + 1)
        node.answer(request, undefined, "no")
      }
    }
    return { tried, rate: [...tried.values()].reduce((a, b) => a + b, 0) / intervals }
  }

  it("in each interval, a node tries to reconnect with a probability of missing members / live members", () => {
    const { rate, tried } = tries({ live: 10, dead: 2, seeds: [] })
    assert.deepStrictEqual([...tried.keys()].sort(), [addressOf(11), addressOf(12)].sort())
    assert.closeTo(rate, 0.2, 0.04)
  })

  it("a reconnect attempt also tries seeds that are not live members", () => {
    const { rate, tried } = tries({ live: 8, dead: 1, seeds: [1, 500] })
    assert.deepStrictEqual([...tried.keys()].sort(), [addressOf(9), addressOf(500)].sort())
    assert.closeTo(rate, 0.25, 0.04)
  })

  it("a cluster without a live seed tries its seed in almost each interval, and a dead member seldom", () => {
    const { tried } = tries({ live: 8, dead: 1, seeds: [500] })
    assert.isAbove(tried.get(addressOf(500))! / 2000, 0.9)
    assert.closeTo(tried.get(addressOf(9))! / 2000, 0.125, 0.04)
  })

  it("a reconnect attempt takes place in each interval if there are more missing members than live ones", () => {
    assert.closeTo(tries({ live: 2, dead: 3, seeds: [] }).rate, 1, 0.001)
  })

  it("a reconnect attempt does not take place while no member is missing", () => {
    assert.strictEqual(tries({ live: 3, dead: 0, seeds: [] }).rate, 0)
  })

  it("a reconnect attempt skips members that have left, and dead members whose address has been reused", () => {
    const node = new SwimNode({ peers: 2, settings: { ...idle, reconnectInterval: 30_000 } })
    node.receive(peer(1).left)
    node.die(peer(2))
    node.receive({ ...peer(3).alive, address: addressOf(2) })
    node.advance(20 * 30_000)
    assert.strictEqual(node.countOf("syncs reconnect"), 0)
  })

  it("a reconnect attempt restores a live member that was declared dead", () => {
    const node = new SwimNode({ peers: 2, settings: { ...idle, reconnectInterval: 30_000 } })
    node.die(peer(1))
    while (node.syncs.length === 0) node.advance(1000)
    const other = new SwimNode({ index: 1 })
    const request = node.syncs[0]!
    assert.strictEqual(request.to, other.address)
    node.answer(request, other.ask(request.message, node.address))
    assert.strictEqual(node.statusOf(1), "Alive")
    assert.strictEqual(other.statusOf(2), "Alive")
  })
})
