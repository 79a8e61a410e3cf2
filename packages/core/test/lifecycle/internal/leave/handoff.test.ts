import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { handOffToStayingMember } from "../../../../src/lifecycle/internal/leave/handoff.ts"
import type { Handoff } from "../../../../src/lifecycle/Lifecycle.ts"
import type { LocalNode } from "../../../../src/node/LocalNode.ts"
import { addressOf, nameOf } from "../../../replication/internal/cluster.ts"

it.effect("a leaving node stops asking members when its transport has closed", () =>
  Effect.gen(function*() {
    let asked = 0
    const members = { size: 200, at: (index: number) => ({ id: nameOf(index), address: addressOf(index) }) }
    const node = { members, directory: { isTransportClosed: () => asked > 0 } } as LocalNode["Service"]
    const handoff: Handoff = {
      name: "data",
      isEmpty: () => false,
      statusOf: () => Effect.as(Effect.sync(() => asked++), "NoAnswer"),
      transfer: () => Effect.succeed(false)
    }
    assert.strictEqual(yield* handOffToStayingMember(handoff, node, () => false), "Unreachable")
    assert.strictEqual(asked, 1)
  }))
