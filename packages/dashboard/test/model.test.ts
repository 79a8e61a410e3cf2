import type * as Overview from "@effect-gossip/core/Overview"
import { assert, describe, it } from "@effect/vitest"
import * as Format from "../page/format.ts"
import { commitTimesOf, summaryOf, typesOf } from "../page/model/entities.ts"
import { eventsOf, measurementsOf } from "../page/model/events.ts"
import * as History from "../page/model/history.ts"
import { nodesOf, sidesOf } from "../page/model/nodes.ts"
import { groupsOf } from "../page/model/shards.ts"
import { overviewOf, overviews, report } from "./overviews.ts"

const after = (...all: ReadonlyArray<Overview.Document>) =>
  all.reduce((history, overview) => History.add(history, overview, history.at + 1000), History.empty)

describe("rates", () => {
  const counted = (name: string, tick: number, count: number, fields = {}) =>
    report(name, tick, {
      topics: [{ name: "t", published: count, delivered: 2 * count, backlog: 0 }],
      collections: [{ name: "c", kind: "Map", isSynced: true, keys: 1, changes: count }],
      ...fields
    })

  it("adds the rates of a topic, and takes the highest rate of a collection", () => {
    const { rates: [rates] } = after(
      overviewOf(counted("a", 0, 100), counted("b", 0, 0)),
      overviewOf(counted("a", 2, 120), counted("b", 2, 6))
    )
    assert.deepStrictEqual(
      [rates!.published.get("t"), rates!.delivered.get("t"), rates!.changes.get("c")],
      [13, 26, 10]
    )
  })

  it("does not count the totals of a new or restarted node as a rate", () => {
    const { rates: [rates] } = after(
      overviewOf(counted("a", 0, 0), counted("restarted", 0, 10)),
      overviewOf(counted("a", 1, 1), counted("restarted", 1, 500, { startedAt: 7 }), counted("new", 1, 900))
    )
    assert.strictEqual(rates!.published.get("t"), 1)
  })

  it("start anew for another cluster, but not after a time without an answer", () => {
    const shop = [0, 1].map((tick) => overviewOf(counted("a", tick, tick)))
    const next = (cluster: string) => after(...shop, overviewOf(), overviewOf(counted("a", 3, 0, { cluster })))
    assert.lengthOf(next("shop").earlierRates, 1)
    assert.deepStrictEqual(next("chat"), after(overviewOf(counted("a", 3, 0, { cluster: "chat" }))))
  })

  it("takes no rate from a repeated overview", () => {
    assert.isEmpty(after(overviewOf(counted("a", 0, 5)), overviewOf(counted("a", 0, 5))).rates)
  })

  /** Returns the mean rate of a topic, given its number of messages at each of these seconds. */
  const meanOf = (seconds: ReadonlyArray<number>, countAt: (second: number) => number) => {
    const { rates } = after(...seconds.map((second) => overviewOf(counted("a", second, countAt(second)))))
    return History.meanRate(rates, ({ published }) => published.get("t"))
  }

  it.each([12, 13])("has a mean of 0.5 for a message every 2 s, after %i overviews", (length) => {
    const seconds = Array.from({ length }, (_, second) => second)
    assert.strictEqual(meanOf(seconds, (second) => Math.floor(second / 2)), 0.5)
  })

  it("weights each interval by its length, and forgets a burst after 10 s", () => {
    assert.strictEqual(meanOf([0, 1, 10], (second) => second === 0 ? 0 : 50), 5)
    assert.strictEqual(meanOf([0, 1, 11], (second) => second === 0 ? 0 : 50), 0)
  })

  it("keeps five minutes", () => {
    const { rates } = after(...Array.from({ length: 100 }, (_, step) => overviewOf(counted("a", step * 10, step))))
    assert.lengthOf(rates, 30)
  })
})

