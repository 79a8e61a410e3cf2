import { ReplicatedCrdt } from "@effect-gossip/core"
import { GCounter, PNCounter } from "@effect-gossip/core/Crdt"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"
import { packMetadata } from "../../../../src/replication/internal/collection/encoding.ts"
import { maxReplicas, replicaId, VersionVector } from "../../../../src/replication/internal/versions/versionVector.ts"
import { scaled } from "../../../support/scale.ts"
import { addressOf, bytesOf, Cluster, nameOf, wallClock } from "../cluster.ts"
import { separate } from "../deploys.ts"

const watch = (cluster: Cluster, index: number, value = "1") => {
  const node = cluster.nodes[index]!
  node.watch(node.set("a", value))
  return () => node.progress()
}

describe("stability", () => {
  it("a write becomes stable in one round trip, even directly after another write", () => {
    const cluster = new Cluster(5).open()
    cluster.latency = cluster.rumorLatency = () => 1
    cluster.nodes[3]!.set("before", "1")
    const progress = watch(cluster, 3)
    cluster.advance(2)
    assert.isTrue(progress()?.isStable)
  })

  it("a write becomes stable immediately if there is only one node", () => {
    const cluster = new Cluster(1).open()
    assert.isTrue(watch(cluster, 0)()?.isStable)
  })

  it("a write becomes stable even if more processes have written than a version vector can contain", () => {
    const versions = new VersionVector()
    for (let counter = 1; counter <= maxReplicas; counter++) {
      versions.raise(replicaId("former", counter), { millis: wallClock, counter })
    }
    const start = { millis: wallClock, counter: 0 }
    const metadata = packMetadata({
      isMap: true,
      watermark: start,
      clock: start,
      replica: replicaId("former", 1),
      versions
    })
    const cluster = new Cluster(3)
    for (const node of cluster.nodes) {
      node.start()
      node.open({ metadata })
    }
    const progress = watch(cluster, 2)
    cluster.nodes[2]!.set("k", undefined)
    assert.isTrue(cluster.until(() => progress()?.isStable === true, 5000))
    assert.isTrue(cluster.until(() => cluster.nodes.every(({ tombstones }) => tombstones === 0), 70_000))
  })

  for (const absent of [[2], [1, 2, 3]]) {
    it(`a write becomes stable in two round trips if ${absent.length} of 3 peers have not opened the collection`, () => {
      const cluster = new Cluster(4, { isEncoded: true }).open()
      cluster.latency = cluster.rumorLatency = () => 1
      for (const index of absent) cluster.nodes[index]!.close()
      for (const value of ["1", "2"]) {
        const node = cluster.nodes[0]!
        node.watch(node.set("a", value), Number(value))
        cluster.advance(4)
        assert.isTrue(node.progress(Number(value))?.isStable)
      }
    })
  }

  for (const absent of [[1], [2], [1, 2]]) {
    it(`a write becomes stable through a relay if the nodes ${absent.join(" and ")} have not opened the collection`, () => {
      const cluster = new Cluster(3, { isEncoded: true }).open()
      cluster.latency = cluster.rumorLatency = () => 1
      cluster.loses = (from, to, message) => from + to === 1 && message !== undefined
      for (const index of absent) cluster.nodes[index]!.close()
      const progress = watch(cluster, 0)
      // The node uses relays after 250 ms. A round trip through a relay takes 4 ms.
      cluster.advance(258)
      assert.isTrue(progress()?.isStable)
    })
  }

  it("a late answer `NotOpen` does not count if the member has opened the collection since", () => {
    const cluster = new Cluster(3, { antiEntropy: { interval: 3_600_000 } }).open()
    cluster.latency = cluster.rumorLatency = () => 1
    cluster.nodes[2]!.close()
    cluster.intercept = (from, message) => {
      cluster.latency = () => from.index === 2 ? 50 : 1
      return message
    }
    const progress = watch(cluster, 0)
    cluster.advance(1)
    cluster.nodes[2]!.open()
    for (let millis = 0; millis < 5000 && progress()?.isStable !== true; millis++) cluster.advance(1)
    assert.deepStrictEqual([progress()?.isStable, cluster.nodes[2]!.get("a")], [true, "1"])
  })

  it("absent members are asked again after one of them has opened the collection", () => {
    const cluster = new Cluster(3).open()
    cluster.latency = cluster.rumorLatency = () => 1
    for (const index of [1, 2]) cluster.nodes[index]!.close()
    const progress = watch(cluster, 0)
    cluster.advance(2)
    cluster.nodes[1]!.open()
    cluster.advance(2)
    // n002 has confirmed its absence, but may now fetch the copy of n001, which lacks the write.
    cluster.nodes[2]!.open()
    cluster.separates = (from, to) => from === 2 || to === 2
    assert.isTrue(cluster.until(() => cluster.nodes[1]!.get("a") === "1"))
    cluster.advance(2000)
    assert.deepStrictEqual(progress()?.lagging.map(({ node }) => node), ["n002"])
  })

  it("a member that still loads its store delays the write", () => {
    const cluster = new Cluster(2)
    for (const node of cluster.nodes) node.start()
    cluster.nodes[0]!.open()
    const progress = watch(cluster, 0)
    cluster.advance(3000)
    assert.deepStrictEqual(progress()?.lagging, [{ node: "n001", reason: "Behind" }])
  })

  it("the progress report does not name a member without the collection while another member lacks the write", () => {
    const cluster = new Cluster(3).open()
    cluster.crash(1)
    cluster.nodes[2]!.close()
    const progress = watch(cluster, 0)
    cluster.advance(3000)
    assert.deepStrictEqual(progress()?.lagging, [{ node: "n001", reason: "Behind" }])
  })

  it("a write becomes stable even if a member has died, as soon as the others have noticed this", () => {
    const cluster = new Cluster(4).open()
    cluster.crash(0)
    const progress = watch(cluster, 3)
    cluster.advance(2000)
    assert.isFalse(progress()?.isStable ?? false)
    for (const index of [1, 2, 3]) cluster.dead(cluster.nodes[index]!, cluster.nodes[0]!)
    assert.isTrue(cluster.until(() => progress()?.isStable === true, 5000))
  })

  it("a write does not become stable while a member that only this node knows is silent", () => {
    const cluster = new Cluster(3).open()
    // only this node knows of a fourth member
    cluster.nodes[2]!.updateMember({ id: "n009", address: addressOf(9), incarnation: 1, status: "Alive" })
    const progress = watch(cluster, 2)
    cluster.advance(5000)
    assert.isFalse(progress()?.isStable ?? false)
  })

  it("a write becomes stable even if a peer has removed a member and added it again", () => {
    const cluster = new Cluster(3).open()
    const first = watch(cluster, 1)
    assert.isTrue(cluster.until(() => first()?.isStable === true, 5000))
    const version = cluster.nodes[1]!.handle.read(bytesOf("a"))!.version!
    cluster.advance(10_000)
    // a peer removes the third member, as after a long pause of that member
    const [peer, , third] = cluster.nodes
    peer!.updateMember({ ...third!, status: "Left" })
    peer!.set("b", "1")
    peer!.watch(version, 2)
    cluster.advance(1000)
    cluster.present(peer!, third!)
    cluster.nodes[1]!.watch(version, 2)
    assert.isTrue(cluster.until(() => cluster.nodes[1]!.progress(2)?.isStable === true, 10_000))
  })

  it("a write becomes stable even if the node is also waiting for writes that do not exist", () => {
    for (const index of [0, 2]) {
      const cluster = new Cluster(3).open()
      const node = cluster.nodes[index]!
      for (let i = 0; i < 20; i++) {
        const timestamp = { millis: wallClock, counter: 0, node: `lost${i}` }
        node.watch({ timestamp, incarnation: 1 }, 100 + i)
      }
      const progress = watch(cluster, index)
      assert.isTrue(cluster.until(() => progress()?.isStable === true, 10_000))
    }
  })

  for (const count of [3, 4, 9]) {
    it(`a write becomes stable although the link to one of ${count} nodes is missing`, () => {
      const cluster = new Cluster(count, { isEncoded: true }).open()
      cluster.loses = (from, to, message) => from + to === 1 && message !== undefined
      const progress = watch(cluster, 0)
      cluster.advance(300)
      assert.isTrue(progress()?.isStable)
    })
  }

  it("concurrent waits share their messages", () => {
    const cluster = new Cluster(5).open()
    const node = cluster.nodes[0]!
    for (let i = 0; i < 200; i++) node.watch(node.set(`${i}`, "v"), i)
    cluster.advance(100)
    assert.strictEqual(node.happened("Progress").filter(({ isStable }) => isStable).length, 200)
    assert.isBelow(node.sent.messages, 30)
  })

  it("a write becomes stable although requests and answers are lost", () => {
    const cluster = new Cluster(8).open()
    cluster.loses = () => cluster.random.int(3) === 0
    const progress = watch(cluster, 0)
    assert.isTrue(cluster.until(() => progress()?.isStable === true, 10_000))
  })

  it("the acknowledgement of a member no longer counts after its restart", () => {
    const cluster = new Cluster(3).open()
    cluster.crash(2)
    const progress = watch(cluster, 0)
    cluster.advance(100)
    cluster.present(cluster.nodes[0]!, cluster.restart(1, false))
    cluster.dead(cluster.nodes[0]!, cluster.nodes[2]!)
    cluster.advance(500)
    assert.deepStrictEqual(progress()?.lagging, [{ node: "n001", reason: "Behind" }])
  })

  it("tombstones stay for the maximum offline time if that is shorter than a minute", () => {
    const cluster = new Cluster(3, { maxOfflineTime: 20_000 }).open()
    cluster.nodes[1]!.set("a", "1")
    cluster.advance(500)
    cluster.crash(2)
    for (const index of [0, 1]) cluster.dead(cluster.nodes[index]!, cluster.nodes[2]!)
    cluster.nodes[1]!.set("a", undefined)
    cluster.advance(15_000)
    assert.deepStrictEqual([0, 1].map((index) => cluster.nodes[index]!.tombstones), [1, 1])
    cluster.advance(10_000)
    assert.deepStrictEqual([0, 1].map((index) => cluster.nodes[index]!.tombstones), [0, 0])
  })

  it("a write does not become stable while a peer has the old value, even if the key is rewritten during a session", () => {
    for (let seed = 0; seed < 12; seed++) {
      const cluster = new Cluster(2, {
        seed: `pages ${seed}`,
        hasRumors: false,
        antiEntropy: { interval: 200, comparison: "full" }
      }).open()
      const [a, b] = [cluster.nodes[0]!, cluster.nodes[1]!]
      for (let i = 0; i < 1000; i++) a.set(`${i}`, "old")
      assert.isTrue(cluster.until(() => cluster.isConverged))
      cluster.advance(1000)
      a.watch(a.set("1", "new"))
      for (let i = 0; a.progress()?.isStable !== true && i < 200; i++) {
        a.set("1", `newer ${i}`)
        cluster.advance(3)
      }
      cluster.until(() => a.progress()?.isStable === true)
      assert.notStrictEqual(b.get("1"), "old")
    }
  })

  for (const mode of ["pushPull", "push", "pull"] as const) {
    it(`a delete does not become stable while a member that was cut off still has the key, in the mode ${mode}`, () => {
      // The seed decides which of the two nodes opens the first session.
      for (const seed of "abc") {
        const cluster = new Cluster(3, { seed, antiEntropy: { mode } }).open()
        const [deleter, witness, writer] = [cluster.nodes[0]!, cluster.nodes[1]!, cluster.nodes[2]!]
        // The deleter never receives the write. It only sees that the version vector of the witness covers the write.
        separate(cluster, [deleter.index])
        writer.set("a", "1")
        cluster.advance(1000)
        separate(cluster, [writer.index])
        const deletion = deleter.set("a", undefined)
        cluster.advance(80_000)
        assert.strictEqual(deleter.tombstones, 0)

        separate(cluster, [witness.index])
        deleter.watch(deletion)
        assert.isTrue(cluster.until(() => deleter.progress()?.isStable === true, 10_000))
        assert.isUndefined(writer.get("a"))
      }
    })
  }

  it("the number of stability messages is proportional to the number of nodes", () => {
    const count = scaled(50, 200)
    const cluster = new Cluster(count, {
      antiEntropy: { interval: 3_600_000 }
    }).open()
    // let each node write a key
    for (const node of cluster.nodes) node.set(node.id, "v")
    cluster.advance(1000)
    for (const node of cluster.nodes) node.sent = { messages: 0, bytes: 0, exchanges: 0 }
    const progress = watch(cluster, scaled(30, 120))
    const began = cluster.now
    assert.isTrue(cluster.until(() => progress()?.isStable === true, 5000))
    const intervals = Math.ceil((cluster.now - began) / 250) + 1
    const messages = cluster.nodes.reduce((sum, { sent }) => sum + sent.messages + 2 * sent.exchanges, 0)
    assert.isAtMost(messages, 3 * count * intervals)
    assert.isAtMost(cluster.now - began, 1500)
  })

  it("nodes send no stability messages if no node waits for a write", () => {
    const cluster = new Cluster(4).open()
    watch(cluster, 2)
    cluster.nodes[0]!.set("b", undefined)
    cluster.advance(20_000)
    for (const node of cluster.nodes) node.sent = { messages: 0, bytes: 0, exchanges: 0 }
    cluster.advance(10_000)
    // the only messages are the summaries, one per second
    for (const { sent } of cluster.nodes) {
      assert.isAtMost(sent.messages, 11)
      assert.strictEqual(sent.exchanges, 0)
    }
  })

  it("the progress report counts the members that lack the write, and names up to eight of them", () => {
    const cluster = new Cluster(12).open()
    cluster.loses = (_, __, message) => message === undefined || message._tag === "ReplicaSummary"
    watch(cluster, 0)
    cluster.advance(1000)
    const told = cluster.nodes[0]!.happened("Progress").at(-1)!
    assert.strictEqual(told.count, 11)
    assert.deepStrictEqual(told.lagging.map(({ node }) => node), [1, 2, 3, 4, 5, 6, 7, 8].map(nameOf))
  })
})

class Growing extends ReplicatedCrdt.Service<Growing>()("app/Count", { crdt: GCounter }) {}
/** Another release uses the same name for another kind of counter. */
class TwoWay extends ReplicatedCrdt.Service<TwoWay>()("app/Count", { crdt: PNCounter }) {}

it.simulation(
  "a write is not stable if a member has refused it as malformed",
  { nodes: 2 },
  (sim) =>
    Effect.gen(function*() {
      const writer = yield* sim.on("n0", Layer.build(Growing.layer))
      const member = yield* sim.on("n1", Layer.build(TwoWay.layer))
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      const write = Effect.gen(function*() {
        const count = yield* Growing
        const version = yield* Effect.flatMap(count.update(GCounter.increment), Effect.fromOption)
        return yield* Effect.isSuccess(count.awaitStable(version, { timeout: "5 seconds" }))
      })
      const isStable = yield* sim.on("n0", Effect.provide(write, writer))
      const atMember = yield* sim.on("n1", Context.get(member, TwoWay).value)
      assert.deepStrictEqual({ isStable, atMember }, { isStable: false, atMember: 0 })
    })
)
