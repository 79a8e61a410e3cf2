import { assert, describe, it } from "@effect/vitest"
import { packIds } from "../../../src/broadcast/internal/messages.ts"
import { addressOf, rumor } from "../../broadcast/internal/harness.ts"
import { Node, processId, range } from "./harness.ts"

/** The number of batches of `Node.flood` that a publisher sends without an ack. */
const window = 7

/** A log with this limit holds 100 batches of `Node.flood`. */
const smallStore = { maxBytes: 5_000_000 }

const nack = (...numbers: Array<number>) =>
  ({ _tag: "BatchNack", topic: "topic", processId, numbers, maxAge: 100_000 }) as const

/** Lets n1 acknowledge each batch at once, until the publisher waits for another reason. */
const followWithN1 = (node: Node, topic = "topic") => {
  for (let before = -1; node.accepted > before;) {
    before = node.accepted
    node.acknowledge(2 ** 40, 1, topic)
  }
}

describe("flow control", () => {
  it("a publisher sends one window, and then waits for acks", () => {
    const node = new Node()
    node.flood(100)
    node.advance(500)
    assert.strictEqual(node.accepted, window)
    node.acknowledge(5)
    assert.strictEqual(node.accepted, window + 5)
  })

  it("an ack for a former process of the publisher acknowledges nothing", () => {
    const node = new Node()
    node.flood(100)
    node.receive({ _tag: "BatchAck", topic: "topic", processId: processId + 1, number: 5 })
    assert.strictEqual(node.accepted, window)
  })

  it("a publisher follows its fastest member, until another one is about to lose batches", () => {
    const node = new Node({ nodes: 3, ...smallStore })
    node.flood(1000)
    followWithN1(node)
    assert.strictEqual(node.accepted, 75)
    node.acknowledge(5, 2)
    assert.strictEqual(node.accepted, 80)
  })

  it("a member that is about to lose batches holds up only the busy topic", () => {
    const node = new Node({ nodes: 3, ...smallStore })
    node.flood(1000)
    followWithN1(node)
    node.publish(0, { topic: "quiet" })
    assert.strictEqual(node.accepted, 75 + 1)
  })

  it("two busy topics wait before either of them loses a batch", () => {
    const node = new Node({ nodes: 3, ...smallStore })
    for (const topic of ["a", "b"]) node.flood(1000, topic)
    for (const _ of range(20)) for (const topic of ["a", "b"]) node.acknowledge(2 ** 40, 1, topic)
    assert.isAbove(node.accepted, 75)
    assert.lengthOf([...node.machine.ownBatches.values()], node.accepted)
  })

  it("a slow member holds up a publisher for 4 s, even if its oldest missing batch is always young", () => {
    const node = new Node({ nodes: 3, ...smallStore })
    node.flood(2000)
    for (let millis = 0; millis < 4000; millis += 100) {
      node.acknowledge(millis / 10, 2)
      followWithN1(node)
      assert.isAtMost(node.accepted, millis / 10 + 75)
      node.advance(100)
    }
    followWithN1(node)
    assert.strictEqual(node.accepted, 2000)
  })

  it("a publisher waits one second for a silent member, and not for a dead one", () => {
    const [silent, dead] = [new Node(), new Node()]
    for (const node of [silent, dead]) node.flood(100)
    silent.advance(999)
    assert.strictEqual(silent.accepted, window)
    silent.advance(1)
    dead.setStatus(1, "Dead")
    assert.deepStrictEqual([silent.accepted, dead.accepted], [100, 100])
  })

  it("a publisher waits 10 s for its only member, if that member answers but acknowledges nothing", () => {
    const node = new Node()
    node.flood(100)
    for (let millis = 0; millis < 10_000; millis += 100) {
      assert.strictEqual(node.accepted, window)
      node.acknowledge(0)
      node.advance(100)
    }
    assert.strictEqual(node.accepted, 100)
  })

  it("a member that has joined need not acknowledge earlier batches", () => {
    const node = new Node({ nodes: 1 })
    node.flood(100)
    node.members.set("n1", addressOf(1), undefined)
    node.setStatus(1, "Alive")
    node.flood(100)
    assert.strictEqual(node.accepted, 100 + window)
  })
})