describe("nodes", () => {
  it("keeps the last report of an unresponsive node, and marks it as old", () => {
    const history = after(overviews.problems(0), overviews.problems(7))
    const { report, seenAs, view } = nodesOf(history).find(({ name }) => name === "shop-4")!
    assert.isUndefined(view)
    assert.strictEqual(history.at - report!.receivedAt, 7000)
    assert.deepStrictEqual([seenAs.Alive, seenAs.Suspect], [1, 2])
  })

  it("forgets a node that no document names", () => {
    const history = after(overviewOf(report("old", 0)), overviewOf(report("new", 1)))
    assert.deepStrictEqual(nodesOf(history).map(({ name }) => name), ["new"])
  })

  it("groups the sides of a split", () => {
    const sides = sidesOf(nodesOf(after(overviews.split(0)))).map((side) => side.map(({ name }) => name))
    assert.deepStrictEqual(sides, [["shop-1", "shop-3", "shop-5"], ["shop-2", "shop-4"]])
  })
})

describe("events", () => {
  const now = report("a", 0).receivedAt
  const died = (at: number) => ({ at, kind: "Died", node: "c", message: "c died" })

  it("shows an event once, also if a node with a wrong clock reports it", () => {
    const hour = 3_600_000
    const events = eventsOf(after(overviewOf(
      report("a", 0, { events: [died(now - 500)] }),
      report("b", 0, { events: [died(now + hour - 700)], writtenAt: now + hour })
    )))
    assert.deepStrictEqual(events.map(({ at, observers }) => [at, observers.size]), [[now - 700, 2]])
  })

  describe("of a node that has returned", () => {
    const joined = (node: string, at: number) => ({ at, kind: "Joined", node, message: `${node} joined` })
    const returned = (...events: ReadonlyArray<ReturnType<typeof joined>>) =>
      report("c", 0, { startedAt: now - 60_000, events })
    const messagesOf = (...reports: ReadonlyArray<Overview.Report>) =>
      eventsOf(after(overviewOf(...reports))).map(({ message }) => message).toReversed()

    it("do not say that the running members have joined, however late it finds them", () => {
      const a = report("a", 0, { events: [died(now - 70_000), joined("c", now - 59_000)] })
      const c = returned(joined("a", now - 59_000), joined("b", now - 20_000))
      assert.deepStrictEqual(messagesOf(a, report("b", 0), c), ["c died", "c joined"])
    })

    it("do not say so after such a member has restarted either, but show its restart", () => {
      const c = returned(joined("a", now - 59_000), joined("a", now - 1000))
      assert.deepStrictEqual(messagesOf(report("a", 0, { startedAt: now - 2000 }), c), ["a joined"])
    })

    it("show a member that has started later", () => {
      const c = returned(joined("d", now - 58_000), joined("script", now - 5000))
      assert.deepStrictEqual(messagesOf(report("d", 0, { startedAt: now - 59_000 }), c), ["d joined", "script joined"])
    })
  })

  it("shows each repetition at one node", () => {
    assert.lengthOf(eventsOf(after(overviewOf(report("a", 0, { events: [died(now - 9), died(now - 5)] })))), 2)
  })

  it("does not let a measurement from the future hide the latest one", () => {
    const propagation = [now, now + 1e9].map((at) => ({ at, members: 1, reached: 1, p50: 1, p99: 1, late: [] }))
    assert.strictEqual(measurementsOf(after(overviewOf(report("a", 0, { propagation })))).at(-1)!.at, now)
  })
})

