/** Starts that must not wait for too long, or must say whom they wait for. */
import { Readiness, ReplicaStore, ReplicatedCrdt, ReplicatedMap, Transport } from "@effect-gossip/core"
import { ORSet } from "@effect-gossip/core/Crdt"
import { Fault, Operation, Simulation } from "@effect-gossip/testkit"
import { Duration, Effect, Layer, Schema, type Scope } from "effect"
import { assert, describe, expect, it } from "vitest"

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.Boolean }) {}

describe("after the death of the introducer", () => {
  const WarmingUp = Layer.effectDiscard(Readiness.Readiness.use(({ add }) => add("warm", "the cache is cold")))

  it("a new map does not wait for an introducer that has been dead for five minutes", () => {
    const size = Simulation.runSync(
      { nodes: 2, layer: ({ name }) => name === "new" ? WarmingUp : Layer.empty },
      Effect.fnUntraced(function*(sim) {
        yield* sim.join("new")
        yield* sim.advance("5 seconds")
        yield* sim.kill("n0")
        yield* sim.advance("5 minutes")
        return yield* sim.on("new", Effect.provide(Flags.use((flags) => flags.size), Flags.layer))
      })
    )
    expect(size).toBe(0)
  })
})

describe("with a full CRDT", () => {
  const crdt = ORSet(Schema.String)
  class Notes extends ReplicatedCrdt.Service<Notes>()("Notes", { crdt }) {}
  const names = ["n0", "n1", "n2"]

  it.each([0, 40_000])("all nodes are ready after they restart from their disks, %i ms apart", (gap) => {
    const ready = Simulation.runSync(
      { nodes: names, layer: Notes.layer, parts: ReplicaStore.layerKeyValueStore(), gossip: { seeds: names } },
      Effect.fnUntraced(function*(sim) {
        yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
        yield* sim.inject(names.map((name) => Fault.partition([name], { for: "3 seconds" })))
        for (const name of names) {
          for (let index = 0; index < 20; index++) {
            const note = `${name} ${index}`.padEnd(10_000)
            yield* sim.on(name, Notes.use((notes) => notes.update((state, writer) => crdt.add(state, writer, note))))
          }
        }
        yield* sim.advance("30 seconds")
        for (const name of names) yield* sim.crash(name)
        yield* Effect.forEach(names, (name, index) => Effect.delay(sim.start(name), index * gap), {
          concurrency: "unbounded"
        })
        yield* sim.advance("30 seconds")
        return yield* Effect.forEach(names, (name) => sim.peek(name, Readiness.Readiness.use(({ isReady }) => isReady)))
      })
    )
    expect(ready).toEqual([true, true, true])
  })
})

describe("beside a broken proxy", () => {
  const missing = Readiness.Readiness.use((readiness) => readiness.check)

  /** Closes each incoming connection, as a proxy can. Datagrams and outgoing connections work. */
  const BehindProxy = Layer.effect(
    Transport.Transport,
    Effect.map(Transport.Transport, (inner) => ({ ...inner, accept: () => inner.accept(() => Effect.void) }))
  )
  const parts = ({ name }: Simulation.SimulatedNode) => name === "n2" ? BehindProxy : Layer.empty
  const gossip = { seeds: ["shop:7946"] }

  it.each([0, 1, 2, 3, 4, 5])(
    "a new, empty cluster becomes ready although one node accepts no connections (seed %i)",
    (seed) =>
      Simulation.runSync(
        { nodes: 3, seed, parts, gossip, hosts: { shop: ["n0", "n1"] }, layer: Flags.layer },
        (sim) =>
          Effect.gen(function*() {
            yield* sim.advance("5 minutes")
            for (const name of ["n0", "n1"]) assert.deepStrictEqual(yield* sim.on(name, missing), [])
          })
      )
  )
})

