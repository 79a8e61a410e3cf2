import { assert, describe, it } from "@effect/vitest"
import type { MemberUpdate } from "../../../../src/membership/internal/messages.ts"
import { encodeMessage } from "../../../support/wire.ts"
import type { Of } from "../testNode.ts"
import { addressOf, BusNode, cluster, gossipEntry, nodeTimeout, peer, run, settled, wallClock } from "./harness.ts"

const meet = (node: BusNode, index: number) =>
  node.ask({ _tag: "Meet", self: peer(index).alive }, addressOf(index)) as Of<"BusPong"> | undefined

/** Returns the PONG with which a member answers a MEET. */
const pongOf = (index: number, members: ReadonlyArray<MemberUpdate> = []): Of<"BusPong"> => ({
  _tag: "BusPong",
  self: peer(index).alive,
  nonce: 0,
  gossip: [],
  uptime: 1,
  members
})

describe("MEET", () => {
  it("MEET adds its sender as a member, and is answered with the list of all members", () => {
    const node = new BusNode({ peers: 3 })
    const met = meet(node, 9)!
    assert.strictEqual(node.statusOf(9), "Alive")
    assert.strictEqual(met.self.id, "n0")
    assert.sameMembers(met.members!.map(({ id }) => id), ["n1", "n2", "n3", "n9"])
    assert.notInclude(met.members!.map(({ id }) => id), "n0")
  })

  it("the response lists dead and suspected members, but the joining node keeps its own view of live members", () => {
    const node = new BusNode({ peers: 4 })
    node.receive({ _tag: "Fail", update: { ...peer(1).dead, from: "n2" } })
    node.advance(2 * nodeTimeout, [2, 3])
    const met = meet(node, 9)!
    const kinds = met.members!.map((update) => `${update._tag} ${update.id}`)
    assert.includeMembers(kinds, ["Dead n1", "Alive n2", "Alive n4", "Suspect n4"])

    const joining = new BusNode({ index: 9, seeds: [node.address] })
    joining.know(1)
    joining.answer(joining.requests[0]!, met)
    assert.strictEqual(joining.statusOf(1), "Alive")
    // the joining node must know all voters, even if they are not reachable
    assert.strictEqual(joining.statusOf(4), "Suspect")
    joining.advance(100, [4])
    assert.strictEqual(joining.statusOf(4), "Alive")
  })

  it("if MEET only reconnects known nodes, the response does not bring back forgotten members", () => {
    const stays = new BusNode({ peers: 3 })
    stays.advance(2 * nodeTimeout, [2])
    const met = meet(stays, 9)!
    assert.include(met.members!.map((update) => `${update._tag} ${update.id}`), "Suspect n3")

    const node = new BusNode({ index: 9, seeds: [addressOf(5)] })
    node.know(1)
    node.know(2)
    node.answer(node.requests[0]!, undefined, "no answer")
    node.join(addressOf(1))
    const exchange = node.requests.at(-1)!
    const known = pongOf(1)
    node.answer(exchange, known)
    node.requests = []
    node.advance(2 * 60_000, [1, 2])
    const tried = node.requests.at(-1)!
    assert.strictEqual(tried.to, addressOf(5))
    node.answer(tried, met)
    assert.isUndefined(node.statusOf(3))
  })

  it("MEET is refused by a node that has left", () => {
    const node = new BusNode({ peers: 1 })
    node.leave()
    assert.isUndefined(meet(node, 9))
    assert.isUndefined(node.ask(peer(1).alive))
  })

  it("MEET is ignored if the node sends it to its own address, and does not count as a failed attempt", () => {
    const [node] = [new BusNode({ seeds: [addressOf(50)] })]
    const answer = { ...meet(node, 9)!, members: [] }
    node.answer(node.requests[0]!, answer)
    assert.strictEqual(node.countOf("syncs failed"), 0)
  })

  it("MEET fails if the response is a message of another kind", () => {
    const node = new BusNode()
    const completion = node.join(addressOf(5))
    node.answer(node.requests[0]!, peer(5).alive)
    assert.deepStrictEqual(completion.result, [{ seed: addressOf(5), problem: "answered with Alive" }])
  })

  it("MEET fails if the PONG lists no members, because the node would not know the voters", () => {
    const node = new BusNode()
    const completion = node.join(addressOf(5))
    const { members: _, ...pong } = pongOf(5)
    node.answer(node.requests[0]!, pong)
    assert.deepStrictEqual(completion.result, [{ seed: addressOf(5), problem: "answered without a list of members" }])
  })
})

