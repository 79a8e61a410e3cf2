import { assert, describe, it } from "@effect/vitest"
import { scaled } from "../../../support/scale.ts"
import { bytesOf, Cluster, type ClusterOptions, type Node, textOf } from "../cluster.ts"
import { assertAfterMeeting, deploy, withWriteOutOfOrder } from "./unseenWrite.ts"

/** Makes a cluster with a few keys, in which all other nodes see the last node as dead. */
const withOneDead = (count: number, options: ClusterOptions = {}) => {
  const cluster = new Cluster(count, options).open()
  for (const key of ["a", "b", "c"]) cluster.nodes[0]!.write(key, "1")
  cluster.advance(5000)
  const dead = cluster.nodes.at(-1)!
  cluster.separates = (from, to) => (from === dead.index) !== (to === dead.index)
  for (const node of cluster.nodes) {
    cluster.dead(node, dead)
    cluster.dead(dead, node)
  }
  return { cluster, dead }
}

const reunite = (cluster: Cluster) => {
  cluster.separates = () => false
  for (const node of cluster.nodes) for (const other of cluster.nodes) if (node !== other) cluster.present(node, other)
}

const setClocks = (cluster: Cluster, nodes: ReadonlyArray<Node>, skew: number) => {
  for (const node of nodes) {
    cluster.skews[node.index] = skew
    node.setClock()
  }
}

/** Writes ten keys per second, and deletes each of them a second later. */
const churn = (cluster: Cluster, node: Node, seconds: number) => {
  for (let second = 0; second < seconds; second++) {
    for (let i = 0; i < 10; i++) node.set(`${second}/${i}`, "1")
    cluster.advance(1000)
    for (let i = 0; i < 10; i++) node.set(`${second}/${i}`, undefined)
  }
}

const dropped = (node: Node) => [...node.handle.dropped()].map(({ key }) => textOf(key)).sort()

