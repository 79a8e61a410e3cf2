/** Tests the states of one path. The test plays the peer, and acknowledges or loses each check. */
import { assert, describe, it } from "vitest"
import type { Address } from "../../../../../src/Address.ts"
import { Timers } from "../../../../../src/internal/time/timers.ts"
import type { Carrier } from "../../../../../src/node/internal/link/paths/carrier.ts"
import { checkTime, Observation, validity } from "../../../../../src/node/internal/link/paths/check.ts"
import {
  baseMtu,
  checkPause,
  connectionPause,
  minSmallAcks,
  Path,
  smallerSize
} from "../../../../../src/node/internal/link/paths/path.ts"
import type { OnAck, Size } from "../../../../../src/node/internal/link/paths/probes.ts"
import type { Diagnosis } from "../../../../../src/node/Status.ts"

const peer = "10.0.0.2:7946" as Address
const fullSize = 1400
/** The limit of a path that has lost `fullSize`, and no other size. */
const limit = smallerSize(fullSize)

/** A path, and all that surrounds it. */
class Fixture {
  now = 0
  usesObservedAddress = false
  isMember = true
  /** The reports of the path to the search for never-reached peers. */
  readonly missed: Array<"check" | "connection"> = []
  readonly logs: Array<string> = []
  diagnosis: Diagnosis | undefined
  /** The probes that the path has sent. */
  readonly probes: Array<{ readonly nonce: number; readonly size: Size }> = []
  readonly lateAck = new Observation(this)
  readonly recentWarning = new Observation(this)
  readonly path: Path
  readonly #listeners: Array<OnAck> = []
  readonly #timers = new Timers<() => void>()

  constructor(carrier: Carrier = "Udp") {
    const now = () => this.now
    this.path = new Path({
      context: {
        address: "10.0.0.1:7946" as Address,
        get now() {
          return now()
        },
        setTimer: (delay, action) => this.#timers.set(this.now + delay, action),
        log: (_, text) => this.logs.push(text),
        warn: (_, text, diagnosis) => {
          this.logs.push(text)
          this.diagnosis = diagnosis
        }
      },
      maxDatagramSize: fullSize,
      carrier,
      lateAck: this.lateAck,
      recentWarning: this.recentWarning,
      nameOf: () => this.isMember ? "n1" : undefined,
      probes: {
        expect: (onAck) => this.#listeners.push(onAck) - 1,
        send: (_, nonce, size) => this.probes.push({ nonce, size })
      },
      observedAddresses: {
        onCheckAcknowledged: () => {
          this.missed.length = 0
        },
        onUnreachable: (_, evidence) =>
          this.missed.push(evidence?.hasConnectionFailed === true ? "connection" : "check"),
        returnToAdvertised: () => {
          const { usesObservedAddress } = this
          this.usesObservedAddress = false
          return usesObservedAddress
        }
      }
    }, peer)
  }

  /** The state, and the limit of the datagrams in that state. */
  get state(): string {
    return `${this.path.state._tag} ${this.path.limit}`
  }

  advance(millis: number): void {
    const end = this.now + millis
    while (this.#timers.next <= end) {
      this.now = this.#timers.next
      this.#timers.take(this.now)?.()
    }
    this.now = end
  }

  /** Acknowledges a probe. Default: the last one. */
  ack({ nonce } = this.probes.at(-1)!): void {
    this.#listeners[nonce]!(peer, peer)
  }

  /** Lets the running check fail. */
  lose(): void {
    this.advance(checkTime)
  }

  /** Returns the size of the first probe that an action makes the path send, if any. */
  checkAfter(action: (fixture: Fixture) => void): Size | undefined {
    const { length } = this.probes
    action(this)
    return this.probes[length]?.size
  }
}

type Event = (fixture: Fixture) => void

const inOrder = (...events: ReadonlyArray<Event>): Event => (fixture) => events.forEach((event) => event(fixture))

