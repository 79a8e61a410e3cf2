import { assert, describe, it } from "@effect/vitest"
import { addressOf, peer, SwimNode } from "./harness.ts"

const target = (node: SwimNode) => {
  const ping = node.untilPing()
  return { ...ping, index: Number(ping.message.target.slice(1)) }
}

describe("probes", () => {
  it("a probe causes no suspicion if an ack arrives in time", () => {
    const node = new SwimNode({ peers: 5 })
    for (let i = 0; i < 20; i++) {
      const { message, to } = target(node)
      node.receive({ _tag: "Ack", nonce: message.nonce, table: node.tableHash }, to)
    }
    node.advance(1000)
    assert.strictEqual(node.countOf("probes direct"), 20)
    assert.strictEqual(node.countOf("probes failed"), 0)
    assert.strictEqual(node.countOf("suspicions started"), 0)
    assert.deepStrictEqual(node.messages("PingRequest"), [])
    assert.deepStrictEqual(node.eventTags, [])
  })

  it("a probe sends one ping per interval, which contains the target's name and the table hash", () => {
    const node = new SwimNode({ peers: 5 })
    node.live(5000)
    const pings = node.messages("Ping")
    assert.strictEqual(pings.length, 5)
    for (const { message, to } of pings) assert.strictEqual(to, addressOf(Number(message.target.slice(1))))
    const fresh = new SwimNode({ peers: 5 })
    assert.strictEqual(target(fresh).message.table, fresh.tableHash)
  })

  it("a probe goes to each member once per round, and each round has a new random order", () => {
    const node = new SwimNode({ peers: 8 })
    const rounds: Array<Array<string>> = []
    for (let round = 0; round < 6; round++) {
      const names: Array<string> = []
      for (let i = 0; i < 8; i++) {
        const { message, to } = target(node)
        names.push(message.target)
        node.receive({ _tag: "Ack", nonce: message.nonce }, to)
      }
      rounds.push(names)
    }
    for (const names of rounds) assert.strictEqual(new Set(names).size, 8)
    assert.isAbove(new Set(rounds.map(String)).size, 1)
  })

  it("a probe asks three relays if no ack arrives in time; the target and this node are not among them", () => {
    for (let run = 0; run < 20; run++) {
      const node = new SwimNode({ index: 0, peers: run % 2 === 0 ? 6 : 40 })
      for (let skip = 0; skip < run; skip++) {
        const { message, to } = target(node)
        node.receive({ _tag: "Ack", nonce: message.nonce }, to)
      }
      const { message, to } = target(node)
      node.clear()
      node.advance(500)
      const requests = node.messages("PingRequest")
      assert.strictEqual(requests.length, 3)
      assert.strictEqual(new Set(requests.map((request) => request.to)).size, 3)
      for (const request of requests) {
        assert.notInclude([node.address, to], request.to)
        assert.deepStrictEqual(request.message, {
          _tag: "PingRequest",
          nonce: message.nonce,
          target: message.target,
          address: to
        })
      }
    }
  })

  it("a probe asks fewer than three relays if the cluster is too small", () => {
    const node = new SwimNode({ peers: 2 })
    target(node)
    node.advance(500)
    assert.strictEqual(node.messages("PingRequest").length, 1)
    const alone = new SwimNode({ peers: 1 })
    target(alone)
    alone.advance(500)
    assert.strictEqual(alone.messages("PingRequest").length, 0)
  })

  it("a probe causes no suspicion if a relay forwards an ack", () => {
    const node = new SwimNode({ peers: 5 })
    const { message } = target(node)
    node.advance(500)
    const relay = node.messages("PingRequest")[0]!.to
    node.receive({ _tag: "Ack", nonce: message.nonce }, relay)
    node.advance(600)
    assert.strictEqual(node.countOf("probes indirect"), 1)
    assert.strictEqual(node.countOf("probes failed"), 0)
    assert.strictEqual(node.countOf("suspicions started"), 0)
  })

  it("a probe makes the target suspect if no ack arrives at all", () => {
    const node = new SwimNode({ peers: 5 })
    const { index } = target(node)
    node.advance(900)
    assert.strictEqual(node.statusOf(index), "Alive")
    node.advance(200)
    assert.strictEqual(node.statusOf(index), "Suspect")
    assert.strictEqual(node.countOf("probes failed"), 1)
    assert.strictEqual(node.countOf("suspicions started"), 1)
    assert.include(node.eventTags, `Suspected n${index}`)
    const { address, id, incarnation } = peer(index)
    assert.deepInclude(node.updates, { _tag: "Suspect", id, address, incarnation, from: "n0" })
  })

  it("a probe does not make the target suspect if it has announced a new incarnation in the meantime", () => {
    const node = new SwimNode({ peers: 5 })
    const { index } = target(node)
    node.receive(peer(index, peer(index).incarnation + 1).alive)
    node.advance(1000)
    assert.strictEqual(node.statusOf(index), "Alive")
    assert.strictEqual(node.countOf("probes failed"), 1)
    assert.strictEqual(node.countOf("suspicions started"), 0)
  })

  it("a probe asks no relays if the target has left in the meantime", () => {
    const node = new SwimNode({ peers: 5 })
    const { index } = target(node)
    node.receive(peer(index).left)
    node.clear()
    node.advance(1000)
    assert.deepStrictEqual(node.messages("PingRequest"), [])
    assert.strictEqual(node.statusOf(index), "Left")
  })

  it("a probe skips dead members and members that have left", () => {
    const node = new SwimNode({ peers: 4 })
    node.receive(peer(1).left)
    node.receive(peer(2).dead)
    node.live(30_000)
    assert.strictEqual(node.statusOf(2), "Dead")
    node.clear()
    node.live(20_000)
    const probed = new Set(node.messages("Ping").map(({ message }) => message.target))
    assert.deepStrictEqual([...probed].sort(), ["n3", "n4"])
  })

  it("a probe goes to a new member before the current round ends", () => {
    const node = new SwimNode({ peers: 10 })
    node.live(3000)
    node.receive(peer(11).alive)
    node.clear()
    node.live(11_000)
    assert.include(node.messages("Ping").map(({ message }) => message.target), "n11")
  })

  it("a probe is not sent if the node knows no other member", () => {
    const node = new SwimNode()
    node.advance(60_000)
    assert.deepStrictEqual(node.sent, [])
  })
})