describe("tombstones", () => {
  it("tombstones are removed after about a minute, even if a member is dead", () => {
    const { cluster } = withOneDead(3)
    cluster.nodes[0]!.set("a", undefined)
    cluster.advance(59_000)
    assert.deepStrictEqual([0, 1].map((index) => cluster.nodes[index]!.tombstones), [1, 1])
    cluster.advance(11_000)
    assert.deepStrictEqual([0, 1].map((index) => cluster.nodes[index]!.tombstones), [0, 0])
  })

  for (const timeToLive of [undefined, 5000, 100_000]) {
    it(`steady churn keeps the tombstones bounded and the replicas equal, with time to live ${timeToLive}`, () => {
      const cluster = new Cluster(4).open()
      cluster.rumorLatency = () => 0
      cluster.latency = () => 0
      // Without garbage collection, the nodes would end with at least 120 tombstones.
      const seconds = scaled(120 + (timeToLive ?? 0) / 1000, 300)
      for (let second = 0; second < seconds; second++) {
        cluster.nodes[second % 4]!.set(`${second}`, timeToLive === undefined ? undefined : "v", timeToLive)
        cluster.advance(1000)
      }
      for (const node of cluster.nodes) {
        assert.isAtMost(node.tombstones, 70)
        assert.isEmpty(node.happened("Reconciled"))
      }
    })
  }

  it("a node whose clock is behind removes a tombstone soon after its peers", () => {
    const cluster = new Cluster(3).open()
    cluster.skews[2] = -12_000
    cluster.nodes[2]!.setClock()
    cluster.nodes[0]!.set("a", undefined)
    assert.isTrue(cluster.until(() => cluster.nodes[0]!.tombstones === 0, 70_000))
    assert.isTrue(cluster.until(() => cluster.nodes[2]!.tombstones === 0, 4000))
  })

  for (const count of [2, 3, 4]) {
    it(`${count} nodes repair deletes on both sides of a long partition with few requests`, () => {
      const { cluster, dead } = withOneDead(count)
      const requests = () => cluster.nodes.reduce((sum, { sent }) => sum + sent.exchanges, 0)
      cluster.latency = () => 1
      cluster.nodes[0]!.set("a", undefined)
      dead.set("b", undefined)
      cluster.advance(90_000)
      const before = requests()
      reunite(cluster)
      cluster.advance(60_000)
      for (const { content } of cluster.nodes) assert.strictEqual(content, "c=1")
      assert.isAtMost(requests() - before, 500)
    })
  }

  it("tombstones are removed even if a member has not opened the map", () => {
    const cluster = new Cluster(4)
    for (const node of cluster.nodes) node.start()
    for (const node of cluster.nodes.slice(1)) node.open()
    cluster.nodes[1]!.set("a", "1")
    cluster.nodes[2]!.set("a", undefined)
    assert.isTrue(cluster.until(() => cluster.nodes.slice(1).every(({ tombstones }) => tombstones === 0), 70_000))
  })

  for (const count of [1, 2, 3]) {
    it(`tombstones are dropped to make room for new keys in a full map, with ${count} live nodes and a dead one`, () => {
      const { cluster, dead } = withOneDead(count + 1, { limits: { maxKeys: 30 } })
      churn(cluster, cluster.nodes[0]!, 20)
      assert.strictEqual(cluster.nodes[0]!.content, "a=1,b=1,c=1")
      cluster.nodes[0]!.set("b", undefined)
      churn(cluster, cluster.nodes[0]!, 5)
      reunite(cluster)
      assert.isTrue(cluster.until(() => cluster.isConverged && dead.get("b") === undefined, 60_000))
      assert.strictEqual(dead.content, "a=1,c=1")
    })
  }

  it("a new node catches up with a map that steady deletes keep full of tombstones", () => {
    for (const seed of "abcd") {
      const cluster = new Cluster(6, { seed, limits: { maxKeys: 30 } }).open()
      const [writer, fresh] = [cluster.nodes[0]!, cluster.nodes[5]!]
      fresh.close()
      for (let key = 0; key < 260; key++) {
        if (key === 60) fresh.open()
        writer.set(`${key + 1}`, "v")
        writer.set(`${key}`, undefined)
        cluster.advance(50)
      }
      cluster.advance(5000)
      assert.strictEqual(fresh.content, "260=v")
      assert.isEmpty(fresh.happened("Refused"))
    }
  })

  it("a tombstone stays if the deleted write has arrived out of order, so that the key stays deleted in a deploy", () => {
    const cluster = withWriteOutOfOrder()
    deploy(cluster)
    assertAfterMeeting(cluster, "kept=1")
  })

  it("a deleted key does not return to a full map that has removed its tombstone before it was covered", () => {
    const cluster = new Cluster(3, { limits: { maxKeys: 2 } }).open()
    const [writer, node] = [cluster.nodes[0]!, cluster.nodes[1]!]
    cluster.separates = () => true
    writer.set("a", "1")
    writer.set("a", undefined)
    cluster.advance(100)
    const [written, deleted] = writer.happened("Published")
    node.receiveRumor(deleted!.batch, writer.id)
    node.set("b", "1")
    node.set("c", undefined)
    node.receiveRumor(written!.batch, writer.id)
    assert.strictEqual(node.content, "b=1")
  })

  it("a deleted key does not return to a node that has received only the delete", () => {
    const cluster = new Cluster(3).open()
    const [node, deleter, writer] = [cluster.nodes[0]!, cluster.nodes[1]!, cluster.nodes[2]!]
    cluster.separates = () => true
    writer.set("a", "1")
    cluster.advance(100)
    const { batch } = writer.happened("Published")[0]!
    deleter.receiveRumor(batch, writer.id)
    deleter.set("a", undefined)
    cluster.advance(100)
    node.receiveRumor(deleter.happened("Published")[0]!.batch, deleter.id)
    cluster.advance(200_000)
    assert.strictEqual(node.tombstones, 0)
    node.receiveRumor(batch, writer.id)
    assert.strictEqual(node.content, "")
  })

  for (const count of [2, 3, 5]) {
    it(`a delete wins over an earlier write from the other side of a long partition, with ${count} nodes`, () => {
      const { cluster, dead } = withOneDead(count)
      dead.set("a", "earlier")
      cluster.advance(1000)
      cluster.nodes[0]!.set("a", undefined)
      cluster.nodes[0]!.set("b", undefined)
      cluster.advance(1000)
      dead.set("b", "later")
      cluster.advance(200_000)
      reunite(cluster)
      assert.isTrue(cluster.until(() => cluster.isConverged, 20_000))
      assert.strictEqual(dead.content, "b=later,c=1")
      assert.deepStrictEqual(dropped(dead), ["a"])
    })

    it(`a new process with a slow clock can write a key whose tombstone is gone, with ${count} nodes`, () => {
      const cluster = new Cluster(count).open()
      cluster.nodes[0]!.set("a", undefined)
      cluster.advance(200_000)
      cluster.skews[count - 1] = -3_600_000
      const fresh = cluster.restart(count - 1, false)
      fresh.start()
      fresh.open()
      fresh.set("a", "new")
      reunite(cluster)
      cluster.advance(60_000)
      assert.deepStrictEqual(cluster.nodes.map(({ content }) => content), Array(count).fill("a=new"))
    })
  }

  it("a delete with a clock that was far ahead does not hide later writes, once its tombstone is gone", () => {
    const cluster = new Cluster(3).open()
    const fast = cluster.nodes[2]!
    cluster.advance(5000)
    cluster.separates = (from, to) => (from === 2) !== (to === 2)
    cluster.skews[2] = 3_600_000
    fast.setClock()
    fast.set("a", undefined)
    cluster.advance(200_000)
    assert.strictEqual(fast.tombstones, 0)
    cluster.skews[2] = 0
    fast.setClock()
    reunite(cluster)
    cluster.advance(10_000)
    cluster.nodes[0]!.set("a", "new")
    cluster.advance(60_000)
    assert.deepStrictEqual(cluster.nodes.map(({ content }) => content), ["a=new", "a=new", "a=new"])
  })

  it("a delete with a clock that was far ahead still counts, once its tombstone is gone", () => {
    const { cluster, dead: fast } = withOneDead(3)
    setClocks(cluster, [fast], 3_600_000)
    fast.set("a", undefined)
    cluster.advance(200_000)
    setClocks(cluster, [fast], 0)
    reunite(cluster)
    cluster.advance(60_000)
    assert.deepStrictEqual(cluster.nodes.map(({ content }) => content), Array(3).fill("b=1,c=1"))
  })

  it("a write that follows a delete survives when all clocks are set back", () => {
    const cluster = new Cluster(3).open()
    setClocks(cluster, cluster.nodes, 300_000)
    cluster.advance(5000)
    cluster.nodes[0]!.set("a", undefined)
    cluster.advance(280_000)
    cluster.nodes[0]!.set("a", "new")
    cluster.advance(40_000)
    setClocks(cluster, cluster.nodes, 0)
    cluster.advance(60_000)
    assert.deepStrictEqual(cluster.nodes.map(({ content }) => content), Array(3).fill("a=new"))
  })

  for (const wait of [20_000, 200_000]) {
    it(`a repeated delete loses to a later write that arrives after ${wait} ms`, () => {
      const cluster = new Cluster(3).open()
      const [deleter, first, last] = [cluster.nodes[0]!, cluster.nodes[1]!, cluster.nodes[2]!]
      cluster.separates = () => true
      for (const [node, value] of [[first, "first"], [deleter, undefined], [last, "last"]] as const) {
        node.set("a", value)
        cluster.advance(1000)
      }
      cluster.advance(200_000)
      cluster.separates = (from, to) => from === last.index || to === last.index
      cluster.advance(wait)
      assert.strictEqual(first.content, "")
      reunite(cluster)
      cluster.advance(20_000)
      assert.deepStrictEqual(cluster.nodes.map(({ content }) => content), Array(3).fill("a=last"))
    })
  }

  it("a node that returns after the tombstones are gone still drops the deleted keys, and keeps its own writes", () => {
    const { cluster, dead } = withOneDead(4)
    cluster.nodes[0]!.set("a", undefined)
    cluster.nodes[1]!.set("b", undefined)
    dead.set("own", "1")
    cluster.advance(200_000)
    assert.deepStrictEqual(cluster.nodes.slice(0, 3).map(({ tombstones }) => tombstones), [0, 0, 0])
    reunite(cluster)
    const shown = new Set<string>()
    cluster.onEvent = (node, event) => {
      if (event._tag !== "Changed" || node === dead) return
      for (const { key, value } of event.changes) if (value !== undefined) shown.add(textOf(key))
    }
    assert.isTrue(cluster.until(() => cluster.isConverged, 20_000))
    assert.strictEqual(dead.content, "c=1,own=1")
    assert.deepStrictEqual([...shown], ["own"])
  })

  it("a node that returns after a tombstone is gone drops the deleted entry, but keeps an older entry that its peers never saw", () => {
    const cluster = new Cluster(3).open()
    const [node, other, dead] = cluster.nodes
    // the other nodes receive only the second write
    cluster.loses = () => true
    dead!.set("first", "1")
    cluster.advance(30)
    // rumors arrive, but all other messages are lost, so that no session takes place
    cluster.loses = (_, __, message) => message !== undefined
    dead!.set("second", "1")
    cluster.advance(30)
    assert.deepStrictEqual([node!.content, other!.content], ["second=1", "second=1"])
    cluster.separates = (from, to) => (from === 2) !== (to === 2)
    for (const each of [node!, other!]) {
      cluster.dead(each, dead!)
      cluster.dead(dead!, each)
    }
    cluster.loses = () => false
    node!.set("second", undefined)
    cluster.advance(200_000)
    reunite(cluster)
    assert.isTrue(cluster.until(() => cluster.isConverged, 20_000))
    assert.strictEqual(dead!.content, "first=1")
  })

  it("a delete reaches all others, even if the only node that knows of it has already removed the tombstone", () => {
    const cluster = new Cluster(3).open()
    cluster.nodes[0]!.set("a", "1")
    cluster.advance(5000)
    const alone = cluster.nodes[0]!
    cluster.separates = (from, to) => (from === 0) !== (to === 0)
    for (const other of cluster.nodes.slice(1)) {
      cluster.dead(alone, other)
      cluster.dead(other, alone)
    }
    alone.set("a", undefined)
    cluster.advance(200_000)
    assert.strictEqual(alone.tombstones, 0)
    reunite(cluster)
    assert.isTrue(cluster.until(() => cluster.nodes.every(({ content }) => content === ""), 60_000))
  })
})

