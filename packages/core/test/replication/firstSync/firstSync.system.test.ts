import { Crdt, ReplicaStore, ReplicatedCrdt, ReplicatedMap } from "@effect-gossip/core"
import { Transport } from "@effect-gossip/core/Transport"
import { Fault } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Option, Stream } from "effect"
import * as Interceptor from "../../../../testkit/test/support/interceptor.ts"
import { Carts, fill, isReady, keyOf, missing, protocols, run, schemas, size } from "../../support/deploys.ts"
import { breakProtocol } from "../breaking.ts"

class Count extends ReplicatedCrdt.Service<Count>()("test/Count", { crdt: Crdt.PNCounter }) {}

const layer = Carts.layer
const link = { bandwidth: 1_000_000 }

describe("the first sync", () => {
  for (const [name, parts] of Object.entries(protocols)) {
    it(`a default does not overwrite the value of the cluster, with ${name}`, () => {
      const setDefault = Layer.effectDiscard(Carts.use(Effect.fnUntraced(function*(carts) {
        if (Option.isNone(yield* carts.get(0))) yield* carts.set(0, "default")
      })))
      const options = { nodes: 2, parts, gossip: { keys: keyOf(1) }, layer: Layer.provideMerge(setDefault, layer) }
      return run(
        options,
        Effect.fnUntraced(function*(sim) {
          yield* sim.on("n0", fill(1, 1))
          yield* sim.advance("3 seconds")
          yield* sim.join("new")
          yield* sim.advance("3 seconds")
          assert.deepStrictEqual(yield* sim.on("n0", Carts.use((carts) => carts.get(0))), Option.some("x"))
        })
      )
    })
  }

  it("must be complete before a write is stable, because a new node knows no members", () =>
    run(
      { nodes: 2, layer },
      Effect.fnUntraced(function*(sim) {
        yield* sim.crash("n1")
        yield* sim.partition(["n1"])
        yield* sim.start("n1")
        const version = yield* sim.on("n1", Carts.use((carts) => carts.set(0, "new")))
        const awaitStable = Carts.use((carts) => carts.awaitStable(version, { timeout: "5 seconds" }))
        assert.strictEqual((yield* sim.on("n1", Effect.flip(awaitStable))).reason._tag, "NotStable")
      })
    ))

  it("delays `dropped`, because a node with an old disk drops its entries during the first sync", () =>
    run(
      {
        nodes: 2,
        layer: Layer.provide(layer, ReplicaStore.layerKeyValueStore()),
        gossip: { replication: { maxOfflineTime: "10 seconds" } }
      },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", fill(1, 1))
        yield* sim.advance("3 seconds")
        yield* sim.stop("n1")
        yield* sim.on("n0", Carts.use((carts) => carts.delete(0)))
        yield* sim.advance("20 seconds")
        yield* sim.start("n1")
        assert.deepStrictEqual(yield* sim.on("n1", Carts.use((carts) => carts.dropped)), [[0, "x"]])
      })
    ))

  it("gives the entries to a node whose clock is behind", () =>
    run(
      { nodes: 6, layer, link: { loss: 0.2 } },
      Effect.fnUntraced(function*(sim) {
        yield* sim.advance("3 seconds")
        yield* sim.stop("n5")
        yield* sim.inject(Fault.clockJump("n5", "-5 minutes"))
        yield* sim.on("n0", fill(1))
        yield* sim.advance("3 seconds")
        yield* sim.start("n5")
        assert.strictEqual(yield* sim.on("n5", size), 1)
      })
    ))

  for (const [name, parts] of Object.entries(protocols)) {
    it(`is quick if crashed processes return with new names at their old addresses, with ${name}`, () =>
      run(
        { nodes: 2, parts, layer, gossip: { seeds: ["n0", "n1"] } },
        Effect.fnUntraced(function*(sim) {
          yield* sim.on("n0", fill(3))
          yield* sim.advance("3 seconds")
          for (const node of ["n1", "n0"]) {
            yield* sim.crash(node)
            yield* sim.start(node, { id: `${node}-new` })
            yield* sim.until(sim.on(node, isReady), { atMost: "1 second" })
            assert.strictEqual(yield* sim.on(node, size), 3)
          }
        })
      ))
  }

  /** Starts a node whose transfer from n0 takes 2 s, and runs a test in the middle of that transfer. */
  const midway = <E>(nodes: number, test: Parameters<typeof run<Carts, unknown, E>>[1]) =>
    run(
      { nodes, layer, link },
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.on("n0", fill(40, 50_000))
        yield* sim.advance("15 seconds")
        yield* sim.join("new")
        yield* sim.advance("700 millis")
        assert.deepStrictEqual(yield* sim.on("new", missing), ["synced test/Carts"])
        yield* test(sim, lines)
      })
    )

  it("continues with another member if its source crashes", () =>
    midway(
      2,
      Effect.fnUntraced(function*(sim) {
        yield* sim.crash("n0")
        assert.strictEqual(yield* sim.on("new", size), 40)
        assert.isTrue(yield* sim.on("new", isReady))
      })
    ))

  it("completes if its only source leaves", () =>
    midway(
      1,
      Effect.fnUntraced(function*(sim) {
        yield* sim.stop("n0")
        assert.strictEqual(yield* sim.on("new", size), 40)
      })
    ))

  it("fails reads while the transfer stalls, and completes afterwards", () =>
    midway(
      1,
      Effect.fnUntraced(function*(sim) {
        yield* sim.partition(["new"])
        assert.include((yield* sim.on("new", Effect.flip(size))).reason, { _tag: "NotSynced", kind: "Stalled" })
        yield* sim.heal
        yield* sim.until(sim.on("new", isReady), { atMost: "30 seconds", every: 500 })
        assert.strictEqual(yield* sim.on("new", size), 40)
      })
    ))

  it("ends with a warning if its only source stays dead", () =>
    midway(
      1,
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.crash("n0")
        yield* sim.until(sim.on("new", isReady), { atMost: "90 seconds", every: 1000 })
        assert.include(lines.join(), "test/Carts may lack data")
      })
    ))

  it("goes on without a crashed member that ClusterBus cannot declare dead", () =>
    run(
      { nodes: 1, layer, link, parts: protocols.ClusterBus },
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.on("n0", fill(40, 50_000))
        yield* sim.join("new")
        yield* sim.advance("700 millis")
        yield* sim.crash("n0")
        yield* sim.until(sim.on("new", isReady), { atMost: "2 minutes", every: 1000 })
        assert.include(lines.join(), "test/Carts may lack data")
        yield* sim.on("new", Effect.provide(Count.use(({ awaitSynced }) => awaitSynced), Count.layer))
      })
    ))

  it("runs again after defects have discarded the entries", () =>
    run(
      { nodes: 2, allowDefects: true, layer, link },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", fill(20, 50_000))
        yield* sim.advance("5 seconds")
        yield* sim.on("n1", Effect.andThen(breakProtocol("replication"), breakProtocol("replication")))
        yield* sim.until(Effect.map(sim.on("n1", isReady), (isReady) => !isReady), { atMost: "5 seconds", every: 50 })
        assert.strictEqual(yield* sim.on("n1", size), 20)
      })
    ))

  it("finds the only member that has opened the collection", () =>
    run<never, never, unknown>(
      { nodes: 6 },
      Effect.fnUntraced(function*(sim) {
        yield* sim.advance("3 seconds")
        yield* sim.on(
          "n4",
          Effect.flatMap(Layer.build(layer), (carts) => Effect.provide(Effect.andThen(size, fill(5)), carts))
        )
        yield* sim.advance("3 seconds")
        assert.strictEqual(yield* sim.on("n0", Effect.provide(size, Layer.fresh(layer))), 5)
      })
    ))

  it("merges the stores of nodes that start together", () => {
    const durable = Layer.provide(layer, ReplicaStore.layerKeyValueStore())
    const seeds = ["n0", "n1"]
    return run(
      { nodes: 2, layer: durable, gossip: { seeds } },
      Effect.fnUntraced(function*(sim) {
        yield* sim.partition(["n0"])
        for (const [key, name] of seeds.entries()) yield* sim.on(name, Carts.use((carts) => carts.set(key, name)))
        yield* Effect.forEach(seeds, sim.crash)
        yield* sim.heal
        for (const name of seeds) yield* sim.start(name)
        for (const name of seeds) assert.strictEqual(yield* sim.on(name, size), 2)
      })
    )
  })

  it("repeats a merge that has failed", () => {
    let isBroken = true
    const breakSessions = Interceptor.messages((message) =>
      isBroken && message._tag === "SessionOpened" ? { _tag: "CollectionNotReady" } : message
    )
    const seeds = ["n0", "n1"]
    return run(
      {
        nodes: 2,
        layer: Layer.provide(layer, ReplicaStore.layerKeyValueStore()),
        gossip: { seeds },
        parts: Layer.effect(Transport, Transport.useSync((inner) => Interceptor.transport(inner, breakSessions)))
      },
      Effect.fnUntraced(function*(sim) {
        yield* sim.partition(["n0"])
        yield* sim.on("n0", fill(3))
        yield* Effect.forEach(seeds, sim.crash)
        yield* sim.heal
        for (const name of seeds) yield* sim.start(name)
        yield* sim.advance("3 seconds")
        for (const name of seeds) assert.deepStrictEqual(yield* sim.on(name, missing), ["synced test/Carts"])
        isBroken = false
        assert.strictEqual(yield* sim.on("n1", size), 3)
      })
    )
  })

  it("completes while a CRDT changes all the time", () =>
    run(
      { nodes: 1, layer: Count.layer },
      Effect.fnUntraced(function*(sim) {
        const increment = Count.use((count) => count.update(Crdt.PNCounter.increment))
        yield* sim.on("n0", Effect.forkScoped(Effect.forever(Effect.andThen(increment, Effect.sleep(1)))))
        yield* sim.advance(100)
        yield* sim.join("new")
        const first = yield* sim.on("new", Count.use(({ changes }) => Stream.runHead(changes)))
        assert.isAtLeast(Option.getOrThrow(first), 100)
      })
    ))

  it("goes on alone after `joinTimeout`, and does not delay reads without `waitForSync`", () => {
    class Eager extends ReplicatedMap.Service<Eager>()("test/Eager", { ...schemas, waitForSync: false }) {}
    return run(
      { nodes: 1, layer: Eager.layer, gossip: { seeds: ["10.9.9.9:1"], initialClusterState: "new" } },
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.on("n0", Eager.use((eager) => eager.size))
        assert.strictEqual(sim.now(), 0)
        yield* sim.on("n0", Eager.use((eager) => eager.awaitSynced))
        assert.closeTo(sim.now(), 30_500, 500)
        yield* sim.advance(1)
        assert.include(lines.join(), "continues alone")
      })
    )
  })

  it.each([true, false])("delays the reads and updates of a CRDT only with `waitForSync` (%s)", (waitForSync) => {
    class Visits extends ReplicatedCrdt.Service<Visits>()("test/Visits", { crdt: Crdt.PNCounter, waitForSync }) {}
    run(
      { nodes: 1, layer: Visits.layer, gossip: { seeds: ["10.9.9.9:1"] } },
      Effect.fnUntraced(function*(sim) {
        const read = yield* sim.on("n0", Effect.forkScoped(Visits.use(({ value }) => value)))
        const increment = Visits.use((visits) => visits.update(Crdt.PNCounter.increment))
        const update = yield* sim.on("n0", Effect.forkScoped(increment))
        yield* sim.advance("1 second")
        assert.strictEqual(read.pollUnsafe()?._tag, waitForSync ? undefined : "Success")
        assert.strictEqual(update.pollUnsafe()?._tag, waitForSync ? undefined : "Success")
      })
    )
  })
})

