/** Runs the tests of an interface with Effect's own layer, with gossip on one node, and on five nodes under faults. */
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { describe } from "@effect/vitest"
import { type Duration, Effect, type Layer, type Scope } from "effect"

export interface Nodes<R> {
  /** `a` and `b` run an effect at two different nodes, if there are several nodes. */
  readonly a: <A, E>(effect: Effect.Effect<A, E, R | Scope.Scope>) => Effect.Effect<A>
  readonly b: Nodes<R>["a"]
  /** Waits until a change has reached all nodes. With one node, no time passes. */
  readonly spread: Effect.Effect<void>
  readonly advance: (duration: Duration.Input) => Effect.Effect<void>
}

type NodeLayer<R> = Layer.Layer<R, Error, Simulation.Services>

export const suite = <R>(
  layers: { readonly effect: NodeLayer<R>; readonly gossip: NodeLayer<R> },
  tests: Record<string, (nodes: Nodes<R>) => Generator<Effect.Effect<unknown>, void, never>>
) => {
  const register = (name: string, layer: NodeLayer<R>, nodes: number) =>
    describe(name, () => {
      for (const [title, test] of Object.entries(tests)) {
        const link = { loss: 0.05, duplication: 0.05, latency: { _tag: "Uniform", min: 1, max: 20 } } as const
        it.simulation(
          title,
          { nodes, layer, link },
          Effect.fnUntraced(function*(sim) {
            const at = (name: string) => ((effect) => Effect.orDie(sim.on(name, effect))) as Nodes<R>["a"]
            const spread = sim.advance(nodes === 1 ? 0 : "3 seconds")
            yield* spread
            if (nodes > 1) {
              yield* sim.inject([Fault.crash("n4"), Fault.pause("n3", { for: "300 millis" })])
            }
            yield* Effect.gen(() =>
              test({ a: at("n0"), b: at(nodes === 1 ? "n0" : "n1"), spread, advance: sim.advance })
            )
          })
        )
      }
    })
  register("Effect's layer", layers.effect, 1)
  register("gossip on one node", layers.gossip, 1)
  register("gossip on five nodes with loss, copies, a pause and a crash", layers.gossip, 5)
}