describe("the handshake", () => {
  /** Lets n2 join n0 and n1. Returns the messages in their order, without the one for which `isLost` returns true. */
  const join = (millis: number, isLost: (step: string, index: number) => boolean = () => false) => {
    const nodes = [
      ...cluster(2, () => ({ nodeTimeout: 15_000 })),
      new BusNode({ index: 2, seeds: [addressOf(0)], settings: { nodeTimeout: 15_000 } })
    ]
    const steps: Array<string> = []
    let index = 0
    run(nodes, millis, (from, to, message) => {
      const step = `${from.id} ${to.id} ${message._tag}`
      const isAbout = "gossip" in message && message.gossip.some(({ id }) => id === "n2")
      if (!step.includes("n2") && !isAbout) return true
      if (isLost(step, index++)) return false
      steps.push(step)
      return true
    })
    const statuses = nodes.flatMap((node) => [0, 1, 2].map((index) => node.statusOf(index)))
    return { steps, isComplete: statuses.every((status) => status === "Alive") }
  }

  it("the handshake is MEET, PONG, PING", () => {
    assert.deepStrictEqual(join(50).steps.slice(0, 3), ["n2 n0 Meet", "n0 n2 BusPong", "n2 n0 BusPing"])
  })

  it("gossip introduces a new node to the other members, and they shake hands with it", () => {
    const { isComplete, steps } = join(200)
    const expected = ["n0 n1 BusPing", "n1 n2 BusPing", "n2 n1 BusPong", "n2 n1 BusPing", "n1 n2 BusPong"]
    assert.deepStrictEqual([...new Set(steps)].filter((step) => expected.includes(step)), expected)
    assert.isTrue(isComplete)
  })

  it("the handshake survives the loss of any one message", () => {
    for (const [lost, step] of join(300).steps.entries()) {
      assert.isTrue(join(2500, (_, index) => index === lost).isComplete, `without message ${lost}: ${step}`)
    }
  })

  it("a new node pings the members itself if no gossip reaches them", () => {
    assert.isTrue(join(700, (step) => step === "n0 n1 BusPing" || step === "n0 n1 BusPong").isComplete)
  })

  it("a new node pings a member once, even if the seed reports that this member answers", () => {
    const node = new BusNode({ index: 9, seeds: [addressOf(1)] })
    node.answer(node.requests[0]!, pongOf(1, [peer(2).alive]))
    node.ponged(1, { gossip: [gossipEntry(2, 0)] })
    node.advance(400)
    assert.lengthOf(node.pingsTo(2), 0)
    node.advance(200)
    assert.lengthOf(node.pingsTo(2), 1)
  })

  /** Asserts that each node lists all of them as alive, in their current incarnations. */
  const assertAgreed = (nodes: ReadonlyArray<BusNode>) => {
    const expected = nodes.map(({ id, machine }) => `${id} Alive ${machine.self.incarnation}`)
    for (const { machine } of nodes) {
      assert.sameMembers(machine.members().map((it) => `${it.id} ${it.status} ${it.incarnation}`), expected)
    }
  }

  it("two nodes that meet at once answer each other's pings", () => {
    const nodes = [0, 1].map((index) => new BusNode({ index, seeds: [addressOf(1 - index)] }))
    const requests = nodes.map((node) => node.requests.pop()!)
    const answers = nodes.map((_, index) => nodes[1 - index]!.ask(requests[index]!.message))
    for (const [index, node] of nodes.entries()) node.answer(requests[index]!, answers[index])
    run(nodes, 50)
    assertAgreed(nodes)
    for (const node of nodes) assert.isAbove(node.countOf("probes direct"), 0)
  })

  it("a node pings a new member back only once, so that lost PONGs cause no loop of PINGs", () => {
    const node = new BusNode({ peers: 1 })
    for (let i = 0; i < 3; i++) node.pinged(1)
    assert.lengthOf(node.pingsTo(1), 1)
  })

  it("one MEET merges two clusters", () => {
    const others = [10, 11, 12].map((index) => new BusNode({ index, seeds: index === 10 ? [] : [addressOf(10)] }))
    run(others, 3000)
    const nodes = [...cluster(3), ...others]
    nodes[1]!.join(addressOf(11))
    run(nodes, 500)
    assertAgreed(nodes)
  })

  it.each([0, 2])("the handshake survives a restart of n%d after each of its messages", (index) => {
    for (let delivered = 1; delivered <= 12; delivered++) {
      const seeds = [addressOf(0), addressOf(1)]
      const nodes = [...cluster(2), new BusNode({ index: 2, seeds: [addressOf(0)] })]
      let count = 0
      run(nodes, 200, (from, to) => from.id !== "n2" && to.id !== "n2" || count++ < delivered)
      nodes[index] = new BusNode({ index, seeds, wallClock: wallClock + 10_000 })
      run(nodes, 2000)
      assertAgreed(nodes)
    }
  })

  it("a PONG that answers no MEET adds no members", () => {
    const node = settled(1)
    node.receive(pongOf(1, [peer(7).alive]), addressOf(1))
    assert.isUndefined(node.statusOf(7))
  })

  const introductions = (node: BusNode, index: number) =>
    node.messages("BusPing").filter(({ message }) => message.gossip[0]?.id === `n${index}`)

  it("a member that has heard of a new node by gossip tells three others", () => {
    const node = settled(100)
    node.pinged(1, [gossipEntry(200, 0)])
    node.advance(0)
    node.ponged(200)
    node.advance(300, [200])
    assert.lengthOf(introductions(node, 200), 3)
  })

  it("a seed introduces a node only after it has answered at its address", () => {
    const node = settled(100)
    meet(node, 200)
    node.advance(500)
    assert.lengthOf(introductions(node, 200), 0)
    node.ponged(200)
    node.advance(100)
    assert.lengthOf(introductions(node, 200), 3)
  })

  it("a seed sends three introductions in a tick, however many nodes join at once", () => {
    const node = settled(20)
    for (let index = 100; index < 400; index++) {
      meet(node, index)
      node.pinged(index)
      node.ponged(index)
    }
    node.clear()
    node.advance(200)
    // the fourth is the random ping of each second
    assert.include([3, 4], node.messages("BusPing").length)
    for (const { message } of node.sent) assert.isAtMost(encodeMessage(message).length, node.maxDatagramSize)
  })
})

