import { assert, describe, it } from "@effect/vitest"
import { packIds } from "../../../src/broadcast/internal/messages.ts"
import { generator } from "../../support/generator.ts"
import { senderAt } from "../../support/harness.ts"
import type { Message } from "../../support/wire.ts"
import { addressOf, idsOf, Lab, type LabOptions, Recorder, rumor, wallClock } from "./harness.ts"

const a = addressOf(1)

const lab = (options: LabOptions = {}) => {
  const strategy = new Recorder(3)
  return { strategy, lab: new Lab({ strategy, ...options }) }
}

describe("published rumors", () => {
  it("a published rumor is delivered locally and passed to the strategy before the publisher continues", () => {
    const { lab: network, strategy } = lab()
    network.advance(1234.5)
    const id = network.publish(Uint8Array.of(1, 2, 3), "flags")
    assert.deepStrictEqual(network.delivered, [{
      id,
      topic: "flags",
      origin: "n0",
      publishedAt: wallClock + 1234,
      localPublishTime: network.now,
      hops: 0,
      strategy: 3,
      payload: Uint8Array.of(1, 2, 3),
      isLarge: false,
      isBatch: false
    }])
    assert.deepStrictEqual(strategy.calls, [["onRumor", id, undefined, undefined, false]])
    assert.strictEqual(network.report().published, 1)
    assert.strictEqual(network.report().delivered, 1)
  })

  it("a rumor published after a change of the wall clock carries the new time", () => {
    const { lab: network } = lab()
    network.advance(1000)
    network.setClock(wallClock + 5_000_000)
    network.advance(10)
    network.publish()
    assert.strictEqual(network.delivered[0]!.publishedAt, wallClock + 5_000_010)
  })

  it("a published rumor has a random id of 53 bits", () => {
    const { lab: network } = lab()
    const ids = new Set(Array.from({ length: 1000 }, () => network.publish()))
    assert.strictEqual(ids.size, 1000)
    assert.isAbove(Math.max(...ids), 2 ** 52)
    assert.isAtMost(Math.max(...ids), 2 ** 53 - 1)
    const same = new Lab({ random: { nextDoubleUnsafe: () => 0.25 }, antiEntropy: { mode: "off" } })
    same.publish()
    // even with a random source that repeats itself, two ids must differ
    let draws = 0
    const repeating = new Lab({ random: { nextDoubleUnsafe: () => (draws++ % 7) / 7 } })
    assert.notStrictEqual(repeating.publish(), repeating.publish())
  })

  it("rumors from different nodes or processes have different ids, even if the seed is the same", () => {
    const ids = [
      {},
      { index: 1 },
      { wallClock: wallClock + 1 }
    ].flatMap((options) => {
      const network = new Lab({ random: generator("the same"), ...options })
      return Array.from({ length: 100 }, () => network.publish())
    })
    assert.strictEqual(new Set(ids).size, 300)
  })

  it("a published rumor is refused if it is too large", () => {
    const { lab: network, strategy } = lab({ maxPayloadSize: 10 })
    assert.isUndefined(network.tryPublish(new Uint8Array(11), "t"))
    assert.strictEqual(network.dropped("TooLarge"), 1)
    assert.deepStrictEqual([network.sent, network.delivered, strategy.calls], [[], [], []])
  })
})

