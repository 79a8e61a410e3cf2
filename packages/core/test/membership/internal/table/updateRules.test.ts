import { assert, describe, it } from "@effect/vitest"
import type { MemberUpdate } from "../../../support/wire.ts"
import { addressOf, peer, SwimNode, wallClock } from "../swim/harness.ts"

const deadRetention = 60_000

/** Gives the node updates as part of a push-pull sync. */
const sync = (node: SwimNode, ...updates: ReadonlyArray<MemberUpdate>) =>
  node.ask({ _tag: "SyncRequest", id: "n9", address: addressOf(9), table: 0, updates })

/** Returns a new node that has joined through `n2`, whose table contains the update. */
const joinedWith = (update: MemberUpdate): SwimNode => {
  const node = new SwimNode({ settings: { deadRetention } })
  const { address, alive, id } = peer(2)
  node.join(address)
  node.answer(node.syncs[0]!, { _tag: "SyncResponse", id, address, table: 0, updates: [alive, update] })
  return node
}

/** Returns the updates about a member that the node sends in a sync. */
const updatesAbout = (node: SwimNode, id: string) => node.updates.filter((update) => update.id === id)

describe("an operator's removal of a member", () => {
  const removal = { ...peer(1).left, forgotten: true } as const
  const isRemoved = (node: SwimNode) =>
    updatesAbout(node, "n1").some((update) => update._tag === "Left" && update.forgotten === true)

  it("is refused by a node that the member still answers", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive(removal)
    assert.strictEqual(node.statusOf(1), "Alive")
    assert.deepStrictEqual(node.eventTags, [])
  })

  it("is accepted by a node that sees the member as dead", () => {
    const node = new SwimNode({ peers: 3 })
    node.die(peer(1))
    node.receive(removal)
    assert.isTrue(isRemoved(node))
  })

  it("is passed on by a node that has never known the member", () => {
    assert.isTrue(isRemoved(joinedWith(removal)))
  })
})

describe("a leave that is as old as `deadRetention`", () => {
  const leftAgo = (millis: number) => ({ ...peer(1).left, age: millis / 1000 })

  it("does not add an unknown member to the table, although a younger leave does", () => {
    // `forget` shows whether the table has an entry, also for a member that is not listed
    assert.strictEqual(joinedWith(leftAgo(deadRetention)).machine.forget("n1")._tag, "Unknown")
    assert.strictEqual(joinedWith(leftAgo(deadRetention - 1000)).machine.forget("n1")._tag, "Forgotten")
  })

  it("still applies to a member that the node sees as alive", () => {
    const node = new SwimNode({ peers: 3, settings: { deadRetention } })
    node.receive(leftAgo(deadRetention))
    assert.strictEqual(node.statusOf(1), "Left")
  })
})

describe("after its computer has slept for `deadRetention`, a node", () => {
  const woken = () => {
    const node = new SwimNode({ peers: 3, settings: { deadRetention } })
    node.pause(deadRetention)
    return node
  }

  it("tells others about a member again when the table of a peer lists it as alive", () => {
    const node = woken()
    assert.isEmpty(updatesAbout(node, "n1"))
    sync(node, peer(1).alive)
    assert.isNotEmpty(updatesAbout(node, "n1"))
  })

  it("does not take gossip as proof that a member still runs, because the datagram may be from before the sleep", () => {
    const node = woken()
    node.receive(peer(1).alive)
    assert.isEmpty(updatesAbout(node, "n1"))
  })

  it("does not take a peer's suspicion as proof that a member still runs", () => {
    const node = woken()
    sync(node, peer(1).suspect)
    assert.isEmpty(updatesAbout(node, "n1"))
  })
})

describe("a second claim to a name, from a process that has started a second before the first claimant", () => {
  const rival = { ...peer(1, wallClock - 1000).alive, address: addressOf(200) }
  const ownerOf = (node: SwimNode) => node.machine.members().find(({ id }) => id === "n1")?.address

  it("wins if the first claim has just arrived by gossip, so that the order of arrival does not matter", () => {
    const node = new SwimNode()
    node.receive(peer(1).alive)
    node.receive(rival)
    assert.strictEqual(ownerOf(node), rival.address)
  })

  it("also wins if a sync has repeated the first claim in between", () => {
    const node = new SwimNode()
    node.receive(peer(1).alive)
    sync(node, peer(1).alive)
    node.receive(rival)
    assert.strictEqual(ownerOf(node), rival.address)
  })

  it("loses if the node has learned the first claim from the table of a peer", () => {
    const node = new SwimNode()
    sync(node, peer(1).alive)
    node.receive(rival)
    assert.strictEqual(ownerOf(node), addressOf(1))
  })
})
