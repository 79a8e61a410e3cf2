import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import * as Heartbeat from "@effect-gossip/core/Heartbeat"
import { isLive, Membership } from "@effect-gossip/core/Membership"
import * as ReplicaStore from "@effect-gossip/core/ReplicaStore"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import { Status } from "@effect-gossip/core/Status"
import * as Swim from "@effect-gossip/core/Swim"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import { layerKeyFile, newKey, oldKey } from "../../transport/internal/sealing/sealing.ts"

class Routes extends ReplicatedMap.Service<Routes>()("Routes", { key: Schema.String, value: Schema.String }) {}

const names = <R>(sim: Simulation.Simulation<R>, node: string) =>
  Effect.map(sim.knownMembers(node), (members) => members.filter(isLive).map(({ id }) => id).sort().join(" "))

describe("two clusters with the same name", () => {
  for (
    const [protocol, layer] of [
      ["Swim", Swim.layer()],
      ["Heartbeat", Heartbeat.layer()],
      ["ClusterBus", ClusterBus.layer({ nodeTimeout: "2 seconds" })]
    ] as const
  ) {
    // the node `z` starts before or after the crashed node is declared dead
    for (const pause of ["200 millis", "1 minute"] as const) {
      it(`stay separate if a node reuses the address of a crashed node from the other cluster after ${pause}, with ${protocol}`, () => {
        Simulation.runSync({
          nodes: ["a", "b", "c", "x", "y", "z"],
          parts: layer,
          layer: Routes.layer,
          gossip: ({ name }) => ({ seeds: [name < "x" ? "a" : "x"] }),
          start: false
        }, (sim) =>
          Effect.gen(function*() {
            for (const name of ["a", "b", "c", "x", "y"]) yield* sim.start(name)
            yield* sim.advance("3 seconds")
            yield* sim.crash("c")
            yield* sim.advance(pause)
            yield* sim.start("z", { address: sim.nodes[2]!.address })
            yield* sim.on("a", Routes.use((routes) => routes.set("primary", "first cluster")))
            yield* sim.advance("1 minute")
            assert.strictEqual(yield* names(sim, "a"), "a b")
            for (const name of ["x", "y", "z"]) assert.strictEqual(yield* names(sim, name), "x y z")
            assert.deepStrictEqual(yield* sim.peek("z", Routes.use((routes) => routes.entries)), [])
          }))
      })
    }
  }
})

describe("the address of a dead seed", () => {
  /**
   * The first cluster loses its seed node `a`. A new node with the name `id` starts at the address of `a`, and joins
   * through `seed`.
   */
  const scenario = (
    id: string,
    seed: "a" | "x",
    program: (sim: Simulation.Simulation) => Effect.Effect<unknown, Simulation.SimulationError>
  ) => {
    const seeds: { [name: string]: string } = { a: "a", b: "a", c: "a", x: "x", y: "x" }
    Simulation.runSync({
      nodes: Object.keys(seeds),
      gossip: ({ name }) => ({ seeds: [seeds[name]!] })
    }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        yield* sim.crash("a")
        yield* sim.advance("10 seconds")
        seeds.a = seed
        yield* sim.start("a", { id })
        yield* program(sim)
      }))
  }

  it("reusing the address of a dead seed in another cluster does not merge the two clusters", () => {
    scenario("z", "x", (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("1 minute")
        assert.strictEqual(yield* names(sim, "b"), "b c")
        assert.strictEqual(yield* names(sim, "x"), "x y z")
      }))
  })

  it("a node that reuses the address of a dead seed joins the seed's cluster if it has no cluster of its own", () => {
    scenario(
      "a2",
      "a",
      (sim) => sim.until(Effect.map(names(sim, "b"), (found) => found === "a2 b c"), { atMost: "30 seconds" })
    )
  })
})

describe("two members that restart with swapped addresses", () => {
  const protocols = { Swim: Swim.layer(), Heartbeat: Heartbeat.layer(), ClusterBus: ClusterBus.layer() }
  for (const [title, protocol] of Object.entries(protocols)) {
    it(`are known at their new addresses within 3 s, with ${title}`, () => {
      Simulation.runSync({ nodes: 5, parts: protocol }, (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
          const [, one, two] = sim.nodes
          for (const { name } of [one!, two!]) yield* sim.crash(name)
          yield* sim.start(one!.name, { address: two!.address })
          yield* sim.start(two!.name, { address: one!.address })
          yield* sim.until(sim.isAgreed, { atMost: "3 seconds" })
        }))
    })
  }
})

describe("nodes of another cluster", () => {
  it("joining a node of another cluster fails, and the error names both clusters", () => {
    const problem = Simulation.runSync(
      { nodes: ["a", "b"], gossip: ({ name }) => ({ seeds: ["b"], cluster: name === "a" ? "blue" : "green" }) },
      (sim) => sim.on("a", Effect.flatMap(Membership, ({ join }) => Effect.flip(join([sim.nodes[1]!.address]))))
    )
    assert.include(problem.message, "it belongs to the cluster \"green\", and this node to \"blue\"")
  })
})

