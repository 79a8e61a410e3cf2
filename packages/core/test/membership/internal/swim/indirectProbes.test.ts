import { assert, describe, it } from "@effect/vitest"
import type { Address } from "../../../../src/Address.ts"
import type { DetectorListener } from "../../../../src/membership/internal/detection/failureDetector.ts"
import type { MembershipState } from "../../../../src/membership/internal/membershipState.ts"
import type { Message } from "../../../../src/membership/internal/protocol.ts"
import { IndirectProbes } from "../../../../src/membership/internal/swim/indirectProbes.ts"
import type { SwimSettings } from "../../../../src/membership/internal/swim/settings.ts"
import { keyOf } from "../../../../src/membership/internal/table/memberTable.ts"
import { fakeMember } from "./fakeMembers.ts"

const self = fakeMember("self")
const target = fakeMember("target")
const requester = fakeMember("requester").state.address

/** Makes a relay, whose own pings have the nonces 1, 2 and so on. Each request has the nonce 77. */
const setUp = (settings: Partial<SwimSettings> = {}) => {
  const sent: Array<readonly [Address, Message]> = []
  const dropped: Array<string> = []
  const compared: Array<readonly [Address, number]> = []
  const timers: Array<{ readonly delay: number; readonly run: () => void }> = []
  let nonces = 0
  const state = {
    now: 0,
    self,
    nonce: () => ++nonces,
    table: { hash: 5, get: (key: string) => [self, target].find(({ state }) => keyOf(state) === key), named: () => [] },
    context: {
      send: (to: Address, message: Message) => sent.push([to, message]),
      drop: (reason: string) => dropped.push(reason),
      setTimer: (delay: number, run: () => void) => timers.push({ delay, run })
    }
  }
  const listener: Pick<DetectorListener, "compareTables"> = {
    compareTables: (from, hash) => compared.push([from, hash])
  }
  const relay = new IndirectProbes(
    state as unknown as MembershipState,
    { probeInterval: 1000, probeTimeout: 500, nacks: true, ...settings } as SwimSettings,
    listener as DetectorListener
  )
  const request = ({ address, id } = target.state) =>
    relay.onPingRequest(requester, { _tag: "PingRequest", nonce: 77, target: id, address })
  const runTimers = () => timers.splice(0).forEach(({ run }) => run())
  const answers = () => sent.filter(([to]) => to === requester).map(([, message]) => message)
  return { relay, state, sent, dropped, compared, timers, request, runTimers, answers }
}

describe("a relay", () => {
  it("pings the target with a nonce of its own", () => {
    const { request, sent } = setUp()
    request()
    assert.deepStrictEqual(sent, [[target.state.address, { _tag: "Ping", nonce: 1, target: "target", table: 5 }]])
  })

  it("forwards the ack once and without the hash of the table, and then sends no nack", () => {
    const { answers, relay, request, runTimers } = setUp()
    request()
    assert.isTrue(relay.onAck({ _tag: "Ack", nonce: 1, table: 9 }))
    assert.isFalse(relay.onAck({ _tag: "Ack", nonce: 1, table: 9 }))
    runTimers()
    assert.deepStrictEqual(answers(), [{ _tag: "Ack", nonce: 77 }])
  })

  it("compares its own table with the target's, if the ack has a hash", () => {
    const { compared, relay, request } = setUp()
    request()
    request()
    relay.onAck({ _tag: "Ack", nonce: 1 })
    relay.onAck({ _tag: "Ack", nonce: 2, table: 9 })
    assert.deepStrictEqual(compared, [[target.state.address, 9]])
  })

  it("sends a nack if the target is silent, and still forwards a later ack", () => {
    const { answers, relay, request, runTimers } = setUp()
    request()
    runTimers()
    relay.onAck({ _tag: "Ack", nonce: 1 })
    assert.deepStrictEqual(answers(), [{ _tag: "Nack", nonce: 77 }, { _tag: "Ack", nonce: 77 }])
  })

  it("sends no nack if nacks are turned off", () => {
    const { answers, request, runTimers } = setUp({ nacks: false })
    request()
    runTimers()
    assert.isEmpty(answers())
  })

  it.each([500, 900])("sends its nack before the requester decides, with a `probeTimeout` of %d ms", (probeTimeout) => {
    const { request, timers } = setUp({ probeTimeout })
    request()
    assert.isBelow(probeTimeout + timers[0]!.delay, 1000)
  })

  it.each([
    ["an unknown member", fakeMember("unknown").state],
    ["a known name at another address", { ...target.state, address: requester }],
    ["itself", self.state]
  ])("does not ping %s, so that no request can aim its datagrams", (_, subject) => {
    const { dropped, request, sent } = setUp()
    request(subject)
    assert.isEmpty(sent)
    assert.deepStrictEqual(dropped, ["Misdirected"])
  })

  it("drops a flood of requests, and serves new ones after one probe interval", () => {
    const { dropped, request, sent, state } = setUp()
    for (let index = 0; index < 2000; index++) request()
    const served = sent.length
    state.now = 999
    request()
    assert.lengthOf(sent, served)
    assert.include(dropped, "RelaysFull")
    state.now = 1000
    request()
    assert.lengthOf(sent, served + 1)
  })
})
