import { assert, describe, it } from "@effect/vitest"
import { maxCatchUpTime } from "../../../../src/broadcast/upperLayer.ts"
import type { MemberChange } from "../../../../src/node/Protocol.ts"
import { Outages } from "../../../../src/topic/internal/outages/outages.ts"

type Status = MemberChange["status"] | "Suspect"

const defaultRetention = 60

/** An outage is long after this many seconds. If it begins at 0 s, the check at `longAt` finds that. */
const maxOutage = defaultRetention - maxCatchUpTime / 1000
const longAt = Math.floor(maxOutage) + 1

/** A node that checks for outages once per second. All times of this class are in seconds. */
class Node {
  readonly #outages: Outages
  readonly #live = new Set<string>()
  #now = 0
  #lastContact = 0
  /** The times of the gaps for silences and splits. */
  readonly gaps: Array<number> = []
  /** For each of these gaps, the time by which a subscriber must have started to get it. */
  readonly startedBy: Array<number> = []

  /** The detection of a failure takes 10 s for each node of the cluster. */
  constructor(members: ReadonlyArray<string>, retention = defaultRetention) {
    this.#outages = new Outages({ retention: retention * 1000, maxDetectionTime: (nodes) => nodes * 10_000 })
    this.change(members, "Alive")
    this.#check()
  }

  change(ids: ReadonlyArray<string>, status: Status, lastContact = this.#lastContact): void {
    for (const id of ids) {
      if (status === "Alive" || status === "Suspect") this.#live.add(id)
      else this.#live.delete(id)
      const change = status === "Suspect" ? { id, status: "Alive", isSuspect: true } : { id, status }
      this.#outages.onMember(change as MemberChange, this.#now * 1000, lastContact * 1000)
    }
  }

  /** Advances the time, while messages arrive in each second. */
  hearUntil(end: number): void {
    while (this.#now < end) {
      this.#now++
      this.#lastContact = this.#now
      this.#check()
    }
  }

  hearNothingUntil(end: number): void {
    while (this.#now < end) {
      this.#now++
      this.#check()
    }
  }

  /** Advances the time without checks. The process then reads a message. */
  pauseUntil(end: number): void {
    this.#now = end - 1
    this.hearUntil(end)
  }

  /** Returns whether a gap is due if the node has been behind with its inputs since its start. */
  isOverloadGapDue(): boolean {
    return this.#outages.checkOverload(this.#now * 1000, this.#now * 1000)
  }

  #check(): void {
    const startedBy = this.#outages.check(this.#now * 1000, this.#lastContact * 1000, this.#live.size > 0)
    if (startedBy === undefined) return
    this.gaps.push(this.#now)
    this.startedBy.push(startedBy / 1000)
  }
}

describe("a silence", () => {
  it("causes one gap shortly before the retention has passed, and one at its end", () => {
    const node = new Node(["a"])
    node.hearNothingUntil(200)
    node.hearUntil(300)
    assert.deepStrictEqual(node.gaps, [longAt, 201])
  })

  it("of a few seconds causes no gap, even with a short retention", () => {
    const node = new Node(["a"], 1)
    node.hearNothingUntil(3)
    node.hearUntil(20)
    assert.deepStrictEqual(node.gaps, [])
  })

  it("causes a gap if it begins right after the end of another one", () => {
    const node = new Node(["a"])
    node.pauseUntil(100)
    node.hearNothingUntil(200)
    assert.deepStrictEqual(node.gaps, [100, 100 + longAt])
  })

  it.each(
    [
      ["causes a gap after the last member was declared dead", [["a", "Dead"]], [longAt]],
      ["causes no gap after the last member has left", [["a", "Left"]], []],
      ["causes no gap after the death of a member that was never seen alive", [["a", "Left"], ["x", "Dead"]], []],
      ["causes a gap although the dead member was reaped", [["a", "Dead"], ["a", "Reaped"]], [longAt]]
    ] as const
  )("%s", (_, changes, gaps) => {
    const node = new Node(["a"])
    for (const [id, status] of changes) node.change([id], status)
    node.hearNothingUntil(200)
    assert.deepStrictEqual(node.gaps, [...gaps])
  })

  it.each(
    [
      ["causes a gap if a pause begins right after the first member has appeared", "Alive", [100]],
      ["causes no gap if a lone node has only heard of a dead member before a pause", "Dead", []]
    ] as const
  )("%s", (_, status, gaps) => {
    const node = new Node([])
    node.change(["a"], status)
    node.pauseUntil(100)
    assert.deepStrictEqual(node.gaps, [...gaps])
  })
})

