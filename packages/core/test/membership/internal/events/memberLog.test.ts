import { assert, describe, it } from "@effect/vitest"
import { addressOf, peer, SwimNode, wallClock } from "../swim/harness.ts"

const member = `member n1 at ${addressOf(1)}`

describe("the log of a node", () => {
  it("the log has a line when a member joins, is suspected, refutes, dies, returns and leaves", () => {
    const node = new SwimNode({ peers: 0 })
    node.receive(peer(1).alive)
    node.receive(peer(1).suspect)
    node.receive(peer(1, wallClock + 1).alive)
    node.die(peer(1, wallClock + 1))
    node.receive(peer(1, wallClock + 2).alive)
    node.receive(peer(1, wallClock + 2).left)
    assert.deepStrictEqual(node.logs.filter((line) => line.startsWith(`Info: ${member}`)), [
      `Info: ${member} joined`,
      `Info: ${member} is suspected: it does not answer accuser`,
      `Info: ${member} refuted its suspicion`,
      `Info: ${member} is suspected: it does not answer accuser`,
      `Info: ${member} died`,
      `Info: ${member} has returned after it was declared dead`,
      `Info: ${member} has left the cluster`
    ])
  })

  it("the log has at most 20 lines in 10 s, and then one line that counts the other changes", () => {
    const node = new SwimNode({ peers: 0 })
    for (let index = 1; index <= 100; index++) node.receive(peer(index).alive)
    for (let index = 1; index <= 3; index++) node.receive(peer(index).left)
    assert.strictEqual(node.logs.length, 20)
    node.live(10_000)
    assert.strictEqual(node.logs[20], "Info: more members changed in the last 10 s: 80 × joined, 3 × left")
    node.receive(peer(4).left)
    assert.strictEqual(node.logs.at(-1), `Info: member n4 at ${addressOf(4)} has left the cluster`)
  })
})