describe("refuting a FAIL", () => {
  it("a node that is declared FAIL sends a refutation to all members and to the sender of the FAIL", () => {
    const node = new BusNode({ peers: 2 })
    const { address, id, incarnation } = node.machine.self
    node.receive({ _tag: "Fail", update: { _tag: "Dead", id, address, incarnation, from: "far" } }, addressOf(77))
    assert.strictEqual(node.machine.self.incarnation, incarnation + 1)
    const told = node.messages("Alive")
    assert.sameMembers(told.map(({ to }) => to), [1, 2, 77].map(addressOf))
    for (const { message } of told) assert.strictEqual(message.incarnation, incarnation + 1)
  })
})

describe("unknown nodes", () => {
  it("an unknown node that sends a ping is pinged in return, and becomes a member when it answers with the correct nonce", () => {
    const node = new BusNode({ peers: 1 })
    node.pinged(5)
    assert.strictEqual(node.messages("BusPong").length, 1)
    for (const { message } of node.messages("BusPong")) assert.deepStrictEqual(message.gossip, [])
    const { nonce, gossip } = node.pingsTo(5)[0]!.message
    assert.deepStrictEqual(gossip, [])
    const pong = { _tag: "BusPong", self: peer(5).alive, gossip: [], uptime: 1 } as const
    node.receive({ ...pong, nonce: nonce + 1 }, addressOf(5))
    // the pong contains another name, for example because of a transmission error
    node.receive({ ...pong, self: { ...peer(5).alive, id: "n6" }, nonce }, addressOf(5))
    assert.isUndefined(node.statusOf(5))
    assert.isUndefined(node.statusOf(6))
    node.receive({ ...pong, nonce }, addressOf(5))
    assert.strictEqual(node.statusOf(5), "Alive")
  })
})

