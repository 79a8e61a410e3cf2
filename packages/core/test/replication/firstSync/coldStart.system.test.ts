import { Crdt, Presence, ReplicaStore, ReplicatedCrdt } from "@effect-gossip/core"
import { Transport } from "@effect-gossip/core/Transport"
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Interceptor from "../../../../testkit/test/support/interceptor.ts"
import { Carts, fill, keyOf, protocols, run, schemas, size } from "../../support/deploys.ts"

class Count extends ReplicatedCrdt.Service<Count>()("test/Count", { crdt: Crdt.PNCounter }) {}
class Players extends Presence.Service<Players>()("test/Players", schemas) {}

const options = { nodes: 25, start: false, settle: 0, gossip: { seeds: ["n0", "n1", "n2"] } }
const durable = Layer.provide(Carts.layer, ReplicaStore.layerKeyValueStore())

/** Returns a map that counts, from now on, the connections that each node opens. */
const countConnections = Effect.fnUntraced(function*<R>(sim: Simulation.Simulation<R>) {
  const opened = new Map<string, number>()
  yield* sim.network.observe((event) => {
    if (event._tag === "ConnectionOpened") opened.set(event.from, (opened.get(event.from) ?? 0) + 1)
  })
  return opened
})

/** Starts all nodes at once, and checks their connections. Returns the distinct results of their first reads. */
const startAll = Effect.fnUntraced(
  function*<R, A, E>(sim: Simulation.Simulation<R>, read: Effect.Effect<A, E, R>, maxConnections = 20) {
    const opened = yield* countConnections(sim)
    const startAndRead = (name: string) => Effect.andThen(sim.start(name), sim.on(name, read))
    const results = yield* Effect.forEach(sim.nodes, ({ name }) => startAndRead(name), { concurrency: "unbounded" })
    assert.isAtMost(Math.max(...opened.values()), maxConnections)
    return [...new Set(results)]
  }
)

/** Gives the disk of each of these nodes a key that no other disk has. */
const writeAlone = Effect.fnUntraced(function*(sim: Simulation.Simulation<Carts>, names: ReadonlyArray<string>) {
  for (const [key, name] of names.entries()) {
    yield* sim.start(name)
    yield* sim.on(name, Carts.use((carts) => carts.set(key, name)))
    yield* sim.crash(name)
  }
})

describe("nodes that start together open few connections", () => {
  it.each(Object.entries(protocols))("with a map, a CRDT and a cluster key, and with %s", (_, parts) =>
    run(
      {
        ...options,
        parts,
        gossip: { ...options.gossip, keys: keyOf(1) },
        layer: Layer.merge(Carts.layer, Count.layer)
      },
      (sim) => Effect.asVoid(startAll(sim, Effect.andThen(size, Count.use((count) => count.awaitSynced))))
    ))

  // Each node needs the lists of its 24 peers. One peer can deliver many lists, so a node must open fewer connections
  // than it has peers, even with those for its join. The exact number depends on which peers the node asks first.
  // The average varies less between seeds than the maximum does, so it has a tighter limit.
  it("with presence", () =>
    run({ ...options, layer: Players.layer }, (sim) =>
      Effect.gen(function*() {
        const peers = options.nodes - 1
        const opened = yield* countConnections(sim)
        yield* startAll(sim, Players.use((players) => players.awaitSynced), peers - 1)
        const total = [...opened.values()].reduce((sum, count) => sum + count)
        assert.isAtMost(total / options.nodes, 17)
      })))

  it.each([1, 25])("and get all writes, if %i disks have a write of their own", (count) =>
    run(
      { ...options, layer: durable },
      Effect.fnUntraced(function*(sim) {
        yield* writeAlone(sim, sim.nodes.slice(-count).map(({ name }) => name))
        assert.deepStrictEqual(yield* startAll(sim, size), [count])
      })
    ))

  it("and get the writes that they make during the start", () =>
    run(
      {
        ...options,
        layer: (_, key) =>
          Layer.provideMerge(Layer.effectDiscard(Carts.use((carts) => carts.set(key, ""))), Carts.layer)
      },
      Effect.fnUntraced(function*(sim) {
        assert.deepStrictEqual(yield* startAll(sim, size), [25])
      })
    ))
})

describe("after a full restart", () => {
  const few = { ...options, nodes: 4, layer: durable }

  const restart = (overrides: Pick<Simulation.Options, "link" | "parts">, latency = 0) =>
    run(
      { ...few, ...overrides },
      Effect.fnUntraced(function*(sim) {
        yield* writeAlone(sim, ["n3"])
        yield* (yield* sim.disk("n3")).setFaults({ latency })
        assert.deepStrictEqual(yield* startAll(sim, size), [1])
      })
    )

  it("each node waits for a disk that loads slowly", () => restart({}, 3000))

  it("each node gets all writes without UDP", () => restart({ link: { blocksUdp: true } }))

  it("each node gets all writes if no answer arrives in a datagram", () => {
    const lose = Interceptor.messages((message) =>
      message._tag === "ReplicaStateReply" ? { _tag: "VersionVectorRequired" } : message
    )
    restart({ parts: Layer.effect(Transport, Transport.useSync((inner) => Interceptor.transport(inner, lose))) })
  })

  it("a new node learns of a delete from a disk that is empty too", () =>
    run(
      few,
      Effect.fnUntraced(function*(sim) {
        for (const name of ["n0", "n1", "n3"]) yield* sim.start(name)
        yield* sim.on("n3", fill(1))
        yield* sim.advance("5 seconds")
        yield* Effect.forEach(["n1", "n3"], sim.stop)
        yield* sim.on("n0", Carts.use((carts) => carts.delete(0)))
        yield* sim.advance("90 seconds")
        yield* sim.crash("n0")
        yield* Effect.forEach(["n0", "n1", "n2"], (name) => sim.start(name), { concurrency: 3 })
        assert.strictEqual(yield* sim.on("n2", size), 0)
      })
    ))
})

it.each([["synced", 1000], ["syncing", 0]])(
  "a first sync goes on without a %s member that answers only in datagrams",
  (_, headStart) =>
    run<never, never, unknown>(
      { nodes: 3 },
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.advance("3 seconds")
        yield* sim.inject(Fault.rejectTcp(["n2"]))
        yield* sim.on("n2", Effect.flatMap(Layer.build(Carts.layer), (carts) => Effect.provide(fill(1, 50_000), carts)))
        yield* sim.advance(headStart)
        assert.strictEqual(yield* sim.on("n0", Effect.provide(size, Layer.fresh(Carts.layer))), 0)
        assert.include(lines.join(), "continues without the unreachable n2")
      })
    )
)

it("a first sync does not wait for synced members whose connections hang", () =>
  run<never, never, unknown>(
    { nodes: 7, gossip: { seeds: ["n0"] } },
    Effect.fnUntraced(function*(sim) {
      const open = Effect.flatMap(Layer.build(Layer.fresh(Carts.layer)), (carts) => Effect.provide(size, carts))
      const hanging = ["n1", "n2", "n3", "n4"]
      yield* sim.advance("3 seconds")
      for (const name of [...hanging, "n5"]) yield* sim.on(name, open)
      yield* sim.advance("3 seconds")
      yield* sim.inject(Fault.blockTcp(hanging))
      const start = sim.now()
      yield* sim.on("n6", open)
      assert.isBelow(sim.now() - start, 2000)
    })
  ))
