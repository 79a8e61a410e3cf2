import { assert, describe, it } from "@effect/vitest"
import { Cluster, type Node } from "../cluster.ts"

const countIds = (node: Node) => new Set([...node.collection.entries.all()].map(({ replica }) => replica)).size

/** Returns a cluster in which three nodes have each written values and tombstones. */
const written = () => {
  const cluster = new Cluster(3, { isDurable: true }).open()
  for (let key = 0; key < 30; key++) cluster.nodes[key % 3]!.write(`${key}`, key % 2 === 0 ? "value" : undefined)
  cluster.advance(3000)
  return cluster
}

describe("the entries of a writer", () => {
  for (const [source, keepsStore] of [["a peer", false], ["the store", true]] as const) {
    it(`share one id if they come from ${source}`, () => {
      const cluster = written()
      const node = cluster.restart(2, keepsStore)
      for (const other of cluster.nodes.slice(0, 2)) {
        cluster.present(node, other)
        cluster.present(other, node)
      }
      node.start()
      node.open()
      assert.isTrue(cluster.until(() => node.collection.entries.count === 30))
      assert.strictEqual(countIds(node), 3)
    })
  }

  it("keep its id in memory only until the last of them is replaced or removed", () => {
    const cluster = written()
    const [first, second] = [cluster.nodes[0]!, cluster.nodes[1]!]
    const hasId = () => first.collection.entries.writers.get(second.collection.replica.key) !== undefined
    for (let key = 0; key < 30; key += 2) first.write(`${key}`, "replaced")
    assert.isTrue(hasId())
    assert.isTrue(cluster.until(() => first.tombstones === 0, 120_000))
    assert.isFalse(hasId())
  })
})
