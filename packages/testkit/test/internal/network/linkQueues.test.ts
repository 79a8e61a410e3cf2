import * as Address from "@effect-gossip/core/Address"
import { assert, describe, it } from "@effect/vitest"
import * as Schema from "effect/Schema"
import { LinkQueue, LinkQueues, minLimit } from "../../../src/internal/network/linkQueues.ts"

const addressOf = (index: number) => Address.makeUnsafe({ host: `10.0.${index >> 8}.${index & 0xff}`, port: 1 })

const between = (minimum: number, maximum: number) => Schema.Int.check(Schema.isBetween({ minimum, maximum }))

describe("a link queue", () => {
  it("sends datagrams one after another, and is idle afterwards", () => {
    const queue = new LinkQueue()
    assert.strictEqual(queue.addDatagram(5, 100, 1000, 1000), 105)
    assert.strictEqual(queue.addDatagram(5, 50, 1000, 1000), 155)
    assert.isFalse(queue.isIdle(154))
    assert.isTrue(queue.isIdle(155))
    assert.strictEqual(queue.addDatagram(200, 10, 1000, 1000), 210)
  })

  it("refuses a datagram that exceeds its capacity", () => {
    const queue = new LinkQueue()
    assert.strictEqual(queue.addDatagram(0, 100, 1000, 200), 100)
    assert.strictEqual(queue.addDatagram(0, 100, 1000, 200), 200)
    assert.strictEqual(queue.addDatagram(0, 1, 1000, 200), "LinkFull")
    assert.strictEqual(queue.addDatagram(50, 51, 1000, 200), "LinkFull")
    assert.strictEqual(queue.addDatagram(50, 50, 1000, 200), 250)
  })

  it("accepts any datagram while it is idle, even with a capacity of 0", () => {
    const queue = new LinkQueue()
    assert.strictEqual(queue.addDatagram(0, 1000, 1000, 0), 1000)
    assert.strictEqual(queue.addDatagram(999, 1, 1000, 0), "LinkFull")
    assert.strictEqual(queue.addDatagram(1000, 1, 1000, 0), 1001)
  })

  it("sends connection data after all earlier data", () => {
    const queue = new LinkQueue()
    assert.strictEqual(queue.addTcpData(0, 5000, 1000), 5000)
    assert.strictEqual(queue.addTcpData(0, 1000, 1000), 6000)
    assert.strictEqual(queue.addDatagram(0, 500, 1000, Infinity), 6500)
    assert.strictEqual(queue.addTcpData(0, 0, 1000), 6500)
  })

  it("a datagram waits behind all earlier datagrams, but behind no more connection data than half the queue capacity", () => {
    const queue = new LinkQueue()
    queue.addTcpData(0, 10_000, 1000)
    assert.strictEqual(queue.addDatagram(0, 100, 1000, 1000), 600)
    assert.strictEqual(queue.addDatagram(0, 100, 1000, 1000), 700)
    assert.strictEqual(queue.addDatagram(5000, 100, 1000, 1000), 5600)
    assert.strictEqual(queue.addTcpData(5000, 0, 1000), 10_300)
  })

  it("keeps the number of waiting bytes when the bandwidth changes", () => {
    const queue = new LinkQueue()
    queue.addDatagram(0, 1000, 1000, 2000)
    assert.strictEqual(queue.addDatagram(500, 1501, 2000, 2000), "LinkFull")
    assert.strictEqual(queue.addDatagram(500, 1500, 2000, 2000), 500 + 250 + 750)
  })

  it("no delay is longer than a day", () => {
    const queue = new LinkQueue()
    const day = 86_400_000
    assert.strictEqual(queue.addTcpData(0, 1e9, Number.MIN_VALUE), day)
    assert.strictEqual(queue.addDatagram(1, 1, 1e-300, Infinity), day + 1)
    assert.strictEqual(queue.addTcpData(2, 1, 1e300), 2)
  })

  it.prop(
    "preserves the order of datagrams and respects bandwidth and capacity",
    { packets: Schema.Array(Schema.Tuple([between(0, 50), between(0, 1500), Schema.Boolean])) },
    ({ packets }) => {
      const queue = new LinkQueue()
      const bandwidth = 10_000
      const capacity = 4000
      const sent: Array<readonly [size: number, leaves: number]> = []
      let now = 0
      for (const [pause, size, isLeg] of packets) {
        now += pause
        const last = sent.at(-1)?.[1] ?? 0
        if (isLeg) {
          queue.addTcpData(now, size, bandwidth)
          continue
        }
        const leaves = queue.addDatagram(now, size, bandwidth, capacity)
        if (leaves === "LinkFull") continue
        assert.isAtLeast(leaves + 1e-6, Math.max(now, last) + size * 1000 / bandwidth)
        sent.push([size, leaves])
        const waiting = sent.reduce((sum, [size, leaves]) => leaves > now ? sum + size : sum, 0)
        // the link has already sent a part of the current datagram
        assert.isAtMost(waiting, capacity + 1500 + size)
      }
    }
  )
})

describe("link queues", () => {
  it("link queues are removed only while they are idle", () => {
    const queues = new LinkQueues()
    queues.getOrAdd(addressOf(0), 0).addDatagram(0, 10, 1, 1000)
    for (let i = 1; i < 50 * minLimit; i++) queues.getOrAdd(addressOf(i), i).addDatagram(i, 1, 1000, 1000)
    assert.isAtMost(queues.size, 2 * minLimit)
    assert.isTrue(queues.getOrAdd(addressOf(0), 9999).isIdle(10_000))
    assert.isFalse(queues.getOrAdd(addressOf(0), 9999).isIdle(9999))
  })
})