describe("a split", () => {
  it.each(
    [
      // title, the changes of two members at 0 s, their changes at 100 s, the gaps
      ["causes one gap when it becomes long, and one at its end", ["Suspect", "Dead"], ["Alive"], [longAt, 101]],
      ["can consist of members that are only suspected", ["Suspect"], ["Alive"], [longAt, 101]],
      ["ends when the node learns that its members have left", ["Dead"], ["Left"], [longAt, 101]],
      ["does not end when its members are reaped", ["Dead"], ["Reaped"], [longAt]],
      ["ends when its members return after they were reaped", ["Dead", "Reaped"], ["Alive"], [longAt, 101]],
      ["does not begin again when its suspects are declared dead", ["Suspect"], ["Dead"], [longAt]],
      ["does not consist of members that have left", ["Left"], ["Alive"], []],
      ["does not consist of members that have refuted their suspicions", ["Suspect", "Alive"], [], []]
    ] as const
  )("%s", (_, first, later, gaps) => {
    const node = new Node(["a", "b", "c"])
    for (const status of first) node.change(["a", "b"], status)
    node.hearUntil(100)
    for (const status of later) node.change(["a", "b"], status)
    node.hearUntil(200)
    assert.deepStrictEqual(node.gaps, [...gaps])
  })

  it.each(
    [
      ["ends when a new member appears", "x", "Alive", [longAt, 101]],
      ["does not end when a known member is updated", "c", "Alive", [longAt]],
      ["does not end when the node hears of an unknown dead member", "x", "Dead", [longAt]]
    ] as const
  )("%s", (_, id, status, gaps) => {
    const node = new Node(["a", "b", "c"])
    node.change(["a", "b"], "Dead")
    node.hearUntil(100)
    node.change([id], status)
    node.hearUntil(200)
    assert.deepStrictEqual(node.gaps, [...gaps])
  })

  it.each(
    [
      ["does not consist of two crashes at different times", "Dead", []],
      ["can consist of an old suspect and a later crash", "Suspect", [100 + longAt]]
    ] as const
  )("%s", (_, status, gaps) => {
    const node = new Node(["a", "b", "c"])
    node.change(["a"], status)
    node.hearUntil(100)
    node.change(["b"], "Dead")
    node.hearUntil(200)
    assert.deepStrictEqual(node.gaps, [...gaps])
  })

  it("does not consist of dead members that the node has never seen alive", () => {
    const node = new Node(["a"])
    node.change(["x", "y"], "Dead")
    node.hearUntil(200)
    assert.deepStrictEqual(node.gaps, [])
  })

  it("may have begun one detection time ago, which depends on the present size of the cluster", () => {
    const node = new Node(["a", "b", "c", "left", "reaped"])
    node.change(["left"], "Left")
    node.change(["reaped"], "Reaped")
    node.hearUntil(100)
    node.change(["a", "b"], "Dead", 0)
    node.hearUntil(200)
    // With four nodes, the detection takes 40 s. So the split may have begun at 60 s.
    assert.deepStrictEqual(node.gaps, [60 + longAt])
  })

  it("causes a gap if it is noticed right after the gap of another outage", () => {
    const node = new Node(["a", "b", "c"])
    node.pauseUntil(100)
    node.change(["a", "b"], "Dead")
    node.hearUntil(200)
    assert.deepStrictEqual(node.gaps, [100, 101])
  })
})

describe("a node that is cut off from all members gets one first gap", () => {
  it("if the silence becomes long before the node notices the split", () => {
    const node = new Node(["a", "b"])
    node.hearNothingUntil(defaultRetention)
    node.change(["a", "b"], "Dead")
    node.hearNothingUntil(200)
    assert.deepStrictEqual(node.gaps, [longAt])
  })

  it("if the split becomes long before the silence", () => {
    const node = new Node(["a", "b", "c"])
    node.change(["a", "b"], "Dead")
    node.hearUntil(10)
    node.hearNothingUntil(200)
    assert.deepStrictEqual(node.gaps, [longAt])
  })

  it("if the members of the split were last heard at different times", () => {
    const node = new Node(["a", "b", "c", "d"])
    node.hearUntil(10)
    node.change(["a", "b"], "Dead", 0)
    node.change(["c"], "Dead", 5)
    node.hearUntil(200)
    assert.deepStrictEqual(node.gaps, [longAt])
  })
})

describe("a gap", () => {
  it("spares a subscriber whose messages the peers still keep", () => {
    const node = new Node(["a"])
    node.pauseUntil(100)
    assert.deepStrictEqual(node.startedBy, [100 - maxOutage])
  })

  it("reaches a young subscriber that has started before the node noticed the outage", () => {
    const node = new Node(["a", "b", "c"])
    node.hearUntil(20)
    node.change(["a", "b"], "Dead", 0)
    node.hearUntil(100)
    assert.deepStrictEqual(node.startedBy, [20])
  })
})

describe("a long overload", () => {
  it.each(
    [
      ["causes a gap if a member has left", "a", "Left", true],
      ["causes a gap if a member may have restarted", "a", "Alive", true],
      ["causes no gap if a member has joined", "x", "Alive", false],
      ["causes no gap if a member was reaped", "a", "Reaped", false]
    ] as const
  )("%s", (_, id, status, isDue) => {
    const node = new Node(["a", "b"])
    node.hearUntil(100)
    node.change([id], status)
    assert.strictEqual(node.isOverloadGapDue(), isDue)
  })
})
