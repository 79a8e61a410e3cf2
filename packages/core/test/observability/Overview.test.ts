import { Overview, type Status } from "@effect-gossip/core"
import { assert, describe, it } from "@effect/vitest"
import { summarize } from "./observing.ts"

type Document = Status.Document

const now = 1_000_000

const member = (name: string, status: Document["members"][number]["status"] = "Alive") => ({
  name,
  address: `${name}:1`,
  status,
  metadata: []
})

/** Reports of a healthy cluster, with changes for some nodes. */
const reportsOf = (changes: Record<string, Partial<Document>>, names = ["a", "b", "c"]): Array<Overview.Report> => {
  const members = names.map((name) => member(name))
  return names.map((name) => ({
    askedAt: now - 10,
    receivedAt: now + 10,
    document: {
      name,
      cluster: "default",
      address: `${name}:1`,
      startedAt: 0,
      writtenAt: now,
      members,
      settings: {},
      notReady: [],
      problems: [],
      connections: [],
      topics: [],
      collections: [],
      agreements: [],
      claims: [],
      stalls: [],
      events: [],
      propagation: [],
      sections: {},
      ...changes[name]
    }
  }))
}

const diagnose = (
  changes: Record<string, Partial<Document>>,
  unresponsive: ReadonlyArray<Overview.Unresponsive> = []
) => summarize(Overview.compare(reportsOf(changes), unresponsive))

const alone = (name: string) => ({ members: [member(name)] })
const withoutC = { members: [member("a"), member("b")] }
const claiming = (...items: Array<string>) => ({
  claims: [{ kind: "SeatSoldTwice", items, problem: "seats are sold twice", remedy: "Look." }]
})
const recently = (kind: string, node: string) => ({ events: [{ at: now - 1000, kind, node, message: "" }] })

