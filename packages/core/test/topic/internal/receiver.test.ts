import { assert, describe, it } from "@effect/vitest"
import { overTheWire } from "../../broadcast/internal/harness.ts"
import { batch, Node, processId, range } from "./harness.ts"

const position = (number: number, age = 0) => ({ topic: "topic", processId, number, age })

const acks = (node: Node) => node.messages("BatchAck").map(({ message }) => message.number)

const nacks = (node: Node) => node.messages("BatchNack").map(({ message }) => message.numbers)

describe("acks", () => {
  it.each(["topic", "unused"])(
    "a member acknowledges each quarter of a window without being asked, on the topic `%s`",
    (topic) => {
      const node = new Node()
      for (const index of range(5)) node.receive(batch(index + 1, { size: 50_000, topic }))
      assert.deepStrictEqual(acks(node), [2, 4])
    }
  )

  it("a member answers a request at once, with the number before its first hole", () => {
    const node = new Node()
    for (const number of [1, 3]) node.receive(batch(number))
    node.receive({ _tag: "AckRequest", ...position(3) })
    assert.deepStrictEqual(acks(node), [1])
  })

  it("a member piggybacks its answer to the latest number", () => {
    const node = new Node()
    node.receive(batch(1))
    node.receive({ _tag: "LatestBatch", ...position(1) })
    assert.isEmpty(acks(node))
    assert.deepStrictEqual(node.piggybacked(), [{ _tag: "BatchAck", topic: "topic", processId, number: 1 }])
    assert.isEmpty(node.piggybacked())
  })

  it("a busy subscriber holds back the acks of its own topic only", () => {
    const node = new Node()
    node.hasBackPressure = true
    for (const number of [1, 2]) {
      node.receive(batch(number, { size: 50_000 }))
      node.receive({ ...batch(number, { size: 50_000, topic: "other" }), id: 100 + number })
    }
    const topics = () => node.messages("BatchAck").map(({ message }) => message.topic)
    assert.deepStrictEqual(topics(), ["other"])
    node.hasBackPressure = false
    node.step(() => node.machine.onBackPressureEnd())
    assert.deepStrictEqual(topics(), ["other", "topic"])
  })

  it("the answer to the highest possible number is a valid message", () => {
    const node = new Node()
    node.receive({ _tag: "AckRequest", ...position(2 ** 48 - 1, 2 ** 48 - 1) })
    node.receive({ _tag: "AckRequest", ...position(2 ** 48 - 1), topic: "other" })
    node.advance(10_000)
    assert.lengthOf(acks(node), 2)
    for (const { message } of node.sent) overTheWire(message)
  })
})

describe("holes", () => {
  it("a member asks for all missing batches in one nack, after half a second", () => {
    const node = new Node()
    node.receive({ _tag: "LatestBatch", ...position(6) })
    for (const number of [1, 3, 5]) node.receive({ ...batch(number), hops: 1 })
    node.advance(499)
    assert.isEmpty(nacks(node))
    node.advance(1)
    assert.deepStrictEqual(nacks(node), [[2, 4, 6]])
  })

  it("a member sends no nack while the missing batches arrive directly from the publisher", () => {
    const node = new Node()
    node.receive({ _tag: "AckRequest", ...position(10) })
    for (const index of range(10)) {
      node.advance(400)
      node.receive(batch(index + 1))
    }
    assert.isEmpty(nacks(node))
  })

  it("a member skips a single batch that the publisher no longer has, after 5 s", () => {
    const node = new Node()
    for (const number of [1, 3]) node.receive(batch(number))
    node.receive({ _tag: "BatchGap", ...position(2) })
    node.advance(4900)
    assert.deepStrictEqual(node.received, [[1]])
    node.advance(100)
    assert.deepStrictEqual(node.received, [[1], "gap", [3]])
  })

  it("a member skips all expired holes at once", () => {
    const node = new Node()
    for (const number of [2, 4, 6]) node.receive(batch(number))
    node.advance(60_100)
    assert.deepStrictEqual(node.received, ["gap", [2], "gap", [4], "gap", [6]])
  })

  it("a batch with an impossible number reaches the subscription, which reports it as unreadable", () => {
    const node = new Node()
    node.receive(batch(2 ** 50))
    node.receive(batch(1))
    node.advance(10_000)
    assert.deepStrictEqual(node.received, [[], [1]])
  })
})
