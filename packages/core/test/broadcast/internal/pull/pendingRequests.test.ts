import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as DirectMailWithRepair from "../../../../src/broadcast/DirectMailWithRepair.ts"
import { packIds } from "../../../../src/broadcast/internal/messages.ts"
import type { Message } from "../../../support/wire.ts"
import { addressOf, Cluster, idsOf, Lab, rumor, sizeOnTheWire } from "../harness.ts"

const announce = (...ids: ReadonlyArray<number>): Message => ({ _tag: "IHave", ids: packIds(ids) })

const asked = (lab: Lab) => lab.messages("IWant").map(({ message, to }) => [to, ...idsOf(message.ids)])

const [a, b, c, d, e, f] = [1, 2, 3, 4, 5, 6].map(addressOf) as [
  ReturnType<typeof addressOf>,
  ReturnType<typeof addressOf>,
  ReturnType<typeof addressOf>,
  ReturnType<typeof addressOf>,
  ReturnType<typeof addressOf>,
  ReturnType<typeof addressOf>
]

describe("a node that gets announcements", () => {
  it("requests each missing rumor once", () => {
    const lab = new Lab()
    lab.receive(rumor(1))
    lab.clear()
    lab.receive(announce(1, 2, 3), a)
    assert.deepStrictEqual(asked(lab), [[a, 2, 3]])
    lab.receive(announce(2, 3, 4), b)
    lab.receive(announce(2, 2, 4), a)
    assert.deepStrictEqual(asked(lab), [[a, 2, 3], [b, 4]])
    assert.strictEqual(lab.machine.pendingRequests, 3)
  })

  it("asks the next announcer when a request times out", () => {
    const lab = new Lab()
    for (const from of [a, b, b, c, a]) lab.receive(announce(1), from)
    lab.clear()
    lab.advance(249)
    assert.deepStrictEqual(asked(lab), [])
    lab.advance(1)
    assert.deepStrictEqual(asked(lab), [[b, 1]])
    lab.advance(500)
    assert.deepStrictEqual(asked(lab), [[b, 1], [c, 1]])
  })

  it("if only one peer has announced a rumor, requests it four times and doubles the wait each time", () => {
    const lab = new Lab()
    lab.receive(announce(1), a)
    for (const [index, wait] of [250, 500, 1000].entries()) {
      lab.advance(wait - 1)
      assert.strictEqual(asked(lab).length, index + 1)
      lab.advance(1)
      assert.strictEqual(asked(lab).length, index + 2)
    }
    lab.advance(1999)
    assert.strictEqual(lab.dropped("NoAnswer"), 0)
    lab.advance(1)
    assert.deepStrictEqual(asked(lab), [[a, 1], [a, 1], [a, 1], [a, 1]])
    assert.strictEqual(lab.dropped("NoAnswer"), 1)
    assert.strictEqual(lab.machine.pendingRequests, 0)
    // a new announcement starts a new request
    lab.receive(announce(1), d)
    assert.deepStrictEqual(asked(lab).at(-1), [d, 1])
  })

  it("sets the timeout for a peer to twice its last response time, up to two seconds", () => {
    const lab = new Lab({ antiEntropy: { mode: "off" } })
    /**
     * Two peers announce a rumor, and the first one sends it after `takes` ms. Returns the time at which the node
     * requests it from the second one.
     */
    const secondRequests = (id: number, takes: number) => {
      lab.receive(announce(id), a)
      lab.receive(announce(id), b)
      lab.clear()
      const times: Array<number> = []
      for (let waited = 0; waited < takes; waited++) {
        if (asked(lab).length > times.length) times.push(waited)
        lab.advance(1)
      }
      lab.receive(rumor(id, { requested: true }), a)
      return times
    }
    assert.deepStrictEqual(secondRequests(1, 600), [250])
    assert.deepStrictEqual(secondRequests(2, 600), [])
    assert.deepStrictEqual(secondRequests(3, 1199), [])
    assert.deepStrictEqual(secondRequests(4, 3000), [2000])
    assert.deepStrictEqual(secondRequests(5, 300), [])
    assert.deepStrictEqual(secondRequests(6, 1000), [600])
    assert.deepStrictEqual(secondRequests(7, 10), [])
    assert.deepStrictEqual(secondRequests(8, 300), [250])
  })

  it("receives each rumor only once, even over slow links", () => {
    const strategy = Effect.runSync(DirectMailWithRepair.make({ fanOut: 0 }))
    const cluster = new Cluster(30, { strategy, antiEntropy: { mode: "off" } })
    cluster.latency = (random) => 350 + 50 * random.nextDoubleUnsafe()
    const copies = () => {
      const before = cluster.report().payloadMessages
      for (let i = 0; i < 10; i++) {
        const id = cluster.publish(i)
        cluster.advance(10_000)
        assert.strictEqual(cluster.reached(id), 30)
      }
      return (cluster.report().payloadMessages - before) / 300
    }
    copies()
    assert.isAtMost(copies(), 1.05)
  })

  it("remembers at most four peers that have announced the same rumor", () => {
    const lab = new Lab()
    for (const from of [a, b, c, d, e, f]) lab.receive(announce(1), from)
    lab.advance(10_000)
    assert.deepStrictEqual(asked(lab).map(([to]) => to), [a, b, c, d])
  })

  it("when several requests time out, asks the next peer for all these rumors in one message", () => {
    const lab = new Lab()
    for (const from of [a, b]) lab.receive(announce(1, 2, 3), from)
    lab.receive(rumor(2), a)
    lab.clear()
    lab.advance(250)
    assert.deepStrictEqual(asked(lab), [[b, 1, 3]])
  })

  it("closes the request when the rumor arrives from any peer", () => {
    const lab = new Lab()
    lab.receive(announce(1), a)
    lab.receive(announce(1), b)
    lab.receive(rumor(1), c)
    assert.strictEqual(lab.machine.pendingRequests, 0)
    lab.clear()
    lab.advance(600)
    assert.deepStrictEqual(asked(lab), [])
    assert.strictEqual(lab.dropped("NoAnswer"), 0)
  })

  it("each request has its own timeout", () => {
    const lab = new Lab()
    lab.receive(announce(1), a)
    lab.receive(announce(1), b)
    lab.advance(100)
    lab.receive(announce(2), a)
    lab.receive(announce(2), c)
    lab.clear()
    lab.advance(150)
    assert.deepStrictEqual(asked(lab), [[b, 1]])
    lab.advance(100)
    assert.deepStrictEqual(asked(lab), [[b, 1], [c, 2]])
    // the node stops requesting a rumor 3750 ms after the announcement
    lab.advance(3399)
    assert.strictEqual(lab.machine.pendingRequests, 2)
    lab.advance(1)
    assert.strictEqual(lab.machine.pendingRequests, 1)
  })

  it("limits the number of pending requests, and lets one announcing peer use at most a quarter of that limit", () => {
    const lab = new Lab({ maxPendingRequests: 40 })
    const ids = (start: number, count: number) => Array.from({ length: count }, (_, index) => start + index)
    lab.receive(announce(...ids(0, 100)), a)
    assert.strictEqual(lab.machine.pendingRequests, 10)
    assert.strictEqual(lab.dropped("RequestsFull"), 90)
    for (const [index, from] of [b, c, d, e, f].entries()) lab.receive(announce(...ids(1000 * (index + 1), 100)), from)
    assert.strictEqual(lab.machine.pendingRequests, 40)
    lab.advance(3750)
    assert.strictEqual(lab.machine.pendingRequests, 0)
    lab.receive(announce(5), a)
    assert.strictEqual(lab.machine.pendingRequests, 1)
  })

  it("gets a rumor by anti-entropy if other peers had taken all the room at the time of its announcement", () => {
    const cluster = new Cluster(2, { maxPendingRequests: 4 })
    const lab = cluster.labs[0]!
    for (const [id, from] of [b, c, d, e].entries()) lab.receive(announce(id), from)
    const id = cluster.publish(1, new Uint8Array(100_000))
    cluster.advance(1000)
    assert.isAbove(lab.dropped("RequestsFull"), 0)
    assert.strictEqual(cluster.reached(id), 1)
    // the other requests end after 3750 ms, and a comparison follows within 1 s
    cluster.advance(4000)
    assert.strictEqual(cluster.reached(id), 2)
  })

  it("sets timers only while requests are open", () => {
    const lab = new Lab()
    assert.strictEqual(lab.timers.size, 0)
    for (let id = 0; id < 100; id++) lab.receive(announce(id), a)
    assert.strictEqual(lab.timers.size, 1)
    lab.advance(3750)
    assert.strictEqual(lab.timers.size, 0)
  })

  it("splits a long list of ids across as many datagrams as needed", () => {
    const lab = new Lab({ maxDatagramSize: 120 })
    lab.receive(announce(...Array.from({ length: 30 }, (_, index) => index)), a)
    assert.deepStrictEqual(asked(lab).map((ids) => ids.length - 1), [10, 10, 10])
  })
})

