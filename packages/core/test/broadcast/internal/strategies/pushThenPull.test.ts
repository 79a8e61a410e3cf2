import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { packIds } from "../../../../src/broadcast/internal/messages.ts"
import { pushLimit, pushRounds } from "../../../../src/broadcast/internal/strategies/pushThenPull.ts"
import * as PushThenPull from "../../../../src/broadcast/PushThenPull.ts"
import { addressOf, Cluster, idsOf, Lab, type LabOptions, rumor as anyRumor } from "../harness.ts"

const strategy = (options: PushThenPull.Options = {}) => Effect.runSync(PushThenPull.make(options))

const lab = (nodes: number, config: PushThenPull.Options = {}, options: LabOptions = {}) =>
  new Lab({ nodes, strategy: strategy(config), antiEntropy: { mode: "off" }, pacing: { phase: 0 }, ...options })

const tags = (lab: Lab) => [...new Set(lab.sent.map(({ message }) => message._tag))]

const a = addressOf(1)

const { kind } = strategy()
const rumor: typeof anyRumor = (id, fields) => anyRumor(id, { strategy: kind, ...fields })

describe("push-then-pull", () => {
  it("pushes a rumor for enough rounds to reach about n / ln n nodes", () => {
    assert.strictEqual(pushLimit(1000).toFixed(1), "144.8")
    assert.deepStrictEqual([2, 3, 64, 1000, 10_000].map(pushRounds), [1, 1, 3, 7, 10])
  })

  it("sends nothing without peers", () => {
    for (const pull of ["announced", "always"] as const) {
      const node = lab(1, { pull })
      node.publish()
      node.advance(2000)
      assert.deepStrictEqual(node.sent, [])
    }
  })

  it("pushes a new rumor to one peer per round, starting with the next round", () => {
    const node = lab(100)
    node.publish()
    assert.deepStrictEqual(node.sent, [])
    const counts = Array.from({ length: 7 }, () => {
      node.clear()
      node.advance(200)
      return node.sent.map(({ message }) => message._tag).join(" ")
    })
    const announces = Array.from({ length: 7 }, () => "IHave").join(" ")
    assert.deepStrictEqual(counts, ["Rumor", "Rumor", "Rumor", "Rumor", announces, "", ""])
  })

  it("does not push a rumor in the round in which it has arrived, even if the timer of that round is late", () => {
    const node = lab(100)
    node.publish()
    // the node is paused, so the timer of the round at 200 ms has not run yet
    node.now += 250
    node.receive(rumor(1, { counter: 1 }), a)
    node.advance(50)
    assert.strictEqual(node.messages("Rumor").length, 1)
    assert.notStrictEqual(node.messages("Rumor")[0]!.message.id, 1)
  })

  it("continues counting rounds from the counter in a received rumor", () => {
    const node = lab(100)
    node.receive(rumor(1, { counter: 3 }), a)
    node.advance(200)
    assert.deepStrictEqual(node.messages("Rumor").map(({ message }) => message.counter), [4])
    node.clear()
    node.advance(200)
    assert.deepStrictEqual(tags(node), ["IHave"])
  })

  for (const pull of ["announced", "always"] as const) {
    it(`reaches all nodes with pull: ${pull}`, () => {
      const cluster = new Cluster(100, {
        strategy: strategy({ pull }),
        pacing: { phase: 0 },
        antiEntropy: { mode: "off" }
      })
      cluster.latency = () => 0.01
      const ids = Array.from({ length: 5 }, (_, index) => {
        const id = cluster.publish(index)
        cluster.advance(200)
        return id
      })
      cluster.advance(3000)
      for (const id of ids) assert.strictEqual(cluster.reached(id), 100)
      assert.isAtMost(cluster.report().payloadMessages / 5 / 99, 1.03)
    })
  }

  describe("with pull: always", () => {
    const always = { pull: "always" } as const

    it("sends a pull message to one peer per round, whether or not it has rumors", () => {
      const node = lab(10, always)
      node.advance(1000)
      assert.deepStrictEqual(node.sent.map(({ message }) => message._tag), Array.from({ length: 5 }, () => "Pull"))
      node.clear()
      node.receive(rumor(1), a)
      node.advance(200)
      assert.deepStrictEqual(node.messages("Pull").map(({ message }) => idsOf(message.have)), [[1]])
    })

    it("answers a pull message with the rumors that the peer does not list", () => {
      const node = lab(1000, always)
      for (const id of [1, 2, 3]) node.receive(rumor(id, { hops: 9 }), a)
      node.advance(200)
      node.clear()
      node.receive({ _tag: "Pull", strategy: kind, have: packIds([2]) }, a)
      assert.deepStrictEqual(node.messages("Rumor").map(({ message }) => [message.id, message.requested]), [
        [1, true],
        [3, true]
      ])
      node.advance(30 * 200)
      node.clear()
      node.receive({ _tag: "Pull", strategy: kind }, a)
      assert.deepStrictEqual(node.sent, [])
    })

    it("answers with at most 32 rumors, and lists at most 128 rumors in its own pull messages", () => {
      const node = lab(1000, always)
      for (let id = 0; id < 300; id++) node.receive(rumor(id, { hops: 9 }), a)
      node.advance(200)
      node.clear()
      node.receive({ _tag: "Pull", strategy: kind }, a)
      assert.strictEqual(node.messages("Rumor").length, 32)
      node.advance(200)
      const have = idsOf(node.messages("Pull")[0]!.message.have)
      assert.deepStrictEqual([have.length, have[0], have.at(-1)], [128, 172, 299])
    })

    it("if the peer's list is full, sends only rumors that are newer than those in the list", () => {
      const node = lab(1000, always)
      for (let id = 0; id < 200; id++) {
        node.advance(1)
        node.receive(rumor(id, { hops: 9 }), a)
      }
      node.advance(200)
      node.clear()
      const have = Array.from({ length: 128 }, (_, index) => 70 + index)
      node.receive({ _tag: "Pull", strategy: kind, have: packIds(have) }, a)
      assert.deepStrictEqual(node.messages("Rumor").map(({ message }) => message.id), [198, 199])
    })

    it("reaches all nodes, and hardly any node gets the same payload twice", () => {
      const cluster = new Cluster(60, { strategy: strategy(always), antiEntropy: { mode: "off" } })
      const ids = Array.from({ length: 10 }, (_, index) => {
        const id = cluster.publish(index)
        cluster.advance(70)
        return id
      })
      cluster.advance(4000)
      for (const id of ids) assert.strictEqual(cluster.reached(id), 60)
      assert.isAtMost(cluster.report().payloadMessages / 10 / 59, 1.03)
    })
  })
})
