import { assert, describe, it } from "vitest"
import type { Member } from "../../../src/membership/Membership.ts"
import type { Peer } from "../../../src/node/Protocol.ts"
import {
  type Action,
  decide,
  isCutOff,
  nearSources,
  orderToAsk,
  secondSources,
  sourceGrace,
  sourcesAfter
} from "../../../src/replication/firstSync/decision.ts"
import { type Answers, peer, reportsOf } from "./reports.ts"

const now = 1_000_000

type Statuses = Record<string, Member["status"]>

/** Each member is alive, unless `statuses` says otherwise. */
const statusIn = (statuses: Statuses) => (id: string) => statuses[id] ?? "Alive"

const namesOf = (peers: ReadonlyArray<Peer>) => peers.map(({ id }) => id)

describe("after a round, the first sync", () => {
  interface Given {
    readonly answers: Answers
    readonly round?: number
    readonly elapsed?: number
    readonly isCutOff?: boolean
    readonly newMembers?: number
    readonly statuses?: Statuses
    readonly sources?: Record<string, number>
    readonly failed?: ReadonlyArray<string>
    readonly merged?: ReadonlyArray<string>
  }

  const fetch = (id: string): Action => ({ _tag: "Fetch", source: peer(id) })
  const waitFor = (on: Extract<Action, { _tag: "Wait" }>["on"]): Action => ({ _tag: "Wait", on })
  const done: Action = { _tag: "Done", missing: undefined }
  const doneWithout = (missing: string): Action => ({ _tag: "Done", missing })
  const late = { round: 9, elapsed: 9000 }

  it.each<[string, Given, Action]>([
    ["fetches from a synced member", { answers: { a: "Silent", b: "Syncing", c: "Synced" } }, fetch("c")],
    [
      "prefers a member whose exchange has not failed",
      { answers: { a: "Synced", b: "Synced" }, failed: ["a"] },
      fetch("b")
    ],
    [
      "tries a failed member again if there is no other",
      { answers: { a: "Synced" }, failed: ["a"], round: 3 },
      fetch("a")
    ],
    [
      "lets failed members take turns, so that a broken one cannot block it",
      { answers: { a: "Synced", b: "Synced" }, failed: ["a", "b"], round: 3 },
      fetch("b")
    ],
    [
      "merges the copies of members that are not synced either",
      { answers: { a: "Syncing", b: "Absent", c: "Syncing", d: "Silent" }, merged: ["a"] },
      { _tag: "Merge", reports: reportsOf({ a: "Syncing", c: "Syncing" }) }
    ],
    ["is done when it has merged all copies", { answers: { a: "Syncing", b: "Absent" }, merged: ["a"] }, done],
    ["is done if it has no members", { answers: {} }, done],
    ["asks a member that has just joined", { answers: { a: "Absent" }, newMembers: 1 }, waitFor("NewMember")],
    [
      "is not held up for ever by members that keep joining",
      { answers: { a: "Absent" }, newMembers: 1, ...late },
      done
    ],
    [
      "waits for a live member that does not answer for a moment",
      { answers: { a: "Absent", b: "Silent", c: "Silent" }, statuses: { b: "Dead" }, round: 4, elapsed: 4999 },
      waitFor("SilentMember")
    ],
    [
      "names a silent member, and goes on, after five quick rounds",
      { answers: { a: "Absent", b: "Silent" }, round: 5 },
      doneWithout("b")
    ],
    [
      "names a silent member, and goes on, after 5 s of slow rounds",
      { answers: { a: "Absent", b: "Silent" }, elapsed: 5000 },
      doneWithout("b")
    ],
    [
      "keeps waiting while no member answers",
      { answers: { a: "Silent", b: "Silent" }, ...late },
      waitFor("SilentMember")
    ],
    [
      "does not wait for a suspected member, which may never be declared dead",
      { answers: { a: "Silent" }, statuses: { a: "Suspect" } },
      doneWithout("a")
    ],
    ["does not miss a member that has left", { answers: { a: "Silent" }, statuses: { a: "Left" } }, done],
    [
      "waits while it is cut off from ready nodes",
      { answers: { a: "Absent" }, isCutOff: true, ...late },
      waitFor("ReadyNode")
    ],
    [
      "waits for a live member that had the data, however long",
      { answers: { a: "Absent" }, sources: { b: 0 }, ...late },
      waitFor("Source")
    ],
    [
      "waits for a dead member that had the data, which may soon be back",
      { answers: {}, sources: { a: now - sourceGrace + 1 }, statuses: { a: "Dead" }, ...late },
      waitFor("Source")
    ],
    [
      "names that member, and goes on, if it stays dead",
      { answers: {}, sources: { a: now - sourceGrace }, statuses: { a: "Dead" }, ...late },
      doneWithout("a")
    ],
    ["does not wait for a source that has left", { answers: {}, sources: { a: now }, statuses: { a: "Left" } }, done]
  ])("%s", (_title, given, expected) => {
    const reports = reportsOf(given.answers)
    const round = { number: given.round ?? 0, elapsed: given.elapsed ?? 0, reports, isCutOff: given.isCutOff ?? false }
    const action = decide(round, {
      now,
      memberCount: reports.length + (given.newMembers ?? 0),
      statusOf: statusIn(given.statuses ?? {}),
      sources: new Map(Object.entries(given.sources ?? {})),
      failed: new Set(given.failed),
      merged: new Set(given.merged)
    })
    assert.deepStrictEqual(action, expected)
  })
})

