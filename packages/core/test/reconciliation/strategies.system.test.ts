import { assert, describe, it } from "@effect/vitest"
import type { SessionRequest } from "../../src/reconciliation/messages.ts"
import { strategies } from "../../src/reconciliation/reconcilable.ts"
import { respond } from "../../src/reconciliation/responder.ts"
import { defaults, Session } from "../../src/reconciliation/session.ts"
import { generator } from "../support/generator.ts"
import { filled, reconcile } from "./replicas.ts"
import { reconciles } from "./suite.ts"

for (const strategy of strategies) reconciles(strategy)

describe("rateless", () => {
  for (const writers of ["a", "b", "ab"]) {
    it(`decodes the differences while ${writers.length === 2 ? "both sets" : `set ${writers}`} changed`, () => {
      for (let run = 0; run < 5; run++) {
        const [a, b] = [filled(1, 200, "a", 80), filled(2, 200, "b", 90)]
        let version = 1
        let roundTrips = 0
        const { session } = reconcile(a, b, { strategy: "rateless" }, () => {
          roundTrips++
          version++
          for (const replica of [a, b].filter((_, i) => writers.includes("ab"[i]!))) {
            replica.set(`new ${version}`, 1, "value")
            replica.set(`common ${version + 10 * run}`, version, "value")
            replica.delete(`common ${199 - version}`)
          }
        })
        assert.isAbove(roundTrips, 12)
        assert.strictEqual(session.outcome, "Reconciled")
        assert.isFalse(session.report.hasFallenBack)
        assert.isBelow(session.report.symbols, 500)
        for (let i = 0; i < 90; i++) assert.isTrue(a.entries.has(`b ${i}`), `b ${i}`)
        for (let i = 0; i < 80; i++) assert.isTrue(b.entries.has(`a ${i}`), `a ${i}`)
      }
    })
  }

  it("rateless reconciliation needs on average less than 32 bytes and 1.5 symbols for each difference", () => {
    for (const [different, runs] of [[100, 30], [1000, 3]] as const) {
      let [bytes, symbols] = [0, 0]
      for (let run = 0; run < runs; run++) {
        const [a, b] = [filled(1, 100, `a${run}`, different / 2), filled(2, 100, `b${run}`, different / 2)]
        const { metadataBytes, session } = reconcile(a, b, { strategy: "rateless" })
        assert.isFalse(session.report.hasFallenBack)
        assert.strictEqual(session.report.received + session.report.sent, different)
        bytes += metadataBytes / different / runs
        symbols += session.report.symbols / different / runs
      }
      assert.isBelow(bytes, 32, `${different}`)
      assert.isBelow(symbols, 1.5, `${different}`)
    }
  })
})

describe("ranges", () => {
  it("range comparison finds a single difference among 5000 entries with less than 700 bytes in at most 4 round trips", () => {
    const { metadataBytes, roundTrips } = reconcile(filled(1, 5000, "a", 1), filled(2, 5000, "b", 0), {
      strategy: "ranges"
    })
    assert.isAtMost(roundTrips.length, 4)
    assert.isBelow(metadataBytes, 700)
  })
})

describe("a session", () => {
  it("does not request an entry that has arrived as a rumor in the meantime", () => {
    const [a, b] = [filled(1, 200, "a", 0), filled(2, 200, "b", 120)]
    const { session, valueBytes } = reconcile(a, b, { strategy: "rateless", maxBytes: 16_384 }, () => {
      for (let i = 0; i < 120; i += 2) a.set(`b ${i}`, 1, "value")
    })
    assert.strictEqual(session.report.received, 60)
    assert.isBelow(valueBytes, 60 * 20)
    assert.deepStrictEqual(a.content, b.content)
  })

  for (const strategy of strategies) {
    it(`transfers each entry once by ${strategy}, if several requests are open and end in any order`, () => {
      const random = generator(strategy)
      const maxBytes = 32_768
      for (const [common, own] of [[0, 0], [0, 3], [300, 300]] as const) {
        const [a, b] = [filled(1, common, "a", own), filled(2, common, "b", 2500)]
        const session = new Session(a, { ...defaults, strategy, maxBytes })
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
    for (const strategy of strategies) {
      const [a, b] = [filled(1, 0, "a", 0), filled(2, 5000, "b", 0)]
      const { metadataBytes, roundTrips, valueBytes } = reconcile(a, b, { strategy })
      assert.deepStrictEqual(a.content, b.content)
      assert.isTrue("entries" in roundTrips[0]!.response)
      // do not count the length of each entry, which takes one byte
      assert.isBelow(metadataBytes - 5000, valueBytes / 20)
    }
  })
})
