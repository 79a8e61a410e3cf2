import { assert, describe, it } from "@effect/vitest"
import type { SessionRequest } from "../../src/reconciliation/messages.ts"
import { comparisonMethods } from "../../src/reconciliation/reconcilable.ts"
import { respond } from "../../src/reconciliation/responder.ts"
import { defaults, Session } from "../../src/reconciliation/session.ts"
import { generator } from "../support/generator.ts"
import { filled, reconcile } from "./replicas.ts"
import { reconciles } from "./suite.ts"

for (const comparison of comparisonMethods) reconciles(comparison)

describe("ranges", () => {
  it("range comparison finds a single difference among 5000 entries with less than 700 bytes in at most 4 round trips", () => {
    const { metadataBytes, roundTrips } = reconcile(filled(1, 5000, "a", 1), filled(2, 5000, "b", 0), {
      comparison: "ranges"
    })
    assert.isAtMost(roundTrips.length, 4)
    assert.isBelow(metadataBytes, 700)
  })
})

describe("a session", () => {
  it("does not request an entry that has arrived as a rumor in the meantime", () => {
    const [a, b] = [filled(1, 200, "a", 0), filled(2, 200, "b", 120)]
    const { session, valueBytes } = reconcile(a, b, { comparison: "ranges", maxBytes: 16_384 }, () => {
      for (let i = 0; i < 120; i += 2) a.set(`b ${i}`, 1, "value")
    })
    assert.strictEqual(session.stats.received, 60)
    assert.isBelow(valueBytes, 60 * 20)
    assert.deepStrictEqual(a.content, b.content)
  })

  for (const comparison of comparisonMethods) {
    it(`transfers each entry once by ${comparison}, if several requests are open and end in any order`, () => {
      const random = generator(comparison)
      const maxBytes = 32_768
      for (const [common, own] of [[0, 0], [0, 3], [300, 300]] as const) {
        const [a, b] = [filled(1, common, "a", own), filled(2, common, "b", 2500)]
        const session = new Session(a, { ...defaults, comparison, maxBytes })
        const open: Array<SessionRequest> = []
        let most = 0
        while (true) {
          for (let request = session.next(4); request !== undefined; request = session.next(4)) open.push(request)
          if (session.outcome !== undefined) break
          most = Math.max(most, open.length)
          const [request] = open.splice(random.int(open.length), 1)
          session.receive(respond(b, request!, maxBytes)!, request)
        }
        assert.deepStrictEqual([session.outcome, open.length], ["Reconciled", 0])
        assert.include([2, 3, 4], most)
        assert.deepStrictEqual([a.written.length, b.written.length], [2500, own])
        assert.deepStrictEqual(a.content, b.content)
      }
    })
  }

  it("sends all entries to a new node with less than 5% overhead", () => {
    for (const comparison of comparisonMethods) {
      const [a, b] = [filled(1, 0, "a", 0), filled(2, 5000, "b", 0)]
      const { metadataBytes, roundTrips, valueBytes } = reconcile(a, b, { comparison })
      assert.deepStrictEqual(a.content, b.content)
      assert.isTrue("entries" in roundTrips[0]!.response)
      // do not count the length of each entry, which takes one byte
      assert.isBelow(metadataBytes - 5000, valueBytes / 20)
    }
  })
})
