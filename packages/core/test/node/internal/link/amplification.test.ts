import { assert, describe, it } from "@effect/vitest"
import * as Address from "../../../../src/Address.ts"
import { headerSize } from "../../../../src/node/internal/frame.ts"
import { AmplificationLimits, type Sending } from "../../../../src/node/internal/link/amplification.ts"
import type { DatagramOrigin } from "../../../../src/node/internal/link/answers.ts"

const peer = Address.fromStringUnsafe("10.0.0.1:7946")
const mebibyte = 1024 * 1024

const datagramOf = (size: number, source = peer): DatagramOrigin => ({
  _tag: "Datagram",
  source,
  address: source,
  senderHash: 1,
  unansweredBytes: size
})

/** Sends a message if the limits allow it, and returns whether they do. */
const send = (limits: AmplificationLimits, message: Partial<Sending> & { readonly size: number }, now = 0): boolean => {
  const sending = { to: peer, isToUnknownPeer: false, isVerification: false, origin: undefined, ...message }
  const isAllowed = limits.allows(sending, now)
  if (isAllowed) limits.charge(sending, now)
  return isAllowed
}

describe("the quota of a member", () => {
  it("limits only answers that are larger than their datagram, for one second", () => {
    const limits = new AmplificationLimits()
    const origin = datagramOf(30)
    assert.isTrue(send(limits, { origin, size: mebibyte }, 0))
    assert.isFalse(send(limits, { origin, size: 31 }, 999))
    assert.isTrue(send(limits, { origin, size: 30 }, 999))
    assert.isFalse(send(limits, { origin, size: 1 }, 999))
    assert.isTrue(send(limits, { origin, size: mebibyte }, 1000))
  })

  it("does not limit other messages", () => {
    const limits = new AmplificationLimits()
    send(limits, { origin: datagramOf(30), size: mebibyte })
    assert.isTrue(send(limits, { size: 1000 }))
  })
})

describe("an unknown peer", () => {
  it("gets at most as many bytes as it has sent, including the header", () => {
    const limits = new AmplificationLimits()
    limits.addCredit(peer, 100)
    assert.isFalse(send(limits, { isToUnknownPeer: true, size: 101 - headerSize }))
    assert.isTrue(send(limits, { isToUnknownPeer: true, size: 100 - headerSize }))
    assert.isFalse(send(limits, { isToUnknownPeer: true, size: 1 }))
  })

  it("gets one verification per minute without credit", () => {
    const limits = new AmplificationLimits()
    const verification = { isToUnknownPeer: true, isVerification: true, size: 50 }
    const results = [0, 59_999, 60_000].map((now) => send(limits, verification, now))
    assert.deepStrictEqual(results, [true, false, true])
  })

  it("gets an address query that is larger than its datagram only once per minute, even if it has credit", () => {
    const limits = new AmplificationLimits()
    limits.addCredit(peer, 1000)
    const results = [0, 1000, 60_000].map((now) => limits.takeAddressQuery(datagramOf(20), 40, now))
    assert.deepStrictEqual(results, [true, false, true])
  })

  it("gets an address query of the search only if fewer than 256 others have got one within 30 s", () => {
    const limits = new AmplificationLimits()
    for (let port = 1; port <= 256; port++) {
      assert.isTrue(limits.takeSearchQuery(Address.makeUnsafe({ host: "192.0.2.1", port }), 0))
    }
    assert.isFalse(limits.takeSearchQuery(peer, 29_999))
    assert.isTrue(limits.takeSearchQuery(peer, 30_000))
  })
})