describe("received rumors", () => {
  it("a received rumor is delivered once, and the strategy learns of duplicates", () => {
    const { lab: network, strategy } = lab()
    network.advance(100)
    network.receive(rumor(1, { hops: 2, age: 30, counter: 7 }), a)
    network.receive(rumor(1, { counter: 8 }), addressOf(2))
    network.receive(rumor(1, { requested: true }), addressOf(2))
    network.receive(rumor(1, { repair: true }), addressOf(2))
    assert.deepStrictEqual(
      network.delivered.map(({ localPublishTime, hops, id }) => [id, hops, network.now - localPublishTime]),
      [[
        1,
        3,
        30
      ]]
    )
    assert.deepStrictEqual(strategy.calls, [
      ["onRumor", 1, a, 7, false],
      ["onDuplicate", 1, addressOf(2), 8]
    ])
    const { delayMaxMillis, delaySumMillis, delivered, hopsMax, redundant } = network.report()
    assert.deepStrictEqual([delivered, redundant, delaySumMillis, delayMaxMillis, hopsMax], [1, 3, 30, 30, 3])
  })

  it("the strategy learns whether the rumor was requested", () => {
    const { lab: network, strategy } = lab()
    network.receive({ _tag: "IHave", ids: packIds([1]) }, a)
    network.receive(rumor(1), a)
    network.receive(rumor(2, { requested: true }), a)
    assert.deepStrictEqual(strategy.calls.map(([, id, , , asked]) => [id, asked]), [[1, true], [2, true]])
  })

  it("a received rumor is stored before the strategy and the application receive it", () => {
    const { lab: network, strategy } = lab()
    strategy.onRumor = (added, host) => {
      assert.strictEqual(host.rumor(added.id), added)
      network.machine.receive(senderAt(a), rumor(1), new Uint8Array(0))
    }
    network.receive(rumor(1), a)
    assert.strictEqual(strategy.count("onRumor"), 1)
    assert.strictEqual(strategy.count("onDuplicate"), 1)
  })

  it("a received rumor is relayed but not delivered if it was published before the node started", () => {
    const { lab: network, strategy } = lab()
    network.advance(500)
    network.receive(rumor(1, { age: 501 }))
    network.receive(rumor(2, { age: 500 }))
    assert.deepStrictEqual(network.delivered.map(({ id }) => id), [2])
    assert.strictEqual(strategy.count("onRumor"), 2)
    assert.strictEqual(network.machine.held.rumors, 2)
  })

  it("a received rumor is refused if it is older than the dedup window", () => {
    const { lab: network, strategy } = lab({ dedupWindow: 10_000, now: 1_000_000 })
    network.receive(rumor(1, { age: 10_000 }))
    assert.deepStrictEqual([network.delivered, strategy.calls], [[], []])
    assert.strictEqual(network.dropped("TooOld"), 1)
    assert.strictEqual(network.machine.held.rumors, 0)
  })

  it("a received rumor is not delivered again after the wall clock has jumped forward and back", () => {
    const { lab: network } = lab()
    network.receive(rumor(1))
    for (const [id, jump] of [[2, 600_000], [3, 0], [4, 600_000]] as const) {
      network.setClock(wallClock + jump)
      network.receive(rumor(id))
    }
    network.advance(10_000)
    network.receive(rumor(1, { age: 10_000 }))
    assert.deepStrictEqual(network.delivered.map(({ id }) => id), [1, 2, 3, 4])
  })

  it("a rumor whose id a flood has evicted is not delivered again after the wall clock has jumped forward", () => {
    const { lab: network } = lab({ maxSeen: 20, maxRumors: 5 })
    for (let id = 0; id < 50; id++) {
      network.advance(10)
      network.receive(rumor(id))
    }
    network.setClock(wallClock + 600_000)
    network.receive(rumor(0, { age: 490 }))
    assert.lengthOf(network.delivered, 50)
  })

  it("a received rumor is never delivered twice, even during a flood of rumors", () => {
    const { lab: network } = lab({ maxSeen: 20, maxRumors: 5 })
    for (let id = 0; id < 200; id++) {
      network.advance(10)
      network.receive(rumor(id))
      for (let again = Math.max(0, id - 30); again <= id; again++) {
        network.receive(rumor(again, { age: 10 * (id - again) }))
      }
    }
    assert.deepStrictEqual(network.delivered.map(({ id }) => id), Array.from({ length: 200 }, (_, id) => id))
    assert.isAtMost(network.machine.held.rumors, 5)
    assert.isAbove(network.dropped("TooOld"), 0)
    assert.strictEqual(network.dropped("RumorsFull"), 195)
  })

  it("the payload of a received rumor is copied, so that the datagram can be freed", () => {
    const { lab: network } = lab()
    const frame = new Uint8Array(1400).fill(1)
    network.receive(rumor(1, { payload: frame.subarray(100, 110) }))
    assert.strictEqual(network.delivered[0]!.payload.buffer.byteLength, 10)
    frame.fill(2)
    assert.deepStrictEqual(network.delivered[0]!.payload, new Uint8Array(10).fill(1))
  })

  it("a received rumor is not requested again after it was dropped from the store", () => {
    const { lab: network } = lab({ maxRumors: 100, maxSeen: 40 })
    for (let id = 0; id < 100; id++) {
      network.receive(rumor(id))
      network.advance(100)
    }
    network.clear()
    network.receive({ _tag: "IHave", ids: packIds([0, 1, 99]) }, a)
    assert.deepStrictEqual(network.sent, [])
  })

  it("the age of a rumor includes the time during which the computer was suspended", () => {
    for (const restarts of [0, 1]) {
      const strategy = new Recorder(3)
      let network = new Lab({ strategy, nodes: 2 })
      network.receive(rumor(1))
      network.receive(rumor(2))
      network.advance(3000)
      const awake = { now: network.now, wallClock: wallClock + 3000 + 30_000 }
      network.setClock(awake.wallClock)
      if (restarts === 1) network = new Lab({ strategy, nodes: 2, ...awake, previous: network.machine })
      network.clear()
      network.receive({ _tag: "IWant", ids: packIds([1]) })
      assert.deepStrictEqual(network.messages("Rumor").map(({ message }) => message.age), [33_000])
      network.clear()
      // the clock now advances normally, so the age of new rumors is not corrected
      network.advance(2000)
      assert.strictEqual(network.messages("RumorDigest").length, 2)
      network.receive(rumor(3, { age: 10 }))
      assert.strictEqual(network.delivered.length, 1)
      // after the computer is suspended for another 40 s, peers may have forgotten the rumor
      network.setClock(wallClock + 5000 + 30_000 + 40_000)
      network.clear()
      network.advance(1000)
      for (const { message } of network.messages("RumorDigest")) assert.strictEqual(message.count, 1)
      network.advance(8000)
      assert.strictEqual(network.machine.held.rumors, 1)
      network.receive(rumor(1, { age: 10_000 }))
      assert.deepStrictEqual(network.delivered, [])
      network.advance(100_000)
      assert.strictEqual(network.timers.size, 0)
    }
  })

  it("a received rumor does not age when the wall clock is set back", () => {
    const { lab: network } = lab()
    network.receive(rumor(1))
    network.setClock(wallClock - 5_000_000)
    network.advance(100)
    network.clear()
    network.receive({ _tag: "IWant", ids: packIds([1]) })
    assert.deepStrictEqual(network.messages("Rumor").map(({ message }) => message.age), [100])
    network.publish()
    assert.strictEqual(network.delivered[0]!.publishedAt, wallClock - 5_000_000 + 100)
  })

  it("a received rumor is forgotten when the retention time has passed", () => {
    const { lab: network, strategy } = lab({ retention: 10_000, antiEntropy: { mode: "off" } })
    network.receive(rumor(1))
    network.advance(5000)
    network.receive(rumor(2))
    network.advance(8500)
    assert.deepStrictEqual(strategy.calls.at(-1), ["forget", 1])
    assert.isUndefined(strategy.host.rumor(1))
    network.clear()
    network.receive({ _tag: "IWant", ids: packIds([1, 2]) })
    assert.deepStrictEqual(network.messages("Rumor").map(({ message }) => message.id), [2])
    network.advance(100_000)
    assert.strictEqual(network.timers.size, 0)
    assert.deepStrictEqual(network.machine.held, { rumors: 0, bytes: 0 })
    network.receive(rumor(1, { age: 50_000 }))
    assert.strictEqual(network.delivered.length, 0)
  })

  it("a new rumor replaces the oldest one if the store is full", () => {
    const { lab: network, strategy } = lab({ maxRumors: 2 })
    for (const id of [1, 2, 3]) network.receive(rumor(id))
    assert.strictEqual(network.dropped("RumorsFull"), 1)
    assert.deepStrictEqual(strategy.calls.map(([what, id]) => [what, id]), [
      ["onRumor", 1],
      ["onRumor", 2],
      ["forget", 1],
      ["onRumor", 3]
    ])
  })
})

