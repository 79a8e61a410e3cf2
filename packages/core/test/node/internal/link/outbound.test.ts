import { assert, describe, it } from "vitest"
import type { Address } from "../../../../src/Address.ts"
import { headerSize } from "../../../../src/node/internal/frame.ts"
import { AmplificationLimits } from "../../../../src/node/internal/link/amplification.ts"
import type { Origin } from "../../../../src/node/internal/link/answers.ts"
import { chooseSendMode, type Facts, Outbound, type SendMode } from "../../../../src/node/internal/link/outbound.ts"
import type { ProtocolOptions } from "../../../../src/node/internal/link/routes.ts"

const address = "10.0.0.2:7946" as Address
const overConnection: Origin = { _tag: "Connection", address, id: "sender", isOpener: false }
const inDatagram = (): Origin => ({ _tag: "Datagram", source: address, address, senderHash: 1, unansweredBytes: 40 })

describe("the send mode of a message", () => {
  const normal: Facts = {
    size: 500,
    room: 1000,
    isBacklogFull: false,
    isToUnknownPeer: false,
    isWithinLimits: true,
    origin: undefined,
    name: undefined,
    namesOtherMember: false,
    isAlone: false,
    pathLimit: Infinity,
    isPathUnreachable: false
  }
  const datagram: SendMode = { _tag: "Datagram", isAlone: false }
  const connection = (name?: string): SendMode => ({ _tag: "Connection", name })
  const unreachable = { pathLimit: 0, isPathUnreachable: true }

  it.each<[string, Partial<Facts>, SendMode]>([
    ["a normal message shares a datagram", {}, datagram],
    ["a message that must travel alone gets its own datagram", { isAlone: true }, { _tag: "Datagram", isAlone: true }],
    [
      "a protocol that has filled its share of the queue sends nothing, not even an answer",
      { isBacklogFull: true, origin: overConnection },
      { _tag: "Drop", reason: "SendQueueFull" }
    ],
    ["a message may fill a whole datagram", { size: 1000 }, datagram],
    [
      "a larger one is dropped, even if it would take a connection",
      { size: 1001, origin: overConnection },
      { _tag: "Drop", reason: "TooLarge" }
    ],
    ["a member that sends over a connection gets its answer there", { origin: overConnection }, connection("sender")],
    ["the answer to a datagram is a datagram", { origin: inDatagram() }, datagram],
    [
      "a connection does not lift the limits for an unknown peer",
      { origin: overConnection, isToUnknownPeer: true, isWithinLimits: false },
      { _tag: "Drop", reason: "ResponseLimit" }
    ],
    [
      "a message for an earlier member at the address never opens a connection",
      { name: "old", namesOtherMember: true, ...unreachable },
      { _tag: "DatagramForOtherMember" }
    ],
    ["an answer goes to whoever has asked", { name: "old", namesOtherMember: true, origin: inDatagram() }, datagram],
    ["a datagram may be as large as the limit of the path", { pathLimit: headerSize + 500 }, datagram],
    ["a larger message takes a connection", { pathLimit: headerSize + 499, name: "n1" }, connection("n1")],
    ["all messages take a connection if UDP is blocked", { pathLimit: 0, isAlone: true }, connection()],
    ["both ways are tried if nothing reaches the peer", unreachable, { _tag: "ConnectionAndDatagram", isAlone: false }]
  ])("%s", (_title, facts, expected) => assert.deepStrictEqual(chooseSendMode({ ...normal, ...facts }), expected))
})

