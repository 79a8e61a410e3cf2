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
const addressReply: Event = (addresses) => addresses.onAddressReply(peer, source)
const move: Event = (addresses) => addresses.onPossibleMove(peer)
const sourceLost: Event = (addresses) => addresses.onSourceLost(source)
const returnToAdvertised: Event = (addresses) => addresses.onReturnToAdvertised(peer)
const useObserved = [unreachable, addressReply]

const after = (events: ReadonlyArray<Event>) => {
  const addresses = new PeerAddresses()
  for (const event of events) event(addresses)
  return addresses
}

describe("the record of a peer", () => {
  it.each<[string, ReadonlyArray<Event>, string]>([
    ["a peer that answers is direct", [answer], "Direct"],
    ["a peer that has never answered becomes NeverReached", [unreachable], "NeverReached"],
    ["a never-reached peer that answers is direct", [unreachable, answer], "Direct"],
    ["nobody can claim a peer that has answered, not even during an outage", [answer, ...useObserved], "Direct"],
    ["a peer that may have moved can become NeverReached", [answer, move, unreachable], "NeverReached"],
    ["an address reply gives a never-reached peer an observed address", useObserved, "UsesObserved"],
    ["the ack of a check reveals the source of a peer", [ackFrom(source), unreachable], "OtherSource"],
    ["that peer can move too", [ackFrom(source), move, unreachable], "NeverReached"],
    [
      "a forged ack does not change an observed address",
      [...useObserved, ackFrom(forged), unreachable],
      "UsesObserved"
    ],
    ["an observed address that has never worked is given up", [...useObserved, unreachable], "NeverReached"],
    ["a peer that loses its source stays reachable", [ackFrom(source), sourceLost], "Direct"],
    ["so does a peer whose source passes to another peer", [ackFrom(source), ackFrom(source, other)], "Direct"],
    [
      "the answers at an observed address do not count once another node has it",
      [...useObserved, answer, sourceLost],
      "Untried"
    ],
    ["nor do they after the return to the advertised address", [...useObserved, answer, returnToAdvertised], "Untried"],
    ["that return changes nothing if no observed address is used", [ackFrom(source), returnToAdvertised], "OtherSource"]
  ])("%s", (_title, events, expected) => {
    const addresses = after(events)
    const hasSource = expected === "OtherSource" || expected === "UsesObserved"
    assert.strictEqual(addresses.recordOf(peer)._tag, expected)
    assert.strictEqual(addresses.isNeverReached(peer), expected === "NeverReached")
    assert.strictEqual(addresses.advertisedBy(source) === peer, hasSource)
    assert.strictEqual(addresses.sendAddressOf(peer), expected === "UsesObserved" ? source : peer)
  })
})
