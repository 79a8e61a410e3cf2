/**
 * A search with random faults. After the faults, each node must see exactly the entries that the running processes
 * publish.
 */
import type { GossipError } from "@effect-gossip/core/Gossip"
import { Membership } from "@effect-gossip/core/Membership"
import * as Presence from "@effect-gossip/core/Presence"
import type { ReplicationError } from "@effect-gossip/core/Replication"
import * as Swim from "@effect-gossip/core/Swim"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Invariant from "@effect-gossip/testkit/Invariant"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Arr from "effect/Array"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"

class Jobs extends Presence.Service<Jobs>()("test/Jobs", { key: Schema.Int, value: Schema.Int }) {}

/** The entries that a subscriber of `changes` sees. */
class View extends Context.Service<View>()("@effect-gossip/core/test/presence/cluster/presenceSearch/View", {
  make: Effect.gen(function*() {
    const view = new Map<string, Presence.Entry<number, number>>()
    const apply = (change: Presence.Change<number, number>) => {
      const id = `${change.owner}/${change.key}`
      return Effect.sync(() => change._tag === "Left" ? view.delete(id) : view.set(id, change))
    }
    yield* Effect.forkScoped(Stream.runForEach((yield* Jobs).changes, apply))
    return view
  })
}) {}

type Services = Jobs | View
type Sim = Simulation.Simulation<Services>

/** The entries that each process has published, keyed by node name and process number. */
type Published = Map<string, Map<number, number | "unknown">>

// lets the invariants read the entries that the test program has published in the same run
const published = new WeakMap<Sim["network"], Published>()

const processOf = (sim: Sim, name: string) => `${name} ${sim.startCountOf(name)}`

/** Sets, changes and deletes entries, on a different node each time. */
const program = (sim: Sim) =>
  Effect.gen(function*() {
    const all: Published = new Map()
    published.set(sim.network, all)
    for (let step = 0; step < 60; step++) {
      yield* sim.advance("1 second")
      const running = sim.running()
      const name = running[step % running.length]
      if (name === undefined) continue
      const process = processOf(sim, name)
      const entries = all.get(process) ?? new Map<number, number | "unknown">()
      all.set(process, entries)
      const key = step % 4
      // the outcome is unknown until the write completes, because the process may stop before then
      const isDelete = step % 7 === 0
      entries.set(key, "unknown")
      const write = Jobs.use((jobs) => isDelete ? jobs.delete(key) : jobs.set(key, step))
      if ((yield* Effect.option(sim.on(name, write)))._tag === "None") continue
      if (isDelete) entries.delete(key)
      else entries.set(key, step)
    }
  })

const reads: ReadonlyArray<
  Effect.Effect<Iterable<Presence.Entry<number, number>>, ReplicationError | GossipError, Services>
> = [
  Jobs.use((jobs) => jobs.entries),
  View.useSync((view) => view.values())
]

const presence = Invariant.eventually<Services>(
  "each node sees the entries of all processes",
  { within: "2 minutes" },
  (sim) =>
    Effect.gen(function*() {
      const all = published.get(sim.network) ?? new Map()
      const expected = new Map<string, number | "unknown">()
      for (const name of sim.running()) {
        // a node can restart with a new id
        const { id } = yield* sim.peek(name, Membership.use((membership) => membership.self))
        for (const [key, value] of all.get(processOf(sim, name)) ?? []) expected.set(`${id}/${key}`, value)
      }
      for (const [name, read] of Arr.cartesian(sim.running(), reads)) {
        const missing = new Map(expected)
        for (const { key, owner, value } of yield* sim.peek(name, read)) {
          const wanted = missing.get(`${owner}/${key}`)
          missing.delete(`${owner}/${key}`)
          if (wanted !== value && wanted !== "unknown") {
            return yield* Effect.fail(`${name} sees ${owner}/${key}=${value} instead of ${wanted}`)
          }
        }
        for (const [key, value] of missing) {
          if (value !== "unknown") return yield* Effect.fail(`${name} does not see ${key}=${value}`)
        }
      }
    })
)

const nodes = ["n0", "n1", "n2", "n3", "n4"]

export const presenceSearch = (bounds: Fault.Bounds): Omit<Simulation.ExploreOptions<Services, unknown>, "seeds"> & {
  readonly program: typeof program
} => ({
  nodes,
  // nodes that are new or have a new address find the others through this host name
  hosts: { "gossip.local": ({ node, running }) => running.length === 0 ? [node] : running },
  gossip: { seeds: ["gossip.local"] },
  parts: Swim.layer({ reconnectInterval: "5 seconds" }),
  layer: Layer.provideMerge(Layer.effect(View, View.make), Jobs.layer),
  title: "presence",
  faults: Fault.arbitraryUnsafe(nodes, {
    clockJumps: ["-10 seconds", "10 seconds"],
    driftRates: [0.9, 1.1],
    within: "50 seconds",
    ...bounds
  }),
  invariants: [presence],
  checkEvery: "1 second",
  program
})

/** Faults that last long enough for one side of a partition to delete the entries of the other side. */
export const longFaults: Fault.Bounds = {
  minFaults: 2,
  kinds: ["Partition", "OneWayPartition", "Crash"],
  longest: "12 minutes"
}