describe("the strategy of a rumor", () => {
  const own = new Recorder(10)
  const node = new Recorder(3)
  const sameKind = new Recorder(3, "another of kind 3")
  const other = new Recorder(20)
  const all = [own, node, sameKind, other]
  const heardBy = (strategies: ReadonlyArray<Recorder>, run: () => void) => {
    for (const strategy of strategies) strategy.calls = []
    run()
    return strategies.filter((strategy) => strategy.count("onRumor") === 1).map(({ name }) => name)
  }
  const make = () => {
    const network = new Lab({ strategy: node, strategies: [sameKind, other] })
    network.setStrategy("own", own)
    return network
  }

  it("a node uses the strategy of the topic if it has one, and otherwise its own", () => {
    const network = make()
    assert.deepStrictEqual(heardBy(all, () => network.publish("p", "own")), [own.name])
    assert.deepStrictEqual(heardBy(all, () => network.publish("p", "another")), [node.name])
    assert.deepStrictEqual(network.delivered.map(({ strategy }) => strategy), [10, 3])
    assert.deepStrictEqual(
      [...network.machine.reports()].filter(([, { published }]) => published === 1).map(([name]) => name),
      [node.name, own.name]
    )
  })

  it("a node relays a rumor with the strategy that the rumor specifies", () => {
    const network = make()
    let id = 0
    const heard = (topic: string, strategy: number) =>
      heardBy(all, () => network.receive(rumor(++id, { topic, strategy })))
    assert.deepStrictEqual(heard("own", 10), [own.name])
    assert.deepStrictEqual(heard("own", 3), [node.name])
    assert.deepStrictEqual(heard("another", 3), [node.name])
    assert.deepStrictEqual(heard("another", 20), [other.name])
    assert.deepStrictEqual(heard("another", 10), [], "another topic's own")
    assert.strictEqual(network.dropped("UnknownStrategy"), 1)
  })

  it("a node delivers and keeps a rumor even if it does not know the strategy", () => {
    const network = make()
    network.receive(rumor(1, { strategy: 77 }))
    assert.strictEqual(network.delivered.length, 1)
    assert.strictEqual(network.report("unknown").delivered, 1)
    network.receive(rumor(1, { strategy: 77 }))
    assert.strictEqual(network.report("unknown").redundant, 1)
    network.receive({ _tag: "IWant", ids: packIds([1]) })
    assert.deepStrictEqual(network.messages("Rumor").map(({ message }) => [message.id, message.strategy]), [[1, 77]])
    network.advance(100_000)
    assert.strictEqual(network.machine.held.rumors, 0)
  })

  it("a strategy receives the messages that are tagged with its strategy number", () => {
    const network = make()
    node.calls = []
    own.calls = []
    const message = { _tag: "Feedback", strategy: 3 } as const
    network.receive(message, a)
    network.receive({ _tag: "Pull", strategy: 10 }, a)
    network.receive({ _tag: "Offer", strategy: 99, ids: packIds([]) }, a)
    assert.deepStrictEqual([node.calls, own.calls], [[["receive", "Feedback", a]], [["receive", "Pull", a]]])
  })

  it("a strategy stops when no topic uses it and its last rumor is forgotten", () => {
    const network = new Lab({ strategy: node })
    for (let round = 0; round < 3; round++) {
      own.onRound = () => true
      network.setStrategy("own", own)
      own.host.requestRounds()
      network.publish("p", "own")
      network.setStrategy("own", undefined)
      own.calls = []
      network.receive({ _tag: "Pull", strategy: 10 })
      assert.strictEqual(own.count("receive"), 1, "while something is held")
      network.advance(100_000)
      own.calls = []
      network.receive({ _tag: "Pull", strategy: 10 })
      network.advance(10_000)
      assert.deepStrictEqual(own.calls, [])
      assert.strictEqual(network.timers.size, 0)
    }
    own.onRound = () => false
  })
})