describe("acks", () => {
  it("an ack is ignored if it is late or repeated", () => {
    const node = new SwimNode({ peers: 3 })
    const { index, message, to } = target(node)
    node.receive({ _tag: "Ack", nonce: message.nonce }, to)
    node.receive({ _tag: "Ack", nonce: message.nonce }, to)
    assert.strictEqual(node.countOf("probes direct"), 1)
    node.advance(1000)
    node.receive({ _tag: "Ack", nonce: message.nonce }, to)
    assert.strictEqual(node.countOf("drops LateAck"), 1)
    assert.strictEqual(node.statusOf(index), "Alive")
  })

  it("an ack does not end a suspicion that has already started", () => {
    const node = new SwimNode({ peers: 3 })
    const { index, message, to } = target(node)
    node.advance(1000)
    assert.strictEqual(node.statusOf(index), "Suspect")
    node.receive({ _tag: "Ack", nonce: message.nonce }, to)
    assert.strictEqual(node.statusOf(index), "Suspect")
  })

  it("an ack is dropped if its nonce is unknown", () => {
    const node = new SwimNode({ peers: 3 })
    const { message } = target(node)
    node.clear()
    node.receive({ _tag: "Ack", nonce: (message.nonce ^ 1) >>> 0, table: 1 })
    assert.strictEqual(node.countOf("drops LateAck"), 1)
    assert.strictEqual(node.countOf("probes direct"), 0)
    assert.deepStrictEqual(node.sent, [])
  })
})

