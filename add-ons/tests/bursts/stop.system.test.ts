import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip } from "@effect-gossip/core"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, Exit, Fiber, FileSystem, Layer, Logger, Scope } from "effect"
import { layerNode, Plain, shardingConfig } from "./application.ts"

it.live("a stop runs the local calls to an entity that wait for a break", () =>
  Effect.gen(function*() {
    const cell = new Int32Array(new SharedArrayBuffer(4))
    let runs = 0
    const block = ({ payload }: { readonly payload: { readonly millis: number } }): Effect.Effect<void> => {
      runs++
      Atomics.wait(cell, 0, 0, payload.millis)
      return Effect.void
    }
    const directory = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
    const App = Plain.toLayer({ Run: block, RunAtOnce: block }).pipe(
      Layer.provideMerge(GossipCluster.layer({ storage: "leases", shardingConfig })),
      Gossip.provideNode(layerNode(directory))
    )
    const scope = yield* Scope.fork(yield* Effect.scope)
    const entity = (yield* Effect.provideContext(Plain.client, yield* Layer.buildWithScope(App, scope)))("a")
    yield* entity.Run({ millis: 0 })

    const calls = yield* Effect.forkChild(
      Effect.replicateEffect(entity.Run({ millis: 50 }), 20, { concurrency: "unbounded" })
    )
    yield* Effect.repeat(Effect.yieldNow, { until: () => runs > 3 })
    yield* Scope.close(scope, Exit.void)

    assert.isTrue(Exit.isSuccess(yield* Fiber.await(calls)))
    assert.strictEqual(runs, 21)
  }).pipe(Effect.provide([NodeServices.layer, Logger.layer([])])), 60_000)
