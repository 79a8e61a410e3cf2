import { assert, describe, it } from "@effect/vitest"
import { addressOf, decodeMessage, peer, SwimNode } from "./harness.ts"

/** Settings of a node that sends no probes, so that its table does not change. */
const quiet = { probeInterval: 3_600_000 }

const many = (count: number) => Array.from({ length: count }, (_, index) => peer(1000 + index))

/** Returns a node that has joined through n1, and has received these updates. */
const joined = (updates: SwimNode["updates"]) => {
  const { address, alive, id } = peer(1)
  const node = new SwimNode({ seeds: [address], settings: quiet })
  node.answer(node.takeRequests()[0]!, { _tag: "SyncResponse", id, address, table: 0, updates: [alive, ...updates] })
  return node
}

const queued = (node: SwimNode) => node.machine.piggyback(1_000_000, addressOf(1)).map((bytes) => decodeMessage(bytes))

describe("many departed members", () => {
  const departed = many(500).map(({ left }) => ({ ...left, age: 3600 }))

  it("a joining node does not gossip about members that departed before it came", () => {
    assert.isEmpty(queued(joined(departed)).filter(({ _tag }) => _tag === "Left"))
  })

  it("a leave does not wait for other updates", () => {
    const node = new SwimNode({ peers: 5, settings: quiet })
    for (const { alive, left } of many(500)) for (const update of [alive, left]) node.receive(update)
    const leave = node.leave()
    node.advance(1000)
    assert.strictEqual(leave.completions, 1)
  })

  it("a sync lists the 64 latest departed members, and those that the peer names", () => {
    const { address, id } = peer(1)
    const buckets = new Uint8Array(256).fill(1)
    const updates = [peer(1000).alive]
    const response = joined([...updates, ...departed]).ask({
      _tag: "SyncRequest",
      id,
      address,
      table: 0,
      buckets,
      updates
    })
    assert(response?._tag === "SyncResponse")
    const listed = response.updates!.filter(({ _tag }) => _tag === "Left")
    assert.sameMembers(listed.map(({ id }) => id), ["n1000", ...departed.slice(-64).map(({ id }) => id)])
  })

  it("a node corrects a peer that lists a member that left long ago", () => {
    const node = joined([peer(1000).alive, ...departed])
    node.advance(30_000)
    const { address, id } = peer(1)
    node.answer(node.takeRequests()[0]!, { _tag: "SyncResponse", id, address, table: 0, updates: [peer(1000).alive] })
    const { message } = node.syncs[0]!
    assert(message._tag === "SyncRequest")
    assert.strictEqual(message.updates!.find(({ id }) => id === "n1000")?._tag, "Left")
  })

  it("old crashes do not hide the latest dead members from a node that reconnects", () => {
    const dead = many(1000).map(({ dead }, index) => ({ ...dead, age: 600 + index }))
    const node = joined(dead)
    node.advance(20 * 60_000)
    const contacted = node.syncs.map(({ to }) => dead.findIndex(({ address }) => address === to))
    assert.isAtLeast(contacted.filter((index) => index >= 0 && index < 16).length, 10)
    assert.isAtLeast(contacted.filter((index) => index >= 16).length, 10)
  })
})

describe("a large cluster", () => {
  /** Returns a node among 200 that has suspected n1 for 6 s. The suspicion timeout is 9.2 s. */
  const suspecting = ({ answers }: { readonly answers: boolean }) => {
    const node = new SwimNode({ peers: 199 })
    if (!answers) node.onStep = () => {}
    for (const from of ["n2", "n3", "n4"]) node.receive({ ...peer(1).suspect, from })
    node.live(6000)
    return node
  }

  it("a node accepts a reported death after a single unanswered message", () => {
    const node = suspecting({ answers: false })
    node.receive(peer(1).dead)
    assert.strictEqual(node.statusOf(1), "Dead")
    assert.lengthOf(node.sent.filter(({ to }) => to === addressOf(1)), 1)
    assert.isEmpty(node.messages("PingRequest"))
  })

  it("without a reported death, a node tries all paths before it declares a suspect dead", () => {
    const node = suspecting({ answers: false })
    node.live(7000)
    assert.strictEqual(node.statusOf(1), "Dead")
    assert.lengthOf(node.messages("PingRequest"), 3)
    assert.lengthOf(node.tcpPings, 1)
  })

  it("a suspect that answers the single message is told of the suspicion", () => {
    assert.include(suspecting({ answers: true }).messages("Suspect").map(({ to }) => to), addressOf(1))
  })

  it("a reported death of a member that was not suspected before needs a full check", () => {
    const node = new SwimNode({ peers: 199 })
    node.receive(peer(1).dead)
    node.live(600)
    assert.strictEqual(node.statusOf(1), "Suspect")
    assert.lengthOf(node.messages("PingRequest"), 3)
  })

  it("a joining node gossips only about itself", () => {
    assert.deepStrictEqual(queued(joined(many(200).map(({ alive }) => alive))), [peer(0).alive])
  })
})
