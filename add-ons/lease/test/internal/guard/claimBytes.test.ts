import * as Address from "@effect-gossip/core/Address"
import { assert, it } from "@effect/vitest"
import * as Hex from "effect/encoding/Hex"
import { encodeClaim } from "../../../src/internal/guard/claim.ts"
import { committedClaim } from "../../formats/claim.ts"

it("a lease claim has the committed bytes", () => {
  const address = Address.fromStringUnsafe("10.0.0.1:7946")
  const claim = encodeClaim({ source: "store", address, state: "Active", age: 5, rival: address })
  assert.strictEqual(Hex.encode(claim), committedClaim)
})
