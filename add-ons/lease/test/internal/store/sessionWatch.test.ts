import * as Address from "@effect-gossip/core/Address"
import { assert, describe, it } from "@effect/vitest"
import { encodeSession, maxDuration, sessionPrefix } from "../../../src/internal/store/sessionRecord.ts"
import { SessionWatch } from "../../../src/internal/store/sessionWatch.ts"

const address = Address.makeUnsafe({ host: "10.0.0.1", port: 7946 })

/** Returns the record of a session that lasts 10 seconds, after a number of renewals. */
const session = (node: string, renewal: number, isStarving = false) => ({
  key: sessionPrefix + node,
  version: String(renewal),
  value: encodeSession({ node, address, duration: 10_000, renewal, isStarving })
})

/** Returns the nodes whose sessions have expired. */
const expiredAt = (watch: SessionWatch, now: number) =>
  watch.expired(now).map(({ key }) => key.slice(sessionPrefix.length))

describe("the session of another process", () => {
  it("expires a tenth later than its duration says, because the clock of its owner may be slower", () => {
    const watch = new SessionWatch()
    watch.observe([session("a", 0)], 500)
    assert.deepStrictEqual(expiredAt(watch, 11_490), [])
    assert.deepStrictEqual(expiredAt(watch, 11_510), ["a"])
  })

  it("lasts longer only if its record has a new version", () => {
    const watch = new SessionWatch()
    watch.observe([session("renewed", 0), session("crashed", 0)], 0)
    watch.observe([session("renewed", 1), session("crashed", 0)], 5000)
    assert.deepStrictEqual(expiredAt(watch, 12_000), ["crashed"])
  })

  it("gets the longest possible duration if its record is unreadable", () => {
    const watch = new SessionWatch()
    watch.observe([{ ...session("a", 0), value: "from another release" }], 0)
    assert.deepStrictEqual(expiredAt(watch, maxDuration), [])
    assert.deepStrictEqual(expiredAt(watch, 2 * maxDuration), ["a"])
  })

  it("counts as starving only if its renewal says so", () => {
    const watch = new SessionWatch()
    watch.observe([session("a", 0)], 1000)
    assert.strictEqual(watch.starvingAt, -Infinity)
    watch.observe([session("a", 1, true)], 2000)
    assert.strictEqual(watch.starvingAt, 2000)
  })

  it("gets its place among the starving sessions from the first of its flagged renewals in a row", () => {
    const watch = new SessionWatch()
    const places = () => ["a", "b", "c"].map((node) => watch.countStarvingBefore(sessionPrefix + node))
    watch.observe([session("a", 0), session("b", 0), session("c", 0)], 0)
    assert.deepStrictEqual(places(), [undefined, undefined, undefined])
    watch.observe([session("a", 1), session("b", 1, true), session("c", 1)], 1000)
    watch.observe([session("a", 2, true), session("b", 2, true), session("c", 2)], 2000)
    assert.deepStrictEqual(places(), [1, 0, 2])
    watch.observe([session("a", 3, true), session("b", 3), session("c", 3)], 3000)
    watch.observe([session("a", 4, true), session("b", 4, true), session("c", 4)], 4000)
    assert.deepStrictEqual(places(), [0, 1, 2])
  })

  it("sets the time of the next check, until it has expired", () => {
    const watch = new SessionWatch()
    watch.observe([session("a", 0)], 0)
    watch.observe([session("a", 0), session("b", 0)], 3000)
    const first = watch.nextExpiry(3000)
    assert.deepStrictEqual(expiredAt(watch, first), ["a"])
    const second = watch.nextExpiry(first)
    assert.deepStrictEqual(expiredAt(watch, second), ["a", "b"])
    assert.strictEqual(watch.nextExpiry(second), Infinity)
  })
})
