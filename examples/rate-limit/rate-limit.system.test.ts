import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Path from "node:path"
import { start } from "../processes.ts"
import * as Limiter from "./limiter.ts"

describe("the rate limit example", () => {
  it.live("exceeds the limit only if all nodes get requests at the same time", () =>
    Effect.gen(function*() {
      const example = yield* start(Path.join(import.meta.dirname, "main.ts"))
      assert.strictEqual(yield* example.ended, 0, yield* example.stderr)
      const stdout = yield* example.stdout
      const admitted = stdout.split("\n").filter((line) => line.includes("admits")).map((line) => line.trim())
      assert.deepStrictEqual(admitted.slice(0, 4), [
        "a admits 40 of 40",
        "b admits 40 of 40",
        "c admits 20 of 40",
        "c admits 20 of 40"
      ])
      const total = Number(/(\d+) in total/.exec(stdout)?.[1])
      assert.isTrue(total >= 100 && total <= 300, stdout)
      assert.deepStrictEqual(admitted.slice(-3), ["a", "b", "c"].map((name) => `${name} admits 0 of 10`))
    }).pipe(Effect.provide(NodeServices.layer)))

  it("ignores quota that is given back after its window has ended", () => {
    const limiter = Limiter.layer({ limit: 10, window: "1 minute" })
    Simulation.runUnsafe({ nodes: 1, layer: limiter }, (sim) =>
      Effect.gen(function*() {
        const take = (count: number) =>
          sim.on(
            "n0",
            Limiter.Limiter.use(({ take }) =>
              Effect.map(Effect.all(Array.from({ length: count }, () => take)), (taken) => taken.filter(Boolean).length)
            )
          )
        const giveBack = (count: number) => sim.on("n0", Limiter.Limiter.use(({ giveBack }) => giveBack(count)))
        assert.strictEqual(yield* take(20), 10)
        yield* giveBack(3)
        assert.strictEqual(yield* take(20), 3)
        yield* sim.advance("1 minute")
        yield* giveBack(10)
        assert.strictEqual(yield* take(20), 10)
      }))
  })
})
