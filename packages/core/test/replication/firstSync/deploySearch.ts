/**
 * Searches for an ordinary day that loses data: deploys, scaling and restarts of nodes that have disks. The nodes find
 * each other through a store or a DNS name. Version 2 of the application has limits that are too low for the data.
 */
import { Readiness } from "@effect-gossip/core/Readiness"
import * as ReplicaStore from "@effect-gossip/core/ReplicaStore"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Invariant from "@effect-gossip/testkit/Invariant"
import * as Operation from "@effect-gossip/testkit/Operation"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Arr from "effect/Array"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import { SimulatedDiscovery } from "../../support/simulatedDiscovery.ts"
import * as DeployFaults from "./deployFaults.ts"

const schemas = { key: Schema.Int, value: Schema.String }

class Tokens extends ReplicatedMap.Service<Tokens>()("test/Tokens", schemas) {}

/** The same map in version 2. The five keys that are never deleted exceed both of its limits. */
const SmallTokens = ReplicatedMap.Service<Tokens>()("test/Tokens", { ...schemas, maxKeys: 3, maxValueSize: 50 })

type Sim = Simulation.Simulation<Tokens>

const keys = Arr.range(0, 19)

const valueOf = (key: number): string => key === keys.at(-1) ? "x".repeat(100) : "x"

/** Every second entry has a time to live, which is longer than a run. */
const optionsOf = (key: number) => ({ timeToLive: key % 2 === 0 ? "1 day" : undefined } as const)

interface History {
  /** Keys that all nodes have had, and that no node has deleted. */
  readonly kept: Set<number>
  /** Deleted keys that all running nodes have been without. */
  readonly deleted: Set<number>
}

const histories = new WeakMap<Sim, History>()

/** Returns the keys of each ready node. */
const viewsOf = Effect.fnUntraced(function*(sim: Sim) {
  const views = new Map<string, ReadonlySet<number>>()
  for (const node of sim.running()) {
    if (!(yield* sim.peek(node, Readiness.use(({ isReady }) => isReady)))) continue
    const entries = yield* sim.peek(node, Tokens.use(({ entries }) => entries))
    views.set(node, new Set(entries.filter(ReplicatedMap.isReadable).map(([key]) => key)))
  }
  return views
})

/** Deletes a key. Every third key instead gets a value that soon expires, and its former value must not return either. */
const remove = (key: number) =>
  Tokens.use((tokens) => key % 3 === 1 ? tokens.set(key, "x", { timeToLive: "2 seconds" }) : tokens.delete(key))

/** Writes all keys, and then deletes one key every 5 s, until it has deleted the first `deletes` keys. */
const writeAndDelete = Effect.fnUntraced(function*(sim: Sim, deletes: number) {
  yield* sim.on(
    "n0",
    Tokens.use((tokens) => Effect.forEach(keys, (key) => tokens.set(key, valueOf(key), optionsOf(key))))
  )
  yield* sim.advance("3 seconds")
  const history: History = { kept: new Set(keys), deleted: new Set() }
  histories.set(sim, history)
  for (const key of keys.slice(0, deletes)) {
    const [node] = (yield* viewsOf(sim)).keys()
    history.kept.delete(key)
    if (node !== undefined) yield* Effect.ignore(sim.on(node, remove(key)))
    yield* sim.advance("5 seconds")
    const views = [...(yield* viewsOf(sim)).values()]
    const isGone = views.length === sim.running().length && views.every((view) => !view.has(key))
    if (node !== undefined && views.length > 0 && isGone) history.deleted.add(key)
  }
})

const check = (problemOf: (view: ReadonlySet<number>, history: History) => string | false) =>
  Effect.fnUntraced(function*(sim: Sim) {
    const history = histories.get(sim)
    if (history === undefined) return
    for (const [node, view] of yield* viewsOf(sim)) {
      const problem = problemOf(view, history)
      if (problem !== false) return yield* Effect.fail(`${node} ${problem}`)
    }
  })

/**
 * Returns whether some node has no way to learn that the cluster runs. That is so if no ready node reaches the store, and
 * a firewall separates all of them from a node that does reach it.
 */
const seemsAlone = Effect.fnUntraced(function*(sim: Sim, faults: ReadonlyArray<Fault.Fault>) {
  const withoutStore = faults.flatMap((fault) => fault._tag === "StoreOutage" ? fault.group ?? [] : [])
  if (withoutStore.length === 0) return false
  const ready = [...(yield* viewsOf(sim)).keys()]
  if (ready.length === 0 || !ready.every((node) => withoutStore.includes(node))) return false
  const isCutOff = (node: string) => ready.every((other) => faults.some((fault) => separates(fault, node, other)))
  return sim.running().some((node) => !withoutStore.includes(node) && isCutOff(node))
})

