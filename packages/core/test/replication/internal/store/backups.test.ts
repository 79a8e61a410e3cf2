import { assert, describe, it } from "@effect/vitest"
import { Cluster, type ClusterOptions, type Node, type Stored } from "../cluster.ts"
import { copyOf, separate, startWith, stop } from "../deploys.ts"

const maxOfflineTime = 5000

/** Makes a cluster with the key `old`. Returns a backup of its first node, which has written the key. */
const withBackup = (count: number, options: ClusterOptions = {}) => {
  const cluster = new Cluster(count, { isDurable: true, maxOfflineTime, ...options }).open()
  cluster.nodes[0]!.write("old", "1")
  cluster.advance(3000)
  return { cluster, backup: copyOf(cluster.nodes[0]!.stored) }
}

const restore = (cluster: Cluster, index: number, backup: Stored): Node => {
  stop(cluster, index)
  return startWith(cluster, index, copyOf(backup))
}

/** Writes a key, and removes a later tombstone. The node would now report each earlier write that its vector covers. */
const writeAndDelete = (node: Node, key: string) => {
  node.write(key, "1")
  node.cluster.advance(1000)
  node.write("other", undefined)
  node.cluster.advance(2 * maxOfflineTime)
}

const assertAfterMeeting = (cluster: Cluster, expected: string) => {
  separate(cluster, [])
  cluster.advance(30_000)
  for (const node of cluster.nodes) {
    assert.strictEqual(node.content, expected)
    assert.isEmpty(node.happened("Dropped"))
  }
}

const setClocksBack = (cluster: Cluster, millis: number) => {
  cluster.skews = cluster.nodes.map(() => -millis)
  for (const node of cluster.nodes) node.setClock()
}

for (const behind of [0, 15_000]) {
  describe(`a restored store deletes no live key, with clocks that were set back by ${behind} ms`, () => {
    it.each([2, 3, 6])("if one of %i nodes returns to an older state and then writes", (count) => {
      const { backup, cluster } = withBackup(count)
      setClocksBack(cluster, behind)
      restore(cluster, 0, backup).write("later", "1")
      cluster.advance(3000)
      separate(cluster, [0])
      writeAndDelete(restore(cluster, 0, backup), "restored")
      cluster.advance(behind)
      assertAfterMeeting(cluster, "later=1,old=1,restored=1")
    })

    it.each([2, 3, 6])("if two of %i nodes run apart on copies of one store", (count) => {
      const { backup, cluster } = withBackup(count)
      setClocksBack(cluster, behind)
      separate(cluster, [0])
      const copies = [0, 1].map((index) => restore(cluster, index, backup))
      for (const copy of copies) copy.write(`early${copy.index}`, "1")
      for (const copy of copies) writeAndDelete(copy, `late${copy.index}`)
      assertAfterMeeting(cluster, "early0=1,early1=1,late0=1,late1=1,old=1")
    })

    it.each([1, 2, 6])("if all %i nodes return to a backup, although the key was deleted after it", (count) => {
      const { backup, cluster } = withBackup(count)
      cluster.nodes[0]!.write("old", undefined)
      cluster.advance(2 * maxOfflineTime)
      setClocksBack(cluster, behind)
      for (const { index } of cluster.nodes) stop(cluster, index)
      for (const { index } of cluster.nodes) restore(cluster, index, backup)
      writeAndDelete(cluster.nodes.at(-1)!, "new")
      assertAfterMeeting(cluster, "new=1,old=1")
    })
  })
}

describe("a restored store", () => {
  it.each([2, 3, 6])("does not delete a key again that was written after the backup, with %i nodes", (count) => {
    const { cluster } = withBackup(count)
    cluster.nodes[0]!.write("old", undefined)
    cluster.advance(2 * maxOfflineTime)
    const backup = copyOf(cluster.nodes[0]!.stored)
    cluster.nodes[0]!.write("old", "2")
    cluster.advance(3000)
    separate(cluster, [0])
    writeAndDelete(restore(cluster, 0, backup), "restored")
    assertAfterMeeting(cluster, "old=2,restored=1")
  })

  it.each([2, 3])("deletes no live key after many deploys without a peer, with %i nodes", (count) => {
    const { backup, cluster } = withBackup(count)
    separate(cluster, [0])
    cluster.nodes[1]!.write("live", "1")
    cluster.advance(1000)
    for (const { index } of cluster.nodes) stop(cluster, index)
    for (let deploys = 0; deploys < 20; deploys++) {
      restore(cluster, 0, deploys === 0 ? backup : cluster.nodes[0]!.stored).write("copy", "1")
      cluster.advance(1000)
    }
    cluster.advance(2 * maxOfflineTime)
    writeAndDelete(cluster.nodes[0]!, "copy")
    for (const { index, stored } of cluster.nodes.slice(1)) startWith(cluster, index, stored)
    assertAfterMeeting(cluster, "copy=1,live=1,old=1")
  })
})
