import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Address from "../../../../src/Address.ts"
import { ReadyNodes } from "../../../../src/lifecycle/internal/join/readyNodes.ts"

const at = (host: number) => Address.fromStringUnsafe(`10.0.0.${host}:7946`)

it.effect("a peer counts as a ready node only with the name and the address of a renewed record", () =>
  Effect.gen(function*() {
    const read = Effect.succeed([
      { name: "a", address: at(1), isRenewed: true },
      { name: "b", address: at(2), isRenewed: true },
      { name: "crashed", address: at(3), isRenewed: false }
    ])
    const nodes = new ReadyNodes({ read, hasBeenReady: () => false, scope: yield* Effect.scope })
    yield* nodes.start
    yield* nodes.tried
    assert.isTrue(nodes.includes({ id: "a", address: at(1) }))
    assert.isFalse(nodes.includes({ id: "a", address: at(9) }))
    assert.isFalse(nodes.includes({ id: "new", address: at(1) }))
    assert.isFalse(nodes.includes({ id: "crashed", address: at(3) }))
  }))