describe("false incarnations", () => {
  it("if peers have a wrong incarnation for a node, the node refutes it with a higher incarnation", () => {
    const nodes = cluster(3)
    const [one, other] = nodes as [BusNode, BusNode]
    // one node has a wrong incarnation for n1, for example because of a transmission error
    const { incarnation } = other.machine.self
    one.receive({ ...peer(1).alive, incarnation: incarnation + 16_384 })
    run(nodes, 2000)
    assert.isAbove(other.machine.self.incarnation, incarnation + 16_384)
    for (const node of nodes) {
      assert.strictEqual(node.statusOf(1), "Alive")
      assert.strictEqual(node.machine.member("n1")!.incarnation, other.machine.self.incarnation)
    }
  })
})

describe("live nodes that were declared dead", () => {
  it("a live node that was declared dead is told so in every response", () => {
    const node = new BusNode({ peers: 2 })
    node.receive({ _tag: "Fail", update: { ...peer(1).dead, from: "n2" } })
    node.pinged(1)
    assert.deepStrictEqual(node.messages("Fail").map(({ to }) => to), [addressOf(1)])
    assert.strictEqual(node.messages("BusPong").length, 1)
  })
})

describe("leaving", () => {
  it("a node has left once it has sent its leave message to all members three times", () => {
    const node = new BusNode({ peers: 3 })
    const completion = node.leave()
    assert.strictEqual(node.messages("Left").length, 3)
    assert.isUndefined(completion.result)
    node.advance(1000)
    assert.strictEqual(node.messages("Left").length, 9)
    assert.deepStrictEqual(completion.result, [])
    node.clear()
    node.advance(60_000)
    assert.deepStrictEqual(node.sent, [])
    // a member that missed the leave message receives it in response to its next ping
    node.pinged(2)
    assert.deepStrictEqual(node.sent.map(({ message, to }) => [message._tag, to]), [["Left", addressOf(2)]])
  })

  it("other members pass a leave message on to a member that has not received it", () => {
    const nodes = cluster(4)
    const [gone, deaf] = [nodes[3]!, nodes[2]!]
    gone.leave()
    run(nodes, 1000, (from, to) => from !== gone || to !== deaf)
    const rest = nodes.slice(0, 3)
    run(rest, 3 * nodeTimeout)
    assert.strictEqual(deaf.statusOf(3), "Left")
    for (const node of rest) assert.deepStrictEqual(node.machine.quorum, { status: "Ok", voters: 3, reachable: 3 })
  })

  it("a leave message is sent once when the node stops", () => {
    const node = new BusNode({ peers: 3 })
    node.step(() => node.machine.onStop())
    assert.deepStrictEqual(node.sent.map(({ message }) => message._tag), ["Left", "Left", "Left"])
  })

  it("a node that has left can rejoin with a higher incarnation", () => {
    const nodes = cluster(3)
    const back = nodes[2]!
    const { incarnation } = back.machine.self
    back.leave()
    run(nodes, 2000)
    assert.strictEqual(nodes[0]!.statusOf(2), "Left")
    back.join(addressOf(0))
    run(nodes, 2000)
    for (const node of nodes) {
      assert.strictEqual(node.statusOf(2), "Alive")
      assert.isAbove(node.machine.member("n2")!.incarnation, incarnation)
    }
  })
})