describe("Outbound", () => {
  interface Given {
    /** The member at the address. `undefined` makes it an unknown peer. Default: n1. */
    readonly member?: string | undefined
    readonly origin?: Origin
    readonly pathLimit?: number
    readonly isUnreachable?: boolean
    readonly isEssential?: boolean
    /** Whether the protocol gives no message a special treatment, like the protocol of a user. */
    readonly listsNoTags?: boolean
  }

  /** Returns a function that sends a message, and returns a description of all that has happened to it. */
  const make = (given: Given) => {
    const member = "member" in given ? given.member : "n1"
    const events: Array<string> = []
    const outbound = new Outbound({
      room: 1000,
      sendCapacity: 8,
      clock: { now: 0 },
      // The member is dead, so that the test notices a lookup of live members only.
      identification: {
        isUnknownPeer: () => member === undefined,
        nameAt: (_, among) => among === "Live" ? undefined : member
      },
      encoder: {
        encode: (_, { _tag }) => new Uint8Array(_tag === "Huge" ? 2000 : 100),
        warnOfSize: () => events.push("warning")
      },
      answers: { originAt: () => given.origin, isAnswer: () => given.origin !== undefined },
      limits: new AmplificationLimits(),
      paths: () => ({
        limit: () => given.pathLimit ?? Infinity,
        isUnreachable: () => given.isUnreachable === true,
        onPingSent: () => events.push("ping")
      }),
      outbox: {
        addForDatagram: (_, messages, isAnswer) => events.push(`${messages.length} shared${isAnswer ? " answer" : ""}`),
        addForConnection: (_, __, messages, name = "member") => events.push(`${messages.length} connection to ${name}`)
      },
      datagrams: {
        send: ({ isAnswer, name = "member" }, { length }) =>
          events.push(`${length} alone${isAnswer === true ? " answer" : ""} to ${name}`)
      },
      counters: { message: () => events.push("counted"), drop: (reason) => events.push(reason) }
    })
    const tags = given.listsNoTags === true ? {} : { alone: ["Verify"], verifications: ["Verify"], probes: ["Ping"] }
    const protocol = { name: "test", ...tags, isEssential: given.isEssential } as unknown as ProtocolOptions
    const attached = { protocol, backlog: 0 }
    const takeEvents = () => events.splice(0).join(", ")
    return {
      send: (_tag: string, name?: string) => {
        outbound.send(attached, address, { _tag }, name)
        return takeEvents()
      },
      gossip: () => {
        outbound.gossip(protocol, address)
        return takeEvents()
      }
    }
  }

  it.each<[string, Given, [tag: string, name?: string], ReadonlyArray<string>]>([
    ["queues a normal message", { listsNoTags: true }, ["News"], ["1 shared"]],
    ["watches for the answer to a ping", {}, ["Ping", "n1"], ["ping", "1 shared"]],
    ["sends a message that travels alone at once", { origin: inDatagram() }, ["Verify"], ["1 alone answer to member"]],
    ["names an earlier member in a datagram of its own", {}, ["Ping", "old"], ["1 alone to old"]],
    ["warns of a message that is too large", {}, ["Huge"], ["warning", "TooLarge"]],
    ["sends nothing to an unknown peer without credit", { member: undefined }, ["News"], ["ResponseLimit"]],
    [
      "keeps the hash of the cluster for an unknown peer",
      { member: undefined },
      ["Verify", "n2"],
      ["1 alone to member"]
    ],
    ["takes a connection if datagrams get lost", { pathLimit: 0 }, ["Ping", "n1"], ["1 connection to n1"]],
    ["tries both ways", { pathLimit: 0, isUnreachable: true }, ["News"], ["1 connection to member", "1 shared"]]
  ])("%s", (_title, given, message, expected) => {
    assert.sameMembers(make(given).send(...message).split(", "), ["counted", ...expected])
  })

  it("uses up the one verification of an unknown peer only with a verification that it sends", () => {
    const { send } = make({ member: undefined, isEssential: true })
    send("News")
    assert.include(send("Verify"), "alone")
    assert.include(send("Verify"), "ResponseLimit")
  })

  it("gives a protocol a quarter of the send queue, unless it is essential", () => {
    const third = ({ send }: ReturnType<typeof make>) => [send("News"), send("News"), send("News")].slice(1)
    assert.deepStrictEqual(third(make({})), ["counted, 1 shared", "SendQueueFull"])
    assert.deepStrictEqual(third(make({ isEssential: true })), ["counted, 1 shared", "counted, 1 shared"])
  })

  it("sends the piggybacked updates over a connection only if no datagram arrives", () => {
    assert.strictEqual(make({ pathLimit: 256 }).gossip(), "0 shared")
    assert.strictEqual(make({ pathLimit: 0 }).gossip(), "0 connection to member")
  })
})