describe("a node that gets an IWant", () => {
  it("sends each requested rumor once, and skips rumors that it does not have", () => {
    const lab = new Lab()
    for (const id of [1, 2]) lab.receive(rumor(id))
    lab.clear()
    lab.receive({ _tag: "IWant", ids: packIds([1, 7, 1, 2]) }, a)
    assert.deepStrictEqual(
      lab.messages("Rumor").map(({ message, to }) => [to, message.id, message.requested, message.repair]),
      [[a, 1, true, undefined], [a, 2, true, undefined]]
    )
    assert.strictEqual(lab.sent.length, 2)
  })

  it("sends the current age and the number of hops with the rumor", () => {
    const lab = new Lab()
    lab.receive(rumor(1, { age: 40, hops: 2 }))
    lab.advance(60.7)
    lab.clear()
    lab.receive({ _tag: "IWant", ids: packIds([1]) }, a)
    const { age, hops } = lab.messages("Rumor")[0]!.message
    assert.deepStrictEqual([age, hops], [100, 3])
  })

  it("sends at most 64 KiB in datagrams, and announces the other rumors, so that the peer pulls them over a connection", () => {
    const lab = new Lab()
    const ids = Array.from({ length: 100 }, (_, index) => index)
    for (const id of ids) lab.receive(rumor(id, { payload: new Uint8Array(1000) }))
    lab.clear()
    lab.receive({ _tag: "IWant", ids: packIds(ids) }, a)
    const sent = lab.messages("Rumor").map(({ message }) => message.id)
    assert.isAtLeast(sent.length, 60)
    assert.isAtMost(lab.messages("Rumor").reduce((sum, { message }) => sum + sizeOnTheWire(message), 0), 64 * 1024)
    assert.deepStrictEqual(sent, ids.slice(0, sent.length))
    assert.deepStrictEqual(
      lab.messages("IHave").flatMap(({ message }) => idsOf(message.large)),
      ids.slice(sent.length)
    )
  })
})