describe("strategies", () => {
  it("a strategy can push, announce and send messages, and the report counts them", () => {
    const { lab: network, strategy } = lab()
    strategy.onRumor = (rumor, host) => {
      host.push(a, rumor, { counter: 5, requested: true })
      host.announce(a, [rumor])
      host.send(a, { _tag: "Pull", strategy: 3 })
      host.gossip(a)
      host.drop("Whatever")
    }
    const id = network.publish()
    assert.deepStrictEqual(network.sent.map(({ message }) => message._tag), ["Rumor", "IHave", "Pull"])
    const { message } = network.messages("Rumor")[0]!
    assert.deepStrictEqual([message.id, message.counter, message.requested, message.hops], [id, 5, true, undefined])
    assert.deepStrictEqual(network.gossiped, [a])
    assert.strictEqual(network.dropped("Whatever"), 1)
    const { controlMessages, payloadMessages } = network.report(strategy.name)
    assert.deepStrictEqual([payloadMessages, controlMessages], [1, 2])
  })

  it("the node encodes a rumor only once for several peers", () => {
    const { lab: network, strategy } = lab()
    strategy.onRumor = (rumor, host) => {
      const options = { counter: 1 }
      for (let i = 0; i < 3; i++) host.push(addressOf(i), rumor, options)
      host.push(a, rumor, { counter: 2 })
      host.push(a, rumor)
    }
    network.publish()
    const messages = network.messages("Rumor").map(({ message }) => message)
    assert.isTrue(messages[0] === messages[1] && messages[1] === messages[2])
    assert.deepStrictEqual(messages.map(({ counter }) => counter), [1, 1, 1, 2, undefined])
    network.advance(10)
    network.receive(rumor(1))
    assert.notStrictEqual(network.messages("Rumor").at(-1)!.message.id, messages[0]!.id)
  })

  it("a strategy can add rumors to datagrams with free space, and the report counts them", () => {
    const strategy = new Recorder(3)
    strategy.onPiggyback = (room) => [new Uint8Array(room / 2)]
    const another = new Recorder(9)
    another.onPiggyback = (room) => [new Uint8Array(room)]
    const network = new Lab({ strategy })
    network.setStrategy("t", another)
    assert.deepStrictEqual(network.machine.piggyback!(1000, a).map(({ length }) => length), [500, 500])
    assert.strictEqual(network.report(strategy.name).payloadBytes, 500)
    assert.strictEqual(network.report(another.name).payloadMessages, 1)
  })

  it("a strategy can encode a rumor exactly as the node would send it", () => {
    const { lab: network, strategy } = lab()
    strategy.onRumor = (rumor, host) => {
      host.push(a, rumor)
      assert.isAbove(host.encode(rumor).length, rumor.payload.length)
    }
    network.receive(rumor(1))
  })
})

