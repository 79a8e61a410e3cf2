import { assert, describe, it } from "@effect/vitest"
import * as Schema from "effect/Schema"
import { statesOf } from "../../../src/crdt/states.ts"
import type { CollectionKind } from "../../../src/replication/internal/model.ts"
import { Cluster, type ClusterOptions, type Node } from "../../replication/internal/cluster.ts"
import { ORSet, PNCounter } from "../throwing.ts"

type State = typeof PNCounter.empty

const kind: CollectionKind = { _tag: "crdt", states: statesOf(PNCounter.kind) }

const key = new Uint8Array(0)

const add = (node: Node, by: number) =>
  node.update((state, replica) => PNCounter.increment((state as State | undefined) ?? PNCounter.empty, replica, by))

const valueOf = (node: Node) => {
  const entry = node.handle.read(key)
  return entry === undefined ? 0 : PNCounter.value(entry.state as State)
}

const open = (nodes: number, options: ClusterOptions = {}) =>
  new Cluster(nodes, { kind, isEncoded: true, ...options }).open()

describe("a replica of a CRDT", () => {
  it("counts the concurrent updates of all nodes", () => {
    const cluster = open(4)
    for (let i = 0; i < 40; i++) add(cluster.nodes[i % 4]!, i)
    cluster.advance(200)
    assert.deepStrictEqual(cluster.nodes.map(valueOf), [780, 780, 780, 780])
  })

  it("counts each update only once, even if rumors are lost or late", () => {
    const cluster = open(3, { antiEntropy: { interval: 200 } })
    cluster.loses = () => cluster.random.int(3) === 0
    cluster.rumorLatency = () => cluster.random.int(800)
    let sum = 0
    for (let i = 1; i <= 100; i++) {
      add(cluster.nodes[i % 3]!, i)
      sum += i
      cluster.advance(10)
    }
    assert.isTrue(cluster.until(() => cluster.nodes.every((node) => valueOf(node) === sum)))
  })

  describe("with a large set", () => {
    const Names = ORSet(Schema.String)
    type Set = typeof Names.empty
    const sets: CollectionKind = { _tag: "crdt", states: statesOf(Names.kind) }
    const limits = { maxKeySize: 1, maxKeys: 1, maxValueSize: 4096, maxBytes: 5120 }
    const update = (node: Node, mutate: (state: Set, replica: { node: string; incarnation: number }) => Set) =>
      node.update((state, replica) => mutate((state as Set | undefined) ?? Names.empty, replica))
    const name = (text: string, i: number) => `${text} ${i} ${"x".repeat(40)}`
    const addNames = (node: Node, text: string, count: number) => {
      for (let i = 0; i < count; i++) update(node, (state, replica) => Names.add(state, replica, name(text, i)))
    }
    const countOf = (node: Node) => Names.value(node.handle.read(key)!.state as Set).length

    it("all nodes agree after a partition, even if two states together are too large for a message", () => {
      const cluster = open(3, { kind: sets, limits })
      addNames(cluster.nodes[0]!, "before", 60)
      cluster.advance(5000)
      cluster.separates = (from, to) => (from === 2) !== (to === 2)
      addNames(cluster.nodes[1]!, "on one side", 1)
      addNames(cluster.nodes[2]!, "on the other", 1)
      cluster.advance(5000)
      cluster.separates = () => false
      assert.isTrue(cluster.until(() => cluster.nodes.every((node) => countOf(node) === 62), 20_000))
    })

    it("if both sides of a partition fill the set, the merged set exceeds its limit on all nodes and accepts only removals", () => {
      const cluster = open(2, { kind: sets, limits })
      cluster.separates = () => true
      for (const [i, node] of cluster.nodes.entries()) addNames(node, `side ${i}`, 65)
      cluster.separates = () => false
      assert.isTrue(cluster.until(() => cluster.nodes.every((node) => countOf(node) === 130), 20_000))
      const add = () => update(cluster.nodes[0]!, (state, replica) => Names.add(state, replica, "more"))?._tag
      assert.strictEqual(add(), "TooLarge")
      for (let i = 0; i < 65; i++) {
        const removed = update(cluster.nodes[0]!, (state) => Names.remove(state, name("side 1", i)))
        assert.strictEqual(removed?._tag, "Written")
      }
      assert.strictEqual(add(), "Written")
      assert.isTrue(cluster.until(() => cluster.nodes.every((node) => countOf(node) === 66), 20_000))
    })
  })

  it("reports when an update is stable", () => {
    const cluster = open(3)
    const written = add(cluster.nodes[1]!, 5)
    assert.strictEqual(written?._tag, "Written")
    if (written?._tag !== "Written") return
    cluster.nodes[1]!.watch(written.version!)
    assert.isTrue(cluster.until(() => cluster.nodes[1]!.progress()?.isStable === true, 3000))
    assert.deepStrictEqual(cluster.nodes.map(valueOf), [5, 5, 5])
  })

  it("after a restart, continues with the stored state as a new replica", () => {
    const cluster = open(1, { isDurable: true })
    add(cluster.nodes[0]!, 3)
    cluster.advance(50)
    const after = cluster.restart(0, true)
    after.open()
    add(after, 4)
    assert.strictEqual(valueOf(after), 7)
  })

  it("writes nothing if an update throws an exception", () => {
    const node = open(1).nodes[0]!
    const mutate = () => {
      throw new Error("no")
    }
    const result = node.update(mutate)
    assert.strictEqual(result?._tag, "Failed")
    assert.strictEqual(node.handle.size().keys, 0)
  })

  it("refuses the operation `write`, which is only for maps", () => {
    assert.strictEqual(open(1).nodes[0]!.write("a", "1")?._tag, "Failed")
  })
})
