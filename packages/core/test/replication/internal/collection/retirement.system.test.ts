import { assert, describe, it } from "@effect/vitest"
import * as Schema from "effect/Schema"
import { retiredBelow } from "../../../../src/crdt/causalContext.ts"
import { statesOf } from "../../../../src/crdt/states.ts"
import { stateKey } from "../../../../src/replication/internal/collection/crdtState.ts"
import { GCounter, ORMap, ORSet } from "../../../crdt/throwing.ts"
import { Cluster, type ClusterOptions, type Node } from "../cluster.ts"
import { crash, replace, type Replacement, separate } from "../deploys.ts"

const Counts = ORMap({ key: Schema.String, value: GCounter })
const maxOfflineTime = 30_000
/** The time from a notice to the retirement. */
const wait = 2 * maxOfflineTime + 30_000
const year = 365 * 86_400_000

const open = (nodes: number, options: ClusterOptions = {}) =>
  new Cluster(nodes, { kind: { _tag: "crdt", states: statesOf(Counts.kind) }, maxOfflineTime, ...options }).open()

const stateOf = (node: Node) => (node.handle.read(stateKey)?.state ?? Counts.empty) as typeof Counts.empty
const add = (node: Node, by = 1, name = "visits") =>
  node.update((_, writer) => Counts.update(stateOf(node), name, (count) => GCounter.increment(count, writer, by)))
const values = ({ nodes }: Cluster) => nodes.map((node) => GCounter.value(Counts.child(stateOf(node), "visits")))
const writersAt = (node: Node) => stateOf(node).context.replicas.length
const hasRetired = (node: Node) => retiredBelow(stateOf(node).context) > 0
const hasWarned = ({ nodes }: Cluster) => nodes.some((node) => node.happened("LateWrites").length > 0)

/** Replaces the first node until a retirement is announced. Its processes add 17 in total. */
const announceRetirement = (cluster: Cluster): void => {
  for (let i = 0; i < 17; i++) {
    cluster.advance(500)
    add(replace(cluster, 0))
  }
  cluster.advance(2000)
  assert.isDefined(stateOf(cluster.nodes[0]!).notice)
}

