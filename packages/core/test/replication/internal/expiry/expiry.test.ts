import { assert, describe, it } from "@effect/vitest"
import { Cluster, type Node } from "../cluster.ts"

const changesOf = (node: Node) =>
  node.happened("Changed").flatMap(({ changes }) => changes.map(({ value }) => value === undefined ? "gone" : "set"))

const contents = (cluster: Cluster) => cluster.nodes.map(({ content }) => content)

describe("entries with a time to live", () => {
  it("an entry expires on all nodes at the same time, even if their clocks differ", () => {
    // The clocks differ by up to 29 s, and the time to live is only 5 s.
    const cluster = new Cluster(4, { isEncoded: true, skew: (random) => random.int(29_000) - 14_500 }).open()
    // A node would repeat a write that it makes before it has the cluster time.
    cluster.advance(3000)
    cluster.nodes[0]!.set("a", "1", 5000)
    cluster.nodes[1]!.set("b", "2")
    cluster.advance(4900)
    assert.deepStrictEqual(contents(cluster), ["a=1,b=2", "a=1,b=2", "a=1,b=2", "a=1,b=2"])
    cluster.advance(150)
    assert.deepStrictEqual(contents(cluster), ["b=2", "b=2", "b=2", "b=2"])
    for (const node of cluster.nodes) {
      assert.deepStrictEqual(changesOf(node), ["set", "set", "gone"])
      assert.deepStrictEqual(node.handle.size().keys, 1)
    }
    // in the end, no node has a tombstone of the entry, even if its clock is behind
    assert.isTrue(cluster.until(() => cluster.nodes.every(({ tombstones }) => tombstones === 0), 90_000))
  })

  it("rewriting an entry on any node extends its life, and a write without a time to live makes it permanent", () => {
    const cluster = new Cluster(3, { isEncoded: true }).open()
    for (let i = 0; i < 10; i++) {
      cluster.nodes[i % 3]!.set("present", `${i}`, 1000)
      cluster.advance(700)
      assert.deepStrictEqual(contents(cluster), Array.from({ length: 3 }, () => `present=${i}`))
    }
    cluster.nodes[0]!.set("present", "for ever")
    cluster.advance(20_000)
    assert.deepStrictEqual(contents(cluster), Array.from({ length: 3 }, () => "present=for ever"))
    cluster.nodes[1]!.set("present", "a day", 86_400_000)
    cluster.nodes[2]!.set("present", "a second", 1000)
    cluster.advance(2000)
    assert.deepStrictEqual(contents(cluster), ["", "", ""])
    // a new write creates the entry again
    cluster.nodes[2]!.set("present", "again", 1000)
    cluster.advance(100)
    assert.deepStrictEqual(contents(cluster), Array.from({ length: 3 }, () => "present=again"))
  })

  for (const isDurable of [false, true]) {
    it(`an expired entry does not return from a node that was cut off${isDurable ? " or restarted" : ""}`, () => {
      const cluster = new Cluster(4, { isDurable, isEncoded: true }).open()
      cluster.nodes[0]!.write("older", "1")
      cluster.advance(1000)
      cluster.separates = (from, to) => (from === 3) !== (to === 3)
      for (const key of ["older", "new"]) cluster.nodes[0]!.write(key, "2", 5000)
      cluster.nodes[3]!.write("apart", "3", 5000)
      cluster.advance(4000)
      if (isDurable) cluster.restart(3, true)
      if (isDurable) cluster.restart(2, true)
      cluster.advance(4000)
      if (isDurable) {
        for (const index of [2, 3]) {
          const node = cluster.nodes[index]!
          for (const other of cluster.nodes) if (other !== node) cluster.present(node, other)
          node.start()
          node.open()
        }
        assert.strictEqual(cluster.nodes[2]!.content, "")
      }
      assert.strictEqual(cluster.nodes[3]!.content, "older=1")
      const seen: Array<string> = []
      cluster.onEvent = (node, event) => {
        if (event._tag !== "Changed") return
        for (const { value } of event.changes) if (value !== undefined) seen.push(node.id)
      }
      cluster.separates = () => false
      cluster.advance(10_000)
      assert.deepStrictEqual(contents(cluster), ["", "", "", ""])
      assert.deepStrictEqual(seen, [])
    })
  }

  it("an expired entry leaves no tombstone on a node that has restarted shortly before", () => {
    const cluster = new Cluster(3, { isDurable: true, isEncoded: true }).open()
    for (let i = 0; i < 20; i++) cluster.nodes[0]!.write(`${i}`, "v", 600_000)
    cluster.advance(590_000)
    const after = cluster.restart(2, true)
    for (const other of cluster.nodes) if (other !== after) cluster.present(after, other)
    after.start()
    after.open()
    assert.strictEqual(after.handle.size().keys, 20)
    cluster.advance(30_000)
    assert.deepStrictEqual(cluster.nodes.map(({ tombstones }) => tombstones), [0, 0, 0])
    // all replicas are equal, so no node starts a session
    const exchanges = cluster.nodes.map(({ sent }) => sent.exchanges)
    cluster.advance(10_000)
    assert.deepStrictEqual(cluster.nodes.map(({ sent }) => sent.exchanges), exchanges)
  })

  it("an expired entry does not return when a rumor about it arrives late", () => {
    const cluster = new Cluster(2, { antiEntropy: { interval: 1e9 } }).open()
    cluster.rumorLatency = () => 3000
    cluster.nodes[0]!.set("a", "1", 2000)
    cluster.nodes[0]!.set("b", "2", 5000)
    cluster.advance(3100)
    assert.deepStrictEqual(contents(cluster), ["b=2", "b=2"])
    cluster.advance(2000)
    assert.deepStrictEqual(contents(cluster), ["", ""])
  })

  it("thousands of entries can expire at once without any message, and new entries can take their place", () => {
    const cluster = new Cluster(3, { isEncoded: true, limits: { maxKeys: 3000, maxBytes: 200_000 } }).open()
    const fill = (at: number) => {
      for (let i = 0; i < 2500; i++) cluster.nodes[i % 3]!.set(`${at} ${i}`, "x".repeat(50), 10_000)
    }
    fill(1)
    cluster.advance(9900)
    const sent = () => cluster.nodes.reduce((sum, node) => sum + node.sent.bytes, 0)
    const before = sent()
    const rumors = cluster.nodes.map((node) => node.happened("Published").length)
    cluster.advance(5000)
    assert.deepStrictEqual(contents(cluster), ["", "", ""])
    assert.deepStrictEqual(cluster.nodes.map((node) => node.happened("Published").length), rumors)
    assert.isBelow(sent() - before, 20_000)
    fill(2)
    cluster.advance(1000)
    assert.deepStrictEqual(cluster.nodes.map(({ handle }) => handle.size().keys), [2500, 2500, 2500])
  })

  for (const isDurable of [false, true]) {
    const title = "does not bring back an older value that never expires"
    it(`${title}${isDurable ? ", after a restart" : ""}`, () => {
      const cluster = new Cluster(3, { isEncoded: true, isDurable }).open()
      cluster.nodes[0]!.write("a", "1")
      cluster.advance(5000)
      cluster.separates = (from, to) => (from === 0) !== (to === 0)
      for (const value of ["2", "3"]) cluster.nodes[0]!.write("a", value, 5000)
      cluster.advance(1000)
      if (isDurable) {
        const node = cluster.restart(0, true)
        for (const other of cluster.nodes.slice(1)) cluster.present(node, other)
        node.start()
        node.open()
      }
      cluster.advance(200_000)
      assert.deepStrictEqual([cluster.nodes[0]!.tombstones, ...contents(cluster)], [0, "", "a=1", "a=1"])
      cluster.separates = () => false
      assert.isTrue(cluster.until(() => cluster.nodes.every(({ content }) => content === ""), 60_000))
    })
  }

  it("all nodes forget an expired entry, even if one of them refuses some writes from the other nodes", () => {
    const cluster = new Cluster(3, { isEncoded: true })
    for (const node of cluster.nodes) node.start()
    for (const node of cluster.nodes.slice(0, 2)) node.open()
    // this node refuses large values, so its version vector does not cover all writes from the other nodes
    cluster.nodes[2]!.open({ maxValueSize: 10 })
    cluster.nodes[0]!.set("large", "x".repeat(100))
    cluster.advance(3000)
    cluster.nodes[0]!.set("a", "1", 5000)
    cluster.advance(300_000)
    assert.deepStrictEqual(cluster.nodes.map(({ handle }) => handle.size().keys), [1, 1, 0])
  })
})
