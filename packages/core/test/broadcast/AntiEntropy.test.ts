import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import * as AntiEntropy from "../../src/broadcast/AntiEntropy.ts"
import { Broadcast } from "../../src/broadcast/Broadcast.ts"
import * as PeerSelection from "../../src/broadcast/PeerSelection.ts"
import { ORSet } from "../../src/crdt/Crdt.ts"
import * as ReplicatedCrdt from "../../src/replication/ReplicatedCrdt.ts"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"

const Names = ORSet(Schema.String)

class NameMap extends ReplicatedMap.Service<NameMap>()("test/NameMap", { key: Schema.String, value: Schema.Int }) {}
class NameSet extends ReplicatedCrdt.Service<NameSet>()("test/NameSet", { crdt: Names }) {}

const hasKey = (key: string) => NameMap.use((map) => Effect.map(map.get(key), Option.isSome))

type Mode = "push" | "pull" | "pushPull"
type Sim = Simulation.Simulation<NameMap | NameSet>

/** Lets each writer spread an update with its own name. Returns the names that each node has 10 s later. */
const spread = {
  rumors: Effect.fnUntraced(function*(sim: Sim, writers: ReadonlyArray<string>) {
    const heard: Record<string, Array<string>> = {}
    for (const name of sim.running()) {
      const origins: Array<string> = []
      heard[name] = origins
      yield* sim.on(
        name,
        Broadcast.use((it) => it.subscribe("news", { onRumor: ({ origin }) => origins.push(origin) }))
      )
    }
    for (const name of writers) yield* sim.on(name, Broadcast.use((it) => it.publish("news", new Uint8Array(1))))
    yield* sim.advance("10 seconds")
    return heard
  }),
  "a map": Effect.fnUntraced(function*(sim: Sim, writers: ReadonlyArray<string>) {
    for (const name of writers) yield* sim.on(name, NameMap.use((map) => map.set(name, 1)))
    yield* sim.advance("10 seconds")
    const keys: Record<string, Array<string>> = {}
    for (const name of sim.running()) keys[name] = yield* sim.on(name, Effect.filter(writers, hasKey))
    return keys
  }),
  "a CRDT": Effect.fnUntraced(function*(sim: Sim, writers: ReadonlyArray<string>) {
    for (const name of writers) {
      yield* sim.on(name, NameSet.use((set) => set.update((state, writer) => Names.add(state, writer, name))))
    }
    yield* sim.advance("10 seconds")
    const elements: Record<string, Array<string>> = {}
    for (const name of sim.running()) elements[name] = [...yield* sim.on(name, NameSet.use((set) => set.value))]
    return elements
  })
}

/** A node with this selection only answers the comparisons that other nodes start. */
const ChoosesNobody = Layer.succeed(PeerSelection.PeerSelection, { name: "nobody", make: () => ({ next: () => [] }) })

/** Returns in which directions updates travel between two nodes, of which only `active` starts comparisons. */
const directions = (data: keyof typeof spread, modes: { active: Mode; passive: Mode }, writers: Array<string>) =>
  Simulation.runSync({
    nodes: ["active", "passive"],
    layer: Layer.merge(NameMap.layer, NameSet.layer),
    parts: ({ name }) => name === "active" ? AntiEntropy.layerOnly : Layer.merge(AntiEntropy.layerOnly, ChoosesNobody),
    gossip: ({ name }) => {
      const antiEntropy = { mode: name === "active" ? modes.active : modes.passive }
      return { broadcast: { antiEntropy }, replication: { antiEntropy } }
    }
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      const names = yield* spread[data](sim, writers)
      return { sends: names.passive!.includes("active"), fetches: names.active!.includes("passive") }
    }))

const expectations = [
  { mode: "push", otherMode: "pull", sends: true, fetches: false },
  { mode: "pull", otherMode: "pushPull", sends: false, fetches: true },
  { mode: "pushPull", otherMode: "push", sends: true, fetches: true }
] as const

describe("the mode is the direction of the data, as seen from the node that starts the comparison", () => {
  for (const data of ["rumors", "a map", "a CRDT"] as const) {
    for (const { fetches, mode, otherMode, sends } of expectations) {
      it(`${mode} for ${data}, whatever the mode of the peer`, () => {
        for (const passive of [mode, otherMode]) {
          assert.deepStrictEqual(directions(data, { active: mode, passive }, ["active", "passive"]), { sends, fetches })
        }
      })
    }
  }
})

