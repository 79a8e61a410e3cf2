import { assert, describe, it } from "@effect/vitest"
import { addressOf, rumor } from "../../broadcast/internal/harness.ts"
import { Node, range } from "./harness.ts"

describe("batches", () => {
  it("a quiet node sends a single message at once", () => {
    const node = new Node()
    node.publish(1)
    assert.deepStrictEqual(node.received, [[1]])
    assert.lengthOf(node.messages("Rumor"), 1)
  })

  it("a burst shares one batch from its second message on, and uses a connection that is open", () => {
    const node = new Node()
    node.connected.add(addressOf(1))
    for (const value of range(200)) node.publish(value)
    node.advance(0)
    assert.deepStrictEqual(node.received, [[0], range(200).slice(1)])
    assert.deepStrictEqual(node.sent.map(({ isBulk }) => isBulk), [undefined, true])
  })

  it("each batch fits into a datagram while a member has no connection", () => {
    const node = new Node()
    for (const value of range(200)) node.publish(value)
    node.advance(0)
    assert.deepStrictEqual(node.received.flat(), range(200))
    assert.lengthOf(node.messages("Rumor"), node.received.length)
    assert.isBelow(node.received.length, 20)
  })

  it("under load, the first message of a turn joins the batch too", () => {
    const node = new Node()
    for (const id of range(300)) node.receive(rumor(id))
    for (const value of range(100)) node.publish(value)
    node.advance(0)
    assert.deepStrictEqual(node.received, [range(100)])
  })

  it("the first message of a turn leaves at once again, a second after the load", () => {
    const node = new Node()
    for (const id of range(1100)) node.receive(rumor(id))
    node.advance(1000)
    node.publish(1)
    assert.deepStrictEqual(node.received, [[1]])
  })

  it("a batch never exceeds `maxPayloadSize`", () => {
    const node = new Node({ nodes: 1, maxPayloadSize: 2000 })
    for (const value of range(700)) node.publish(value, { size: value < 600 ? 5 : 900 })
    node.advance(0)
    assert.deepStrictEqual(node.received.flat(), range(700))
    for (const { payload } of node.machine.ownBatches.values()) assert.isAtMost(payload.length, 2000)
  })
})
