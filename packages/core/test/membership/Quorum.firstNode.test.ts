import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Stream from "effect/Stream"
import * as ClusterBus from "../../src/membership/ClusterBus.ts"
import * as Discovery from "../../src/membership/Discovery.ts"

it("Quorum.changes emits Ok when the discovery shows that this node is the first one", () => {
  const seen: Array<string> = []
  const layer = Layer.effectDiscard(
    ClusterBus.Quorum.use(({ changes }) =>
      Effect.forkScoped(Stream.runForEach(changes, ({ status }) => Effect.sync(() => seen.push(status))))
    )
  )
  const parts = Layer.merge(ClusterBus.layer(), Discovery.layerEffect(Effect.delay(Effect.succeed([]), "20 millis")))
  Simulation.runSync({ nodes: 1, parts, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      const { status } = yield* sim.on("n0", ClusterBus.Quorum.use((quorum) => quorum.state))
      assert.strictEqual(status, "Ok")
      assert.strictEqual(seen.at(-1), status)
    }))
})
