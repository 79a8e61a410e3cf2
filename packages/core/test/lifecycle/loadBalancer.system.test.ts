/** The seed of a node is a load balancer, or another address that forwards connections. */
import { type Address, type Gossip, Readiness, ReplicatedMap, Transport } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { keyOf } from "../support/deploys.ts"

class Stock extends ReplicatedMap.Service<Stock>()("Stock", { key: Schema.String, value: Schema.Int }) {}

type Sim = Simulation.Simulation<Stock>

const balancer = "10.9.9.9:7946"

/** Returns the name of the node to which an address forwards its next connection, if it forwards at all. */
type Route = (address: string) => string | undefined

/** Runs a simulation in which some addresses forward connections. No node runs at the beginning. */
const simulate = <A, E>(
  options: Pick<Simulation.Options, "nodes" | "gossip" | "link">,
  route: Route,
  program: (sim: Sim) => Effect.Effect<A, E>
) => {
  const addresses = new Map<string | undefined, Address.Address>()
  const Forwarding = Layer.effect(
    Transport.Transport,
    Transport.Transport.useSync((inner) => ({
      ...inner,
      connect: (to) => Effect.suspend(() => inner.connect(addresses.get(route(to)) ?? to))
    }))
  )
  return Simulation.runSync({ ...options, start: false, layer: Stock.layer, parts: Forwarding }, (sim) => {
    for (const { address, name } of sim.nodes) addresses.set(name, address)
    return program(sim)
  })
}

const isReady = (sim: Sim, name: string) =>
  Effect.map(sim.on(name, Readiness.Readiness.use(({ check }) => check)), (missing) => missing.length === 0)

const startOldNode = Effect.fnUntraced(function*(sim: Sim) {
  yield* sim.start("old")
  yield* sim.until(isReady(sim, "old"), { atMost: "1 second" })
  yield* sim.on("old", Stock.use((stock) => stock.set("tea", 3)))
})

/** Leads the connections to the balancer to the node `old` if `reachesOld` is true for their number, or else to `new`. */
const balance = (reachesOld: (count: number) => boolean): Route => {
  let count = 0
  return (address) => {
    if (address !== balancer) return undefined
    count++
    return reachesOld(count) ? "old" : "new"
  }
}

describe("a new node whose seed is a load balancer", () => {
  const nodes = ["old", "new"]
  const seedsOf = ({ name }: Simulation.SimulatedNode) => name === "old" ? [] : [balancer]

  it.each([3, 20])("has the data when it is ready, although only connection %i reaches the ready node", (lucky) => {
    const options = {
      nodes,
      link: { latency: "1 millis" },
      gossip: (node) => ({ seeds: seedsOf(node) })
    } satisfies Simulation.Options
    const size = simulate(options, balance((count) => count === lucky), (sim) =>
      Effect.gen(function*() {
        yield* startOldNode(sim)
        yield* sim.start("new")
        yield* sim.until(isReady(sim, "new"), { atMost: "1 second", every: 1 })
        return yield* sim.on("new", Stock.use((stock) => stock.size))
      }))
    assert.strictEqual(size, 1)
  })

  it("is not ready if the ready node behind the balancer refuses its key", () => {
    const gossip = (node: Simulation.SimulatedNode, index: number) => ({ seeds: seedsOf(node), keys: keyOf(index) })
    const options = { nodes, link: { latency: "1 millis" }, gossip } as const
    const hasBecomeReady = simulate(options, balance((count) => count % 5 === 0), (sim) =>
      Effect.gen(function*() {
        yield* startOldNode(sim)
        yield* sim.start("new")
        yield* sim.advance("1 minute")
        return yield* isReady(sim, "new")
      }))
    assert.isFalse(hasBecomeReady)
  })
})

describe.each([
  { title: "in a local network", latency: 1, keys: undefined },
  { title: "with a key and a round trip of 100 ms", latency: 50, keys: keyOf(1) }
])("a new cluster behind forwarded ports, $title", ({ keys, latency }) => {
  /** Starts all nodes at once, and returns the milliseconds until they are ready. Port 9000 + i leads to the node i. */
  const timeToStart = (nodes: number, isForwarded: boolean) => {
    const names = Array.from({ length: nodes }, (_, index) => `n${index}`)
    const ports = names.map((_, index) => `10.9.9.9:${9000 + index}`)
    const gossip: Partial<Gossip.Options> = { seeds: isForwarded ? ports : names, ...keys && { keys } }
    return simulate(
      { nodes, link: { latency }, gossip },
      (address) => names[ports.indexOf(address)],
      (sim) =>
        Effect.gen(function*() {
          for (const name of names) yield* sim.start(name)
          for (const name of names) yield* sim.until(isReady(sim, name), { atMost: "1 minute", every: 10 })
          return sim.now()
        })
    )
  }

  it.each([1, 12])("needs less than 2 s more than with direct seeds, for %i nodes", (nodes) => {
    assert.isBelow(timeToStart(nodes, true), timeToStart(nodes, false) + 2000)
  })
})
