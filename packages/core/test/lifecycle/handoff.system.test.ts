import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { Carts, fill, run, size } from "../support/deploys.ts"

const layer = Carts.layer

describe("a leaving node", () => {
  it(
    "hands off 50 MB at 100 Mbit/s",
    () =>
      run(
        { nodes: 1, layer, link: { bandwidth: 12_500_000 } },
        Effect.fnUntraced(function*(sim) {
          yield* sim.on("n0", fill(1000, 50_000))
          yield* sim.join("new")
          yield* sim.advance(50)
          yield* sim.stop("n0")
          assert.strictEqual(yield* sim.on("new", size), 1000)
        })
      ),
    60_000
  )
})