const ack: Event = (fixture) => fixture.ack()
const lose: Event = (fixture) => fixture.lose()
const wait = (millis: number): Event => (fixture) => fixture.advance(millis)
const possibleLoss = (size: Size): Event => ({ path }) => path.onPossibleLoss(size)
const arrive = (size: Size): Event => ({ path }) => path.recordArrival(size)
const sendWithProbe = (size: number): Event => ({ path }) => path.startCheckInDatagram(size)
const message: Event = ({ path }) => path.onMessageReceived()
const sendFrame: Event = ({ path }) => path.onFrameSentOverConnection()
const frameOnOwnConnection: Event = ({ path }) => path.onFrameReceivedOverConnection(true)
const frameOnPeersConnection: Event = ({ path }) => path.onFrameReceivedOverConnection(false)
const connectionFails: Event = ({ path }) => path.onConnectionFailed()
const switchToObserved: Event = ({ path }) => path.onSwitchToObserved()
const useObserved: Event = (fixture) => {
  fixture.usesObservedAddress = true
}
const extendTimeout: Event = ({ lateAck }) => lateAck.renew()

/** Acknowledges the small probes of a thorough check of a large size, but none of its large probes. */
const ackSmallProbes = (count: number): Event => (fixture) => {
  const small = fixture.probes.findLast(({ size }) => size === "Smallest")
  for (let done = 0; done < count; done++) fixture.ack(small)
}

// The events that lead to each state. In `searching`, the smallest size is being checked. In `limited`, the lost size is.
const open = inOrder()
const searching = inOrder(possibleLoss(fullSize), ack, lose)
const limited = inOrder(searching, ack, ack)
const unreachable = inOrder(possibleLoss("Smallest"), lose)
const tcpFallback = inOrder(unreachable, frameOnOwnConnection)
const limitedAndIdle = inOrder(limited, lose, ack)
const tcpFallbackAndIdle = inOrder(tcpFallback, lose)
const reportedLimit = inOrder(limited, ackSmallProbes(minSmallAcks), lose)

/** Acknowledges the last probe of a large size. In a thorough check, a small probe follows each large one. */
const ackLarge: Event = (fixture) => fixture.ack(fixture.probes.findLast(({ size }) => size !== "Smallest"))

const after = (...events: ReadonlyArray<Event>): Fixture => {
  const fixture = new Fixture()
  inOrder(...events)(fixture)
  return fixture
}

