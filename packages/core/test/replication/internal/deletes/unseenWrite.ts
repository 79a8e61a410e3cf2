import { assert } from "@effect/vitest"
import { Cluster, type ClusterOptions } from "../cluster.ts"
import { replace, type Replacement, separate } from "../deploys.ts"

export const maxOfflineTime = 5000

/** The first node deletes a key, but has never received the write that the others have. */
export const withUnseenWrite = (options: ClusterOptions = {}) => {
  const cluster = new Cluster(3, { isDurable: true, maxOfflineTime, ...options }).open()
  separate(cluster, [0])
  for (const key of ["deleted", "kept"]) cluster.nodes[1]!.write(key, "1")
  cluster.advance(1000)
  cluster.nodes[0]!.write("deleted", undefined)
  cluster.advance(2 * maxOfflineTime)
  assert.strictEqual(cluster.nodes[0]!.tombstones, 0)
  return cluster
}

export const assertAfterMeeting = (cluster: Cluster, expected: string) => {
  separate(cluster, [])
  cluster.advance(20_000)
  for (const node of cluster.nodes) if (node.isRunning) assert.strictEqual(node.content, expected)
}

/**
 * The first two nodes lose a rumor of the third node, and receive its next write, so their version vectors do not cover
 * that write. The writer is then cut off, and the first node deletes the key.
 */
export const withWriteOutOfOrder = () => {
  const cluster = new Cluster(3, { isDurable: true }).open()
  const [deleter, other, writer] = [cluster.nodes[0]!, cluster.nodes[1]!, cluster.nodes[2]!]
  separate(cluster, [writer.index])
  for (const key of ["kept", "deleted"]) {
    writer.write(key, "1")
    cluster.advance(100)
  }
  for (const node of [deleter, other]) node.receiveRumor(writer.happened("Published").at(-1)!.batch, writer.id)
  assert.strictEqual(deleter.content, "deleted=1")
  deleter.write("deleted", undefined)
  cluster.advance(120_000)
  return cluster
}

/** Replaces the processes of the first two nodes, one after the other. */
export const deploy = (cluster: Cluster, replacement: Replacement = {}) => {
  for (const index of [0, 1]) {
    replace(cluster, index, replacement)
    cluster.advance(15_000)
  }
}
