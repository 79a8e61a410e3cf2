import { assert, describe, it } from "@effect/vitest"
import { type Action, decideTick, type Facts, nackDelayOf, type Repair } from "../../../src/topic/internal/hole.ts"

const gapTimeout = 5000
const nackDelay = 500

const newest = { number: 9, rumorTime: 900 }
const refused = { number: 5, rumorTime: 500 }
const expired = { number: 3, rumorTime: 300 }

const newRepair: Repair = { upTo: newest, withoutProgress: 0, sinceNack: 0 }

const usualFacts: Facts = {
  gapTimeout,
  nackDelay,
  isPublisherSending: false,
  isPublisherReachable: true,
  isDownloading: false,
  canPeersRepair: true,
  expiredUpTo: undefined
}

const nack: Action = { _tag: "Nack" }
const gap: Action = { _tag: "Gap" }
const skip = (upTo: Repair["upTo"]): Action => ({ _tag: "Skip", upTo })

type Case = [title: string, repair: Partial<Repair>, facts: Partial<Facts>, expected: Array<Action>]

const check = (...[, repair, facts, expected]: Case): void =>
  assert.deepStrictEqual(decideTick({ ...newRepair, ...repair }, { ...usualFacts, ...facts }), expected)

describe("before the timeout, a tick", () => {
  const asked = { requestedUpTo: 9 }
  const sending = { isPublisherSending: true }
  it.each<Case>([
    ["first waits for gossip", { sinceNack: nackDelay - 1 }, {}, []],
    ["then sends a nack", { sinceNack: nackDelay }, {}, [nack]],
    ["sends the first nack although the publisher is sending", { sinceNack: nackDelay }, sending, [nack]],
    ["repeats a nack without an answer", { ...asked, sinceNack: nackDelay }, {}, [nack]],
    ["waits while the answer may be arriving", { ...asked, sinceNack: gapTimeout / 2 - 1 }, sending, []],
    ["waits for that answer for half of the timeout", { ...asked, sinceNack: gapTimeout / 2 }, sending, [nack]],
    ["waits even for refused batches", { withoutProgress: gapTimeout - 1, refusedUpTo: refused }, {}, []],
    ["waits even if no peer repairs", { withoutProgress: gapTimeout - 1 }, { canPeersRepair: false }, []]
  ])("%s", check)
})

describe("after the timeout, a tick", () => {
  const overdue = { withoutProgress: gapTimeout }
  const overdueAndRefused = { ...overdue, refusedUpTo: refused }
  const downloading = { isDownloading: true }
  it.each<Case>([
    ["reports a gap, and keeps the hole", overdue, {}, [gap]],
    ["still sends nacks", { ...overdue, sinceNack: nackDelay }, {}, [nack, gap]],
    ["skips the batches that the publisher has refused", overdueAndRefused, {}, [gap, skip(refused)]],
    ["skips the batches that have expired", overdue, { expiredUpTo: expired }, [gap, skip(expired)]],
    ["skips all if no peer repairs", overdue, { canPeersRepair: false, expiredUpTo: expired }, [gap, skip(newest)]],
    ["waits during a download", overdue, { ...downloading, canPeersRepair: false, expiredUpTo: expired }, []],
    ["ignores a download after a refusal", overdueAndRefused, downloading, [gap, skip(refused)]],
    ["ignores a download without the publisher", overdue, { ...downloading, isPublisherReachable: false }, [gap]]
  ])("%s", check)
})

it("a short timeout shortens the delay of nacks, so that several precede the gap", () => {
  assert.strictEqual(nackDelayOf(nackDelay, gapTimeout), nackDelay)
  assert.isBelow(2 * nackDelayOf(nackDelay, nackDelay), nackDelay)
})
