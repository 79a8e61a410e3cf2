import { ReplicaStore, ReplicatedMap } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"

class Tokens extends ReplicatedMap.Service<Tokens>()("Tokens", { key: Schema.String, value: Schema.String }) {}

type Sim = Simulation.Simulation<Tokens>

const layer = Layer.provide(Tokens.layer, ReplicaStore.layerKeyValueStore())

const set = (sim: Sim, name: string, key: string) => sim.on(name, Tokens.use((tokens) => tokens.set(key, "1")))
const remove = (sim: Sim, name: string, key: string) => sim.on(name, Tokens.use((tokens) => tokens.delete(key)))

const assertKeys = Effect.fnUntraced(function*(sim: Sim, expected: ReadonlyArray<string>) {
  for (const name of sim.running()) {
    const entries = yield* sim.on(name, Tokens.use((tokens) => tokens.entries))
    assert.sameMembers(entries.filter(ReplicatedMap.isReadable).map(([key]) => key), [...expected], name)
  }
})

describe("a deleted key on an old disk", () => {
  it("stays deleted if only one running node knows of the delete", () =>
    Simulation.runSync(
      { nodes: 3, seed: 1, layer, gossip: { seeds: ["n0", "n1", "n2"] } },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
          yield* set(sim, "n0", "revoked")
          yield* sim.advance("10 seconds")
          yield* sim.stop("n2")
          yield* remove(sim, "n0", "revoked")
          yield* sim.advance("2 minutes")
          yield* sim.stop("n0")
          yield* sim.start("n0")
          yield* sim.advance("10 seconds")
          yield* sim.crash("n1")
          yield* sim.start("n2")
          yield* sim.advance("1 minute")
          yield* assertKeys(sim, [])
        })
    ))

  it("stays deleted after a scale-down, a restart and a scale-up", () =>
    Simulation.runSync({ nodes: 3, seed: 1, layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        yield* set(sim, "n0", "revoked")
        yield* sim.advance("10 seconds")
        yield* sim.stop("n2")
        yield* sim.stop("n1")
        yield* remove(sim, "n0", "revoked")
        yield* sim.advance("2 minutes")
        yield* sim.stop("n0")
        yield* sim.start("n0")
        yield* sim.advance("10 seconds")
        yield* sim.start("n1")
        yield* sim.start("n2")
        yield* sim.advance("1 minute")
        yield* assertKeys(sim, [])
      })))

  /** The node n1 writes a key. Then n0 stays alone, deletes the key, and removes the tombstone. */
  const scaleDownAndDelete = Effect.fnUntraced(function*(sim: Sim, end: "stop" | "crash") {
    yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
    yield* set(sim, "n1", "revoked")
    yield* sim.advance("5 seconds")
    for (const name of ["n2", "n1"]) yield* sim[end](name)
    yield* remove(sim, "n0", "revoked")
    yield* sim.advance("75 seconds")
  })
  const hosts = { "gossip.local": ({ running }: Simulation.Lookup) => running }
  const options = { nodes: 3, seed: 1, layer, hosts, gossip: { seeds: ["gossip.local"] } }

  it.each([["stop", ["a", "b"]], ["crash", ["a"]]] as const)(
    "stays deleted after a %s of its writer and a deploy to the new disks %j",
    (end, names) =>
      Simulation.runSync(options, (sim) =>
        Effect.gen(function*() {
          yield* scaleDownAndDelete(sim, end)
          for (const name of names) yield* sim.join(name)
          yield* sim.advance("5 seconds")
          yield* sim.stop("n0")
          yield* sim.start("n2")
          yield* sim.advance("30 seconds")
          yield* assertKeys(sim, [])
        }))
  )

  it("stays deleted if the only node that knows of the delete leaves when the old disk returns", () =>
    Simulation.runSync(options, (sim) =>
      Effect.gen(function*() {
        yield* scaleDownAndDelete(sim, "stop")
        const cut = yield* sim.partition(["n0"])
        yield* sim.start("n1")
        yield* sim.advance("40 seconds")
        yield* cut.heal
        yield* sim.stop("n0")
        yield* assertKeys(sim, [])
      })))
})
