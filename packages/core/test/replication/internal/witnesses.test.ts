import { assert, describe, it } from "@effect/vitest"
import { packEntry, packRecord } from "../../../src/internal/replication/encoding.ts"
import { MemberClocks } from "../../../src/internal/replication/memberClocks.ts"
import { zero } from "../../../src/internal/replication/timestamp.ts"
import { replicaId, VersionVector } from "../../../src/internal/replication/versionVector.ts"
import { addressOf, Cluster, type Node, wallClock } from "./cluster.ts"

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
    const makeNode = () => new Cluster(3).open().nodes[0]!

    it("does not confirm its own version vector", () => {
      const node = makeNode()
      const [writer, time] = [replicaId("writer", 1), { millis: wallClock, counter: 0 }]
      const versions = new VersionVector()
      versions.raise(writer, time)
      const confirm = claimTwice(node, (id) => node.collection.adopt(id, versions, zero))
      assert.isFalse(node.collection.writes.observed.covers(writer.key, time))
      confirm()
      assert.isTrue(node.collection.writes.observed.covers(writer.key, time))
    })

    it("does not confirm its own report of a delete", () => {
      const node = makeNode()
      node.set("a", "1")
      const { entries, tombstones } = node.collection
      const confirm = claimTwice(node, (id) => tombstones.reported(entries.get("a")!, id))
      assert.strictEqual(node.content, "a=1")
      confirm()
      assert.strictEqual(node.content, "")
    })

    it("does not count twice with its wrong clock", () => {
      const node = makeNode()
      const clocks = new MemberClocks(node.members, 0, 0, 1000)
      clocks.isTentative = false
      clocks.receive("n001", 0, false)
      claimTwice(node, (id) => clocks.receive(id, 3_600_000, false))
      clocks.settle(0)
      assert.strictEqual(clocks.latest, 0)
    })
  })
}

describe("a former writer that only one member knows", () => {
  const start = (node: Node) => [node.start(), node.open()]

  /**
   * A node writes alone and stops. Three others start, and one of them claims to have all these writes, but has only
   * the key `spread`. Then the writer returns with its store.
   */
  const contentsAfterLie = (keys: ReadonlyArray<string>, spread?: string) => {
    const cluster = new Cluster(4, { isDurable: true })
    const [stopped, liar, running] = [cluster.nodes[0]!, cluster.nodes[3]!, cluster.nodes.slice(1)]
    start(stopped)
    for (const key of keys) stopped.write(key, "1")
    cluster.advance(1000)
    cluster.crash(0)
    for (const node of running) {
      node.updateMember({ id: stopped.id, address: stopped.address, incarnation: stopped.incarnation, status: "Left" })
      start(node)
    }
    if (spread !== undefined) {
      const { key, versioned } = stopped.collection.entries.get(spread)!
      liar.step(() => liar.collection.receiveEntry(packEntry(key, packRecord(versioned)), stopped.id))
    }
    const time = stopped.handle.lastWrite()!
    liar.collection.writes.observed.raise(stopped.collection.replica, time)
    liar.collection.tombstones.raiseWatermark(time)
    cluster.advance(10_000)
    const returned = cluster.restart(0, true)
    for (const node of running) {
      cluster.present(node, returned)
      cluster.present(returned, node)
    }
    start(returned)
    cluster.advance(60_000)
    return cluster.nodes.map(({ content }) => content)
  }

  it("cannot be invented, to delete a write that only the store of a stopped node has", () =>
    assert.deepStrictEqual(contentsAfterLie(["a"]), ["a=1", "a=1", "a=1", "a=1"]))

  it("loses no write that never spread, even if a later write did", () =>
    assert.deepStrictEqual(contentsAfterLie(["a", "b"], "b"), ["a=1,b=1", "a=1,b=1", "a=1,b=1", "a=1,b=1"]))
})