describe("the state of a path", () => {
  it.each<[string, ReadonlyArray<Event>, string]>([
    ["all datagrams are used at first", [open], "Open Infinity"],
    [
      "a possible loss that no check confirms changes nothing",
      [possibleLoss(fullSize), ack, ack, wait(10_000)],
      "Open Infinity"
    ],
    ["only the base MTU is used after a large one is lost", [searching], `Searching ${baseMtu}`],
    ["the limit is the first size that arrives", [limited], `Limited ${limit}`],
    ["the search goes on below a further lost size", [searching, ack, lose, ack, ack], `Limited ${smallerSize(limit)}`],
    ["the search ends at the base MTU", [possibleLoss(baseMtu + 1), ack, lose, ack], `Limited ${baseMtu}`],
    [
      "the search does not trust a size that has arrived before it",
      [arrive(1100), searching, ack],
      `Searching ${baseMtu}`
    ],
    ["nor a size that seems to arrive during it", [searching, arrive(1100), ack], `Searching ${baseMtu}`],
    ["a small probe does not lift the limit", [limitedAndIdle], `Limited ${limit}`],
    ["a large probe lifts the limit", [limited, ackLarge], "Open Infinity"],
    ["a probe within the limit does not lift it", [limitedAndIdle, sendWithProbe(limit), ack], `Limited ${limit}`],
    [
      "a loss within the limit starts a new search",
      [limitedAndIdle, sendWithProbe(limit), lose],
      `Searching ${baseMtu}`
    ],
    ["a loss above the limit does not", [limited, lose], `Limited ${limit}`],
    ["the path is unreachable if the smallest size is lost", [unreachable], "Unreachable 0"],
    ["that also holds during a search", [searching, lose], "Unreachable 0"],
    ["that also holds with a limit", [limited, lose, lose], "Unreachable 0"],
    ["an observed address that fails is given up first", [useObserved, unreachable], "Open Infinity"],
    ["the advertised address is then checked", [useObserved, unreachable, lose], "Unreachable 0"],
    ["an unreachable path stays unreachable while its checks fail", [
      unreachable,
      wait(checkPause.first),
      sendFrame,
      lose
    ], "Unreachable 0"],
    ["even a late ack opens an unreachable path", [unreachable, ack], "Open Infinity"],
    [
      "a frame over a connection shows that only UDP is blocked",
      [tcpFallbackAndIdle, frameOnOwnConnection],
      "TcpFallback 0"
    ],
    ["such a frame says nothing about a path that works", [limitedAndIdle, frameOnOwnConnection], `Limited ${limit}`],
    ["the switch to an observed address can come before the first check", [switchToObserved], "Open Infinity"],
    ["an ack ends the TCP fallback", [tcpFallback, ack], "Open Infinity"],
    [
      "the ack of an earlier check does not",
      [tcpFallback, (fixture) => fixture.ack(fixture.probes[0])],
      "TcpFallback 0"
    ],
    ["datagrams are used again if a connection fails during a search", [searching, connectionFails], "Open Infinity"],
    ["or with a limit", [limited, connectionFails], "Open Infinity"],
    ["or on an unreachable path, so that a crash is detected", [unreachable, connectionFails], "Open Infinity"],
    ["or during the TCP fallback", [tcpFallback, connectionFails], "Open Infinity"],
    [
      "but not while the peer's own connection works",
      [unreachable, frameOnPeersConnection, connectionFails],
      "TcpFallback 0"
    ],
    [
      "an observed address begins with datagrams, and with no check of the old address",
      [tcpFallback, switchToObserved, lose],
      "Open Infinity"
    ]
  ])("%s", (_title, events, expected) => assert.strictEqual(after(...events).state, expected))
})

