/** The rate limiter keeps nothing of its callers. */
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Clock, Duration, Effect } from "effect"
import { RpcSerialization } from "effect/rpc"
import { burst, layer, Store } from "./limiters.ts"

/** Uses an adaptive limit at each owner. Unlike a check, it calls the owner from the caller's fiber. */
const useAdaptiveLimits = Store.use((store) =>
  Effect.forEach(
    Array.from({ length: 20 }, (_, index) => `host ${index}`),
    (key) => store.adaptiveConsume({ key, tokens: 1, fallbackLimit: 1000, fallbackWindow: Duration.seconds(1) })
  )
)

it.simulation(
  "limits stay exact after a caller with its own RpcSerialization",
  { nodes: 3, layer },
  (sim) =>
    Effect.gen(function*() {
      // The connections from the start have closed by then.
      yield* sim.advance("100 seconds")
      for (const node of sim.running()) {
        yield* sim.on(node, Effect.provide(useAdaptiveLimits, RpcSerialization.layerNdjson))
      }
      let admitted = 0
      for (const node of sim.running()) {
        admitted += yield* sim.on(node, burst(20, { key: "ada", limit: 10, window: "1 hour" }))
      }
      assert.strictEqual(admitted, 10)
    })
)

it.simulation(
  "the probes of an unreachable owner use no service of the caller",
  { nodes: 2, layer },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      yield* sim.partition(["n1"])
      const clock = yield* sim.on("n0", Clock.Clock)
      let sleeps = 0
      const ofCaller = new Proxy(clock, {
        get: (_, name) => {
          if (name === "sleep") sleeps++
          const member: unknown = Reflect.get(clock, name)
          return typeof member === "function" ? member.bind(clock) : member
        }
      })
      yield* sim.on("n0", Effect.provideService(useAdaptiveLimits, Clock.Clock, ofCaller))
      sleeps = 0
      yield* sim.advance("3 seconds")
      assert.strictEqual(sleeps, 0)
    })
)
