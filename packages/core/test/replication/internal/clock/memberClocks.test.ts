import { assert, it } from "@effect/vitest"
import { MemberClocks } from "../../../../src/replication/internal/clock/memberClocks.ts"
import { Members } from "../../../../src/replication/internal/members.ts"
import { addressOf, wallClock } from "../cluster.ts"

it("a node keeps the members' time if its clock is set back while another clock is still tentative", () => {
  const members = new Members(() => 1)
  const clocks = new MemberClocks(members, wallClock, 0, 5000)
  for (const index of [1, 2]) {
    members.update({ id: `n${index}`, address: addressOf(index), incarnation: 1, status: "Alive" }, 0)
    clocks.receive(`n${index}`, wallClock, index === 2)
    clocks.estimate(0)
  }
  clocks.set(wallClock - 3_600_000)
  clocks.estimate(1000)
  assert.strictEqual(clocks.latest, wallClock)
})