describe("pings", () => {
  it("a ping is answered with an ack and the table hash", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive({ _tag: "Ping", nonce: 7, target: "n0", table: 0 }, addressOf(2))
    assert.deepStrictEqual(
      node.sent,
      [{
        to: addressOf(2),
        message: { _tag: "Ack", nonce: 7, table: node.tableHash }
      }]
    )
  })

  it("a ping is answered even if it comes from an unknown node", () => {
    const node = new SwimNode()
    node.receive({ _tag: "Ping", nonce: 7, target: "n0", table: 0 }, addressOf(50))
    assert.strictEqual(node.messages("Ack").length, 1)
  })

  it("a ping is dropped if it is addressed to another node", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive({ _tag: "Ping", nonce: 7, target: "n1", table: 0 }, addressOf(2))
    assert.deepStrictEqual(node.sent, [])
    assert.strictEqual(node.countOf("drops Misdirected"), 1)
  })
})

describe("ping requests", () => {
  const request = (nonce: number, index: number) =>
    ({ _tag: "PingRequest", nonce, target: `n${index}`, address: addressOf(index) }) as const

  it("a ping request makes this node ping the target, and forward the ack with the nonce of the request", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive(request(7, 2), addressOf(1))
    const [ping] = node.messages("Ping")
    assert.strictEqual(ping!.to, addressOf(2))
    assert.strictEqual(ping!.message.target, "n2")
    node.receive({ _tag: "Ack", nonce: ping!.message.nonce, table: 1 }, addressOf(2))
    assert.deepStrictEqual(node.messages("Ack").map(({ message, to }) => ({ message, to })), [
      { to: addressOf(1), message: { _tag: "Ack", nonce: 7 } }
    ])
    node.receive({ _tag: "Ack", nonce: ping!.message.nonce, table: 1 }, addressOf(2))
    assert.strictEqual(node.messages("Ack").length, 1)
  })

  it("a ping request is dropped if the target is unknown, so that nobody can use this node to send datagrams to any address", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive(request(7, 9), addressOf(1))
    node.receive({ ...request(7, 2), address: addressOf(9) }, addressOf(1))
    node.receive(request(7, 0), addressOf(1))
    assert.deepStrictEqual(node.sent, [])
    assert.strictEqual(node.countOf("drops Misdirected"), 3)
  })

  it("a ping request is dropped while too many others are pending", () => {
    const node = new SwimNode({ peers: 3 })
    for (let nonce = 0; nonce < 2000; nonce++) node.receive(request(nonce, 2), addressOf(1))
    assert.strictEqual(node.messages("Ping").length, 1024)
    assert.strictEqual(node.countOf("drops RelaysFull"), 2000 - 1024)
    node.advance(2000)
    node.clear()
    node.receive(request(1, 2), addressOf(1))
    assert.strictEqual(node.messages("Ping").length, 1)
  })
})

describe("nacks", () => {
  const request = (nonce: number, index: number) =>
    ({ _tag: "PingRequest", nonce, target: `n${index}`, address: addressOf(index) }) as const

  it("a relay sends a nack before the requester's probe times out if the target has not answered", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive(request(7, 2), addressOf(1))
    node.advance(390)
    assert.deepStrictEqual(node.messages("Nack"), [])
    node.advance(20)
    assert.deepStrictEqual(node.messages("Nack").map(({ message, to }) => ({ message, to })), [
      { to: addressOf(1), message: { _tag: "Nack", nonce: 7 } }
    ])
    // a late ack is still forwarded
    const ping = node.messages("Ping").find(({ to }) => to === addressOf(2))!
    node.receive({ _tag: "Ack", nonce: ping.message.nonce }, addressOf(2))
    assert.strictEqual(node.messages("Ack").length, 1)
  })

  it("a nack is not sent after an ack, or if `nacks` is false", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive(request(7, 2), addressOf(1))
    node.receive({ _tag: "Ack", nonce: node.messages("Ping")[0]!.message.nonce }, addressOf(2))
    node.advance(1000)
    assert.deepStrictEqual(node.messages("Nack"), [])
    const silent = new SwimNode({ peers: 3, settings: { nacks: false } })
    silent.receive(request(7, 2), addressOf(1))
    silent.advance(1000)
    assert.deepStrictEqual(silent.messages("Nack"), [])
  })

  it("nacks are requested from suspected members only if no other members are available", () => {
    for (const peers of [6, 40]) {
      const node = new SwimNode({ peers })
      for (let i = 3; i <= peers; i++) node.receive(peer(i).suspect)
      const { message } = target(node)
      node.clear()
      node.advance(500)
      const alive = [1, 2].filter((index) => `n${index}` !== message.target)
      assert.deepStrictEqual(node.messages("PingRequest").map(({ to }) => to).sort(), alive.map(addressOf))
    }
  })
})

