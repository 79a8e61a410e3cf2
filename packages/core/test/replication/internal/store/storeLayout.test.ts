import { assert, describe, it, vi } from "@effect/vitest"
import { bytesOf, Cluster, entriesIn, type Node } from "../cluster.ts"
import { merged, separate, startWith } from "../deploys.ts"

const writersOf = ({ collection }: Node) => Array.from(collection.writes.observed.rows(), ({ replica }) => replica.key)

/** Returns a cluster of two nodes that have each stored a write, and cannot reach each other. */
const twoStores = () => {
  const cluster = new Cluster(2, { isDurable: true }).open()
  separate(cluster, [0])
  for (const node of cluster.nodes) node.write(node.id, "1")
  cluster.advance(100)
  return { cluster, first: cluster.nodes[0]!, second: cluster.nodes[1]! }
}

describe("the stored rows of a version vector", () => {
  it("give the same vector after each restart, and leave the store when they are pruned", () => {
    const cluster = new Cluster(2, { isDurable: true, maxOfflineTime: 2000 }).open()
    for (let deploy = 0; deploy < 30; deploy++) {
      const node = cluster.nodes[0]!
      node.write("a", `${deploy}`)
      cluster.advance(5000)
      const { hash, size } = node.collection.writes.committed
      assert.strictEqual(node.stored.records.size, 1 + size)
      assert.strictEqual(startWith(cluster, 0, node.stored).collection.writes.observed.hash, hash)
    }
    assert.isBelow(cluster.nodes[0]!.stored.records.size, 20)
  })

  it("are not trusted again at the second start after damage", () => {
    const { cluster } = twoStores()
    const node = cluster.restart(0, true)
    node.open({ isConsistent: false })
    node.write("b", "1")
    cluster.advance(100)
    assert.deepStrictEqual(writersOf(startWith(cluster, 0, node.stored)), [node.collection.replica.key])
  })

  it.for([true, false])("are merged, but only from whole stores (the target is whole: %s)", (isConsistent) => {
    const { cluster, first, second } = twoStores()
    const expected = (isConsistent ? [first, second] : [second]).flatMap(writersOf)
    assert.sameMembers(writersOf(startWith(cluster, 0, merged(first.stored, second.stored, isConsistent))), expected)
  })

  it("do not collide with an entry that has the key of a row", () => {
    const { cluster, first, second } = twoStores()
    const keys = [Uint8Array.of(0, ...first.collection.replica.bytes), Uint8Array.of(0), Uint8Array.of(0, 0)]
    first.writeAll(keys.map((key) => ({ key, value: bytesOf("1") })))
    cluster.advance(100)
    const node = startWith(cluster, 0, merged(second.stored, first.stored))
    assert.includeDeepMembers(entriesIn(node.stored).map(([key]) => key), keys)
    assert.lengthOf(writersOf(node), 2)
  })
})

/** Counts the lookups in all `Map`s, as a measure of work that does not depend on the machine. */
const countLookups = (work: () => void): number => {
  const get = vi.spyOn(Map.prototype, "get")
  try {
    work()
    return get.mock.calls.length
  } finally {
    get.mockRestore()
  }
}

it("the work of a durable write does not grow with the number of former writers", () => {
  const cluster = new Cluster(1, { isDurable: true }).open()
  const counts = Array.from({ length: 60 }, (_, deploy) => {
    const node = startWith(cluster, 0, cluster.nodes[0]!.stored)
    const write = (key: string) => {
      node.write(key, `${deploy}`)
      cluster.advance(50)
    }
    write("first")
    return countLookups(() => write("second"))
  })
  assert.strictEqual(cluster.nodes[0]!.collection.writes.committed.size, 60)
  assert.isBelow(Math.min(...counts.slice(-3)), 1.5 * counts[0]!)
})
