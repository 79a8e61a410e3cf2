import { assert, describe, it } from "@effect/vitest"
import { MemberClocks } from "../../../src/internal/replication/memberClocks.ts"
import { type Time, zero } from "../../../src/internal/replication/timestamp.ts"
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
  const [writer, past] = [replicaId("writer", 1), { millis: wallClock - 1000, counter: 0 }]

  /** Returns whether a node believes the last report. Each report is the time of the writer, if the member knows it. */
  const believes = (reports: Record<string, Time | undefined>, replica = writer) => {
    const node = new Cluster(4).open().nodes[0]!
    for (const id of Object.keys(reports)) node.members.hear(id)
    for (const [id, time] of Object.entries(reports)) {
      const versions = new VersionVector()
      if (time !== undefined) versions.raise(replica, time)
      node.step(() => node.collection.adopt(id, versions, zero))
    }
    return node.collection.writes.observed.covers(replica.key, Object.values(reports).at(-1)!)
  }

  it("counts after all other members have reported", () => {
    assert.isFalse(believes({ n001: undefined, n003: past }))
    assert.isTrue(believes({ n001: undefined, n002: undefined, n003: past }))
  })

  it("cannot be invented later, to delete a write that only the store of a stopped node has", () => {
    const cluster = new Cluster(4, { isDurable: true })
    const [stopped, liar, running] = [cluster.nodes[0]!, cluster.nodes[3]!, cluster.nodes.slice(1)]
    const start = (node: Node) => [node.start(), node.open()]
    start(stopped)
    stopped.write("a", "1")
    cluster.advance(1000)
    cluster.crash(0)
    for (const node of running) {
      node.updateMember({ id: stopped.id, address: stopped.address, incarnation: stopped.incarnation, status: "Left" })
      start(node)
    }
    cluster.advance(70_000)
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
    assert.deepStrictEqual(cluster.nodes.map(({ content }) => content), ["a=1", "a=1", "a=1", "a=1"])
  })

  it("does not count if another member knows an earlier time", () =>
    assert.isFalse(believes({ n001: undefined, n002: { ...past, millis: past.millis - 1 }, n003: past })))

  it("does not count if it is a member, or its writes are not older than the reports", () => {
    assert.isFalse(believes({ n001: undefined, n002: undefined, n003: past }, replicaId("n001", 1)))
    assert.isFalse(believes({ n001: undefined, n002: undefined, n003: { ...past, millis: wallClock + 1000 } }))
  })
})
