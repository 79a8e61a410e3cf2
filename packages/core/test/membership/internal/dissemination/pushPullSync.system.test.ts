import { assert, describe, it } from "@effect/vitest"
import { senderAt } from "../../../support/harness.ts"
import { addressOf, peer, SwimNode } from "../swim/harness.ts"

describe("tables that exceed the size of a sync", () => {
  it("a table is also sent in parts if it has more updates than a message may contain", () => {
    const node = new SwimNode({ maxRequestSize: 64 * 1024 * 1024, settings: { maxMembers: 100_000 } })
    for (let i = 1; i <= 66_000; i++) {
      node.step(() => node.machine.receive(senderAt(addressOf(1)), peer(i).alive, new Uint8Array(8)))
      node.clear()
    }
    assert.strictEqual(node.updates.length, 65_536)
  })
})
