import { assert, describe, it } from "vitest"
import type { Address } from "../../../../../src/Address.ts"
import { PeerAddresses } from "../../../../../src/node/internal/link/paths/peerAddresses.ts"

const peer = "10.0.0.5:7946" as Address
const other = "10.0.0.6:7946" as Address
const source = "192.0.2.1:4000" as Address
const forged = "192.0.2.66:4000" as Address

type Event = (addresses: PeerAddresses) => void

const answer: Event = (addresses) => addresses.onAnswer(peer)
const ackFrom = (from: Address, of = peer): Event => (addresses) => addresses.onAckFromOtherSource(of, from)
const unreachable: Event = (addresses) => addresses.onUnreachable(peer)
const introduction: Event = (addresses) => addresses.onAddressReply(peer, source)
const move: Event = (addresses) => addresses.onPossibleMove(peer)
const sourceLost: Event = (addresses) => addresses.onSourceLost(source)
const detourEnd: Event = (addresses) => addresses.onDetourEnd(peer)
const detour = [unreachable, introduction]

const after = (events: ReadonlyArray<Event>) => {
  const addresses = new PeerAddresses()
  for (const event of events) event(addresses)
  return addresses
}

describe("the record of a peer", () => {
  it.each<[string, ReadonlyArray<Event>, string]>([
    ["a peer that answers is direct", [answer], "Direct"],
    ["a peer that has never answered goes missing", [unreachable], "Missing"],
    ["a missing peer that answers is direct", [unreachable, answer], "Direct"],
    ["nobody can claim a peer that has answered, not even during an outage", [answer, ...detour], "Direct"],
    ["a peer that may have moved can go missing", [answer, move, unreachable], "Missing"],
    ["a missing peer gets a detour", detour, "Detour"],
    ["the ack of a check reveals the source of a peer", [ackFrom(source), unreachable], "OtherSource"],
    ["that peer can move too", [ackFrom(source), move, unreachable], "Missing"],
    ["a forged ack does not change a detour", [...detour, ackFrom(forged), unreachable], "Detour"],
    ["a detour that has never worked is given up", [...detour, unreachable], "Missing"],
    ["a peer that loses its source stays reachable", [ackFrom(source), sourceLost], "Direct"],
    ["so does a peer whose source passes to another peer", [ackFrom(source), ackFrom(source, other)], "Direct"],
    ["the answers over a detour do not count once it has lost its source", [...detour, answer, sourceLost], "Untried"],
    ["nor do they once it has ended", [...detour, answer, detourEnd], "Untried"],
    ["a peer without a detour has none to end", [ackFrom(source), detourEnd], "OtherSource"]
  ])("%s", (_title, events, expected) => {
    const addresses = after(events)
    const hasSource = expected === "OtherSource" || expected === "Detour"
    assert.strictEqual(addresses.recordOf(peer)._tag, expected)
    assert.strictEqual(addresses.isMissing(peer), expected === "Missing")
    assert.strictEqual(addresses.advertisedBy(source) === peer, hasSource)
    assert.strictEqual(addresses.sendAddressOf(peer), expected === "Detour" ? source : peer)
  })
})
