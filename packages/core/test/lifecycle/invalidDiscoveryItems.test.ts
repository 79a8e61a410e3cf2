/** A platform lists an instance that has no address yet as an item such as `""` or `":7946"`. */
import { Discovery, Readiness } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { logTo } from "../../../../tests/support/logs.ts"

/** Starts the node `new` beside the running node `old`. The discovery of the new node returns `listed`. */
const joinWith = (listed: ReadonlyArray<string>) => {
  const lines: Array<string> = []
  const NewParts = Layer.merge(
    Discovery.layerEffect(Effect.succeed(listed)),
    logTo(lines)
  )
  return Simulation.runSync(
    {
      nodes: ["old", "new"],
      hosts: { "old.local": ["old"], "new.local": ["new"] },
      parts: ({ name }) => name === "new" ? NewParts : Layer.empty,
      gossip: { seeds: [] },
      minimumLogLevel: "Warn"
    },
    Effect.fnUntraced(function*(sim: Simulation.Simulation) {
      yield* sim.advance("50 seconds")
      const missing = yield* sim.on("new", Readiness.Readiness.use((readiness) => readiness.check))
      return { members: (yield* sim.knownMembers("new")).length, isReady: missing.length === 0, lines }
    })
  )
}

it.each(["", ":7946", null])("a node skips the item %j with one warning, and joins", (item) => {
  const result = joinWith([item as string, "old.local:7946"])
  assert.include(result, { members: 2, isReady: true })
  assert.lengthOf(result.lines, 1)
  assert.include(result.lines[0], `skips an item of its discovery, because "${item}" is not an address`)
})

it("a node starts no second cluster if the only valid item is the node itself", () => {
  assert.include(joinWith(["new.local:7946"]), { members: 1, isReady: true })
  assert.include(joinWith([":7946", "new.local:7946"]), { members: 1, isReady: false })
})