describe("the next check of a path", () => {
  const smallest = possibleLoss("Smallest")
  const unreachableAndFailed = inOrder(unreachable, connectionFails)
  const failedTwice = inOrder(unreachableAndFailed, wait(connectionPause.first), unreachableAndFailed)

  it.each<[string, Event, Event, Size | undefined]>([
    ["tests the smallest size first", open, possibleLoss(fullSize), "Smallest"],
    [
      "then tests the largest size that may be lost",
      inOrder(possibleLoss(900), possibleLoss(1200), possibleLoss(600), smallest),
      ack,
      1200
    ],
    ["tests that size only once", inOrder(possibleLoss(1200), ack, ack, smallest), ack, undefined],
    ["needs no large size if none may be lost", smallest, ack, undefined],
    ["skips a size that has recently arrived", inOrder(arrive(1200), possibleLoss(1200)), ack, undefined],
    [
      "skips it after a smaller one has arrived too",
      inOrder(arrive(1200), arrive(300), possibleLoss(1200)),
      ack,
      undefined
    ],
    [
      "skips it as long as it keeps arriving",
      inOrder(arrive(1200), wait(validity - 1000), arrive(1200), wait(1000), possibleLoss(1200)),
      ack,
      undefined
    ],
    [
      "skips a size that a check has just confirmed",
      inOrder(possibleLoss(1200), ack, ack, possibleLoss(1200)),
      ack,
      undefined
    ],
    ["tests a size above that one", inOrder(arrive(1200), possibleLoss(1201)), ack, 1201],
    ["tests a size that has arrived long ago", inOrder(arrive(1200), wait(validity), possibleLoss(1200)), ack, 1200],
    [
      "tests that size even if smaller ones have arrived since",
      inOrder(arrive(1200), wait(validity - 1000), arrive(300), arrive("Smallest"), wait(1000), possibleLoss(1200)),
      ack,
      1200
    ],
    [
      "tests a possibly lost size within a limit",
      inOrder(limitedAndIdle, wait(validity), possibleLoss(limit)),
      ack,
      limit
    ],
    [
      "tests no possibly lost size above a limit",
      inOrder(limitedAndIdle, wait(validity), possibleLoss(limit + 1)),
      ack,
      undefined
    ],
    [
      "tests the size within the limit if a size above it may be lost too",
      inOrder(limitedAndIdle, wait(validity), possibleLoss(limit), possibleLoss(fullSize)),
      ack,
      limit
    ],
    ["trusts the base MTU", possibleLoss(baseMtu), ack, undefined],
    ["does not begin while another one runs", smallest, smallest, undefined],
    ["nor does it during a search", searching, smallest, undefined],
    ["begins at once if a path with a limit loses a ping", limitedAndIdle, smallest, "Smallest"],
    [
      "is not needed for a lost ping during the TCP fallback",
      inOrder(tcpFallbackAndIdle, wait(validity)),
      smallest,
      undefined
    ],
    ["follows a frame on the peer's own connection", open, frameOnPeersConnection, "Smallest"],
    ["does not follow it if datagrams arrive", arrive("Smallest"), frameOnPeersConnection, undefined],
    ["does not follow a frame on this node's connection", open, frameOnOwnConnection, undefined],
    ["is not needed if an open path answers over a connection", open, sendFrame, undefined],
    ["tries the full size again after a pause", inOrder(limitedAndIdle, wait(checkPause.first)), sendFrame, fullSize],
    ["does not try it before", inOrder(limitedAndIdle, wait(checkPause.first - 1)), sendFrame, undefined],
    [
      "tries an unreachable path again after a pause",
      inOrder(unreachable, wait(checkPause.first)),
      sendFrame,
      "Smallest"
    ],
    [
      "does not lengthen that pause because of the checks that have failed before",
      inOrder(limitedAndIdle, unreachable, wait(checkPause.first)),
      sendFrame,
      "Smallest"
    ],
    ["does not try an unreachable path before", inOrder(unreachable, wait(checkPause.first - 1)), sendFrame, undefined],
    [
      "pauses again if that fails",
      inOrder(unreachable, wait(checkPause.first), sendFrame, lose, wait(2 * checkPause.first - 1)),
      sendFrame,
      undefined
    ],
    [
      "waits twice as long after the second failure",
      inOrder(tcpFallbackAndIdle, wait(2 * checkPause.first - 1)),
      sendFrame,
      undefined
    ],
    [
      "then tries datagrams again during the TCP fallback",
      inOrder(tcpFallbackAndIdle, wait(2 * checkPause.first)),
      sendFrame,
      "Smallest"
    ],
    ["does not wait if an unreachable peer sends a message", inOrder(unreachable, message), sendFrame, "Smallest"],
    [
      "still waits if the peer sends one during the TCP fallback",
      inOrder(tcpFallbackAndIdle, message),
      sendFrame,
      undefined
    ],
    [
      "pauses after a connection has failed too",
      inOrder(unreachableAndFailed, wait(connectionPause.first - 1)),
      smallest,
      undefined
    ],
    ["ends that pause", inOrder(unreachableAndFailed, wait(connectionPause.first)), smallest, "Smallest"],
    ["doubles that pause", inOrder(failedTwice, wait(2 * connectionPause.first - 1)), smallest, undefined],
    ["does not pause once the peer is back", inOrder(failedTwice, message), smallest, "Smallest"],
    ["does not pause for a failed connection of an open path", connectionFails, smallest, "Smallest"]
  ])("%s", (_title, history, event, expected) => assert.strictEqual(after(history).checkAfter(event), expected))

  it.each<[string, Event]>([
    ["a message", message],
    ["an ack", inOrder(smallest, ack)],
    ["a frame over a connection", frameOnOwnConnection],
    ["the switch to an observed address", switchToObserved]
  ])("has the shortest pause again in the next outage, after %s", (_title, reachPeer) => {
    const fixture = after(failedTwice, wait(connectionPause.last), reachPeer)
    inOrder(unreachableAndFailed, wait(connectionPause.first))(fixture)
    assert.strictEqual(fixture.checkAfter(smallest), "Smallest")
  })

  /** Returns the number of probes of the check that `start` begins, if none of them is acknowledged. */
  const countProbes = (history: Event, start: Event): number => {
    const fixture = after(history)
    const before = fixture.probes.length
    inOrder(start, wait(checkTime - 1))(fixture)
    return fixture.probes.length - before
  }

  it.each<[string, Event, Event]>([
    ["the node has warned of the TCP fallback", inOrder(tcpFallbackAndIdle, wait(checkPause.last)), sendFrame],
    ["the node has warned of the limit", inOrder(reportedLimit, ack, wait(checkPause.last)), sendFrame],
    ["its size is within the limit", limitedAndIdle, sendWithProbe(limit)],
    ["it tests the smallest size of a path with a limit", limitedAndIdle, smallest],
    ["the peer may have crashed", inOrder(unreachable, wait(checkPause.first)), sendFrame]
  ])("sends no additional probes if %s", (_title, history, start) => {
    const ordinary = countProbes(open, smallest)
    const thorough = countProbes(unreachable, frameOnOwnConnection)
    assert.isBelow(ordinary, thorough)
    assert.strictEqual(countProbes(history, start), ordinary)
  })

  it("comes at least once a minute, however long UDP has been blocked", () => {
    const fixture = after(tcpFallbackAndIdle)
    for (let count = 0; count < 40; count++) {
      fixture.advance(checkPause.last)
      assert.strictEqual(fixture.checkAfter(sendFrame), "Smallest")
      fixture.lose()
    }
  })

  const size = smallerSize(limit)

  it.each<[string, Event, boolean]>([
    ["a new size on an open path", arrive(size - 1), true],
    ["no size that has recently arrived", arrive(size), false],
    ["a size that has arrived long ago", inOrder(arrive(size), wait(validity)), true],
    ["no size while a check runs", smallest, false],
    ["a size that has arrived before the path was unreachable", inOrder(arrive(size), unreachable, ack), true],
    ["a size that has arrived before the switch to an observed address", inOrder(arrive(size), switchToObserved), true],
    [
      "a size that has arrived before a search",
      inOrder(arrive(1100), searching, connectionFails, ack, wait(connectionPause.first)),
      true
    ],
    ["a size within a limit, once the search is a minute old", inOrder(limitedAndIdle, wait(validity)), true],
    [
      "that size even while the checks of the full size pause",
      inOrder(limitedAndIdle, wait(checkPause.last), sendFrame, lose, ack),
      true
    ],
    ["no size above a limit", inOrder(possibleLoss(baseMtu + 1), ack, lose, ack, lose, ack, wait(validity)), false]
  ])("rides along with a large datagram for %s", (_title, history, expected) => {
    assert.strictEqual(after(history).path.needsCheck(size), expected)
  })

  it("puts its probe into that datagram if there is room, and notices the loss", () => {
    const fixture = new Fixture()
    const probe = fixture.path.startCheckInDatagram(1000)!
    assert.isEmpty(fixture.probes)
    fixture.lose()
    assert.strictEqual(fixture.state, `Searching ${baseMtu}`)
    assert.isDefined(new Fixture().path.startCheckInDatagram(fullSize - probe.length))
  })

  it("sends a probe of its own if that datagram would exceed the limit of the path", () => {
    assert.isUndefined(after(limitedAndIdle).path.startCheckInDatagram(limit - 1))
  })

  it("sends a probe of its own if that datagram is full", () => {
    assert.strictEqual(
      new Fixture().checkAfter(({ path }) => assert.isUndefined(path.startCheckInDatagram(1399))),
      1399
    )
  })
})