describe("suspects", () => {
  it("a suspect is told of the suspicion with each ping", () => {
    const node = new SwimNode({ peers: 4 })
    node.receive({ ...peer(1).suspect, from: "n3" })
    node.live(4000)
    const pings = node.messages("Ping").filter(({ to }) => to === addressOf(1))
    assert.isAbove(pings.length, 0)
    assert.deepStrictEqual(
      node.messages("Suspect"),
      pings.map(({ to }) => ({ to, message: { ...peer(1).suspect, from: "n3" } }))
    )
    // the ping and the suspicion are sent in the same datagram
    const ping = node.sent.findIndex(({ message, to }) => message._tag === "Ping" && to === addressOf(1))
    assert.strictEqual(node.sent[ping + 1]!.message._tag, "Suspect")
  })

  it("a suspect is told of the suspicion with each indirect ping", () => {
    const node = new SwimNode({ peers: 3 })
    node.receive(peer(2).suspect)
    node.receive({ _tag: "PingRequest", nonce: 7, target: "n2", address: addressOf(2) }, addressOf(1))
    assert.deepStrictEqual(node.messages("Suspect").map(({ to }) => to), [addressOf(2)])
  })

  it("a suspect is not told of the suspicion if `buddySystem` is false", () => {
    const node = new SwimNode({ peers: 4, settings: { buddySystem: false } })
    node.receive(peer(1).suspect)
    node.live(4000)
    assert.deepStrictEqual(node.messages("Suspect"), [])
  })
})

describe("TCP pings", () => {
  it("a TCP ping starts together with the indirect probes, and prevents a suspicion if it succeeds", () => {
    const node = new SwimNode({ peers: 5 })
    const { index, message, to } = target(node)
    node.advance(350)
    assert.deepStrictEqual(node.tcpPings, [])
    node.advance(200)
    const [tcpPing] = node.tcpPings
    assert.strictEqual(tcpPing!.to, to)
    assert.deepStrictEqual(tcpPing!.message, message)
    node.answer(tcpPing!, { _tag: "Ack", nonce: message.nonce, table: node.tableHash })
    node.advance(500)
    assert.strictEqual(node.statusOf(index), "Alive")
    assert.deepStrictEqual([node.countOf("probes tcp"), node.countOf("probes failed")], [1, 0])
    assert.strictEqual(node.machine.localHealth, 0)
  })

  it("a probe does not get the result `tcp` if an ack also arrives by datagram", () => {
    const node = new SwimNode({ peers: 5 })
    const { message, to } = target(node)
    node.advance(500)
    node.answer(node.tcpPings[0]!, { _tag: "Ack", nonce: message.nonce })
    node.receive({ _tag: "Ack", nonce: message.nonce }, to)
    node.advance(500)
    assert.deepStrictEqual([node.countOf("probes tcp"), node.countOf("probes indirect")], [0, 1])
    assert.deepStrictEqual(node.logs, [])
  })

  it("a TCP ping does not prevent a suspicion if it fails or returns an unexpected response", () => {
    for (const answer of [undefined, { _tag: "Ack", nonce: 1 }, peer(1).alive] as const) {
      const node = new SwimNode({ peers: 5 })
      const { index } = target(node)
      node.advance(500)
      node.answer(node.tcpPings[0]!, answer, "unreachable")
      node.advance(500)
      assert.strictEqual(node.statusOf(index), "Suspect")
    }
  })

  it("a TCP ping has no effect if it succeeds after the probe has failed", () => {
    const node = new SwimNode({ peers: 5 })
    // The tables differ for so long that the next comparison of their hashes starts a sync.
    const ping = { _tag: "Ping", nonce: 7, target: "n0", table: 1 } as const
    node.receive(ping, addressOf(1))
    node.live(10_000)
    node.clear()

    const { index, message, to } = target(node)
    node.advance(1000)
    node.answer(node.tcpPings[0]!, { _tag: "Ack", nonce: message.nonce, table: ping.table })
    assert.strictEqual(node.statusOf(index), "Suspect")
    assert.strictEqual(node.countOf("probes tcp") + node.countOf("syncs failed"), 0)
    assert.lengthOf(node.syncs, 0)

    node.receive(ping, to)
    assert.lengthOf(node.syncs, 1, "the same hash in a ping starts a sync")
  })

  it("a TCP ping is not sent if `tcpPings` is false, or while eight others are open", () => {
    const off = new SwimNode({ peers: 5, settings: { tcpPings: false } })
    off.advance(20_000)
    assert.deepStrictEqual(off.tcpPings, [])
    const node = new SwimNode({ peers: 20, settings: { localHealthMax: 1 } })
    node.advance(15_000)
    assert.strictEqual(node.tcpPings.length, 8)
    for (const exchange of node.takeRequests()) node.answer(exchange, undefined, "it timed out")
    node.advance(2000)
    assert.strictEqual(node.tcpPings.length, 2)
  })

  it("a TCP ping is answered by its target, and refused by other nodes", () => {
    const node = new SwimNode({ peers: 3 })
    const ping = { _tag: "Ping", nonce: 7, target: "n0", table: 0 } as const
    assert.deepStrictEqual(node.ask(ping), { _tag: "Ack", nonce: 7, table: node.tableHash })
    assert.isUndefined(node.ask({ ...ping, target: "n1" }))
    assert.strictEqual(node.countOf("drops Misdirected"), 1)
    assert.isUndefined(node.ask({ _tag: "Ack", nonce: 7 }))
    assert.deepStrictEqual(node.sent, [])
  })
})