for (const [name, parts] of Object.entries(protocols)) {
  it(`a new node finds the data behind a restarted seed with a slow clock, if the oldest member has crashed, with ${name}`, () =>
    run(
      { nodes: 1, layer, link, parts, gossip: { seeds: ["n0"] } },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", fill(20, 50_000))
        for (const name of ["n1", "n2", "n3"]) {
          yield* sim.advance("1 second")
          yield* sim.join(name)
        }
        yield* sim.advance("10 seconds")
        yield* sim.stop("n0")
        yield* sim.inject(Fault.clockJump("n0", "-20 seconds"))
        yield* sim.start("n0")
        yield* sim.stop("n3")
        yield* sim.crash("n1")
        yield* sim.join("new")
        assert.strictEqual(yield* sim.on("new", size), 20)
      })
    ))

  it(`a new node finds the data behind a restarted seed with a slow clock, if two members leave at once, with ${name}`, () =>
    run(
      { nodes: 1, layer, parts, gossip: { seeds: ["n0"] } },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", fill(20))
        for (const name of ["n1", "n2", "n3"]) {
          yield* sim.advance("1 second")
          yield* sim.join(name)
        }
        yield* sim.advance("5 seconds")
        yield* sim.stop("n0")
        yield* sim.inject(Fault.clockJump("n0", "-20 seconds"))
        yield* sim.start("n0")
        yield* Effect.forEach(["n2", "n3"], sim.stop, { concurrency: 2 })
        yield* sim.join("new")
        assert.strictEqual(yield* sim.on("new", size), 20)
      })
    ))
}