describe("an empty copy is filled in every mode", () => {
  for (const data of ["a map", "a CRDT"] as const) {
    it(`push fills the starting node's copy of ${data}`, () => {
      assert.isTrue(directions(data, { active: "push", passive: "push" }, ["passive"]).fetches)
    })

    it(`pull fills the peer's copy of ${data}`, () => {
      assert.isTrue(directions(data, { active: "pull", passive: "pull" }, ["active"]).sends)
    })
  }
})

describe("a node without rumors, in the mode pushPull", () => {
  it("fetches the first rumor with layerOnly", () => {
    assert.isTrue(directions("rumors", { active: "pushPull", passive: "pushPull" }, ["passive"]).fetches)
  })

  it("starts comparisons only while one of its topics spreads by anti-entropy alone", () => {
    Simulation.runSync(
      { nodes: ["a", "b"], layer: NameMap.layer.pipe(Layer.provide(AntiEntropy.layerOnly)) },
      (sim) =>
        Effect.gen(function*() {
          const digests = Broadcast.use(({ reports }) =>
            Effect.map(reports, (all) => all.get("anti-entropy")?.controlMessages ?? 0)
          )
          yield* sim.advance("5 seconds")
          assert.strictEqual(yield* sim.on("a", digests), 0)

          const subscription = { strategy: AntiEntropy.only, onRumor: () => {} }
          const subscribe = Broadcast.use((it) => it.subscribe("news", subscription))
          const subscriber = Effect.scoped(Effect.andThen(subscribe, Effect.sleep("5 seconds")))
          yield* sim.on("a", Effect.forkScoped(subscriber))
          yield* sim.advance("20 seconds")
          assert.closeTo(yield* sim.on("a", digests), 5, 1)
        })
    )
  })
})

describe("with a ring", () => {
  const hasTea = hasKey("tea")
  const parts = Layer.merge(PeerSelection.layerRing, AntiEntropy.layerOnly)
  const nodes = ["a", "b", "c", "d"]

  /** Each writer first writes another key, because an empty copy would be filled in every mode. */
  const writeTeaAtA = Effect.fnUntraced(function*(sim: Simulation.Simulation<NameMap>, writers: Array<string>) {
    yield* sim.advance("3 seconds")
    for (const name of writers) yield* sim.on(name, NameMap.use((map) => map.set(name, 1)))
    yield* sim.on("a", NameMap.use((map) => map.set("tea", 3)))
  })

  for (const [mode, expected] of [["push", ["b", "c", "d"]], ["pull", ["d", "c", "b"]]] as const) {
    it(`${mode} brings a write of a to ${expected.join(", ")}, in this order`, () => {
      const gossip = { replication: { antiEntropy: { mode } } }
      Simulation.runSync(
        { nodes, parts, gossip, link: { latency: "5 millis" }, layer: NameMap.layer },
        (sim) =>
          Effect.gen(function*() {
            yield* writeTeaAtA(sim, nodes)
            for (const [index, name] of expected.entries()) {
              yield* sim.until(sim.peek(name, hasTea), { atMost: "2 seconds", every: "1 millis" })
              for (const later of expected.slice(index + 1)) assert.isFalse(yield* sim.peek(later, hasTea))
            }
          })
      )
    })
  }

  // A node leaves the ring only in every 30th interval, so a short interval keeps these simulations short.
  const interval = "50 millis"
  const wait = { atMost: "100 seconds", every: "1 second" } as const

  it("a write arrives although only every second node has opened the map", () => {
    Simulation.runSync({
      nodes,
      parts,
      gossip: { replication: { antiEntropy: { interval } } },
      layer: ({ name }) => name === "a" || name === "c" ? NameMap.layer : Layer.empty as unknown as typeof NameMap.layer
    }, (sim) =>
      Effect.gen(function*() {
        yield* writeTeaAtA(sim, ["a", "c"])
        yield* sim.until(sim.peek("c", hasTea), wait)
      }))
  })

  it("a write arrives although a link of the ring is missing", () => {
    const gossip = { replication: { antiEntropy: { mode: "push", interval } } } as const
    Simulation.runSync({ nodes, parts, gossip, layer: NameMap.layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        yield* sim.inject(Fault.missingLink("a", "b"))
        yield* writeTeaAtA(sim, nodes)
        for (const name of nodes) yield* sim.until(sim.peek(name, hasTea), wait)
      }))
  })
})