describe("Overview.compare", () => {
  it("finds no problem without reports, or in a healthy cluster", () => {
    assert.deepStrictEqual(Overview.compare([]).problems, [])
    assert.deepStrictEqual(diagnose({}), [])
  })

  it("names a node that others do not see", () => {
    assert.deepStrictEqual(diagnose({ a: withoutC, b: withoutC }), ["MembersDisagree c"])
  })

  it("does not count a node that starts or leaves as a split", () => {
    assert.deepStrictEqual(diagnose({ a: withoutC, b: withoutC, c: alone("c") }), ["Split c"])
    assert.deepStrictEqual(diagnose({ a: withoutC, b: withoutC, c: { ...alone("c"), startedAt: now - 5000 } }), [])
    assert.deepStrictEqual(diagnose({ a: withoutC, b: withoutC, c: { members: [member("c", "Left")] } }), [])
  })

  it("names a node that is bound to loopback, unless it reaches the others", () => {
    const settings = { reach: "loopback" }
    assert.deepStrictEqual(diagnose({ a: withoutC, b: withoutC, c: { ...alone("c"), settings } }), ["Loopback c"])
    assert.deepStrictEqual(diagnose({ c: { settings } }), [])
  })

  it("does not blame the peers that a node on loopback cannot reach", () => {
    const problems = [{ kind: "WrongAddress", severity: "Error", nodes: ["b"], message: "", remedy: "" }] as const
    assert.deepStrictEqual(diagnose({ c: { address: "127.0.0.1:1", problems } }), ["Loopback c"])
  })

  it("tells a wrong address from blocked UDP behind NAT", () => {
    const a = {
      problems: [{ kind: "BlockedUdp", severity: "Warning", nodes: ["c"], message: "", remedy: "" }]
    } as const
    const settings = { ownsAddress: "no" }
    const connections = [{ peer: "a", purpose: "control", direction: "Accepted" }] as const
    assert.deepStrictEqual(diagnose({ a, b: a, c: { settings } }), ["WrongAddress c"])
    assert.deepStrictEqual(diagnose({ a, b: a, c: { settings, connections } }), ["BlockedUdp c"])
    assert.deepStrictEqual(diagnose({ c: { settings } }), [])
  })

  it.for(["SmallDatagrams", "MemberLags"])("leaves out %s for a link on which connections fail", (symptom) => {
    const reports = (kind: string, node: string) =>
      ({ problems: [{ kind, severity: "Warning", nodes: [node], message: "", remedy: "" }] }) as const
    const a = reports(symptom, "c")
    assert.deepStrictEqual(diagnose({ a, c: reports("BlockedTcp", "a") }), ["BlockedTcp a c"])
    assert.include(diagnose({ a, c: reports("BlockedTcp", "b") }).join(), symptom)
  })

  it("names a node with another lease store, and ignores a node without leases", () => {
    const store = (id: number) => ({
      agreements: [{ kind: "WrongLeases", value: `the lease store ${id}`, remedy: "Look." }]
    })
    assert.deepStrictEqual(diagnose({ a: store(1), b: store(2), c: store(1) }), ["WrongLeases b"])
    assert.deepStrictEqual(diagnose({ a: store(1), c: store(1) }), [])
  })

  it("finds two nodes with one name", () => {
    assert.include(diagnose({ c: { name: "b" } }), "NameConflict b")
  })

  it("blames neither a slow answer nor the observer's clock on the clock of a node", () => {
    const [a, b, c] = reportsOf({ c: { writtenAt: now + 20_000 } })
    assert.deepStrictEqual(summarize(Overview.compare([a!, b!, c!])), ["WrongClock c"])
    assert.deepStrictEqual(summarize(Overview.compare([a!, b!, { ...c!, receivedAt: now + 20_000 }])), [])
    const late = reportsOf({}).map((report) => ({ ...report, askedAt: 0, receivedAt: 10 }))
    assert.deepStrictEqual(summarize(Overview.compare(late)), [])
  })

  it("names an unresponsive node, unless it has left or has just joined", () => {
    const unresponsive = [{ name: "d", reason: "timeout" }]
    assert.deepStrictEqual(diagnose({}, unresponsive), ["Unresponsive d"])
    assert.deepStrictEqual(diagnose({ a: recently("Joined", "d") }, unresponsive), [])
    const members = [member("a"), member("b"), member("c"), member("d", "Left")]
    assert.deepStrictEqual(diagnose({ a: { members } }, unresponsive), [])
  })

  it.each([2000, 10_500])(
    "names an old, unresponsive member that is new only to a node with an uptime of %i ms",
    (uptime) => {
      const unresponsive = [{ name: "d", reason: "timeout" }]
      const members = ["a", "b", "c", "d"].map((name) => member(name))
      const newNode = { ...recently("Joined", "d"), members, startedAt: now - uptime }
      assert.deepStrictEqual(diagnose({ a: newNode, b: { members } }, unresponsive), ["Unresponsive d"])
      // If no older node has heard of the member yet, the member is new too.
      assert.deepStrictEqual(diagnose({ a: newNode }, unresponsive), [])
    }
  )

  it("finds an item that two nodes claim", () => {
    assert.deepStrictEqual(diagnose({ a: claiming("1", "2"), b: claiming("2", "3") }), ["SeatSoldTwice a b"])
    assert.deepStrictEqual(diagnose({ a: claiming("1", "1"), b: claiming("3") }), [])
  })

  it("merges the reports of one cause, and replaces \"this node\" with its name", () => {
    const failing = (name: string): Partial<Document> => ({
      problems: [{ kind: "Disk", severity: "Error", nodes: [name], message: "This node fails.", remedy: "Look." }]
    })
    assert.deepStrictEqual(Overview.compare(reportsOf({ a: failing("a"), c: failing("c") })).problems, [
      { kind: "Disk", severity: "Error", nodes: ["a", "c"], message: "a fails. Reported by a and c.", remedy: "Look." }
    ])
  })

  it("reports a split of 200 nodes as one short problem", () => {
    const names = Array.from({ length: 200 }, (_, index) => `n${index}`)
    const sides = [names.slice(0, 120), names.slice(120)].map((side) => ({ members: side.map((name) => member(name)) }))
    const changes = Object.fromEntries(names.map((name, index) => [name, sides[index < 120 ? 0 : 1]!]))
    const { problems: [split, ...others] } = Overview.compare(reportsOf(changes, names))
    assert.sameMembers([...split!.nodes], names.slice(120))
    assert.isBelow(split!.message.length, 200)
    assert.deepStrictEqual(others, [])
  })
})

describe("the document of a hostile node", () => {
  it("loses a section that is too deep for `JSON.stringify`", () => {
    const sections = { deep: JSON.parse("[".repeat(50_000) + "]".repeat(50_000)), flat: [1] }
    const { reports } = JSON.parse(JSON.stringify(Overview.compare(reportsOf({ a: { sections } }))))
    assert.deepStrictEqual(reports[0].document.sections, { flat: [1] })
  })

  it("has the limits of an honest one", () => {
    const problem = { severity: "Error", nodes: ["a"], remedy: "" } as const
    const problems = Array.from({ length: 100 }, (_, index) => ({
      ...problem,
      kind: `Kind${index}`,
      message: " ".repeat(index === 0 ? 500_000 : 1)
    }))
    const overview = Overview.compare(reportsOf({ a: { problems } }))
    assert.lengthOf(overview.problems, 64)
    assert.isBelow(JSON.stringify(overview).length, 30_000)
  })
})