describe("restarted state machines", () => {
  it("a restarted state machine still knows all members, but no longer suspects any of them", () => {
    const former = new BusNode({ peers: 3 })
    former.advance(2 * nodeTimeout, [2, 3])
    assert.strictEqual(former.statusOf(1), "Suspect")
    const node = new BusNode({ previous: former.machine })
    assert.strictEqual(node.statusOf(1), "Alive")
    assert.isAbove(node.machine.self.incarnation, former.machine.self.incarnation)
    node.advance(nodeTimeout + 200, [2, 3])
    assert.strictEqual(node.statusOf(1), "Suspect")
  })
})

describe("seeds that do not answer", () => {
  const unanswered = () => {
    const node = new BusNode({ seeds: [addressOf(1), addressOf(2)] })
    for (const exchange of node.requests.splice(0)) {
      node.answer(exchange, undefined)
    }
    return node
  }

  it("a node has no quorum until a seed answers", () => {
    const node = unanswered()
    assert.deepStrictEqual(node.machine.quorum, { status: "Lost", voters: 1, reachable: 1 })
    node.advance(60_000)
    assert.strictEqual(node.machine.quorum.status, "Lost")
    node.advance(60_000)
    const tried = node.requests.at(-1)!
    const answer = pongOf(1)
    node.answer(tried, answer)
    assert.deepStrictEqual(node.machine.quorum, { status: "Ok", voters: 2, reachable: 2 })
  })

  it("a node whose seeds do not answer declares no member dead until another node has sent it a list of all members", () => {
    const node = unanswered()
    node.know(3)
    node.know(4)
    node.advance(2 * nodeTimeout, [4])
    node.pinged(4, [gossipEntry(3)])
    assert.strictEqual(node.statusOf(3), "Suspect")
    const asked = node.requests.filter(({ to }) => to === addressOf(3) || to === addressOf(4))
    assert.isAtLeast(asked.length, 1)
    // n4 returns a list with two more members, n5 and n6
    const updates = [peer(3).alive, peer(5).alive, peer(6).alive]
    const answer = pongOf(4, updates)
    node.answer(asked[0]!, answer)
    assert.strictEqual(node.machine.quorum.voters, 5)
    node.advance(nodeTimeout, [4, 5, 6])
    node.pinged(4, [gossipEntry(3)])
    assert.strictEqual(node.statusOf(3), "Suspect")
    node.pinged(5, [gossipEntry(3)])
    assert.strictEqual(node.statusOf(3), "Dead")
  })

  it("a node starts a cluster with a quorum when its only seed is its own address", () => {
    const node = new BusNode({ seeds: [addressOf(50)] })
    assert.strictEqual(node.machine.quorum.status, "Lost")
    const answer = pongOf(0)
    node.answer(node.requests[0]!, answer)
    assert.strictEqual(node.machine.quorum.status, "Ok")
  })
})

describe("wrong clocks", () => {
  const month = 30 * 24 * 60 * 60 * 1000

  it("a node whose clock is behind joins when the clock has been corrected", () => {
    const seed = new BusNode()
    const node = new BusNode({ index: 1, seeds: [seed.address], wallClock: 1000 })
    run([seed, node], 10_000)
    assert.strictEqual(node.machine.members().length, 1)
    assert.strictEqual(node.machine.quorum.status, "Lost")
    node.setClock(wallClock)
    run([seed, node], 60_000)
    assert.deepStrictEqual(node.machine.quorum, { status: "Ok", voters: 2, reachable: 2 })
    assert.strictEqual(seed.statusOf(1), "Alive")
  })

  it("a node whose clock is far ahead fails to join, and the error states the reason", () => {
    const seed = new BusNode()
    const node = new BusNode({ index: 1, wallClock: wallClock + 13 * month })
    const completion = node.join(seed.address)
    run([seed, node], 1000)
    assert.match(
      completion.result![0]!.problem,
      /^this node's incarnation \(2024-12-08T22:13:20Z\) is more than a year ahead of its clock \(2023-11-14T22:13:\d\dZ\)/
    )
    assert.isUndefined(seed.statusOf(1))
  })
})
