import type { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { Players } from "../../presence/cluster/players.ts"
import { Carts, fill, protocols, run, size } from "../../support/deploys.ts"

/** The first letter of a name is the zone. */
const gossip = ({ name }: { readonly name: string }) => ({ zone: name[0]!, seeds: ["a0"] })

const options = { nodes: ["a0", "a1", "a2", "b0", "b1", "c0"], gossip, layer: Layer.merge(Carts.layer, Players.layer) }

const players = Players.use(({ entries }) => Effect.map(entries, ({ length }) => length))

/** Starts a node, and returns the bytes that other zones send to it over connections. */
const bytesToJoin = Effect.fnUntraced(function*(sim: Simulation.Simulation<Carts | Players>, name: string) {
  const nameAt = (address: string) => sim.nodes.find((node) => node.address === address)?.name
  let bytes = 0
  yield* sim.network.observe((event) => {
    if (event._tag === "ConnectionDataSent" && nameAt(event.to) === name && nameAt(event.from)?.[0] !== name[0]) {
      bytes += event.bytes
    }
  })
  yield* sim.join(name)
  assert.deepStrictEqual(yield* sim.on(name, Effect.all([size, players])), [20, 100])
  return bytes
}, Effect.scoped)

/** Writes 100 kB to the map, and 100 kB to the presence. */
const load = Effect.fnUntraced(function*(sim: Simulation.Simulation<Carts | Players>) {
  yield* sim.on("a1", fill(20, 5000))
  const entries = Array.from({ length: 100 }, (_, key) => [`${key}`.padEnd(1000), key] as const)
  yield* sim.on("a1", Players.use((players) => players.setAll(entries)))
  yield* sim.advance("10 seconds")
})

describe("a joiner with a zone", () => {
  for (const [name, parts] of Object.entries(protocols)) {
    it(`loads maps and presence from its own zone, with ${name}`, () =>
      run(
        { ...options, parts },
        Effect.fnUntraced(function*(sim) {
          yield* load(sim)
          // the seed is in the zone of the last one
          for (const name of ["b2", "c1", "c2", "a3"]) assert.isBelow(yield* bytesToJoin(sim, name), 10_000, name)
        })
      ))
  }

  it("loads from another zone if its own is new, or does not answer", () =>
    run(
      options,
      Effect.fnUntraced(function*(sim) {
        yield* load(sim)
        yield* Effect.forEach(["b0", "b1"], sim.crash)
        for (const name of ["b2", "d0"]) {
          const startedAt = sim.now()
          assert.isAbove(yield* bytesToJoin(sim, name), 200_000)
          assert.isBelow(sim.now() - startedAt, 3000)
        }
      })
    ))

  it("goes on with another peer if its near source crashes during the transfer", () =>
    run(
      { nodes: ["a0", "b0"], gossip, layer: Carts.layer, link: { bandwidth: 1_000_000 } },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("a0", fill(40, 50_000))
        yield* sim.advance("10 seconds")
        yield* sim.join("b1")
        yield* sim.advance("700 millis")
        yield* sim.crash("b0")
        assert.strictEqual(yield* sim.on("b1", size), 40)
      })
    ))

  it("gets the writes that its whole zone lacks", () =>
    run(
      { nodes: ["a0", "b0", "b1"], gossip, layer: Carts.layer },
      Effect.fnUntraced(function*(sim) {
        yield* sim.advance("10 seconds")
        yield* sim.partition(["a0"], ["b0", "b1"])
        yield* sim.on("a0", fill(3))
        yield* sim.join("b2")
        assert.strictEqual(yield* sim.on("b2", size), 3)
      })
    ))
})
