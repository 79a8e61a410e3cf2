import { assert, describe, it, vi } from "@effect/vitest"
import { mix } from "../../../../src/internal/numbers/hash.ts"
import { atMillis, zero } from "../../../../src/replication/internal/clock/timestamp.ts"
import { unpackMetadata } from "../../../../src/replication/internal/collection/encoding.ts"
import { Persistence } from "../../../../src/replication/internal/store/persistence.ts"
import { type KeyedRecord, StoreLayout } from "../../../../src/replication/internal/store/storeLayout.ts"
import { maxReplicas, replicaId, VersionVector } from "../../../../src/replication/internal/versions/versionVector.ts"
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

it.for([8, maxReplicas + 8])("each commit stores the vector as it was when the commit began (%i writers)", (count) => {
  let draws = 0
  const below = (bound: number) => mix(count, draws++) % bound
  const writers = Array.from({ length: count }, (_, index) => replicaId("node", index))
  const versions = new VersionVector()
  versions.raiseAll(writers.map((replica, index) => ({ replica, ...atMillis(1 + index) })))
  // Change only the oldest rows, because the vector trims and prunes those.
  const change = (round: number) => {
    for (let step = 0; step < 6; step++) {
      if (below(20) === 0) versions.pruneUpTo(atMillis(round))
      else versions.raise(writers[below(Math.min(count, 40))]!, atMillis(round + below(30)))
    }
  }
  const committed = new VersionVector()
  const persistence = new Persistence((raised) => committed.merge(raised))
  const metadata = { isMap: true, watermark: zero, clock: zero, replica: writers[0]!, versions }
  const records = new Map<string, KeyedRecord>()

  for (let round = 1; round <= 20; round++) {
    change(round)
    const expected = versions.clone()
    const committedBefore = committed.hash
    const commit = persistence.next(() => undefined, metadata)
    change(round)
    assert.strictEqual(committed.hash, committedBefore)
    for (const put of commit.puts) records.set(put[0].join(), put)
    for (const key of commit.removes) records.delete(key.join())
    commit.done({ _tag: "Stored" })

    const layout = new StoreLayout()
    assert.isEmpty([...layout.read(records.values())])
    const stored = unpackMetadata(commit.metadata)!.versions
    layout.addRowsTo(stored)
    assert.deepStrictEqual([committed.hash, stored.hash, records.size], [expected.hash, expected.hash, expected.size])
  }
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
