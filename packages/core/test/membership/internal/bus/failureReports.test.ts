import { assert, describe, it } from "@effect/vitest"
import { addressOf, BusNode, cluster, gossipEntry, nodeTimeout, peer, run } from "./harness.ts"

/** Makes a node with four other members. The node suspects n1, which does not answer. */
const suspecting = (options: ConstructorParameters<typeof BusNode>[0] = {}) => {
  const node = new BusNode({ peers: 4, ...options })
  node.advance(2 * nodeTimeout, [2, 3, 4])
  assert.strictEqual(node.statusOf(1), "Suspect")
  node.clear()
  return node
}

describe("FAIL", () => {
  it("FAIL requires that a majority of the voters, including this node, reports the member as PFAIL", () => {
    const node = suspecting()
    node.pinged(2, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Suspect")
    // a repeated report
    node.pinged(2, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Suspect")
    node.pinged(3, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Dead")
    assert.deepStrictEqual(node.eventTags, ["Died n1"])
  })

  it("FAIL is sent to all members at once, including the failed member, which can then refute it", () => {
    const node = suspecting()
    for (const index of [2, 3]) node.pinged(index, [gossipEntry(1)])
    const fails = node.messages("Fail")
    assert.sameMembers(fails.map(({ to }) => to), [1, 2, 3, 4].map(addressOf))
    const { address, id, incarnation } = peer(1)
    for (const { message } of fails) {
      assert.deepStrictEqual(message.update, { _tag: "Dead", id, address, incarnation, from: "n0" })
    }
  })

  it("FAIL requires that this node itself has marked the member as PFAIL", () => {
    const node = new BusNode({ peers: 4 })
    node.advance(2 * nodeTimeout, [1, 2, 3, 4])
    for (const index of [2, 3, 4]) node.pinged(index, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Alive")
  })

  it("a node ignores reports older than twice the timeout", () => {
    const node = suspecting()
    node.pinged(2, [gossipEntry(1)])
    node.advance(2 * nodeTimeout + 1, [2, 3, 4])
    node.pinged(3, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Suspect")
    node.pinged(2, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Dead")
  })

  it("a node ignores a failure report if the reporter has since reached the member", () => {
    const node = suspecting()
    node.pinged(2, [gossipEntry(1)])
    node.pinged(2, [gossipEntry(1, 100)])
    node.pinged(3, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Suspect")
  })

  it("a node ignores reports about an earlier incarnation, and accepts reports about a later one", () => {
    const node = suspecting()
    const { incarnation } = peer(1)
    for (const index of [2, 3, 4]) node.pinged(index, [gossipEntry(1, undefined, { incarnation: incarnation - 1 })])
    assert.strictEqual(node.statusOf(1), "Suspect")
    for (const index of [2, 3]) node.pinged(index, [gossipEntry(1, undefined, { incarnation: incarnation + 5 })])
    assert.strictEqual(node.statusOf(1), "Dead")
    assert.strictEqual(node.machine.member("n1")!.incarnation, incarnation + 5)
  })

  it("a node ignores reports from members that are gone or failed, and from nodes that do not vote", () => {
    const node = suspecting()
    const nonvoter = { ...peer(4).alive, incarnation: peer(4).incarnation + 1, votes: false }
    node.receive(nonvoter)
    node.receive(peer(3).left)
    node.pinged(3, [gossipEntry(1)])
    node.pinged(1, [gossipEntry(1)])
    node.receive({ _tag: "BusPing", self: nonvoter, nonce: 1, gossip: [gossipEntry(1)] }, addressOf(4))
    // three voters are left, n0, n1 and n2, so n0 needs one more report for a majority
    assert.strictEqual(node.statusOf(1), "Suspect")
    node.pinged(2, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Dead")
  })

  it("a node ignores a report with an incarnation too far in the future", () => {
    const node = suspecting()
    node.pinged(3, [gossipEntry(1, undefined, { incarnation: 2 ** 48 - 1 })])
    assert.strictEqual(node.countOf("drops FutureIncarnation"), 1)
    node.pinged(2, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Suspect")
    node.pinged(4, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Dead")
    // such a report about an unknown node starts no handshake either
    node.pinged(3, [gossipEntry(9, undefined, { incarnation: 2 ** 48 - 1 })])
    assert.deepStrictEqual(node.pingsTo(9), [])
  })

  it("a node counts one report per reporter name, and ignores reports sent under its own name", () => {
    const node = suspecting()
    // other processes have the names n2 and n0 (this node), and are reachable for a whole timeout
    const others = ([[12, "n2"], [13, "n0"]] as const).map(([index, id]) => ({ ...peer(index).alive, id }))
    for (const self of others) node.ask({ _tag: "Meet", self })
    for (let passed = 0; passed <= nodeTimeout; passed += 100) {
      node.advance(100, [2, 3, 4])
      for (const self of others) {
        const nonce = node.messages("BusPing").findLast(({ to }) => to === self.address)?.message.nonce ?? 0
        node.receive({ _tag: "BusPong", self, nonce, gossip: [], uptime: 1 }, self.address)
      }
    }
    node.pinged(2, [gossipEntry(1)])
    for (const self of others) node.receive({ _tag: "BusPing", self, nonce: 1, gossip: [gossipEntry(1)] }, self.address)
    assert.deepStrictEqual(node.machine.quorum, { status: "Ok", voters: 5, reachable: 4 })
    assert.strictEqual(node.statusOf(1), "Suspect")
    node.pinged(3, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Dead")
  })

  it("FAIL requires reports from a majority of the other nodes if this node does not vote", () => {
    const node = suspecting({ settings: { votes: false } })
    node.pinged(2, [gossipEntry(1)])
    node.pinged(3, [gossipEntry(1)])
    // a majority of the four voters is three
    assert.strictEqual(node.statusOf(1), "Suspect")
    node.pinged(4, [gossipEntry(1)])
    assert.strictEqual(node.statusOf(1), "Dead")
  })

  it("FAIL is accepted only if its sender is a known member", () => {
    const node = new BusNode({ peers: 4 })
    node.receive({ _tag: "Fail", update: peer(1).dead })
    node.receive({ _tag: "Fail", update: { ...peer(7).dead, from: "n2" } })
    assert.strictEqual(node.countOf("drops Unknown"), 2)
    assert.strictEqual(node.statusOf(1), "Alive")
    node.receive({ _tag: "Fail", update: { ...peer(1).dead, from: "n2" } })
    assert.strictEqual(node.statusOf(1), "Dead")
    // this node does not forward the FAIL, because the sender has already sent it to all members
    assert.deepStrictEqual(node.messages("Fail"), [])
  })
})

describe("clusters with failed members", () => {
  const crashed = (node: BusNode) => (from: BusNode, to: BusNode) => from !== node && to !== node

  it("a cluster of five nodes declares two failed members dead, but not a third one, because two nodes are not a majority", () => {
    const nodes = cluster(5)
    const open = new Set(nodes)
    const isOpen = (from: BusNode, to: BusNode) => open.has(from) && open.has(to)
    for (const index of [4, 3]) {
      open.delete(nodes[index]!)
      run(nodes, 3 * nodeTimeout, isOpen)
      for (const node of open) assert.strictEqual(node.statusOf(index), "Dead")
    }
    assert.strictEqual(nodes[0]!.machine.quorum.status, "Ok")
    open.delete(nodes[2]!)
    run(nodes, 20 * nodeTimeout, isOpen)
    for (const node of open) assert.strictEqual(node.statusOf(2), "Suspect")
    assert.deepStrictEqual(nodes[0]!.machine.quorum, { status: "Lost", voters: 5, reachable: 2 })
  })

  it("a cluster of two nodes never declares a member dead, and reports that the quorum is lost", () => {
    const [one, other] = cluster(2) as [BusNode, BusNode]
    run([one, other], 30 * nodeTimeout, crashed(other))
    assert.strictEqual(one.statusOf(1), "Suspect")
    assert.deepStrictEqual(one.machine.quorum, { status: "Lost", voters: 2, reachable: 1 })
    run([one, other], nodeTimeout)
    assert.deepStrictEqual(one.machine.quorum, { status: "Ok", voters: 2, reachable: 2 })
  })

  it("a cluster with three voters declares a failed voter dead, whatever the number of nonvoters", () => {
    const nodes = cluster(6, (index) => ({ votes: index < 3 }))
    run(nodes, 3 * nodeTimeout, crashed(nodes[2]!))
    for (const node of nodes) if (node !== nodes[2]) assert.strictEqual(node.statusOf(2), "Dead")
    // the isolated voter reports a lost quorum
    assert.deepStrictEqual(nodes[2]!.machine.quorum, { status: "Lost", voters: 3, reachable: 1 })
    assert.deepStrictEqual(nodes[5]!.machine.quorum, { status: "Ok", voters: 3, reachable: 2 })
  })

  it("all nodes agree on all members after a partition, and members that were FAIL have a higher incarnation", () => {
    const nodes = cluster(5)
    const lesser = nodes.slice(3)
    run(nodes, 5 * nodeTimeout, (from, to) => lesser.includes(from) === lesser.includes(to))
    assert.strictEqual(nodes[0]!.statusOf(3), "Dead")
    for (const node of lesser) {
      for (const index of [0, 1, 2]) assert.strictEqual(node.statusOf(index), "Suspect")
      assert.deepStrictEqual(node.eventTags.filter((tag) => tag.startsWith("Died")), [])
      assert.strictEqual(node.machine.quorum.status, "Lost")
    }
    run(nodes, nodeTimeout)
    for (const node of nodes) {
      assert.deepStrictEqual(node.machine.members().map(({ status }) => status), Array(5).fill("Alive"))
      assert.isAbove(node.machine.member("n3")!.incarnation, peer(3).incarnation)
      assert.strictEqual(node.machine.member("n1")!.incarnation, peer(1).incarnation)
    }
  })

  it("a member that restarts on the minority side still learns of all voters, and gets no quorum", () => {
    const nodes = cluster(5)
    const [fourth, fifth] = nodes.slice(3) as [BusNode, BusNode]
    const isFirst = (node: BusNode) => nodes.slice(0, 3).includes(node)
    const isCut = (from: BusNode, to: BusNode) => isFirst(from) === isFirst(to)
    run(nodes, 5 * nodeTimeout, isCut)
    const again = new BusNode({ index: 4, seeds: [fourth.address] })
    assert.strictEqual(fifth.id, again.id)
    const now = [...nodes.slice(0, 4), again]
    for (const node of now) again.now = node.now
    run(now, 1000, isCut)
    assert.deepStrictEqual(again.machine.quorum, { status: "Lost", voters: 5, reachable: 2 })
    assert.strictEqual(again.statusOf(0), "Suspect")
    run(now, 20 * nodeTimeout, isCut)
    assert.notInclude(again.machine.members().map(({ status }) => status), "Dead")
  })

  it("when all voters have restarted one after another, dead nonvoters still do not count as voters", () => {
    const nodes = cluster(9, (index) => ({ votes: index < 3 }))
    const voters = nodes.slice(0, 3)
    run(voters, 5 * nodeTimeout)
    for (const index of [3, 4, 5, 6, 7, 8]) assert.strictEqual(voters[0]!.statusOf(index), "Dead")
    for (const index of [2, 1, 0]) {
      voters[index] = new BusNode({ index, seeds: [addressOf((index + 1) % 3)], now: voters[0]!.now })
      run(voters, 5 * nodeTimeout)
    }
    for (const voter of voters) assert.deepStrictEqual(voter.machine.quorum, { status: "Ok", voters: 3, reachable: 3 })
    run(voters.slice(0, 2), 5 * nodeTimeout)
    assert.strictEqual(voters[0]!.statusOf(2), "Dead")
  })

  it("with `minVoters`, the minority side gets no quorum even if all its nodes restart", () => {
    const seeds = [0, 1, 2, 3, 4, 5, 6].map(addressOf)
    for (const minVoters of [1, 7]) {
      const minority = [4, 5, 6].map((index) => new BusNode({ index, seeds, settings: { minVoters } }))
      run(minority, 5 * nodeTimeout)
      const [one] = minority as [BusNode]
      // without `minVoters`, the restarted nodes would count only themselves, and have a quorum
      assert.strictEqual(one.machine.quorum.status, minVoters === 7 ? "Lost" : "Ok")
      run(minority.slice(0, 2), 10 * nodeTimeout)
      assert.strictEqual(one.statusOf(6), minVoters === 7 ? "Suspect" : "Dead")
      assert.deepStrictEqual(one.machine.quorum, {
        status: minVoters === 7 ? "Lost" : "Ok",
        voters: Math.max(3, minVoters),
        reachable: 2
      })
    }
  })

  it("a node that has left has no quorum until it joins again", () => {
    const nodes = cluster(3)
    const [, , last] = nodes as [BusNode, BusNode, BusNode]
    last.leave()
    assert.strictEqual(last.machine.quorum.status, "Lost")
    run(nodes, 3000)
    assert.isTrue(last.machine.hasLeft)
    assert.strictEqual(last.machine.quorum.status, "Lost")
    assert.deepStrictEqual(nodes[0]!.machine.quorum, { status: "Ok", voters: 2, reachable: 2 })
    last.join(addressOf(0))
    run(nodes, 1000)
    assert.deepStrictEqual(last.machine.quorum, { status: "Ok", voters: 3, reachable: 3 })
  })

  it("a member corrects false metadata that another node has announced for it", () => {
    const nodes = cluster(3)
    nodes[0]!.receive({ ...peer(1).alive, metadata: Uint8Array.of(1, 2, 3) })
    assert.strictEqual(nodes[0]!.machine.member("n1")!.metadata.length, 3)
    run(nodes, 2 * nodeTimeout)
    for (const node of nodes) {
      assert.strictEqual(node.machine.member("n1")!.metadata.length, 0)
      assert.strictEqual(node.machine.member("n1")!.incarnation, peer(1).incarnation + 1)
    }
  })

  it("new nodes can vote to declare a member dead, even if only one older node has ever seen that member", () => {
    const nodes = cluster(3)
    const [one] = nodes as [BusNode]
    // n1 and n2 crash at the same time, so n0 alone is not a majority; the nodes that join later have never seen them
    run([one], 3 * nodeTimeout)
    const newcomers = [5, 6, 7].map((index) => {
      const node = new BusNode({ index, seeds: [one.address] })
      node.now = one.now
      return node
    })
    run([one, ...newcomers], 6 * nodeTimeout)
    for (const node of [one, ...newcomers]) {
      assert.strictEqual(node.statusOf(1), "Dead")
      assert.strictEqual(node.statusOf(2), "Dead")
      assert.strictEqual(node.machine.quorum.status, "Ok")
    }
  })
})