/** Returns whether a fault blocks TCP between two nodes. Beside a store outage, each firewall names both of its sides. */
const separates = (fault: Fault.Fault, a: string, b: string): boolean => {
  const blocksTcp = fault._tag === "Partition" || (fault._tag === "Block" && fault.protocol === "TCP")
  if (!blocksTcp) return false
  const otherSide = (fault._tag === "Partition" ? fault.from : fault.to) ?? []
  return (fault.group.includes(a) && otherSide.includes(b)) || (fault.group.includes(b) && otherSide.includes(a))
}

/**
 * Stops checking an invariant after one of two events, because the cluster cannot keep its data through them:
 *
 * - A deploy discards the disk of the only node before starting its replacement. `docs/deploying.md` says that the data
 *   is lost when all processes stop without a disk.
 * - A new node takes all ready nodes for crashed, because they are cut off from both the new node and the store.
 *   "When a deploy can lose data" in `docs/starts-and-deploys.md` says that a stalled process can look crashed.
 *
 * The invariant watches for these events itself, because they can happen after `program` has ended.
 */
const unlessExcused = (invariant: Invariant.Invariant<Tokens>): Invariant.Invariant<Tokens> => ({
  ...invariant,
  watch: (sim) => {
    let size = sim.nodes.length
    let isExcused = false
    const activeFaults = new Map<number, Fault.Fault>()
    const observe = sim.observe((event) => {
      if (event._tag === "FaultEnded") activeFaults.delete(event.id)
      if (event._tag !== "FaultBegan") return
      const { fault, id } = event
      activeFaults.set(id, fault)
      if (fault._tag === "Scale") size = fault.nodes
      isExcused ||= size === 1 && fault._tag === "RollingDeploy" && fault.names === "new" && !fault.surge
    })
    const checkUnlessExcused = Effect.fnUntraced(function*(check: Effect.Effect<void, Invariant.Problem>) {
      isExcused ||= yield* seemsAlone(sim, [...activeFaults.values()])
      if (!isExcused) yield* check
    })
    return Effect.andThen(observe, Effect.map(invariant.watch(sim), checkUnlessExcused))
  }
})

export const keepsData = unlessExcused(Invariant.always<Tokens>(
  "a ready node has the data of the cluster",
  check((view, { kept }) => {
    const missing = [...kept].filter((key) => !view.has(key))
    return missing.length > 0 && `lacks the keys ${missing.join(", ")}`
  })
))

export const keepsDeletes = unlessExcused(Invariant.eventually<Tokens>(
  "a deleted key does not return",
  { within: "30 seconds" },
  check((view, { deleted }) => {
    const returned = [...deleted].filter((key) => view.has(key))
    return returned.length > 0 && `has the keys ${returned.join(", ")}`
  })
))

const faults: Fault.Bounds = {
  operations: Operation.kinds,
  kinds: ["StoreOutage", "MissingLink", "ResetConnections"],
  minFaults: 0,
  maxFaults: 2
}

const layer = ({ version }: Simulation.SimulatedNode) =>
  Layer.provide(version === 2 ? SmallTokens.layer : Tokens.layer, ReplicaStore.layerKeyValueStore())

/** Draws all kinds of operations, and faults whose times are independent of them. One clock is an hour ahead. */
export const deploySearch = {
  nodes: 3,
  // the store is the only way to find other nodes
  gossip: { seeds: [] },
  parts: SimulatedDiscovery,
  layer,
  invariants: [keepsData, keepsDeletes],
  checkEvery: 1000,
  faults,
  program: (sim: Sim) => Effect.andThen(sim.inject(Fault.clockJump("n1", "1 hour")), writeAndDelete(sim, 15))
}

/** A search with a single deploy needs deletes only around the time of that deploy. */
const singleDeploy = { ...deploySearch, program: (sim: Sim) => writeAndDelete(sim, 4) }

/** The only seed is a DNS name that lists the running nodes, as in Kubernetes. */
const throughDns = {
  gossip: { seeds: ["nodes:7946"] },
  hosts: { nodes: ({ running }: Simulation.Lookup) => running },
  parts: undefined
}

// Each of these searches draws one deploy, and a fault that is tied to it. They draw only faults that a deploy must
// survive, so no event of `unlessExcused` happens in them.
export const storeSearch = { ...singleDeploy, faults: DeployFaults.withStore }
export const lookupSearch = { ...singleDeploy, ...throughDns, faults: DeployFaults.ofLookups }
export const firewallSearch = { ...singleDeploy, ...throughDns, faults: DeployFaults.ofFirewalls }
export const existingSearch = {
  ...firewallSearch,
  // The name of a new node has a dot.
  gossip: ({ name }: Simulation.SimulatedNode) =>
    ({ ...throughDns.gossip, initialClusterState: name.includes(".") ? "existing" : "unknown" }) as const,
  faults: DeployFaults.ofExistingCluster
}