describe("entries that others report as deleted", () => {
  it("a node that returns drops an entry that others report as deleted, and can restore it", () => {
    const { cluster, dead } = withOneDead(3, { isDurable: true })
    cluster.nodes[0]!.write("a", undefined)
    cluster.advance(200_000)
    reunite(cluster)
    const reporters: Array<string> = []
    cluster.onEvent = (_, event) => {
      if (event._tag === "Dropped") reporters.push(event.peer)
    }
    assert.isTrue(cluster.until(() => dead.get("a") === undefined, 20_000))
    assert.strictEqual(reporters.length, 1)
    assert.deepStrictEqual(dropped(dead), ["a"])
    cluster.advance(1000)
    // the entry can be restored even after a restart
    const restarted = cluster.restart(dead.index, true)
    restarted.copyMembers(dead)
    restarted.start()
    restarted.open()
    assert.deepStrictEqual([restarted.get("a"), dropped(restarted)], [undefined, ["a"]])
    for (const { key, value } of [...restarted.handle.dropped()]) {
      restarted.writeAll([{ key, value }])
    }
    assert.deepStrictEqual(dropped(restarted), [])
    reunite(cluster)
    assert.isTrue(cluster.until(() => cluster.nodes.every((node) => node.get("a") === "1"), 10_000))
  })

  it("a dropped entry cannot be restored when the maximum offline time has passed, or when its key was written again", () => {
    const { cluster, dead } = withOneDead(2, { maxOfflineTime: 100_000 })
    for (const key of ["a", "b"]) cluster.nodes[0]!.set(key, undefined)
    cluster.advance(90_000)
    reunite(cluster)
    assert.isTrue(cluster.until(() => dropped(dead).length === 2, 20_000))
    cluster.nodes[0]!.write("a", "2")
    assert.isTrue(cluster.until(() => dead.handle.read(bytesOf("a"))?.value !== undefined, 5000))
    assert.deepStrictEqual(dropped(dead), ["b"])
    cluster.advance(120_000)
    assert.deepStrictEqual(dropped(dead), [])
  })
})

it("a node removes many old tombstones in several steps", () => {
  const cluster = new Cluster(1).open()
  const node = cluster.nodes[0]!
  for (let i = 0; i < 5000; i++) node.set(`${i}`, undefined)
  cluster.advance(70_000)
  assert.deepStrictEqual(node.happened("TombstonesCollected").map(({ count }) => count), [2048, 2048, 904])
})
