import { assert, describe, it } from "@effect/vitest"
import { addressOf, peer, SwimNode, wallClock } from "../swim/harness.ts"

const year = 365 * 24 * 60 * 60 * 1000
const self = (incarnation = wallClock) => peer(0, incarnation)

describe("a node", () => {
  it("uses the time of its wall clock as its first incarnation, and gossips the update about itself", () => {
    const node = new SwimNode()
    assert.strictEqual(node.incarnationOf(0), wallClock)
    assert.strictEqual(node.statusOf(0), "Alive")
    assert.deepStrictEqual(node.gossiped, [])
    assert.strictEqual(node.machine.piggyback(1394, addressOf(1)).length, 0)
    node.receive(peer(1).alive)
    assert.strictEqual(node.machine.piggyback(1394, addressOf(1)).length, 2)
  })

  for (const update of ["suspect", "dead", "left"] as const) {
    it(`refutes an update that says it is ${update}, with the next incarnation`, () => {
      const node = new SwimNode({ peers: 3 })
      node.receive(self()[update])
      assert.strictEqual(node.statusOf(0), "Alive")
      assert.strictEqual(node.incarnationOf(0), wallClock + 1)
      assert.strictEqual(node.countOf(`refutations ${self()[update]._tag}`), 1)
      assert.match(node.logs[0]!, new RegExp(`^Info: a member .*${update}.*, so this node tells the cluster`))
      assert.include(node.eventTags, "Updated n0")
      node.receive(self()[update])
      assert.strictEqual(node.incarnationOf(0), wallClock + 1)
    })
  }

  it("refutes an update by choosing an incarnation above the one in the update", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive(self(wallClock + 1000).dead)
    assert.strictEqual(node.incarnationOf(0), wallClock + 1001)
  })

  it("ignores updates about its earlier incarnations", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive(self(wallClock - 1).dead)
    node.receive(self(wallClock - 1).alive)
    node.receive(self().alive)
    assert.strictEqual(node.incarnationOf(0), wallClock)
    assert.strictEqual(node.countOf("refutations Dead") + node.countOf("refutations Alive"), 0)
  })

  it("chooses a higher incarnation than its previous process, even if the clock of that process was ahead", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive(self(wallClock + 5000).alive)
    assert.strictEqual(node.incarnationOf(0), wallClock + 5001)
    assert.strictEqual(node.countOf("refutations Alive"), 1)
  })

  it("refutes an update that has its current incarnation but different metadata", () => {
    const node = new SwimNode({ peers: 3, metadata: Uint8Array.of(1) })
    node.receive({ ...self().alive, metadata: Uint8Array.of(2) })
    assert.strictEqual(node.incarnationOf(0), wallClock + 1)
    assert.deepStrictEqual(node.machine.self.metadata, Uint8Array.of(1))
  })

  it("a refutation contains the node's current metadata", () => {
    const node = new SwimNode({ peers: 3, metadata: Uint8Array.of(1) })
    node.machine.setMetadata(Uint8Array.of(9))
    assert.strictEqual(node.incarnationOf(0), wallClock + 1)
    node.receive(self(wallClock + 1).suspect)
    assert.strictEqual(node.incarnationOf(0), wallClock + 2)
    assert.deepStrictEqual(node.machine.self.metadata, Uint8Array.of(9))
  })

  it("refuses incarnations that are more than a year ahead of its clock", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive(self(wallClock + year + 1).dead)
    node.receive(peer(1, wallClock + year + 1).alive)
    node.receive(peer(7, 2 ** 48 - 1).alive)
    assert.strictEqual(node.incarnationOf(0), wallClock)
    assert.strictEqual(node.incarnationOf(1), wallClock)
    assert.isUndefined(node.statusOf(7))
    assert.strictEqual(node.countOf("drops FutureIncarnation"), 3)
    node.receive(peer(1, wallClock + year).alive)
    assert.strictEqual(node.incarnationOf(1), wallClock + year)
    // the limit advances with the clock
    node.advance(1000)
    node.receive(peer(1, wallClock + year + 1).alive)
    assert.strictEqual(node.incarnationOf(1), wallClock + year + 1)
  })

  it("after a defect, has a higher incarnation and still knows its metadata and members", () => {
    const before = new SwimNode({ peers: 3, metadata: Uint8Array.of(1) })
    before.receive(self(wallClock + 10).suspect)
    const after = new SwimNode({ previous: before.machine, metadata: Uint8Array.of(2) })
    assert.strictEqual(after.incarnationOf(0), wallClock + 12)
    assert.deepStrictEqual(after.machine.self.metadata, Uint8Array.of(1))
    assert.strictEqual(after.machine.members().length, 4)
    // the node immediately starts a sync with each member
    assert.deepStrictEqual(after.syncs.length, 3)
  })

  it("after a second defect in a row, starts with an empty member list", () => {
    const before = new SwimNode({ peers: 3 })
    const after = new SwimNode({ saved: before.machine.saveState(true) })
    assert.strictEqual(after.machine.members().length, 1)
    assert.strictEqual(after.syncs.length, 3)
  })
})