describe("with disks", () => {
  const options = {
    layer: Flags.layer,
    parts: ReplicaStore.layerKeyValueStore(),
    gossip: { seeds: ["shop:7946"] },
    hosts: { shop: ({ running }: Simulation.Lookup) => running }
  }

  it.each([2, 3])(
    "%i nodes are ready after a power failure, although DNS is down",
    (nodes) =>
      Simulation.runSync({ ...options, nodes }, (sim) =>
        Effect.gen(function*() {
          yield* sim.on("n0", Flags.use((flags) => flags.set("sale", true)))
          yield* sim.advance("30 seconds")
          yield* sim.inject(Fault.lookups({ failures: 1 }))
          for (const { name } of sim.nodes) yield* sim.crash(name)
          yield* Effect.forEach(sim.nodes, ({ name }) => sim.start(name), { concurrency: "unbounded" })
          const isReady = sim.peek("n0", Readiness.Readiness.use(({ isReady }) => isReady))
          expect(Duration.toSeconds(yield* sim.until(isReady, { atMost: "2 minutes", every: 100 }))).toBeLessThan(5)
          expect(yield* sim.on("n0", Flags.use((flags) => flags.size))).toBe(1)
        }))
  )

  it("a node with an old disk waits for DNS if it finds none of its members", () =>
    Simulation.runSync({ ...options, nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("30 seconds")
        yield* sim.stop("n1")
        yield* sim.on("n0", Flags.use((flags) => flags.set("sale", true)))
        yield* sim.perform(Operation.rollingDeploy({ surge: 1 }))
        yield* sim.inject(Fault.lookups({ failures: 1 }, { for: "2 minutes" }))
        yield* sim.start("n1")
        yield* sim.on("n1", Readiness.Readiness.use((readiness) => readiness.await))
        expect(yield* sim.on("n1", Flags.use((flags) => flags.size))).toBe(1)
      })))
})

describe("with an unreachable heir", () => {
  const Late = Layer.provide(Flags.layer, Layer.effectDiscard(Effect.sleep("2 seconds")))

  it("a node with a new map names the member that it waits for", () => {
    const missing = Simulation.runSync(
      { nodes: ["seed", "near", "far", "new"], start: false, layer: ({ name }) => name === "new" ? Late : Layer.empty },
      Effect.fnUntraced(function*(sim) {
        for (const name of ["seed", "near", "far"]) yield* sim.start(name)
        yield* sim.advance("20 seconds")
        yield* sim.inject(Fault.missingLink("new", "far"))
        yield* Effect.forkScoped(sim.start("new"))
        yield* sim.advance("1 second")
        yield* sim.stop("seed")
        yield* sim.advance("5 minutes")
        return yield* sim.peek("new", Readiness.Readiness.use(({ check }) => check))
      })
    )
    expect(missing[0]?.reason).toMatch(/\bfar\b/)
  })
})

describe("if only the node `web` uses the maps", () => {
  const reading = (name: string) => {
    const map = ReplicatedMap.Service<Flags>()(name, { key: Schema.String, value: Schema.Boolean })
    return Layer.provide(Layer.effectDiscard(map.use(({ size }) => size)), map.layer)
  }
  const inTurn = ["m0", "m1", "m2", "m3", "m4"].map(reading).reduce((first, next) => Layer.provideMerge(next, first))

  const secondsToStart = <E>(
    before: (sim: Simulation.Simulation<never>) => Generator<Effect.Effect<unknown, E, Scope.Scope>, void>,
    options = {}
  ) =>
    Simulation.runSync({
      nodes: ["a", "b", "c", "web"],
      start: false,
      parts: ReplicaStore.layerKeyValueStore(),
      gossip: ({ name }) => ({ seeds: ["a", "b"], ...name === "web" && options }),
      layer: ({ name }) => name === "web" ? inTurn : Layer.empty
    }, (sim) =>
      Effect.gen(function*() {
        for (const name of ["a", "b", "c"]) yield* sim.start(name)
        yield* sim.advance("40 seconds")
        yield* before(sim)
        const since = sim.now()
        yield* sim.start("web", { id: "new" })
        yield* sim.until(sim.peek("web", Readiness.Readiness.use(({ isReady }) => isReady)), { atMost: "5 minutes" })
        return (sim.now() - since) / 1000
      }))

  it("the only node with the maps does not wait for its killed predecessor", () =>
    expect(secondsToStart(function*(sim) {
      yield* sim.start("web")
      yield* sim.advance("20 seconds")
      yield* sim.kill("web")
      yield* sim.advance("1 second")
    })).toBeLessThan(5))

  it.each([{}, { initialClusterState: "existing" }])(
    "workers that keep crashing delay five new maps once: %j",
    (options) =>
      expect(secondsToStart(function*(sim) {
        let count = 0
        yield* Effect.forkScoped(Effect.forever(Effect.gen(function*() {
          const name = `worker${count++}`
          yield* sim.join(name)
          yield* sim.advance("5 seconds")
          yield* sim.kill(name)
          yield* sim.advance("10 seconds")
        })))
        yield* sim.advance("42 seconds")
      }, options)).toBeLessThan(45)
  )
})
