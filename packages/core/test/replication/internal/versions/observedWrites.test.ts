import { assert, describe, it } from "@effect/vitest"
import { zero } from "../../../../src/replication/internal/clock/timestamp.ts"
import { ObservedWrites } from "../../../../src/replication/internal/versions/observedWrites.ts"
import { replicaId, VersionVector } from "../../../../src/replication/internal/versions/versionVector.ts"
import { generator } from "../../../support/generator.ts"
import { addressOf, Cluster, type Node, wallClock } from "../cluster.ts"

const replica = replicaId("a", 1)
const at = (millis: number) => ({ millis, counter: 0 })
const upTo = (versions: ObservedWrites) => versions.observed.get(replica.key).millis

describe("observed writes", () => {
  it("the vector includes all writes before the first missing one, whatever the order of arrival", () => {
    for (let seed = 0; seed < 100; seed++) {
      const random = generator(`versions ${seed}`)
      const versions = new ObservedWrites(false)
      const batches = Array.from({ length: 30 }, (_, i) => [i, i + 1] as const)
      const missing = random.int(31)
      const coming = batches.filter(([from]) => from !== missing)
      while (coming.length > 0) {
        const [[from, to]] = coming.splice(random.int(coming.length), 1) as [readonly [number, number]]
        versions.record(replica, at(from), at(to))
        assert.isAtMost(upTo(versions), missing)
      }
      assert.strictEqual(upTo(versions), missing)
      if (missing < 30) versions.record(replica, at(missing), at(missing + 1))
      assert.strictEqual(upTo(versions), 30)
    }
  })

  it("when a session with a peer fills a hole, the version vector also covers the rumors that came after the hole", () => {
    const versions = new ObservedWrites(false)
    versions.record(replica, at(5), at(7))
    const peer = new VersionVector()
    peer.raise(replica, at(5))
    versions.adopt(peer)
    assert.strictEqual(upTo(versions), 7)
  })

  it("only a limited number of out-of-order rumors is tracked", () => {
    const versions = new ObservedWrites(false)
    for (let i = 1; i < 10_000; i++) versions.record(replica, at(2 * i), at(2 * i + 1))
    for (let i = 0; i < 64; i++) versions.record(replica, at(2 * i + 1), at(2 * i + 2))
    versions.record(replica, at(0), at(1))
    assert.isBelow(upTo(versions), 300)
    assert.isAbove(upTo(versions), 0)
  })

  it("writes are not included in `committed` before they are stored", () => {
    const versions = new ObservedWrites(true)
    versions.record(replica, at(0), at(3))
    assert.isFalse(versions.committed.covers(replica.key, at(3)))
    assert.isTrue(versions.observed.covers(replica.key, at(3)))
  })
})

for (const status of ["Left", "Dead", "Alive"] as const) {
  describe(`a member that restarts under a new name while its former name is ${status}`, () => {
    /** Makes the same claim before and after the restart. Returns a function that lets another member repeat it. */
    const claimTwice = (node: Node, claim: (id: string) => void) => {
      const claimAs = (id: string) => {
        node.members.hear(id)
        node.step(() => claim(id))
      }
      claimAs("n002")
      if (status !== "Alive") node.updateMember({ ...node.members.get("n002")!, status })
      node.updateMember({ id: "renamed", address: addressOf(9), incarnation: 1, status: "Alive" })
      claimAs("renamed")
      return () => claimAs("n001")
    }
    const makeNode = () => new Cluster(4).open().nodes[0]!

    it("does not confirm its own version vector", () => {
      const node = makeNode()
      const [writer, time] = [replicaId("n003", 1), { millis: wallClock, counter: 0 }]
      const versions = new VersionVector()
      versions.raise(writer, time)
      const confirm = claimTwice(node, (id) => node.collection.adopt(id, versions, zero))
      assert.isFalse(node.collection.writes.observed.covers(writer.key, time))
      confirm()
      assert.isTrue(node.collection.writes.observed.covers(writer.key, time))
    })
  })
}