describe("requests for acks", () => {
  it("a quiet publisher sends none", () => {
    const node = new Node()
    for (const value of range(100)) {
      node.publish(value)
      node.advance(1000)
    }
    assert.isEmpty(node.messages("AckRequest"))
  })

  it("a busy publisher sends none while the acks come by themselves", () => {
    const node = new Node()
    node.flood(100)
    for (const number of range(50)) {
      node.acknowledge(number)
      node.advance(100)
    }
    assert.isEmpty(node.messages("AckRequest"))
  })

  it("a publisher asks at most 512 members at once, and then the others", () => {
    const node = new Node({ nodes: 1000 })
    node.flood(2)
    node.advance(200)
    const asked = () => node.messages("AckRequest").map(({ to }) => to)
    assert.lengthOf(asked(), 512)
    for (const index of range(513).slice(1)) node.acknowledge(2, index)
    node.advance(200)
    assert.strictEqual(new Set(asked()).size, 999)
  })
})

describe("the latest number", () => {
  it("is piggybacked after a second, until the member has acknowledged it", () => {
    const node = new Node()
    node.publish(0)
    assert.isEmpty(node.piggybacked())
    node.advance(1000)
    assert.deepStrictEqual(node.piggybacked(), [{
      _tag: "LatestBatch",
      topic: "topic",
      processId,
      number: 1,
      age: 1000
    }])
    node.acknowledge(1)
    node.advance(1000)
    assert.isEmpty(node.piggybacked())
  })

  it("reaches a member that was dead when the batch was published", () => {
    const node = new Node()
    node.publish(0)
    node.acknowledge(1)
    node.setStatus(1, "Dead")
    node.publish(1)
    node.advance(2000)
    node.setStatus(1, "Alive")
    assert.deepStrictEqual(node.gossiped, [addressOf(1)])
    assert.deepInclude(node.piggybacked()[0], { _tag: "LatestBatch", number: 2 })
  })

  it("of many topics does not fill each datagram", () => {
    const node = new Node()
    for (const index of range(50)) node.publish(0, { topic: `topic${index}` })
    node.advance(1000)
    assert.isNotEmpty(node.piggybacked())
    assert.isEmpty(node.piggybacked())
    node.advance(200)
    assert.isNotEmpty(node.piggybacked())
  })
})

describe("a nack", () => {
  it("is answered with the listed batches", () => {
    const node = new Node()
    for (const value of range(5)) {
      node.publish(value)
      node.advance(1)
    }
    const sent = node.messages("Rumor").map(({ message }) => message.id)
    node.clear()
    node.receive(nack(2, 4, 2 ** 48 - 1))
    assert.deepStrictEqual(node.messages("Rumor").map(({ message }) => message.id), [sent[1], sent[3]])
    assert.lengthOf(node.sent, 2)
  })

  it("for an expired batch is answered with `BatchGap`", () => {
    const node = new Node()
    node.publish(0)
    node.advance(70_000)
    node.clear()
    node.receive(nack(1))
    assert.deepStrictEqual(node.sent.map(({ message }) => message), [
      { _tag: "BatchGap", topic: "topic", processId, number: 1, age: 70_000 }
    ])
  })

  it("is still answered after the rumors of other nodes have filled the store", () => {
    const node = new Node({ maxRumors: 256 })
    node.publish(0)
    const { id } = node.messages("Rumor")[0]!.message
    for (const other of range(1000)) node.receive(rumor(other))
    node.clear()
    node.receive(nack(1))
    node.receive({ _tag: "IWant", ids: packIds([id]) })
    assert.deepStrictEqual(node.messages("Rumor").map(({ message }) => message.id), [id, id])
  })
})

it("a flood on one topic evicts no batch of a quiet topic", () => {
  const node = new Node({ nodes: 1, ...smallStore })
  node.publish(0, { topic: "quiet" })
  node.flood(1000)
  const topics = Array.from(node.machine.ownBatches.values(), ({ topic }) => topic)
  assert.include(topics, "quiet")
  assert.isAtMost(topics.length, 101)
})
