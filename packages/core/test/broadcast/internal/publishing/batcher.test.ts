import { assert, describe, it } from "@effect/vitest"
import { framesOf, splitBatch } from "../../../../src/broadcast/internal/order/batch.ts"
import { Reader, Writer } from "../../../../src/internal/bytes.ts"
import { Cluster, Lab, type LabOptions, rumor } from "../harness.ts"

const frame = (number: number, size: number) =>
  new Writer(size + 3).number(size).byte(0x20).uint32(number).raw(new Uint8Array(size - 5)).done()

const publish = (lab: Lab, number: number, { size = 100, topic = "topic" } = {}) => {
  const submission = { topic, message: frame(number, size) }
  lab.machine.outbox.add(submission)
  lab.step(() => lab.machine.publishMessage(submission, () => {}))
}

const messagesOf = (lab: Lab): Array<number> =>
  lab.delivered.filter(({ topic }) => topic === "topic").flatMap(({ payload }) =>
    framesOf(payload, splitBatch(payload, new Set([""]))!.get("")![0]!)
      .map((message) => new Reader(new Reader(message).bytes().subarray(1)).uint32())
  )

const range = (length: number) => Array.from({ length }, (_, index) => index)

/** Makes a node that has just received a burst of rumors. */
const busyLab = (options: LabOptions = {}) => {
  const lab = new Lab(options)
  for (const id of range(1100)) lab.receive(rumor(id))
  lab.clear()
  return lab
}

describe("batches of messages", () => {
  it("a quiet node sends each message of a burst immediately", () => {
    const lab = new Lab()
    for (const number of range(256)) publish(lab, number)
    assert.lengthOf(lab.delivered, 256)
  })

  it("a busy node sends the messages of one turn in one rumor, at the end of the turn", () => {
    const lab = busyLab()
    for (const number of range(100)) publish(lab, number)
    lab.advance(0)
    assert.deepStrictEqual(messagesOf(lab), range(100))
    assert.lengthOf(lab.delivered, 1)
  })

  it("a node begins to batch if it is too slow for a high rate", () => {
    const lab = new Lab()
    for (const number of range(640)) {
      publish(lab, number, { size: 20 })
      if (number % 32 === 31) lab.advance(100)
    }
    assert.lengthOf(lab.delivered, 256 + 12)
  })

  it("a node begins to batch if it manages only one of the waiting messages in each turn", () => {
    const lab = new Lab()
    const submissions = range(300).map((number) => ({ topic: "topic", message: frame(number, 20) }))
    for (const submission of submissions) lab.machine.outbox.add(submission)
    for (const submission of submissions) {
      lab.step(() => lab.machine.publishMessage(submission, () => {}))
      lab.advance(10)
    }
    assert.deepStrictEqual(messagesOf(lab), range(300))
    assert.lengthOf(lab.delivered, 256 + 1)
  })

  it("a node stops batching within a second after the load", () => {
    const lab = busyLab()
    lab.advance(1000)
    for (const number of range(10)) publish(lab, number)
    assert.lengthOf(lab.delivered, 10)
  })

  it("a batch never exceeds the limits of its receivers", () => {
    const lab = busyLab({ maxPayloadSize: 2000 })
    for (const number of range(700)) publish(lab, number, { size: number < 600 ? 5 : 900 })
    lab.advance(1000)
    assert.deepStrictEqual(messagesOf(lab), range(700))
    for (const { payload } of lab.delivered) assert.isAtMost(payload.length, 2000)
  })

  it("a restart after a defect sends the open batch", () => {
    const lab = busyLab()
    for (const number of range(3)) publish(lab, number)
    assert.deepStrictEqual(messagesOf(new Lab({ kept: lab.machine.kept })), [0, 1, 2])
  })

  it("with 1,000 messages and 200 writes per second, a node gets all messages after an outage of 50 s [slow]", () => {
    const cluster = new Cluster(3)
    const away = cluster.labs[2]!
    for (const number of range(90_000)) {
      if (number === 30_000) cluster.loses = (_, from, to) => from === away || to === away
      if (number === 80_000) cluster.loses = () => false
      const lab = cluster.labs[number % 3]!
      publish(lab, number)
      if (number % 5 === 0) lab.tryPublish("write", "oneshot:map")
      cluster.advance(1)
    }
    cluster.advance(10_000)
    for (const lab of cluster.labs) {
      const messages = messagesOf(lab)
      assert.deepStrictEqual([messages.length, new Set(messages).size], [90_000, 90_000])
    }
  })

  it("a node that joins a cluster with full stores gets all new messages, although the network loses 5% [slow]", () => {
    const cluster = new Cluster(3, { maxBytes: 4 * 1024 * 1024 })
    for (const number of range(70_000)) {
      if (number === 50_000) {
        cluster.replace(2)
        cluster.loses = () => cluster.random.nextDoubleUnsafe() < 0.05
      }
      publish(cluster.labs[number % 2]!, number, { size: 450 })
      cluster.advance(1)
    }
    cluster.advance(5000)
    const messages = messagesOf(cluster.labs[2]!).filter((number) => number >= 50_000)
    assert.deepStrictEqual([messages.length, new Set(messages).size], [20_000, 20_000])
  })
})