describe("shards", () => {
  const hosting = (tick: number, hosts: Record<string, ReadonlyArray<number>>, total = 4) =>
    overviewOf(
      ...Object.entries(hosts).map(([name, hosted]) =>
        report(name, tick, { sections: { "@effect-gossip/cluster/shards": [{ group: "g", total, hosted }] } })
      )
    )
  const arrived = (...all: ReadonlyArray<Overview.Document>) =>
    groupsOf(after(...all))[0]!.hosts.map(({ arrived }) => arrived)
  const crash = [hosting(0, { a: [1, 2], b: [3, 4] }), hosting(1, { a: [1, 2] }), hosting(2, { a: [1, 2, 3, 4] })]

  it("marks the shards that have moved, also after a time without a host", () => {
    assert.deepStrictEqual(arrived(...crash), [[3, 4]])
  })

  it("removes the mark after a minute", () => {
    assert.deepStrictEqual(arrived(...crash, hosting(62, { a: [1, 2, 3, 4] })), [[]])
  })

  it("does not mark a shard that has moved at an unknown time", () => {
    assert.deepStrictEqual(arrived(crash[0]!, hosting(3600, { a: [1, 2, 3, 4] })), [[]])
  })

  it("does not mark a shard that two nodes keep claiming", () => {
    assert.deepStrictEqual(arrived(hosting(0, { a: [1], b: [1] }), hosting(1, { a: [1], b: [1] })), [[], []])
  })

  it("finds the shards without a host, also in a huge group", () => {
    const [group] = groupsOf(after(hosting(0, { a: [2, 3, -1], b: [6] }, 1e15)))
    assert.deepStrictEqual(group!.missing, [[1, 1], [4, 5], [7, 1e15]])
  })
})

describe("durable entities", () => {
  const row = (type: string, commits: number, commitMillis: number) => ({
    type,
    commits,
    commitMillis,
    active: 5,
    overdueTimers: 2,
    refusedWrites: 1
  })
  const first = overviewOf(
    report("a", 0, { sections: { "@effect-gossip/cluster/entities/Cart": row("Cart", 10, 100) } }),
    report("b", 0, {
      sections: {
        "@effect-gossip/cluster/entities/Cart": row("Cart", 10, 300),
        "@effect-gossip/cluster/entities/Order": row("Order", 0, 0)
      }
    })
  )
  const later = (tick: number) =>
    overviewOf(
      report("a", tick, { sections: { "@effect-gossip/cluster/entities/Cart": row("Cart", 16, 112) } }),
      report("b", tick, {
        sections: {
          "@effect-gossip/cluster/entities/Cart": row("Cart", 12, 320),
          "@effect-gossip/cluster/entities/Order": row("Order", 0, 0)
        }
      })
    )

  it("adds the rows of all nodes, and weights the commit time by the commits", () => {
    const history = after(first, later(2))
    assert.deepStrictEqual(typesOf(history), ["Cart", "Order"])
    assert.deepStrictEqual(
      summaryOf(history, ["Cart"]),
      { active: 10, overdueTimers: 4, refusedWrites: 2, commitRate: 4, commitTime: 4 }
    )
  })

  it("shows the mean since the start until it has seen a commit", () => {
    assert.strictEqual(summaryOf(after(first), ["Cart"]).commitTime, 20)
    assert.isUndefined(summaryOf(after(first), ["Order"]).commitTime)
  })

  it("takes no commit time from before a gap", () => {
    const { commitRate, commitTime } = summaryOf(after(first, later(2), later(60)), ["Cart"])
    assert.deepStrictEqual([commitRate, commitTime], [undefined, (112 + 320) / (16 + 12)])
  })

  it("keeps the last commit time while nothing is committed, but leaves a gap in its chart", () => {
    const history = after(first, later(2), later(3))
    assert.strictEqual(summaryOf(history, ["Cart"]).commitTime, 4)
    assert.deepStrictEqual(commitTimesOf(history, ["Cart"]).map(({ value }) => value), [4, null])
  })
})

describe("text", () => {
  it("reveals invisible characters, and changes nothing else", () => {
    const texts = ["a\u202eb", "\u001b[2J", "\u{e0041}", "\\\u200b", "\\u001b", "ü 日本 \"q\""]
    assert.deepStrictEqual(
      JSON.parse(Format.revealInvisible(JSON.stringify(texts))),
      ["a\\u{202e}b", "\\u{1b}[2J", "\\u{e0041}", "\\\\u{200b}", "\\u001b", "ü 日本 \"q\""]
    )
  })

  it("keeps the text of any number short", () => {
    for (const format of [Format.age, Format.count, Format.decimal, Format.millis, Format.timeOfDay]) {
      for (const value of [1e300, -1e300, 1e-300, NaN]) assert.isBelow(format(value).length, 12)
    }
  })
})
