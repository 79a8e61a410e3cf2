import { assert, describe, it } from "@effect/vitest"
import { quorumOf } from "../../../../src/membership/internal/bus/quorum.ts"
import { keyOf, MemberTable } from "../../../../src/membership/internal/table/memberTable.ts"
import type { MemberUpdate } from "../../../support/wire.ts"
import { addressOf, peer } from "./harness.ts"

const tableOf = (...updates: ReadonlyArray<MemberUpdate>) => {
  const table = new MemberTable(100)
  for (const update of updates) table.apply(update, 0)
  return table
}

const doubt = (table: MemberTable, index: number) => {
  table.get(keyOf(peer(index)))!.isLocallySuspected = true
}

describe("quorumOf", () => {
  it("a quorum requires that a majority of the voters is reachable; dead voters count, and voters that have left do not", () => {
    const five = [1, 2, 3, 4, 5].map((index) => peer(index).alive)
    const table = tableOf(...five)
    assert.deepStrictEqual(quorumOf(table, 1), { status: "Ok", voters: 5, reachable: 5 })
    table.apply(peer(1).dead, 0)
    doubt(table, 2)
    assert.deepStrictEqual(quorumOf(table, 1), { status: "Ok", voters: 5, reachable: 3 })
    doubt(table, 3)
    assert.deepStrictEqual(quorumOf(table, 1), { status: "Lost", voters: 5, reachable: 2 })
    table.apply(peer(1).left, 0)
    table.apply(peer(2).left, 0)
    assert.deepStrictEqual(quorumOf(table, 1), { status: "Ok", voters: 3, reachable: 2 })
  })

  it("a quorum requires more than half of the voters", () => {
    const table = tableOf(...[1, 2, 3, 4].map((index) => peer(index).alive))
    doubt(table, 1)
    doubt(table, 2)
    assert.strictEqual(quorumOf(table, 1).status, "Lost")
  })

  it("does not count nonvoters, but counts a dead member if it is unknown whether it votes", () => {
    const nonvoter = { ...peer(4).alive, votes: false }
    assert.deepStrictEqual(quorumOf(tableOf(peer(1).alive, nonvoter), 1).voters, 1)
    assert.deepStrictEqual(quorumOf(tableOf(peer(1).alive, nonvoter, peer(4).dead), 1).voters, 1)
    assert.deepStrictEqual(quorumOf(tableOf(peer(1).alive, peer(4).dead), 1).voters, 2)
  })

  it("counts a member only once if it has moved to another address", () => {
    const moved = { ...peer(1).alive, address: addressOf(50) }
    assert.deepStrictEqual(quorumOf(tableOf(peer(1).alive, peer(1).dead, moved), 1), {
      status: "Ok",
      voters: 1,
      reachable: 1
    })
    assert.deepStrictEqual(quorumOf(tableOf(peer(1).dead, { ...moved, votes: false }), 1).reachable, 0)
  })

  it("does not count a dead member reported as a nonvoter, until the member's own update says that it is a voter", () => {
    const dead = { ...peer(4).dead, votes: false }
    assert.strictEqual(quorumOf(tableOf(peer(1).alive, dead), 1).voters, 1)
    assert.strictEqual(quorumOf(tableOf(peer(1).alive, dead, peer(4).dead), 1).voters, 1)
    assert.strictEqual(quorumOf(tableOf(peer(1).alive, dead, peer(4).alive), 1).voters, 2)
    // the report does not apply to a later incarnation, which may vote
    const later = peer(4, peer(4).incarnation + 1).dead
    assert.strictEqual(quorumOf(tableOf(peer(1).alive, dead, later), 1).voters, 2)
  })

  it("assumes at least `minVoters` voters", () => {
    const three = tableOf(...[1, 2, 3].map((index) => peer(index).alive))
    assert.deepStrictEqual(quorumOf(three, 5), { status: "Ok", voters: 5, reachable: 3 })
    assert.deepStrictEqual(quorumOf(three, 6), { status: "Lost", voters: 6, reachable: 3 })
    assert.deepStrictEqual(quorumOf(three, 2), { status: "Ok", voters: 3, reachable: 3 })
  })

  it("reports a lost quorum if no member votes", () => {
    assert.deepStrictEqual(quorumOf(tableOf({ ...peer(1).alive, votes: false }), 1).status, "Lost")
  })
})