describe("probes requested by the application", () => {
  const start = (settings = {}) => {
    const node = new SwimNode({ peers: 20, settings: { probeInterval: 1000, ...settings } })
    const results: Array<boolean> = []
    node.step(() => node.machine.probeNow("n7", (hasAnswered) => results.push(hasAnswered)))
    const ping = node.messages("Ping").find(({ message }) => message.target === "n7")!
    return { node, results, ping }
  }

  it("a requested probe starts immediately, and ends with the ack", () => {
    const { node, ping, results } = start()
    assert.strictEqual(ping.to, addressOf(7))
    assert.deepStrictEqual(results, [])
    node.receive({ _tag: "Ack", nonce: ping.message.nonce }, ping.to)
    assert.deepStrictEqual(results, [true])
    node.advance(990)
    assert.strictEqual(node.statusOf(7), "Alive")
  })

  it("a requested probe tries indirect probes before it suspects the member, like a periodic probe", () => {
    const { node, ping, results } = start()
    node.advance(500)
    const asked = node.messages("PingRequest").filter(({ message }) => message.target === "n7")
    assert.strictEqual(asked.length, 3)
    node.advance(499)
    assert.strictEqual(node.statusOf(7), "Alive")
    node.advance(1)
    assert.strictEqual(node.statusOf(7), "Suspect")
    assert.deepStrictEqual(results, [false])
    assert.isDefined(ping)
  })

  it("a requested probe succeeds with an ack that another member forwards", () => {
    const { node, ping, results } = start()
    node.advance(700)
    node.receive({ _tag: "Ack", nonce: ping.message.nonce }, addressOf(3))
    node.advance(300)
    assert.deepStrictEqual(results, [true])
    assert.strictEqual(node.statusOf(7), "Alive")
  })

  it("a requested probe starts again if the member has announced a new incarnation meanwhile", () => {
    const { node, results } = start()
    node.receive({ ...peer(7).alive, incarnation: peer(7).incarnation + 1 })
    node.advance(1000)
    assert.deepStrictEqual(results, [])
    const pings = node.messages("Ping").filter(({ message }) => message.target === "n7")
    node.receive({ _tag: "Ack", nonce: pings.at(-1)!.message.nonce }, addressOf(7))
    assert.deepStrictEqual(results, [true])
  })

  it("a requested probe ends when the member or this node leaves", () => {
    const { node, results } = start()
    node.receive(peer(7).left)
    assert.deepStrictEqual(results, [false])
    const other = start()
    other.node.leave()
    assert.deepStrictEqual(other.results, [false])
  })
})
