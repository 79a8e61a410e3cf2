import { type Gossip, Readiness } from "@effect-gossip/core"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Fiber, Layer } from "effect"
import { Carts, fill, isReady, keyOf, missing, protocols, run, size } from "./cluster/deploys.ts"

type Setup = Pick<Gossip.Options, "keys" | "cluster"> & { readonly protocol?: keyof typeof protocols }

const mistakes: Record<string, readonly [old: Setup, next: Setup, cause: string]> = {
  "another key": [{ keys: keyOf(1) }, { keys: keyOf(2) }, "key"],
  "no key": [{ keys: keyOf(1) }, {}, "key"],
  "a key that the others lack": [{}, { keys: keyOf(1) }, "key"],
  "another cluster name": [{}, { cluster: "other" }, "cluster"],
  Heartbeat: [{}, { protocol: "Heartbeat" }, "Heartbeat"],
  ClusterBus: [{}, { protocol: "ClusterBus" }, "ClusterBus"]
}

const layer = Carts.layer

describe("Readiness", () => {
  for (const [mistake, [old, next, cause]] of Object.entries(mistakes)) {
    it(`a deploy stops if its new nodes have ${mistake}`, () => {
      let setup = old
      return run(
        {
          nodes: 3,
          layer,
          hosts: { all: ["n0", "n1", "n2"] },
          gossip: () => ({ keys: setup.keys, cluster: setup.cluster, seeds: ["all"], joinTimeout: "5 seconds" }),
          protocol: () => protocols[setup.protocol ?? "Swim"]
        },
        Effect.fnUntraced(function*(sim, lines) {
          yield* sim.advance("3 seconds")
          setup = next
          for (const name of ["n1", "n2"]) yield* Effect.andThen(sim.stop(name), sim.start(name))
          yield* sim.advance("15 seconds")
          for (const name of ["n1", "n2"]) {
            assert.deepStrictEqual(yield* sim.on(name, missing), ["joined", "synced test/Carts"])
            assert.include((yield* sim.on(name, Effect.flip(size))).reason, { _tag: "NotSynced", kind: "Refused" })
          }
          assert.isTrue(yield* sim.on("n0", isReady))
          assert.match(lines.join("\n"), new RegExp(`refuses this node: .*${cause}`))
          assert.match(lines.join("\n"), new RegExp(`Warn refused .*${cause}`))
        })
      )
    })
  }

  const withForeignSeed = (seeds: ReadonlyArray<string>) => (_: unknown, index: number) =>
    [{ cluster: "other", seeds: [] }, { seeds: [] }][index] ?? { seeds }

  it("a refusal does not count after a sync with a ready node", () =>
    run(
      { nodes: 2, layer, gossip: withForeignSeed(["n0", "n1"]) },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n1", fill(3))
        yield* sim.join("new")
        assert.strictEqual(yield* sim.on("new", size), 3)
        assert.isTrue(yield* sim.on("new", isReady))
      })
    ))

  it("a refused node becomes ready after the refusing node has gone", () =>
    run(
      { nodes: 3, layer, gossip: withForeignSeed(["n0"]) },
      Effect.fnUntraced(function*(sim) {
        yield* sim.advance("40 seconds")
        yield* sim.stop("n0")
        yield* sim.advance("15 seconds")
        assert.isFalse(yield* sim.on("n2", isReady))
        yield* sim.until(sim.on("n2", isReady), { atMost: "20 seconds", every: "1 second" })
      })
    ))

  it("the refusal of a starting node does not count", () => {
    const neverReady = Layer.effectDiscard(Readiness.Readiness.use(({ add }) => add("test", "never")))
    return run({
      nodes: 2,
      layer: (_, index) => index === 0 ? neverReady : Layer.empty,
      gossip: (_, index) => ({ keys: keyOf(index + 1) })
    }, (sim) => Effect.asVoid(sim.until(sim.on("n1", isReady), { atMost: "32 seconds", every: "1 second" })))
  })

  it("starting nodes wait while a partition hides a seed", () =>
    run(
      { nodes: 3, layer, gossip: { seeds: ["n0", "n1", "n2"] } },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", Effect.andThen(size, fill(3)))
        yield* Effect.forEach(["n1", "n2"], sim.stop)
        yield* sim.partition(["n0"])
        for (const name of ["n1", "n2"]) yield* sim.start(name)
        yield* sim.advance("15 seconds")
        assert.isFalse(yield* sim.on("n1", isReady))
        yield* sim.heal
        assert.strictEqual(yield* sim.on("n1", size), 3)
      })
    ))

  it("a ready node stays ready when its peers fail", () =>
    run(
      { nodes: 2, layer },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n1", size)
        yield* sim.crash("n0")
        yield* sim.advance("1 minute")
        assert.isTrue(yield* sim.on("n1", isReady))
      })
    ))

  it("a condition counts until it is met, or its scope closes", () =>
    run({ nodes: 1 }, (sim) =>
      sim.on(
        "n0",
        Effect.gen(function*() {
          const readiness = yield* Readiness.Readiness
          const cache = yield* readiness.add("cache", "cold")
          yield* (yield* Effect.scoped(readiness.add("closed", "gone"))).missing("still gone")
          const waiting = yield* Effect.forkChild(readiness.await)
          yield* Effect.sleep("1 second")
          assert.deepStrictEqual(yield* readiness.check, [{ name: "cache", reason: "cold" }])
          assert.isUndefined(waiting.pollUnsafe())
          yield* cache.met
          yield* Fiber.join(waiting)
        })
      )))
})
