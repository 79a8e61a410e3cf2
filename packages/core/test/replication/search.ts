/**
 * A search with random faults. Afterwards all nodes must have the same entries, no acknowledged write may be lost, and
 * no deleted or expired key may return.
 */
import * as ReplicaStore from "@effect-gossip/core/ReplicaStore"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Swim from "@effect-gossip/core/Swim"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Invariant from "@effect-gossip/testkit/Invariant"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"

class Notes extends ReplicatedMap.Service<Notes>()("test/Notes", { key: Schema.Int, value: Schema.Int }) {}

type Sim = Simulation.Simulation<Notes>

/** An entry with this time to live must be gone at the end of a run. A wrong clock may make it expire early or late. */
const shortLife = "10 seconds"

/** A day is longer than all jumps of a clock together, so that no restart may end such an entry. */
const timesToLive = ["1 day", undefined, shortLife, undefined] as const

/** The last acknowledged write of each key, and the process that made it. `value` is `undefined` if the key must go. */
type Writes = Map<number, { readonly value: number | undefined; readonly node: string; readonly startCount: number }>

// passes the writes of the program to the invariants of the same run
const written = new WeakMap<Sim["network"], Writes>()

const entriesOf = (sim: Sim, name: string) =>
  Effect.map(
    sim.peek(name, Notes.use((notes) => notes.entries)),
    (entries) => new Map(entries.filter(ReplicatedMap.isReadable))
  )

/** Writes a new key and deletes an earlier one every second, on a different node each time. */
const program = (sim: Sim) =>
  Effect.gen(function*() {
    const writes: Writes = new Map()
    written.set(sim.network, writes)
    const write = Effect.fnUntraced(function*(node: string, key: number, value: number | undefined) {
      // expect nothing until the write is acknowledged, because the key may have the old or the new value
      writes.delete(key)
      const timeToLive = timesToLive[key % timesToLive.length]
      const done = yield* Effect.option(sim.on(
        node,
        Notes.use((notes) => value === undefined ? notes.delete(key) : notes.set(key, value, { timeToLive }))
      ))
      const finalValue = timeToLive === shortLife ? undefined : value
      if (Option.isSome(done)) writes.set(key, { value: finalValue, node, startCount: sim.startCountOf(node) })
    })
    for (let key = 0; key < 40; key++) {
      yield* sim.advance("1 second")
      const running = sim.running()
      const node = running[key % running.length]
      if (node === undefined) continue
      yield* write(node, key, key * 10)
      const old = key - 5
      if (key % 3 !== 0 || !sim.running().includes(node)) continue
      if ((yield* Effect.option(entriesOf(sim, node))).pipe(Option.exists((entries) => entries.has(old)))) {
        yield* write(node, old, undefined)
      }
    }
  })

const within = "2 minutes"

const agreement = Invariant.eventually<Notes>("replicas agree", { within }, (sim) =>
  Effect.gen(function*() {
    const views = new Map<string, string>()
    for (const name of sim.running()) {
      const entries = yield* entriesOf(sim, name)
      views.set([...entries].sort(([a], [b]) => a - b).map(([key, value]) => `${key}=${value}`).join(" "), name)
    }
    if (views.size > 1) {
      return yield* Effect.fail([...views].map(([entries, name]) => `${name} holds ${entries || "nothing"}`).join("; "))
    }
  }))

const acknowledged = Invariant.eventually<Notes>(
  "acknowledged writes stay",
  { within },
  (sim) =>
    Effect.gen(function*() {
      const writes = written.get(sim.network) ?? new Map()
      for (const name of sim.running()) {
        const entries = yield* entriesOf(sim, name)
        for (const [key, { startCount, node, value }] of writes) {
          // ignore a write if the process that acknowledged it is gone, because the write can be lost with the process
          if (!sim.running().includes(node) || sim.startCountOf(node) !== startCount || entries.get(key) === value) {
            continue
          }
          return yield* Effect.fail(`${name} holds ${key}=${entries.get(key)}, and ${node} wrote ${value}`)
        }
      }
    })
)

const nodes = ["n0", "n1", "n2", "n3", "n4"]

export const replicaSearch = (bounds: Fault.Bounds): Omit<Simulation.ExploreOptions<Notes, unknown>, "seeds"> & {
  readonly program: typeof program
} => ({
  nodes,
  // nodes that are new or have a new address find the others through this host name
  hosts: { "gossip.local": ({ node, running }) => running.length === 0 ? [node] : running },
  gossip: { seeds: ["gossip.local"] },
  parts: Swim.layer({ reconnectInterval: "5 seconds" }),
  layer: Notes.layer.pipe(Layer.provide(ReplicaStore.layerKeyValueStore())),
  title: "a replicated map",
  faults: Fault.arbitraryUnsafe(nodes, {
    clockJumps: ["-1 hour", "-10 seconds", "10 seconds", "1 hour"],
    driftRates: [0.9, 1.1],
    within: "40 seconds",
    ...bounds
  }),
  invariants: [agreement, acknowledged],
  checkEvery: "1 second",
  program
})