describe("a counter with former writers", () => {
  const deploys: ReadonlyArray<readonly [title: string, nodes: number, options: Replacement]> = [
    ["processes get new names", 3, {}],
    ["processes keep their names", 3, { keepsName: true }],
    ["processes crash", 3, { status: "Dead" }],
    ["the cluster has two nodes", 2, {}],
    ["a single node keeps its store", 1, { keepsStore: true }]
  ]
  for (const [title, nodes, options] of deploys) {
    it(`stays exact and small if ${title}`, () => {
      const cluster = open(nodes, { isDurable: options.keepsStore === true })
      for (let i = 0; i < 60; i++) {
        add(replace(cluster, i % nodes, options))
        cluster.advance(15_000)
      }
      assert.deepStrictEqual(values(cluster), cluster.nodes.map(() => 60))
      assert.isAtMost(Math.max(...cluster.nodes.map(writersAt)), 32)
      assert.isFalse(hasWarned(cluster))
    })
  }

  it("is exact if both sides of a partition retire the same writers", () => {
    const cluster = open(4)
    add(cluster.nodes[3]!, 100)
    announceRetirement(cluster)
    cluster.advance(wait - maxOfflineTime / 2)
    separate(cluster, [2, 3])
    assert.isFalse(cluster.nodes.some(hasRetired))
    for (const node of cluster.nodes) add(node, 1000)
    cluster.advance(maxOfflineTime)
    assert.isTrue(cluster.nodes.every(hasRetired))
    separate(cluster, [])
    cluster.advance(5000)
    assert.deepStrictEqual(values(cluster), [4117, 4117, 4117, 4117])
    assert.isFalse(hasWarned(cluster))
  })

  it("is exact if the last write of a crashed writer meets two partitions in a row", () => {
    const cluster = open(5, { isDurable: true })
    separate(cluster, [4])
    add(cluster.nodes[4]!, 100)
    add(cluster.nodes[1]!, 1000)
    cluster.advance(100)
    crash(cluster, 4)
    announceRetirement(cluster)
    cluster.advance(maxOfflineTime - 11_000)
    separate(cluster, [0, 1])
    replace(cluster, 4, { keepsStore: true })
    cluster.advance(maxOfflineTime)
    separate(cluster, [])
    assert.isTrue(cluster.until(() => cluster.nodes.every(hasRetired), 2 * wait))
    assert.deepStrictEqual(values(cluster), [1117, 1117, 1117, 1117, 1117])
    assert.isFalse(hasWarned(cluster))
  })

  it("loses only the late increments, and warns, if its oldest writer is cut off for too long", () => {
    const cluster = open(3)
    add(cluster.nodes[2]!, 100)
    cluster.advance(1000)
    separate(cluster, [2])
    add(cluster.nodes[2]!, 1000)
    announceRetirement(cluster)
    cluster.advance(2 * wait)
    separate(cluster, [])
    cluster.advance(5000)
    add(cluster.nodes[2]!)
    cluster.advance(1000)
    assert.deepStrictEqual(values(cluster), [118, 118, 118])
    assert.isTrue(hasWarned(cluster))
  })

  it("counts nothing twice, and keeps a key removed, when an old store returns", () => {
    const cluster = open(3, { isDurable: true })
    add(cluster.nodes[2]!, 1, "removed")
    announceRetirement(cluster)
    crash(cluster, 2)
    cluster.nodes[1]!.update(() => Counts.remove(stateOf(cluster.nodes[1]!), "removed"))
    cluster.advance(2 * wait)
    announceRetirement(cluster)
    cluster.advance(2 * wait)
    add(replace(cluster, 2, { keepsStore: true }))
    cluster.advance(5000)
    for (const node of cluster.nodes) assert.deepStrictEqual(Counts.value(stateOf(node)), [["visits", 35]])
  })

  for (const [direction, skew] of [["ahead", year], ["behind", -year]] as const) {
    it(`waits for the full time if all nodes restart with clocks that are a year ${direction}`, () => {
      const cluster = open(2, { isDurable: true })
      announceRetirement(cluster)
      cluster.skews = [skew, skew]
      for (const index of [0, 1]) crash(cluster, index)
      for (const index of [0, 1]) add(replace(cluster, index, { keepsStore: true }))
      cluster.advance(2 * maxOfflineTime)
      assert.isFalse(cluster.nodes.some(hasRetired))
      assert.isTrue(cluster.until(() => cluster.nodes.every(hasRetired), wait))
      assert.deepStrictEqual(values(cluster), [19, 19])
    })
  }

  it("counts the first increments of a new node whose clock shows a retired time", () => {
    const cluster = open(3)
    announceRetirement(cluster)
    cluster.advance(2 * wait)
    separate(cluster, [2])
    cluster.skews = [0, 0, -2 * wait - 5000]
    add(replace(cluster, 2), 100)
    add(cluster.nodes[2]!, 100)
    cluster.advance(1000)
    separate(cluster, [])
    cluster.advance(5000)
    add(cluster.nodes[2]!)
    cluster.advance(5000)
    assert.deepStrictEqual(values(cluster), [218, 218, 218])
  })

  it("is not retired by a node that has the notice but lacks writes that it covers", () => {
    const cluster = open(2)
    announceRetirement(cluster)
    const due = { ...Counts.empty, notice: { ...stateOf(cluster.nodes[0]!).notice!, age: year } }
    const [fresh] = open(1).nodes
    add(fresh!)
    fresh!.update(() => due)
    fresh!.cluster.advance(maxOfflineTime)
    assert.isFalse(hasRetired(fresh!))
  })

  it("is not retired by a node that is cut off from all others", () => {
    const cluster = open(3)
    announceRetirement(cluster)
    separate(cluster, [2])
    cluster.advance(2 * wait)
    assert.deepStrictEqual(cluster.nodes.map(hasRetired), [true, true, false])
  })

  it("accepts updates again after it was full", () => {
    const cluster = open(2, { limits: { maxValueSize: 1024 } })
    while (add(cluster.nodes[0]!)?._tag === "Written") {
      cluster.advance(100)
      replace(cluster, 0)
      cluster.advance(500)
    }
    cluster.advance(2 * wait)
    assert.strictEqual(add(cluster.nodes[0]!)?._tag, "Written")
  })
})

describe("a set with former writers", () => {
  const Tags = ORSet(Schema.String)
  const kind = { _tag: "crdt", states: statesOf(Tags.kind) } as const
  const tagsOf = (node: Node) => (node.handle.read(stateKey)?.state ?? Tags.empty) as typeof Tags.empty
  const tag = (node: Node, name: string) => node.update((_, writer) => Tags.add(tagsOf(node), writer, name))

  it("keeps the writes of a node that was cut off for much longer than the maximum offline time", () => {
    const cluster = open(3, { kind })
    tag(cluster.nodes[2]!, "shared")
    cluster.advance(1000)
    separate(cluster, [2])
    tag(cluster.nodes[2]!, "unshared")
    for (let i = 0; i < 40; i++) {
      tag(replace(cluster, 0), "shared")
      cluster.advance(10_000)
    }
    separate(cluster, [])
    cluster.advance(5000)
    for (const node of cluster.nodes) assert.deepStrictEqual(Tags.value(tagsOf(node)), ["shared", "unshared"])
  })

  it("retires them before it is full", () => {
    const cluster = open(2, { kind, limits: { maxValueSize: 1024 } })
    for (let i = 0; i < 100; i++) {
      const node = replace(cluster, 0)
      cluster.advance(5000)
      assert.strictEqual(tag(node, "a")?._tag, "Written")
      cluster.advance(5000)
    }
    assert.isTrue(hasRetired(cluster.nodes[1]!))
  })
})
