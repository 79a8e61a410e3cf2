import * as KubernetesLeaseStore from "@effect-gossip/lease/KubernetesLeaseStore"
import * as Lease from "@effect-gossip/lease/Lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { LeaseStore } from "@effect-gossip/lease/LeaseStore"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Option } from "effect"
import { start } from "../../../packages/node/test/nodes.ts"
import * as Kubernetes from "../servers/kubernetes.ts"
import { shareServer } from "../servers/shareServer.ts"

describe.skipIf(Kubernetes.isSkipped)("steady locking in Kubernetes", { timeout: 120_000 }, () => {
  const server = shareServer(Kubernetes.start)

  it.live("beside 1,500 held leases writes at most 1 MB per second, and lets each node lock", () =>
    Effect.gen(function*() {
      const { account, layerHttpClient } = yield* server
      const options = yield* account("steady")
      let bytes = 0
      const startNode = Effect.gen(function*() {
        const Store = Layer.provide(KubernetesLeaseStore.layerWith(options), [layerHttpClient, NodeFileSystem.layer])
        const store = Context.get(yield* Layer.build(Store), LeaseStore)
        const Counted = Layer.succeed(LeaseStore, {
          ...store,
          compareAndSet: (key, expected, value) =>
            Effect.tap(store.compareAndSet(key, expected, value), (version) =>
              Effect.sync(() => {
                if (key === "leases" && Option.isSome(version)) bytes += value.length
              }))
        })
        const Node = LeaseNode.layer({ host: "127.0.0.1", discovery: "kubernetes", leaseDuration: "1 minute" })
        const { context, readiness } = yield* start(Layer.provideMerge(Lease.layer(), Layer.provide(Node, Counted)))
        yield* readiness.await
        return context
      })
      const nodes = yield* Effect.replicateEffect(startNode, 3)
      const names = Array.from({ length: 1500 }, (_, index) => `held/${index}/`.padEnd(128, "x"))
      bytes = 0
      const startedAt = performance.now()
      assert.lengthOf(yield* Context.get(nodes[0]!, Lease.Lease).acquire(names), 1500)

      // A starved node never gets its third lock, because the others keep locking until then.
      const locks = nodes.map(() => 0)
      yield* Effect.forEach(
        nodes,
        (node, index) =>
          Lease.withLease(`lock/${index}`, Effect.sync(() => locks[index]!++)).pipe(
            Effect.repeat({ until: () => Math.min(...locks) >= 3 }),
            Effect.provideContext(node)
          ),
        { concurrency: "unbounded" }
      )
      // The first write can replace a version from before the measurement.
      assert.isAtMost(bytes, 1000 * (performance.now() - startedAt) + 250_000)
    }))
})
