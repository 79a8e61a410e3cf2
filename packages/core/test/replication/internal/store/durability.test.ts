import { assert, describe, it } from "@effect/vitest"
import { StoreFailed } from "../../../../src/replication/errors.ts"
import { Cluster, entriesIn } from "../cluster.ts"

describe("durable replicas", () => {
  it("a write completes when it is stored", () => {
    const cluster = new Cluster(1, { isDurable: true }).open()
    cluster.commitLatency = () => 10
    const node = cluster.nodes[0]!
    cluster.advance(20)
    assert.isUndefined(node.write("a", "1"))
    assert.strictEqual(node.get("a"), "1")
    cluster.advance(9)
    assert.lengthOf(entriesIn(node.stored), 0)
    cluster.advance(1)
    assert.lengthOf(entriesIn(node.stored), 1)
    assert.isTrue([...node.results].some(({ _tag }) => _tag === "Written"))
  })

  it("all waiting writes fail if their commit fails", () => {
    const cluster = new Cluster(1, { isDurable: true }).open()
    cluster.commitLatency = () => 1000
    const node = cluster.nodes[0]!
    cluster.advance(2000)
    const first = node.write("a", "1")
    const second = node.write("b", "2")
    assert.deepStrictEqual([first, second], [undefined, undefined])
    const { commit } = node.happened("Committing").at(-1)!
    const before = [...node.results].filter(({ _tag }) => _tag === "NotStored").length
    const reason = new StoreFailed({ collection: "test", operation: "commit", cause: "a broken disk" })
    node.step(() => commit.done({ _tag: "NotStored", reason }))
    node.step(() => commit.done({ _tag: "NotStored", reason }))
    const after = [...node.results].filter(({ _tag }) => _tag === "NotStored").length
    assert.strictEqual(after - before, 2)
    // the next commit stores these entries even though their writes failed
    cluster.advance(3000)
    assert.lengthOf(entriesIn(node.stored), 2)
  })

  it("writes that arrive during a commit are stored together in the next one", () => {
    const cluster = new Cluster(1, { isDurable: true }).open()
    cluster.commitLatency = () => 10
    const node = cluster.nodes[0]!
    for (let i = 0; i < 100; i++) node.write(`k${i}`, "v")
    cluster.advance(30)
    assert.strictEqual(node.happened("Committing").length, 2)
    assert.lengthOf(entriesIn(node.stored), 100)
  })

  it("after a restart, has the stored entries, and its clock does not go back", () => {
    const cluster = new Cluster(1, { isDurable: true }).open()
    const before = cluster.nodes[0]!
    before.write("a", "1")
    before.write("b", "2")
    cluster.advance(50)
    before.write("b", undefined)
    cluster.advance(50)
    const { timestamp } = before.handle.read(new TextEncoder().encode("a"))!.version!
    cluster.skews = [-1_000_000]
    const after = cluster.restart(0, true)
    const opened = after.open()
    assert.strictEqual(after.content, "a=1")
    assert.strictEqual(opened?._tag, "Opened")
    cluster.advance(1)
    after.write("a", "3")
    const again = after.handle.read(new TextEncoder().encode("a"))!.version!
    assert.isAtLeast(again.timestamp.millis, timestamp.millis)
  })

  describe("with many entries", () => {
    const count = 5000
    const fill = (cluster: Cluster) => {
      for (let i = 0; i < count; i++) cluster.nodes[0]!.write(`k${i}`, "v")
      cluster.advance(100)
    }

    it("a replica restores many entries in several steps, and can handle other inputs between the steps", () => {
      const cluster = new Cluster(1, { isDurable: true }).open()
      fill(cluster)
      const node = cluster.restart(0, true)
      node.start()
      assert.isUndefined(node.open())
      assert.deepStrictEqual(node.write("k0", "w"), { _tag: "NotOpen" })
      assert.isFalse(node.handle.isRunning)
      cluster.advance(10)
      const opened = [...node.results].find((result) => result._tag === "Opened")
      assert.strictEqual(opened?._tag === "Opened" && opened.recovered, count)
      assert.strictEqual(node.handle.size().keys, count)
      // the entries are restored, and not written again
      assert.strictEqual(node.happened("Changed").length, 0)
    })

    it("after a defect, a replica takes over a large collection from the previous state machine in several steps", () => {
      const cluster = new Cluster(1).open()
      fill(cluster)
      const node = cluster.break(0)
      node.start()
      assert.isUndefined(node.open())
      cluster.advance(10)
      assert.strictEqual(node.handle.size().keys, count)
    })

    it("a replica can be closed and opened again while it restores its entries", () => {
      const cluster = new Cluster(1, { isDurable: true }).open()
      fill(cluster)
      const node = cluster.restart(0, true)
      node.start()
      node.open()
      node.close()
      cluster.advance(2)
      assert.deepStrictEqual([...node.results].map(({ _tag }) => _tag), ["NotOpen"])
      assert.isFalse(node.handle.isRunning)
      node.open()
      cluster.advance(10)
      assert.strictEqual(node.handle.size().keys, count)
    })
  })

  it("entries that the store has lost come back from peers", () => {
    const cluster = new Cluster(2, { isDurable: true }).open()
    for (let i = 0; i < 20; i++) cluster.nodes[0]!.write(`k${i}`, "v")
    assert.isTrue(cluster.until(() => cluster.isConverged && cluster.nodes[1]!.content.length > 0))
    cluster.advance(1000)
    const { stored } = cluster.nodes[1]!
    for (const key of ["k3", "k4"]) stored.records.delete(key)
    const after = cluster.restart(1, true)
    cluster.present(after, cluster.nodes[0]!)
    cluster.present(cluster.nodes[0]!, after)
    after.start()
    after.open({ isConsistent: false })
    assert.isUndefined(after.get("k3"))
    assert.isTrue(cluster.until(() => after.get("k3") === "v" && after.get("k4") === "v"))
  })

  it("opening fails if the stored metadata is damaged", () => {
    const cluster = new Cluster(1, { isDurable: true }).open()
    cluster.nodes[0]!.write("a", "1")
    cluster.advance(50)
    const { stored } = cluster.nodes[0]!
    stored.metadata = stored.metadata!.subarray(0, 5)
    const after = cluster.restart(0, true)
    assert.deepStrictEqual(after.open(), { _tag: "Refused", problem: "the stored metadata of flags is damaged" })
  })

  it("without a store, a node keeps all entries when it restarts after a defect", () => {
    const cluster = new Cluster(1).open()
    cluster.nodes[0]!.set("a", "1")
    const after = cluster.break(0)
    after.start()
    const opened = after.open()
    assert.strictEqual(opened?._tag, "Opened")
    assert.strictEqual(after.content, "a=1")
    assert.isAbove(after.set("a", "2").incarnation, 0)
  })

  it("without a store, no entry is lost if a second defect occurs while the entries are being restored", () => {
    const cluster = new Cluster(1).open()
    for (let i = 0; i < 3000; i++) cluster.nodes[0]!.write(`k${i}`, "v")
    const between = cluster.break(0)
    between.start()
    assert.isUndefined(between.open())
    const after = cluster.break(0)
    after.start()
    after.open()
    cluster.advance(100)
    assert.strictEqual(after.get("k0"), "v")
    assert.strictEqual(after.get("k2999"), "v")
  })
})
