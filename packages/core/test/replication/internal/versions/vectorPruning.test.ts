import { assert, describe, it } from "@effect/vitest"
import { atMillis } from "../../../../src/replication/internal/clock/timestamp.ts"
import { minKeptRows as keptRows } from "../../../../src/replication/internal/versions/vectorPruning.ts"
import { replicaId } from "../../../../src/replication/internal/versions/versionVector.ts"
import { Cluster } from "../cluster.ts"
import { crash, replace, separate } from "../deploys.ts"

const maxOfflineTime = 20_000

/** Replaces the first `nodes` nodes with 30 processes that each write once, and waits until they are forgotten. */
const deploy = (cluster: Cluster, nodes: number): void => {
  for (let i = 0; i < 30; i++) {
    replace(cluster, i % nodes).write("deploy", "1")
    cluster.advance(5000)
  }
  cluster.advance(2 * maxOfflineTime)
}

const vectorsOf = ({ nodes }: Cluster) => nodes.map(({ collection }) => collection.writes.observed)

describe("a version vector with former writers", () => {
  for (const nodes of [2, 4]) {
    it(`stays small, and equal at all nodes, in a cluster of ${nodes}`, () => {
      const cluster = new Cluster(nodes, { maxOfflineTime }).open()
      deploy(cluster, nodes)
      replace(cluster, 0)
      cluster.advance(10_000)
      const vectors = vectorsOf(cluster)
      for (const { hash, size } of vectors) assert.deepStrictEqual([size, hash], [keptRows, vectors[0]!.hash])
    })
  }

  it("needs no sessions while 4,200 writers are forgotten, although the clocks differ", () => {
    const cluster = new Cluster(3, { maxOfflineTime: 240_000, skew: (random) => random.int(4000) }).open()
    const start = cluster.wallClockOf(0) - 100_000
    const rows = Array.from({ length: 4200 }, (_, i) => ({ replica: replicaId("pod", i), ...atMillis(start + 20 * i) }))
    for (const vector of vectorsOf(cluster)) vector.raiseAll(rows)
    cluster.advance(10_000)
    for (const { sent } of cluster.nodes) sent.exchanges = 0
    cluster.advance(260_000)
    assert.deepStrictEqual(vectorsOf(cluster).map(({ size }) => size), [keptRows, keptRows, keptRows])
    assert.deepStrictEqual(cluster.nodes.map(({ sent }) => sent.exchanges), [0, 0, 0])
  })

  const withWriters = (writers: number) => {
    const cluster = new Cluster(3, { hasRumors: false, isEncoded: true }).open()
    const time = atMillis(cluster.wallClockOf(0) - 100_000)
    const rows = Array.from({ length: writers }, (_, i) => ({ replica: replicaId("pod", i), ...time }))
    for (const vector of vectorsOf(cluster)) vector.raiseAll(rows)
    return cluster
  }

  it("adds no traffic to sessions within the maximum offline time", () => {
    const [fresh, old] = [withWriters(0), withWriters(200)].map((cluster) => {
      for (let i = 0; i < 40; i++) {
        if (i === 10) cluster.nodes.forEach(({ sent }) => sent.bytes = 0)
        cluster.nodes[0]!.set("key", `${i}`)
        cluster.advance(1000)
      }
      return cluster.nodes.reduce((sum, { sent }) => sum + sent.bytes, 0)
    })
    assert.isBelow(old!, 1.5 * fresh!)
  })

  it("becomes equal at all nodes if the omitted rows differ", () => {
    const cluster = withWriters(20)
    const vectors = vectorsOf(cluster)
    for (const vector of vectors.slice(1)) vector.raise(replicaId("other", 1), atMillis(1))
    cluster.advance(10_000)
    assert.deepStrictEqual(vectors.map(({ size }) => size), [21, 21, 21])
  })

  it("keeps a key deleted when an old store returns after all processes were replaced", () => {
    const cluster = new Cluster(4, { maxOfflineTime, formerWriters: 16, isDurable: true }).open()
    for (const key of ["deleted", "kept"]) cluster.nodes[3]!.write(key, "1")
    cluster.advance(3000)
    crash(cluster, 3)
    cluster.nodes[1]!.write("deleted", undefined)
    deploy(cluster, 3)
    replace(cluster, 3, { keepsStore: true })
    cluster.advance(30_000)
    for (const { content } of cluster.nodes) assert.strictEqual(content, "deploy=1,kept=1")
  })

  it("keeps the writes of a node that was cut off for longer than the maximum offline time", () => {
    const cluster = new Cluster(4, { maxOfflineTime, formerWriters: 16 }).open()
    cluster.nodes[3]!.set("deleted", "1")
    cluster.advance(5000)
    separate(cluster, [3])
    cluster.nodes[3]!.set("unshared", "1")
    cluster.advance(1000)
    cluster.nodes[1]!.set("deleted", undefined)
    deploy(cluster, 3)
    separate(cluster, [])
    cluster.advance(30_000)
    for (const { content } of cluster.nodes) assert.strictEqual(content, "deploy=1,unshared=1")
  })

  it("keeps the writes of two nodes that were cut off for longer than the maximum offline time, and have restarted", () => {
    const cluster = new Cluster(5, { maxOfflineTime, isDurable: true }).open()
    cluster.nodes[3]!.write("deleted", "1")
    cluster.advance(5000)
    separate(cluster, [3, 4])
    cluster.nodes[3]!.write("unshared", "1")
    cluster.advance(1000)
    cluster.nodes[1]!.write("deleted", undefined)
    deploy(cluster, 3)
    for (const index of [3, 4]) replace(cluster, index, { keepsStore: true })
    separate(cluster, [])
    cluster.advance(30_000)
    for (const { content } of cluster.nodes) assert.strictEqual(content, "deploy=1,unshared=1")
  })

  it("does not adopt `prunedUpTo` from a single member", () => {
    const cluster = new Cluster(3, { maxOfflineTime }).open()
    vectorsOf(cluster)[2]!.pruneUpTo(atMillis(cluster.wallClockOf(2)))
    cluster.advance(3 * maxOfflineTime)
    for (const { prunedUpTo } of vectorsOf(cluster).slice(0, 2)) assert.strictEqual(prunedUpTo.millis, 0)
  })
})
