import { assert, describe, it } from "@effect/vitest"
import * as Address from "../../../../../src/Address.ts"
import { AmplificationLimits } from "../../../../../src/node/internal/link/amplification.ts"
import type { Carrier } from "../../../../../src/node/internal/link/paths/carrier.ts"
import { smallerSize } from "../../../../../src/node/internal/link/paths/path.ts"
import { Paths } from "../../../../../src/node/internal/link/paths/paths.ts"
import { Harness } from "../../../../support/harness.ts"
import { assemble, encodeMessage } from "../../../../support/wire.ts"

const here = Address.fromStringUnsafe("10.0.0.1:7946")
const peer = Address.fromStringUnsafe("10.0.0.2:7946")
const elsewhere = Address.fromStringUnsafe("192.0.2.1:40000")
const maxSize = 1400

/** The protocols that send the pings. */
const detector = { name: "membership" }
const repeatingDetector = { ...detector, repeatsProbes: true }

/** A network that loses datagrams above `mtu` bytes. */
class Network {
  mtu = maxSize
  /** Decides whether a probe that fits is lost nevertheless. */
  loses = (): boolean => false
  /** The address from which the peer sends its acks. */
  source = peer
  /** The time from a probe to its ack, in milliseconds. */
  delay = 0
  readonly probes: Array<number> = []
  readonly context = new Harness({ address: here })
  readonly paths: Paths

  constructor(carrier: Carrier = "Udp") {
    const nameOf = (at: Address.Address) => at === peer ? at : undefined
    this.paths = new Paths({
      context: this.context,
      maxDatagramSize: maxSize,
      carrier,
      members: { get: () => undefined },
      limits: new AmplificationLimits(),
      nameOf,
      sendProbe: this.context.send
    })
    this.context.onStep = () => this.carry()
  }

  get logs(): ReadonlyArray<string> {
    return this.context.logs
  }

  get now(): number {
    return this.context.now
  }

  carry(): void {
    const { context, paths } = this
    while (context.sent.length > 0) {
      for (const { message } of context.sent.splice(0)) {
        const size = assemble(0, [encodeMessage(message)]).length
        this.probes.push(size)
        assert(message._tag === "PathProbe")
        if (size > this.mtu || this.loses()) continue
        const acknowledge = () => paths.receive(this.source, { _tag: "PathAck", sender: peer, nonce: message.nonce })
        if (this.delay === 0) acknowledge()
        else context.setTimer(this.delay, acknowledge)
      }
    }
  }

  /** Simulates a frame that travels over a connection, and the answer of the peer. */
  sendOverConnection(): void {
    this.paths.onFrameSentOverConnection(peer)
    this.carry()
    this.paths.onFrameReceivedOverConnection(peer, true)
  }

  advance(millis: number): void {
    this.carry()
    this.context.advance(millis)
    this.carry()
  }

  /** Simulates a ping that gets no answer. */
  silence(): void {
    this.paths.onPingSent(peer, detector)
    this.advance(400)
    this.paths.checkUnanswered()
    this.advance(1500)
  }
}

