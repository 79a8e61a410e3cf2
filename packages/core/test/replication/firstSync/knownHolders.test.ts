/** Only the web servers use a map. A new one must not take the map for empty while the old one is silent. */
import { Readiness, ReplicatedMap } from "@effect-gossip/core"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Option, Schema } from "effect"
import { logTo } from "../../support/logs.ts"

class Flags extends ReplicatedMap.Service<Flags>()("app/Flags", { key: Schema.String, value: Schema.Boolean }) {}

type Sim = Simulation.Simulation<Flags>

const awaitReady = Readiness.Readiness.use((readiness) => readiness.await)
const setSale = Flags.use((flags) => flags.set("sale", true))
const getSale = Flags.use((flags) => flags.get("sale"))
const writeDefault = Flags.use((flags) => flags.update("sale", (old) => Option.isSome(old) ? old : Option.some(false)))

/** Starts the nodes in `first`, and runs the scenario 10 s later. The scenario gets the warnings of all nodes. */
const run = <E>(
  first: ReadonlyArray<string>,
  scenario: (sim: Sim, warnings: Array<string>) => Effect.Effect<void, E>
) => {
  const warnings: Array<string> = []
  return Simulation.runSync(
    {
      nodes: ["worker", "worker2", "web1", "web2"],
      start: false,
      layer: ({ name }) => (name.startsWith("web") ? Flags.layer : Layer.empty) as typeof Flags.layer,
      parts: logTo(warnings),
      minimumLogLevel: "Warn"
    },
    Effect.fnUntraced(function*(sim: Sim) {
      for (const name of first) yield* sim.start(name)
      if (first.includes("web1")) yield* sim.on("web1", setSale)
      yield* sim.advance("10 seconds")
      yield* scenario(sim, warnings)
    })
  )
}

/** Starts a node, and returns the seconds until it is ready. */
const timeToStart = Effect.fnUntraced(function*(sim: Sim, name: string) {
  const startedAt = sim.now()
  yield* sim.start(name)
  yield* sim.on(name, awaitReady)
  return (sim.now() - startedAt) / 1000
})

it.each([
  { stall: 15, delay: 1 },
  // The worker has already declared the holder dead.
  { stall: 15, delay: 12 },
  { stall: 55, delay: 30 }
])(
  "a default does not replace the value of a holder that stalls for $stall s, $delay s before the start",
  ({ delay, stall }) =>
    run(
      ["worker", "web1"],
      Effect.fnUntraced(function*(sim) {
        yield* sim.inject(Fault.pause("web1", { for: stall * 1000 }))
        yield* sim.advance(delay * 1000)
        yield* timeToStart(sim, "web2")
        yield* sim.on("web2", writeDefault)
        yield* sim.advance("1 minute")
        assert.deepStrictEqual(yield* sim.on("web1", getSale), Option.some(true))
      })
    )
)

it("a node that opens the map late waits for its only peer, which it has declared dead", () =>
  run(
    ["worker", "web1"],
    Effect.fnUntraced(function*(sim) {
      yield* sim.inject(Fault.pause("web1", { for: "25 seconds" }))
      yield* sim.advance("12 seconds")
      assert.deepStrictEqual(
        yield* sim.on("worker", Effect.provide(getSale, Layer.fresh(Flags.layer))),
        Option.some(true)
      )
    })
  ))

it("the wait for a holder that stays silent ends a minute after its death, and the log names it", () =>
  run(
    ["worker", "web1"],
    Effect.fnUntraced(function*(sim, warnings) {
      yield* sim.crash("web1")
      yield* sim.advance("30 seconds")
      assert.closeTo(yield* timeToStart(sim, "web2"), 38, 5)
      assert.include(warnings.join("\n"), "app/Flags is not synced: the data may be at web1")
      assert.include(warnings, "app/Flags may lack data: this node continues without the unreachable web1")
    })
  ))

it.each(["web1", "web2"])("%s does not wait for a holder whose process was killed", (successor) =>
  run(
    ["worker", "web1"],
    Effect.fnUntraced(function*(sim) {
      yield* sim.kill("web1")
      yield* sim.advance("2 seconds")
      assert.isBelow(yield* timeToStart(sim, successor), 3)
    })
  ))

it("a map that no node has yet waits only for the grace period, although a member is silent", () =>
  run(
    ["worker", "worker2"],
    Effect.fnUntraced(function*(sim) {
      yield* sim.crash("worker2")
      assert.isBelow(yield* timeToStart(sim, "web2"), 10)
    })
  ))