describe("idle nodes", () => {
  it("an idle node sets no timers and adds nothing to datagrams", () => {
    const network = new Lab()
    assert.strictEqual(network.timers.size, 0)
    assert.strictEqual(network.machine.piggyback!(1000, a), network.machine.piggyback!(10, addressOf(2)))
    assert.deepStrictEqual(network.machine.piggyback!(1000, a), [])
    network.step(() => network.machine.onStop!())
    assert.deepStrictEqual(network.sent, [])
  })
})

describe("a node that stops", () => {
  const lastRumors = (lab: Lab) => {
    lab.clear()
    lab.step(() => lab.machine.onStop!())
    return lab.messages("Rumor").map(({ message, to }) => [message.id, to] as const)
  }

  it("pushes each rumor that it published in the last two seconds to two more peers", () => {
    const { lab: network } = lab({ nodes: 5 })
    network.publish()
    network.advance(2100)
    const ids = [network.publish(), network.publish()]
    network.receive(rumor(1))
    const words = lastRumors(network)
    assert.deepStrictEqual(words.map(([id]) => id), [ids[0], ids[0], ids[1], ids[1]])
    for (const id of ids) assert.strictEqual(new Set(words.filter(([of]) => of === id).map(([, to]) => to)).size, 2)
  })

  it.each([10, 64, 65, 100])("pushes at most the latest 64 of its %i rumors, in their order", (count) => {
    const { lab: network } = lab({ nodes: 5 })
    const ids = Array.from({ length: count }, () => network.publish())
    assert.deepStrictEqual(lastRumors(network).map(([id]) => id), ids.slice(-64).flatMap((id) => [id, id]))
  })

  it("skips large rumors and those of other nodes, and does not count them towards the limit", () => {
    const { lab: network } = lab({ nodes: 5 })
    const ids = Array.from({ length: 64 }, () => network.publish())
    network.publish(new Uint8Array(5000))
    network.receive(rumor(1))
    assert.deepStrictEqual(lastRumors(network).map(([id]) => id), ids.flatMap((id) => [id, id]))
  })
})