describe("Paths", () => {
  it("sends no probes of its own as long as peers answer pings", () => {
    const network = new Network()
    network.paths.onPingSent(peer, detector)
    network.paths.onMessageReceived(peer, true, detector.name)
    network.advance(10_000)
    network.paths.checkUnanswered()
    network.advance(10_000)
    assert.deepStrictEqual(network.probes, [])
    assert.strictEqual(network.paths.limit(peer), Infinity)
  })

  it("continues to use datagrams if the peer answers a probe from `Paths`", () => {
    const network = new Network()
    network.silence()
    assert.strictEqual(network.probes.length, 1)
    assert.strictEqual(network.paths.limit(peer), Infinity)
  })

  it("if no datagram reaches a peer, logs one warning and uses connections until datagrams arrive again", () => {
    const network = new Network()
    network.mtu = 0
    network.silence()
    assert.strictEqual(network.paths.limit(peer), 0)
    for (let i = 0; i < 3; i++) {
      network.sendOverConnection()
      network.advance(1000)
    }
    assert.strictEqual(network.logs.length, 1)
    assert.include(network.logs[0], "UDP port 7946")
    network.mtu = maxSize
    network.advance(60_000)
    network.sendOverConnection()
    network.advance(1000)
    assert.strictEqual(network.paths.limit(peer), Infinity)
    assert.strictEqual(network.logs.length, 2)
  })

  it("does not log a warning about a firewall if the peer had only restarted", () => {
    const network = new Network()
    network.mtu = 0
    network.silence()
    assert.strictEqual(network.paths.limit(peer), 0)
    network.mtu = maxSize
    network.sendOverConnection()
    network.advance(1000)
    assert.strictEqual(network.paths.limit(peer), Infinity)
    assert.deepStrictEqual(network.logs, [])
  })

  it.each([true, false])(
    "checks a path after a ping over a connection, unless the datagram was answered: %s",
    (isAnswered) => {
      const network = new Network()
      network.paths.onMessageReceived(peer, true, detector.name)
      network.paths.onPingSent(peer, repeatingDetector)
      network.advance(3000)
      network.paths.checkUnanswered()
      network.advance(3000)
      assert.isEmpty(network.probes)
      if (isAnswered) network.paths.onMessageReceived(peer, true, detector.name)
      network.paths.onPingOverConnectionEnded(peer)
      network.carry()
      assert.lengthOf(network.probes, isAnswered ? 0 : 1)
    }
  )

  it("checks a path if a ping over a connection ends before the datagram is overdue", () => {
    const network = new Network()
    network.paths.onPingSent(peer, repeatingDetector)
    network.advance(200)
    network.paths.onPingOverConnectionEnded(peer)
    network.carry()
    assert.lengthOf(network.probes, 1)
  })

  it("does not wait for a connection to a peer that has never answered, because a NAT may drop it", () => {
    const network = new Network()
    network.paths.onPingSent(peer, repeatingDetector)
    network.advance(500)
    network.paths.checkUnanswered()
    network.carry()
    assert.lengthOf(network.probes, 1)
  })

  it("checks its other paths only after a thorough check of one path has failed", () => {
    const network = new Network()
    network.mtu = 0
    network.silence()
    network.sendOverConnection()
    assert.isFalse(network.paths.checksAllPaths)
    network.advance(1500)
    assert.isTrue(network.paths.checksAllPaths)
    assert.match(network.logs[0]!, /A firewall may block UDP.*may lack CPU time/)
  })

  it("blames the channel, and no UDP port, if a channel carries no datagrams", () => {
    const network = new Network("Channel")
    network.mtu = 0
    network.silence()
    network.sendOverConnection()
    network.advance(1500)
    assert.match(network.logs[0]!, /The channel may lose or delay messages/)
    assert.notMatch(network.logs[0]!, /UDP|port|firewall/)
  })

  it("keeps using datagrams once it has seen that acks are only late", () => {
    const network = new Network()
    network.delay = 5000
    network.silence()
    network.advance(5000)
    network.silence()
    assert.strictEqual(network.paths.limit(peer), Infinity)
  })

  it("does not log a warning about a firewall if a late ack arrives during the next check", () => {
    const network = new Network()
    network.delay = 2500
    network.silence()
    network.sendOverConnection()
    network.advance(10_000)
    assert.strictEqual(network.paths.limit(peer), Infinity)
    assert.deepStrictEqual(network.logs, [])
  })

  for (const [pause, checkTime] of [[0, 10_000], [60_000, 1500]] as const) {
    it(`uses connections after a check of ${checkTime} ms if datagrams stop ${pause} ms after a late ack`, () => {
      const network = new Network()
      network.delay = 2000
      network.silence()
      network.advance(2000 + pause)
      network.mtu = 0
      network.silence()
      network.advance(checkTime - 1500)
      assert.strictEqual(network.paths.limit(peer), 0)
    })
  }

  it("uses datagrams again as soon as a peer that was unreachable sends one", () => {
    const network = new Network()
    network.mtu = 0
    network.silence()
    assert.isTrue(network.paths.isUnreachable(peer))

    network.mtu = maxSize
    network.paths.onMessageReceived(peer, true, detector.name)
    network.paths.onFrameSentOverConnection(peer)
    network.carry()
    assert.strictEqual(network.paths.limit(peer), Infinity)
  })

  it("finds the size of the largest datagram that arrives, and logs a warning", () => {
    const network = new Network()
    network.mtu = 500
    assert.isDefined(network.paths.checkSizeIfDue(peer, 1000))
    network.advance(10_000)
    const limit = network.paths.limit(peer)
    assert.isAtMost(limit, 500)
    assert.isAtLeast(limit, smallerSize(500))
    assert.strictEqual(network.logs.length, 1)
    assert.include(network.logs[0], "MTU")
  })

  it("does not blame the MTU for an outage, whenever it begins and ends", () => {
    for (let millis = 500; millis <= 6000; millis += 500) {
      for (const returnsAfter of [100, 1000, Infinity]) {
        const network = new Network()
        const endsAt = network.now + millis
        network.loses = () => network.now < endsAt || network.now > endsAt + returnsAfter
        network.paths.checkSizeIfDue(peer, 300)
        network.advance(20_000)
        assert.deepStrictEqual(network.logs, [])
      }
    }
  })

  describe("if 40% of the datagrams get lost in each direction", () => {
    const sendLargeMessages = (mtu: number, seconds: number) => {
      const network = new Network()
      network.mtu = mtu
      network.loses = () => network.context.random.nextDoubleUnsafe() > 0.6 * 0.6
      for (let second = 0; second < seconds; second += 2) {
        if (network.paths.limit(peer) < 1000) network.sendOverConnection()
        else network.paths.checkSizeIfDue(peer, 1000)
        network.silence()
      }
      return network.logs.join("\n")
    }

    it("blames neither a firewall nor the MTU", () => {
      assert.strictEqual(sendLargeMessages(maxSize, 1000), "")
    })

    it("still reports a real size limit", () => {
      assert.include(sendLargeMessages(500, 120), "MTU")
    })
  })

  it("adds a probe to a large datagram from time to time", () => {
    const network = new Network()
    const probe = network.paths.checkSizeIfDue(peer, 1000)
    assert.isDefined(probe)
    network.advance(1000)
    assert.isUndefined(network.paths.checkSizeIfDue(elsewhere, 1000))
    network.advance(4000)
    assert.isDefined(network.paths.checkSizeIfDue(elsewhere, 1000))
    network.advance(15_000)
    assert.isUndefined(network.paths.checkSizeIfDue(peer, 100))
  })

  describe("while a ping waits for its answer", () => {
    /** Sends a ping, and datagrams of these sizes. Then a message of this protocol arrives. */
    const pingWith = (sizes: ReadonlyArray<number>, protocolName: string): Network => {
      const network = new Network()
      network.paths.onPingSent(peer, detector)
      for (const size of sizes) network.paths.checkSizeIfDue(peer, size)
      network.paths.onMessageReceived(peer, true, protocolName)
      network.advance(1000)
      network.paths.checkUnanswered()
      network.advance(1000)
      return network
    }

    it("needs no probe for the size of the datagram that carries the ping", () => {
      const { paths, probes } = pingWith([1000], detector.name)
      assert.isEmpty(probes)
      assert.isUndefined(paths.checkSizeIfDue(peer, 1000))
    })

    it("checks that size if only messages of other protocols arrive", () => {
      assert.isAtLeast(Math.max(...pingWith([1000], "broadcast").probes), 1000)
    })

    it("checks the size of a later datagram", () => {
      assert.isAtLeast(Math.max(...pingWith([50, 1000], detector.name).probes), 1000)
    })

    it("does not trust a large size if a small datagram may have carried the ping", () => {
      assert.isDefined(pingWith([1000, 50], detector.name).paths.checkSizeIfDue(peer, 1000))
    })
  })

  it("uses datagrams again if connections cannot reach the peer either", () => {
    const network = new Network()
    network.mtu = 0
    network.silence()
    network.paths.onFrameSentOverConnection(peer)
    network.paths.onConnectionFailed(peer)
    network.advance(100)
    assert.strictEqual(network.paths.limit(peer), Infinity)
    assert.deepStrictEqual(network.logs, [])
    // the node does not try connections again immediately
    const { length } = network.probes
    network.paths.onPingSent(peer, detector)
    network.advance(400)
    network.paths.checkUnanswered()
    network.advance(0)
    assert.strictEqual(network.probes.length, length)
  })

  it("learns a peer's source address from its answer to a probe, and maps that address to the advertised one", () => {
    const network = new Network()
    assert.strictEqual(network.paths.observedAddresses.peers.advertisedBy(elsewhere), elsewhere)
    network.source = elsewhere
    network.silence()
    assert.strictEqual(network.paths.observedAddresses.peers.advertisedBy(elsewhere), peer)
  })

  it("does not look for another address of a peer that may have moved, while its advertised address works", () => {
    const network = new Network()
    network.paths.onMessageReceived(peer, true, detector.name)
    network.paths.observedAddresses.onPossibleMove(peer)
    network.paths.onMessageReceived(elsewhere, true, detector.name)
    network.advance(10_000)
    assert.deepStrictEqual(network.probes, [])
    network.silence()
    network.advance(10_000)
    assert.isFalse(network.paths.observedAddresses.peers.isNeverReached(peer))
    assert.strictEqual(network.paths.observedAddresses.peers.sendAddressOf(peer), peer)
  })

  it("looks for a never-reached peer, even if many earlier peers have never answered", () => {
    const { observedAddresses } = new Network().paths
    for (let port = 1; port <= 1000; port++) {
      observedAddresses.onUnreachable(Address.makeUnsafe({ host: "10.0.1.1", port }))
    }
    observedAddresses.onUnreachable(peer)
    assert.isTrue(observedAddresses.peers.isNeverReached(peer))
  })

  it("asks an unknown source every 30 s while a peer has never been reached", () => {
    const network = new Network()
    network.mtu = 0
    network.paths.observedAddresses.onUnreachable(peer)
    for (let second = 0; second < 120; second++) {
      network.paths.onMessageReceived(elsewhere, true, detector.name)
      network.advance(1000)
    }
    assert.lengthOf(network.probes, 4)
  })
})
