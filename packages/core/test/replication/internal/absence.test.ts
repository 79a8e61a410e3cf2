import { assert, describe, it } from "@effect/vitest"
import { forEachEntry } from "../../../src/reconciliation/messages.ts"
import { scaled } from "../../support/scale.ts"
import { Cluster } from "./cluster.ts"

const maxOfflineTime = 10_000

/** Separates the last node from all others for some time, and then reconnects it. Returns the last node. */
const cutOff = (cluster: Cluster, millis: number, meanwhile: () => void) => {
  const index = cluster.nodes.length - 1
  const away = cluster.nodes[index]!
  cluster.separates = (from, to) => (from === index) !== (to === index)
  for (const node of cluster.nodes) {
    if (node === away) continue
    cluster.dead(node, away)
    cluster.dead(away, node)
  }
  meanwhile()
  cluster.advance(millis)
  cluster.separates = () => false
  for (const node of cluster.nodes) {
    if (node === away) continue
    cluster.present(node, away)
    cluster.present(away, node)
  }
  return away
}

describe("nodes that were cut off", () => {
  it("a node that was cut off does not bring back deleted entries, even after the maximum offline time", () => {
    const cluster = new Cluster(4, { maxOfflineTime }).open()
    for (const key of ["a", "b", "c"]) cluster.nodes[0]!.set(key, "1")
    cluster.advance(10_000)
    const away = cutOff(cluster, 3 * maxOfflineTime, () => void cluster.nodes[0]!.set("b", undefined))
    assert.deepStrictEqual(cluster.nodes.map(({ tombstones }) => tombstones), [0, 0, 0, 0])
    assert.strictEqual(away.content, "a=1,b=1,c=1")
    assert.isTrue(cluster.until(() => cluster.isConverged, 20_000))
    assert.strictEqual(away.content, "a=1,c=1")
    assert.strictEqual(away.happened("Dropped")[0]!.count, 1)
  })

  it("a deleted entry does not return if two new nodes have got it from the only node that knew its writer", () => {
    const cluster = new Cluster(4, { maxOfflineTime }).open()
    const writer = cluster.nodes[0]!
    for (const key of ["a", "b"]) writer.set(key, "1")
    cluster.advance(5000)
    cluster.crash(0)
    for (const index of [1, 2]) cluster.restart(index, false)
    const running = cluster.nodes.slice(1)
    for (const node of running) {
      for (const other of running) if (other !== node) cluster.present(node, other)
      node.updateMember({ id: writer.id, address: writer.address, incarnation: writer.incarnation, status: "Left" })
    }
    for (const node of running.slice(0, 2)) {
      node.start()
      node.open()
    }
    cluster.advance(10_000)
    const [deleter, , holder] = running
    cluster.separates = (from, to) => (from === holder!.index) !== (to === holder!.index)
    deleter!.set("b", undefined)
    cluster.advance(3 * maxOfflineTime)
    cluster.separates = () => false
    assert.isTrue(cluster.until(() => cluster.isConverged, 20_000))
    assert.strictEqual(holder!.content, "a=1")
  })

  it("a node that returns after the maximum offline time keeps its own writes, even those older than the cluster's last delete", () => {
    const cluster = new Cluster(4, { maxOfflineTime }).open()
    cluster.nodes[0]!.set("a", "1")
    cluster.advance(20_000)
    const away = cutOff(cluster, 3 * maxOfflineTime, () => {
      cluster.nodes.at(-1)!.set("early", "1")
      cluster.advance(1000)
      cluster.nodes[0]!.set("a", undefined)
      cluster.advance(1000)
      cluster.nodes.at(-1)!.set("late", "1")
    })
    assert.isTrue(cluster.until(() => cluster.isConverged, 20_000))
    assert.strictEqual(cluster.nodes[0]!.content, "early=1,late=1")
    assert.strictEqual(away.happened("Dropped").reduce((sum, { count }) => sum + count, 0), 1)
  })

  it("a node that was cut off does not delete entries that the other nodes have written", () => {
    const cluster = new Cluster(4, { maxOfflineTime }).open()
    cluster.nodes[0]!.set("a", "1")
    cluster.nodes[0]!.set("b", "1")
    cluster.advance(20_000)
    cutOff(cluster, 3 * maxOfflineTime, () => {
      cluster.nodes[0]!.set("c", "1")
      cluster.advance(2000)
      cluster.nodes.at(-1)!.set("b", undefined)
    })
    assert.isTrue(cluster.until(() => cluster.isConverged, 20_000))
    assert.strictEqual(cluster.nodes[0]!.content, "a=1,c=1")
    assert.isTrue(cluster.nodes.slice(0, 3).every((node) => node.happened("Dropped").length <= 1))
  })

  it("a node that was cut off loses no entries if it returns before the maximum offline time has passed", () => {
    const cluster = new Cluster(4, { maxOfflineTime }).open()
    cluster.nodes[0]!.set("a", "1")
    cluster.advance(2000)
    cutOff(cluster, 5000, () => {
      cluster.nodes.at(-1)!.set("early", "1")
      cluster.advance(1000)
      cluster.nodes[0]!.set("a", undefined)
    })
    assert.isTrue(cluster.until(() => cluster.isConverged, 20_000))
    assert.strictEqual(cluster.nodes[0]!.content, "early=1")
    assert.isTrue(cluster.until(() => cluster.nodes.every(({ tombstones }) => tombstones === 0), 10_000))
  })
})