describe("messages that arrive by the wrong route", () => {
  it("a message that arrives in a datagram instead of over a connection is dropped and counted", () => {
    const { lab: network } = lab()
    const misplaced: ReadonlyArray<Message> = [
      { _tag: "PullRequest", ids: packIds([1]) },
      { _tag: "PullResponse", rumors: [rumor(1)] }
    ]
    for (const message of misplaced) network.receive(message)
    assert.strictEqual(network.dropped("Unexpected"), 2)
    for (const message of [rumor(1), misplaced[1]!]) assert.isUndefined(network.respond(message))
    // a request fails if the response is a message of another kind
    network.receive({ _tag: "IHave", large: packIds([1]) }, a)
    network.answer(network.requests[0]!, rumor(1))
    assert.deepStrictEqual(network.delivered, [])
    assert.strictEqual(network.machine.pendingRequests, 0)
  })
})

describe("restarted state machines", () => {
  it("a restarted state machine still has its rumors, and does not deliver them again", () => {
    const { lab: before } = lab()
    before.receive(rumor(1))
    before.receive(rumor(2, { strategy: 77 }))
    const id = before.publish()
    before.advance(2000)
    const strategy = new Recorder(3)
    const after = new Lab({ strategy, now: before.now, previous: before.machine })
    assert.strictEqual(after.machine.held.rumors, 3)
    assert.strictEqual(after.machine.held.bytes, before.machine.held.bytes)
    after.receive(rumor(1, { age: 2000 }))
    assert.deepStrictEqual(strategy.calls, [["onDuplicate", 1, addressOf(99), undefined]])
    after.receive({ _tag: "IWant", ids: packIds([1, id]) })
    assert.deepStrictEqual(after.messages("Rumor").map(({ message }) => [message.id, message.age]), [
      [1, 2000],
      [id, 2000]
    ])
    assert.deepStrictEqual(after.delivered, [])
  })

  it("a restarted state machine delivers rumors that were published during the restart", () => {
    const { lab: before } = lab()
    before.advance(1000)
    const { lab: after } = lab({ now: before.now, previous: before.machine })
    after.receive(rumor(1, { age: 900 }))
    assert.strictEqual(after.delivered.length, 1)
    after.receive(rumor(2, { age: 1100 }))
    assert.strictEqual(after.delivered.length, 1)
  })

  it("after several restarts, still has its rumors, and does not deliver them again", () => {
    const { lab: before } = lab()
    before.receive(rumor(1))
    const { lab: between } = lab({ previous: before.machine })
    const { lab: after } = lab({ previous: between.machine })
    assert.strictEqual(after.machine.held.rumors, 1)
    after.receive(rumor(1))
    assert.deepStrictEqual(after.delivered, [])
  })

  it("a restarted state machine keeps its strategies and reports, and continues anti-entropy", () => {
    const own = new Recorder(10)
    const { lab: before } = lab()
    before.setStrategy("own", own)
    before.publish("p", "own")
    const { lab: after } = lab({
      now: before.now,
      previous: before.machine,
      topics: before.topics
    })
    after.publish("p", "own")
    assert.strictEqual(after.report(own.name).published, 2)
    assert.strictEqual(own.hosts.length, 2)
    after.advance(3000)
    assert.isAbove(after.messages("RumorDigest").length, 0)
    after.advance(100_000)
    assert.deepStrictEqual(after.machine.held, { rumors: 0, bytes: 0 })
    assert.strictEqual(after.timers.size, 0)
  })

  it("a restarted state machine sets no timers if the node has never had a rumor", () => {
    const before = new Lab()
    const after = new Lab({ previous: before.machine })
    assert.strictEqual(after.timers.size, 0)
  })
})

describe("lists of ids", () => {
  it("a list of ids does not change when it is packed and unpacked", () => {
    const ids = [0, 1, 2 ** 32, 2 ** 53 - 1]
    assert.deepStrictEqual(idsOf(packIds(ids)), ids)
  })
})