describe("if the discovery lists the ready nodes a and b, a node whose seed is s", () => {
  const listed = ["a", "b"]
  const readyNodes = {
    mayRun: true,
    includes: ({ id }: Peer) => listed.includes(id),
    areAmong: (names: ReadonlyArray<string>) => listed.every((name) => names.includes(name))
  }

  it.each<[string, Answers, boolean]>([
    ["is cut off if only other new nodes answer", { new: "Absent" }, true],
    ["is cut off if the ready nodes are silent", { a: "Silent", b: "Silent", s: "Silent" }, true],
    ["is not cut off if any member is synced", { a: "Silent", new: "Synced" }, false],
    ["believes one ready node that has no such collection", { a: "Absent", b: "Silent", s: "Leaving" }, false],
    ["does not believe a node that may have handed its data over", { a: "Leaving" }, true],
    ["does not believe a node that may open the collection later", { a: "Plain" }, true],
    ["believes such nodes if all ready nodes have answered", { a: "Leaving", b: "Plain" }, false],
    ["believes its seed, before the list shows that the seed is ready", { s: "Absent" }, false],
    ["does not believe a new process that has taken the name of its seed", { s: "Syncing" }, true]
  ])("%s", (_title, answers, expected) => {
    assert.strictEqual(isCutOff(reportsOf(answers), readyNodes, "s"), expected)
  })

  it("is not cut off once that list no longer matters", () => {
    assert.isFalse(isCutOff([], { ...readyNodes, mayRun: false }, "s"))
  })
})

describe("as a member that probably has the data, the node", () => {
  const before = now - 500

  it.each<[string, Record<string, number>, Answers, Statuses, Record<string, number>]>([
    ["remembers a synced member", {}, { a: "Synced" }, {}, { a: now }],
    ["forgets a member that no longer has the data", { a: before }, { a: "Absent" }, {}, {}],
    ["keeps a member that it has not asked", { a: before }, { b: "Absent" }, {}, { a: before }],
    [
      "keeps a silent member, whose grace period has not begun while it is alive",
      { a: before },
      { a: "Silent" },
      {},
      { a: now }
    ],
    [
      "keeps a suspected member, whose grace period runs",
      { a: before },
      { a: "Silent" },
      { a: "Suspect" },
      { a: before }
    ],
    ["does not count a member that has never answered", {}, { a: "Silent" }, {}, {}]
  ])("%s", (_title, sources, answers, statuses, expected) => {
    const knowledge = { now, sources: new Map(Object.entries(sources)), statusOf: statusIn(statuses) }
    assert.deepStrictEqual(Object.fromEntries(sourcesAfter(reportsOf(answers), knowledge)), expected)
  })
})

describe("a round asks", () => {
  const order = (seed: string | undefined, failed: ReadonlyArray<string>) => {
    const knowledge = { failed: new Set(failed), sources: new Map([["source", now]]) }
    const { hasProbableSource, ordered } = orderToAsk(["x", "source", "y", "seed"].map(peer), seed, knowledge)
    return { hasProbableSource, names: namesOf(ordered) }
  }

  it("the seed and the sources first", () => {
    assert.deepStrictEqual(order("seed", []), { hasProbableSource: true, names: ["source", "seed", "x", "y"] })
  })

  it("a source last, once its exchange has failed", () => {
    assert.deepStrictEqual(order(undefined, ["source"]), {
      hasProbableSource: false,
      names: ["x", "y", "seed", "source"]
    })
  })
})

/** This node has started at 100 s. The others have started at the given seconds. */
const startsOf = (seconds: Record<string, number>) => ({ own: 100_000, of: ({ id }: Peer) => 1000 * seconds[id]! })

describe("for data that its seed may lack, a node asks", () => {
  it.each<[string, Record<string, number>, ReadonlyArray<string>]>([
    ["the members that are older than the seed first", { young: 60, seed: 50, twin: 50, old: 10 }, [
      "twin",
      "old",
      "young"
    ]],
    ["younger members too, the oldest first, because clocks can be wrong", { seed: 50, c: 200, a: 60, b: 95 }, [
      "a",
      "b",
      "c"
    ]],
    ["no member that has started together with itself", { seed: 50, a: 60, b: 96, c: 104 }, ["a"]],
    ["no such newcomer either if an older member exists", { seed: 50, old: 10, a: 100 }, ["old"]],
    ["the oldest newcomer if there is nobody else", { seed: 50, b: 101, a: 99, c: 102 }, ["a"]],
    ["all members that are older than a seed that has just restarted", { seed: 99, a: 97, b: 98, c: 99 }, [
      "a",
      "b",
      "c"
    ]]
  ])("%s", (_title, seconds, expected) => {
    assert.deepStrictEqual(
      namesOf(secondSources(peer("seed"), Object.keys(seconds).map(peer), startsOf(seconds))),
      expected
    )
  })
})

it("in its own zone, a node asks the newcomers last, and only two of them", () => {
  const seconds = { a: 99, old: 10, b: 100, c: 101 }
  assert.deepStrictEqual(namesOf(nearSources(Object.keys(seconds).map(peer), startsOf(seconds))), ["old", "a", "b"])
})
