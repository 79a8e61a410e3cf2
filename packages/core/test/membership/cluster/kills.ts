/** Simulates a cluster that has formed, for tests that kill its processes. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"

export type Sim<R = never> = Simulation.Simulation<R>

export const simulate = <E, R = never, E2 = never>(
  options: Simulation.Options<R, E2>,
  program: (sim: Sim<R>) => Effect.Effect<void, E>,
  rest = 2000
) =>
  Simulation.runSync({ seed: 1, ...options }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "20 seconds", every: Number(options.nodes) > 10 ? 500 : 10 })
      yield* sim.advance(rest)
      yield* program(sim)
    }))

export const assertDeadAfter = Effect.fnUntraced(
  function*<R>(sim: Sim<R>, millis: number, names: ReadonlyArray<string>) {
    yield* sim.advance(millis)
    for (const observer of sim.running()) {
      const dead = (yield* sim.knownMembers(observer)).filter(({ status }) => status === "Dead")
      assert.sameMembers(dead.map(({ id }) => id), [...names], `at ${observer}`)
    }
  }
)