describe("a path starts the search for another address of its peer", () => {
  it.each<[string, ReadonlyArray<Event>, ReadonlyArray<string>]>([
    ["if it stays unreachable", [unreachable, wait(checkTime)], ["check"]],
    ["not if a connection reaches the peer", [tcpFallback, wait(checkTime)], []],
    ["if a connection fails too", [tcpFallback, connectionFails], ["connection"]],
    ["until a check is acknowledged", [unreachable, wait(checkTime), ack], []]
  ])("%s", (_title, events, expected) => assert.deepStrictEqual(after(...events).missed, expected))
})

describe("a path makes the node check all other paths", () => {
  it.each<[string, ReadonlyArray<Event>, boolean]>([
    ["after its warning", [tcpFallbackAndIdle], true],
    ["not before its warning", [tcpFallback, frameOnOwnConnection], false],
    ["not long after its warning", [tcpFallbackAndIdle, wait(validity)], false],
    ["as long as frames use its TCP fallback", [tcpFallbackAndIdle, wait(validity), frameOnOwnConnection], true]
  ])("%s", (_title, events, expected) => assert.strictEqual(after(...events).recentWarning.isValid, expected))
})

describe("a path warns", () => {
  it.each<[string, ReadonlyArray<Event>, RegExp]>([
    [
      "of a firewall after a thorough check",
      [tcpFallbackAndIdle],
      /^no datagram gets to n1 at 10.0.0.2:7946 .* UDP port 7946[^|]*$/
    ],
    ["only once", [tcpFallbackAndIdle, wait(checkPause.last), sendFrame, lose], /^[^|]+$/],
    ["only once of a limit", [reportedLimit, ack, wait(checkPause.last), sendFrame, lose], /^[^|]+$/],
    ["not while the peer may have crashed", [unreachable, wait(checkPause.first), sendFrame, lose], /^$/],
    ["not while acks may only be late", [tcpFallback, extendTimeout, wait(10_000)], /^$/],
    ["not after a check that began while acks were late", [
      unreachable,
      extendTimeout,
      wait(validity - 1000),
      frameOnOwnConnection,
      lose
    ], /^$/],
    [
      "of a limit if only the small probes arrive",
      [reportedLimit],
      new RegExp(`^datagrams of more than ${limit} bytes .* MTU`)
    ],
    ["not of a limit if loss could explain that", [limited, ackSmallProbes(minSmallAcks / 2), lose], /^$/],
    ["and says when datagrams arrive again", [tcpFallbackAndIdle, ack], /\|datagrams reach n1 at 10.0.0.2:7946 again$/],
    ["but says nothing after a fault without a warning", [tcpFallback, ack, unreachable, ack], /^$/]
  ])("%s", (_title, events, expected) => assert.match(after(...events).logs.join("|"), expected))

  it.each<[string, Event, string]>([
    ["the TCP fallback", tcpFallbackAndIdle, "BlockedUdp"],
    ["a limit", reportedLimit, "SmallDatagrams"]
  ])(
    "of %s with a problem that lasts as long as the state and the member",
    (_title, history, kind) => {
      const fixture = after(history)
      const { isActive, ...diagnosis } = fixture.diagnosis!
      assert.deepInclude(diagnosis, { kind, nodes: ["n1"] })
      assert.isTrue(isActive!())
      fixture.isMember = false
      assert.isFalse(isActive!())
      fixture.isMember = true
      connectionFails(fixture)
      assert.isFalse(isActive!())
    }
  )

  it("with the address alone if no live member is there", () => {
    const fixture = new Fixture()
    fixture.isMember = false
    tcpFallbackAndIdle(fixture)
    assert.include(fixture.logs[0], `gets to ${peer} and back`)
  })

  it("of blocked TCP, and not of UDP, if the transport is TLS", () => {
    const fixture = new Fixture("Tls")
    tcpFallbackAndIdle(fixture)
    assert.strictEqual(fixture.diagnosis?.kind, "BlockedTcp")
    assert.include(fixture.logs[0], "Open TCP port 7946 in both directions")
    assert.notMatch(fixture.logs[0]!, /UDP|datagram/)
  })

  it("without a word about ports or the MTU if the transport is a channel", () => {
    for (const history of [tcpFallbackAndIdle, reportedLimit]) {
      const fixture = new Fixture("Channel")
      history(fixture)
      assert.include(fixture.logs[0], "channel")
      assert.notMatch(fixture.logs[0]!, /UDP|MTU/)
      assert.notStrictEqual(fixture.diagnosis?.kind, "BlockedUdp")
    }
  })
})
