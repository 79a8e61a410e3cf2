import { Address, Gossip, Lifecycle, MemoryTransport, Readiness } from "@effect-gossip/core"
import { VirtualTime } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Context, Deferred, Effect, Fiber, Layer, ManagedRuntime } from "effect"
import { Carts, fill, isReady, keyOf, missing, protocols, run, size } from "../support/deploys.ts"

type Setup = Pick<Gossip.Options, "keys" | "cluster"> & { readonly membership?: keyof typeof protocols }

const mistakes: Record<string, readonly [old: Setup, next: Setup, cause: string]> = {
  "another key": [{ keys: keyOf(1) }, { keys: keyOf(2) }, "key"],
  "no key": [{ keys: keyOf(1) }, {}, "key"],
  "a key that the others lack": [{}, { keys: keyOf(1) }, "key"],
  "another cluster name": [{}, { cluster: "other" }, "cluster"],
  Heartbeat: [{}, { membership: "Heartbeat" }, "Heartbeat"],
  ClusterBus: [{}, { membership: "ClusterBus" }, "ClusterBus"]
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
          parts: () => protocols[setup.membership ?? "Swim"]
        },
        Effect.fnUntraced(function*(sim, lines) {
          yield* sim.advance("3 seconds")
          setup = next
          for (const name of ["n1", "n2"]) {
            yield* sim.stop(name)
            yield* sim.start(name)
          }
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

  it("a refused seed node becomes ready after the refusing node has gone", () =>
    run(
      { nodes: 3, layer, gossip: withForeignSeed(["n0", "n2"]) },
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

  describe("while the application builds its layers", () => {
    const Migration = Layer.effectDiscard(Effect.sleep("13 seconds"))
    const App = Layer.provideMerge(layer, Migration)
    const Node = Gossip.layer({ name: "a" }).pipe(
      Layer.provide([protocols.Swim, MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:7946") })]),
      Layer.provide(MemoryTransport.layerNetwork)
    )
    type Program = (node: Layer.Layer<Gossip.Services, Error>) => Effect.Effect<unknown, Error>

    /** Starts a program, and returns the services of its node. */
    const start = Effect.fnUntraced(function*(program: Program) {
      const started = yield* Deferred.make<Context.Context<Gossip.Services>>()
      yield* Effect.forkScoped(Effect.orDie(program(Layer.tap(Node, (node) => Deferred.succeed(started, node)))))
      return yield* Deferred.await(started)
    })

    const programs: Record<string, Program> = {
      "one layer": (node) => Layer.launch(App.pipe(Gossip.provideNode(node))),
      "a fresh layer": (node) => Layer.launch(Layer.fresh(Gossip.provideNode(App, node))),
      "a fresh node": (node) => Layer.launch(Gossip.provideNode(App, Layer.fresh(node))),
      "a node beside other layers": (node) => Layer.launch(Gossip.provideNode(layer, Layer.merge(node, Migration))),
      "two applications of one node": (node) => {
        const Quick = Layer.effectDiscard(Effect.sleep("1 second"))
        return Layer.launch(Layer.merge(Gossip.provideNode(Quick, node), Gossip.provideNode(App, node)))
      },
      "an application inside another": (node) =>
        Layer.launch(Gossip.provideNode(App, Gossip.provideNode(Layer.empty, node)))
    }
    for (const [shape, program] of Object.entries(programs)) {
      it(`the node is not ready, with ${shape}`, () =>
        Effect.gen(function*() {
          const node = yield* start(program)
          const conditions = Effect.provide(missing, node)
          yield* Effect.sleep("12 seconds")
          assert.deepStrictEqual(yield* conditions, ["started"])
          assert.isFalse(Context.get(node, Readiness.Readiness).hasBeenReadyUnsafe())
          yield* Effect.sleep("2 seconds")
          assert.isEmpty(yield* conditions)
        }).pipe(Effect.scoped, VirtualTime.runSync))
    }

    const Failing = Layer.effectDiscard(Effect.delay(Effect.fail(new Error("no collector")), "1 second"))
    const optionalFeatures: Record<string, (node: Parameters<Program>[0]) => Layer.Layer<never, Error>> = {
      "has failed": (node) => Layer.catch(Gossip.provideNode(Layer.merge(layer, Failing), node), () => Layer.empty),
      "was interrupted": (node) => {
        const Endless = Gossip.provideNode(Layer.effectDiscard(Effect.never), node)
        return Layer.fromBuild((memoMap, scope) => {
          const build = Layer.buildWithMemoMap(Endless, memoMap, scope)
          return Effect.as(Effect.timeoutOption(build, "1 second"), Context.empty())
        })
      }
    }
    for (const [ending, optionalFeature] of Object.entries(optionalFeatures)) {
      it(`a shared node waits only for the other feature after one build ${ending}`, () =>
        Effect.gen(function*() {
          const node = yield* start((node) => {
            // the optional feature builds the node, and the other feature then shares it
            const Required = Layer.provide(Gossip.provideNode(App, node), Layer.effectDiscard(Effect.sleep(500)))
            return Layer.launch(Layer.merge(optionalFeature(node), Required))
          })
          const conditions = Effect.provide(missing, node)
          yield* Effect.sleep("12 seconds")
          assert.deepStrictEqual(yield* conditions, ["started"])
          yield* Effect.sleep("2 seconds")
          assert.isEmpty(yield* conditions)
        }).pipe(Effect.scoped, VirtualTime.runSync))
    }

    it("a node is not ready while its failed application releases its layers", () =>
      Effect.gen(function*() {
        const SlowToStop = Layer.effectDiscard(Effect.addFinalizer(() => Effect.sleep("5 seconds")))
        const Failed = Layer.provide(Failing, SlowToStop)
        const node = yield* start((node) => Effect.ignore(Layer.launch(Gossip.provideNode(Failed, node))))
        yield* Effect.sleep("2 seconds")
        assert.deepStrictEqual(yield* Effect.provide(missing, node), ["started"])
      }).pipe(Effect.scoped, VirtualTime.runSync))

    for (const position of ["first", "second"]) {
      it(`a shared node is not ready while an uncaught failure of the ${position} feature stops the other`, () =>
        Effect.gen(function*() {
          const SlowToStop = Layer.effectDiscard(Effect.addFinalizer(() => Effect.sleep("5 seconds")))
          const node = yield* start((node) => {
            const Failed = Gossip.provideNode(Failing, node)
            const Built = Gossip.provideNode(SlowToStop, node)
            const Both = position === "first" ? Layer.merge(Failed, Built) : Layer.merge(Built, Failed)
            return Effect.ignore(Layer.launch(Both))
          })
          yield* Effect.sleep("2 seconds")
          assert.deepStrictEqual(yield* Effect.provide(missing, node), ["started"])
        }).pipe(Effect.scoped, VirtualTime.runSync))
    }

    it("the node of a `ManagedRuntime` is ready after the build", async () => {
      const During = Layer.effectDiscard(Effect.map(missing, (names) => assert.deepStrictEqual(names, ["started"])))
      const runtime = ManagedRuntime.make(Gossip.provideNode(During, Node))
      assert.isTrue(await runtime.runPromise(isReady).finally(() => runtime.dispose()))
    })

    it("a node does not wait for the application of another node", () =>
      Effect.gen(function*() {
        yield* start((node) => Layer.launch(Gossip.provideNode(App, node)))
        const other = yield* start((node) => Layer.launch(Gossip.provideNode(layer, node)))
        yield* Effect.sleep("1 second")
        assert.isTrue(yield* Effect.provide(isReady, other))
      }).pipe(Effect.scoped, VirtualTime.runSync))

    it("a node without `Gossip.provideNode` counts as started", () =>
      Effect.gen(function*() {
        assert.isTrue(yield* Effect.provide(isReady, yield* start((node) => Layer.launch(Layer.provide(App, node)))))
      }).pipe(Effect.scoped, VirtualTime.runSync))

    it("a node that a fiber builds after the start counts as a node without `Gossip.provideNode`", () =>
      Effect.gen(function*() {
        const later = yield* start((node) => {
          const Later = Layer.effectDiscard(Effect.forkScoped(Effect.delay(Layer.launch(node), "1 second")))
          return Layer.launch(Gossip.provideNode(Later, Layer.fresh(Node)))
        })
        assert.isTrue(Context.get(later, Lifecycle.Lifecycle).mayBeReadyEarly)
        assert.isTrue(yield* Effect.provide(isReady, later))
      }).pipe(Effect.scoped, VirtualTime.runSync))

    it("a layer can wait for the other conditions", () =>
      run(
        {
          nodes: 2,
          layer: Layer.provide(Layer.effectDiscard(Readiness.Readiness.use(({ await: ready }) => ready)), layer)
        },
        (sim) => Effect.map(sim.on("n1", isReady), assert.isTrue)
      ))

    it("the log names a layer that runs for ever as a possible cause", () =>
      run(
        { nodes: 1, layer: Layer.effectDiscard(Effect.sleep("31 seconds")) },
        (_, lines) => Effect.sync(() => assert.match(lines.join(), /still builds its layers.*forkScoped/))
      ))

    it("a build after the start does not count", () =>
      run({ nodes: 1 }, (sim) =>
        sim.on(
          "n0",
          Effect.gen(function*() {
            assert.isTrue(yield* isReady)
            yield* Effect.provide(Effect.void, Layer.effectDiscard(Effect.map(isReady, assert.isTrue)))
          })
        )))
  })

  it("a node that cannot join is not ready", () =>
    run(
      {
        nodes: 2,
        layer,
        gossip: ({ name }) => ({ name: name === "twin" ? "n0" : name, seeds: ["n0"], joinTimeout: "5 seconds" })
      },
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.advance("5 seconds")
        yield* sim.join("twin")
        yield* sim.advance("30 seconds")
        assert.deepStrictEqual(yield* sim.on("twin", missing), ["joined", "synced test/Carts"])
        assert.include(lines.join(), "the ready node n0 answers, but the join fails")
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