describe("new nodes", () => {
  it("a new node keeps the writes it made before joining, even if its peers have garbage-collected newer tombstones", () => {
    const cluster = new Cluster(4, { maxOfflineTime })
    const fresh = cluster.nodes[3]!
    cluster.separates = (from, to) => (from === 3) !== (to === 3)
    for (const node of cluster.nodes) {
      if (node === fresh) continue
      for (const [a, b] of [[node, fresh], [fresh, node]] as const) {
        a.updateMember({ id: b.id, address: b.address, incarnation: b.incarnation, status: "Left" })
      }
    }
    cluster.open()
    fresh.set("mine", "1")
    cluster.advance(100)
    cluster.nodes[0]!.set("a", "1")
    cluster.advance(100)
    cluster.nodes[1]!.set("a", undefined)
    assert.isTrue(cluster.until(() => cluster.nodes.slice(0, 3).every(({ tombstones }) => tombstones === 0)))
    cluster.separates = () => false
    for (const node of cluster.nodes) {
      if (node === fresh) continue
      cluster.present(node, fresh)
      cluster.present(fresh, node)
    }
    assert.isTrue(cluster.until(() => cluster.isConverged && cluster.nodes[0]!.content === "mine=1", 20_000))
  })

  it("a new node receives each entry only once, even if all others compare their entries with it", () => {
    const count = scaled(2000, 5000)
    const cluster = new Cluster(5, { maxChunkSize: 64 * 1024, limits: { maxValueSize: 4096 } })
    const fresh = cluster.nodes[4]!
    for (const node of cluster.nodes) if (node !== fresh) node.start()
    for (const node of cluster.nodes) if (node !== fresh) node.open()
    for (let i = 0; i < count; i++) cluster.nodes[i % 4]!.set(`k${i}`, "v".repeat(100))
    cluster.advance(5000)
    let entries = 0
    cluster.intercept = (from, message) => {
      const body = "response" in message ? message.response : "request" in message ? message.request : undefined
      if (from === fresh || body === undefined || !("entries" in body) || body.entries === undefined) return message
      forEachEntry(body.entries, () => void entries++)
      return message
    }
    fresh.start()
    fresh.open()
    assert.isTrue(cluster.until(() => cluster.isConverged, 10_000))
    cluster.advance(10_000)
    assert.isAtLeast(entries, count)
    assert.isAtMost(entries, 1.02 * count)
  })

  it("a new node receives all entries, even if this takes several messages and the others write in the meantime", () => {
    const cluster = new Cluster(3, { maxChunkSize: 16 * 1024, limits: { maxValueSize: 4096 } })
    for (const node of [0, 1]) {
      cluster.nodes[node]!.start()
      cluster.nodes[node]!.open()
    }
    for (let i = 0; i < 2000; i++) cluster.nodes[i % 2]!.set(`k${i}`, "v".repeat(100))
    cluster.advance(3000)
    cluster.nodes[2]!.start()
    cluster.nodes[2]!.open()
    for (let i = 0; i < 50; i++) {
      cluster.nodes[0]!.set(`k${i}`, "w")
      cluster.advance(10)
    }
    assert.isTrue(cluster.until(() => cluster.isConverged, 10_000))
    assert.isAbove(cluster.nodes[2]!.sent.exchanges, 10)
  })
})
