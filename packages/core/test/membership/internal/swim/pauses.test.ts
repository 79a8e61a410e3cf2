import { assert, describe, it } from "@effect/vitest"
import { addressOf, peer, SwimNode } from "./harness.ts"

describe("a node that was paused, and whose timers run before it reads messages", () => {
  const statuses = (node: SwimNode) => node.machine.members().map((member) => member.status)

  it("suspects no member before it has read the waiting acks", () => {
    const node = new SwimNode({ peers: 5 })
    const { message, to } = node.untilPing()
    node.pause(30_000)
    assert.deepStrictEqual(node.eventTags, [])
    assert.strictEqual(node.countOf("probes failed"), 0)
    assert.strictEqual(node.machine.localHealth, 7)
    node.receive({ _tag: "Ack", nonce: message.nonce }, to)
    node.live(20_000)
    assert.deepStrictEqual(node.eventTags, [])
    assert.strictEqual(node.countOf("probes failed"), 0)
    assert.strictEqual(node.machine.localHealth, 0)
  })

  it("repeats the current probe with the full timeout before it suspects the target", () => {
    const node = new SwimNode({ peers: 5 })
    const { message } = node.untilPing()
    node.clear()
    node.pause(30_000)
    assert.deepStrictEqual(node.messages("PingRequest"), [])
    node.advance(600)
    assert.strictEqual(node.messages("PingRequest").length, 3)
    node.advance(3000)
    assert.strictEqual(node.statusOf(Number(message.target.slice(1))), "Suspect")
  })

  it("restarts the timeout of every suspicion", () => {
    for (const read of ["nothing", "confirmations"] as const) {
      const node = new SwimNode({ peers: 99 })
      node.receive({ ...peer(1).suspect, from: "n50" })
      if (read === "nothing") { for (const from of ["n51", "n52"]) node.receive({ ...peer(1).suspect, from }) }
      node.live(7000)
      node.pause(30_000)
      if (read === "confirmations") { for (const from of ["n51", "n52"]) node.receive({ ...peer(1).suspect, from }) }
      assert.strictEqual(node.statusOf(1), "Suspect")
      node.live(7000)
      assert.strictEqual(node.statusOf(1), "Suspect")
      node.live(2000)
      assert.strictEqual(node.statusOf(1), "Dead")
    }
  })

  it("extends the timeout of each suspicion by the length of a short pause", () => {
    const node = new SwimNode({ peers: 99 })
    for (const from of ["n50", "n51", "n52"]) node.receive({ ...peer(1).suspect, from })
    node.live(4000)
    node.pause(3000)
    node.live(3000)
    assert.strictEqual(node.statusOf(1), "Suspect")
    // The timeout ends after 1 s. The check of the suspect may take one more probe, which bad local health stretches.
    const probeTime = (1 + node.machine.localHealth!) * 1000
    node.live(1100 + probeTime)
    assert.strictEqual(node.statusOf(1), "Dead")
  })

  it("also detects the pause if it reads a message before its timers run", () => {
    const node = new SwimNode({ peers: 99 })
    node.receive({ ...peer(1).suspect, from: "n50" })
    node.live(1000)
    node.now += 60_000
    node.receive({ ...peer(1).suspect, from: "n51" })
    node.receive({ ...peer(1).suspect, from: "n52" })
    node.advance(0)
    assert.notInclude(statuses(node), "Dead")
    assert.strictEqual(node.machine.localHealth, 7)
  })

  it("ignores short delays, which are normal for a process", () => {
    const node = new SwimNode({ peers: 5 })
    for (let i = 0; i < 50; i++) {
      node.live(100)
      node.pause(90)
    }
    assert.strictEqual(node.machine.localHealth, 0)
  })

  it("still detects dead members even if it is paused repeatedly", () => {
    const node = new SwimNode({ peers: 3 })
    for (let i = 0; i < 100; i++) {
      node.advance(200)
      node.pause(200)
    }
    // the node is paused for 20 of the 40 s; while it runs, it starts a suspicion within 9 s even with the worst local
    // health
    assert.isAtLeast(node.countOf("suspicions started"), 2)
    for (let i = 0; i < 200; i++) {
      node.advance(200)
      node.pause(200)
    }
    assert.deepStrictEqual(statuses(node).sort(), ["Alive", "Dead", "Dead", "Dead"])
  })

  it("grants no additional time if `localHealthMax` is 1", () => {
    const node = new SwimNode({ peers: 5, settings: { localHealthMax: 1, suspicionMaxMultiplier: 1 } })
    for (let ping = node.untilPing(); ping.to !== addressOf(1); ping = node.untilPing()) {
      node.receive({ _tag: "Ack", nonce: ping.message.nonce }, ping.to)
    }
    node.receive(peer(1).suspect)
    node.pause(30_000)
    assert.strictEqual(node.statusOf(1), "Dead")
    assert.isAtLeast(node.countOf("probes failed"), 1)
  })

  it("ignores the pause if it has left the cluster or knows no other member", () => {
    const node = new SwimNode({ peers: 3 })
    node.leave()
    node.live(5000)
    node.clear()
    node.pause(60_000)
    node.pause(60_000)
    assert.deepStrictEqual([node.machine.localHealth, node.logs], [0, []])
    const alone = new SwimNode()
    alone.live(5000)
    assert.strictEqual(alone.machine.localHealth, 0)
  })
})