const detectors = {
  Swim: Swim.layer(),
  Heartbeat: Heartbeat.layer(),
  ClusterBus: ClusterBus.layer({ nodeTimeout: "2 seconds" })
}

/** Returns the problems about different settings that any running node reports, such as "a: WrongKey". */
const mismatches = Effect.fnUntraced(function*(sim: Simulation.Simulation) {
  const found: Array<string> = []
  for (const name of sim.running()) {
    const { problems } = yield* sim.peek(name, Status.use((status) => status.get))
    for (const { kind } of problems) if (kind.startsWith("Wrong")) found.push(`${name}: ${kind}`)
  }
  return found
})

describe.each(Object.entries(detectors))("with %s", (_, detector) => {
  it.for(["key", "name"])(
    "a cluster with another %s has no lasting problem at the address of a crashed member",
    (difference) => {
      const isForeign = (name: string, setting: string) => name === "z" && difference === setting
      Simulation.runSync(
        {
          nodes: ["a", "b", "c", "z"],
          start: false,
          gossip: ({ name }) => ({
            cluster: isForeign(name, "name") ? "billing" : "shop",
            seeds: [name < "z" ? "a" : "z"]
          }),
          parts: ({ name }) => Layer.merge(detector, layerKeyFile(() => isForeign(name, "key") ? newKey : oldKey))
        },
        Effect.fnUntraced(function*(sim: Simulation.Simulation) {
          for (const name of ["a", "b", "c"]) yield* sim.start(name)
          yield* sim.advance("5 seconds")
          yield* sim.crash("c")
          yield* sim.start("z", { address: sim.nodes[2]!.address })
          yield* sim.advance("4 minutes")
          for (let sample = 0; sample < 6; sample++) {
            yield* sim.advance("30 seconds")
            assert.deepStrictEqual(yield* mismatches(sim), [])
          }
        })
      )
    }
  )

  // These are the steps of "After a leak" in `docs/security.md`.
  it.for([
    "runs",
    "has left",
    "has left, and each node also lists itself"
  ])("a wrong key is reported until each node has the new key, if the seed %s", (seed) => {
    const files: Record<string, string> = {}
    Simulation.runSync(
      {
        nodes: 5,
        gossip: ({ name }) => ({ seeds: seed.includes("itself") ? ["n0", name] : ["n0"] }),
        parts: ({ name }) => Layer.merge(detector, layerKeyFile(() => files[name] ?? oldKey))
      },
      Effect.fnUntraced(function*(sim: Simulation.Simulation) {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        if (seed !== "runs") yield* sim.stop("n0")
        for (const name of ["n1", "n2"]) files[name] = newKey
        yield* sim.advance("5 minutes")
        yield* sim.until(Effect.map(mismatches(sim), (found) => found.length > 0), { atMost: "2 minutes", every: 5000 })
        for (const { name } of sim.nodes) files[name] = newKey
        yield* sim.until(sim.isAgreed, { atMost: "10 minutes", every: "1 second" })
      })
    )
  })

  it("a member with a wrong key returns, although the seed has crashed in the meantime", () => {
    const files: Record<string, string> = {}
    Simulation.runSync(
      {
        nodes: 3,
        gossip: { seeds: ["n0"] },
        parts: ({ name }) => Layer.merge(detector, layerKeyFile(() => files[name] ?? oldKey))
      },
      Effect.fnUntraced(function*(sim: Simulation.Simulation) {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        yield* sim.crash("n2")
        files.n2 = newKey
        yield* sim.start("n2")
        yield* sim.advance("3 minutes")
        yield* sim.crash("n0")
        files.n2 = oldKey
        yield* sim.until(Effect.map(names(sim, "n1"), (live) => live.includes("n2")), {
          atMost: "3 minutes",
          every: 1000
        })
      })
    )
  })

  it("two clusters with one name stay apart if a node restarts with the reused address on its disk", () => {
    Simulation.runSync(
      {
        nodes: ["a", "b", "c", "x", "z"],
        parts: Layer.merge(detector, ReplicaStore.layerKeyValueStore()),
        layer: Routes.layer,
        gossip: ({ name }) => ({ seeds: [name < "x" ? "a" : "x"] }),
        start: false
      },
      Effect.fnUntraced(function*(sim) {
        for (const name of ["a", "b", "c", "x"]) yield* sim.start(name)
        yield* sim.advance("15 seconds")
        yield* sim.on("a", Routes.use((routes) => routes.set("primary", "first cluster")))
        yield* sim.crash("c")
        yield* sim.advance("30 seconds")
        yield* sim.start("z", { address: sim.nodes[2]!.address })
        // Without its seed, the restarted node has only the addresses on its disk.
        yield* sim.partition(["a"])
        yield* sim.stop("b")
        yield* sim.start("b", { id: "b2" })
        yield* sim.advance("10 seconds")
        yield* sim.heal
        yield* sim.advance("90 seconds")
        assert.deepStrictEqual(yield* sim.peek("x", Routes.use((routes) => routes.entries)), [])
      })
    )
  })
})
