/** Simulates a small cluster in which many events happen within 20 seconds. All events depend only on the seed. */
import { ReplicatedCrdt, ReplicatedMap, Topic } from "@effect-gossip/core"
import { PNCounter } from "@effect-gossip/core/Crdt"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Latency from "@effect-gossip/testkit/Latency"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { Effect, Layer, Random, Schema, Stream } from "effect"

const nodes = 5
// this node leaves the cluster, and no fault affects it
const leaver = `n${nodes - 1}`

class News extends Topic.Service<News>()("determinism/News", { payload: Schema.String }) {}

class Settings extends ReplicatedMap.Service<Settings>()("determinism/Settings", {
  key: Schema.String,
  value: Schema.Int
}) {}

class Visits extends ReplicatedCrdt.Service<Visits>()("determinism/Visits", { crdt: PNCounter }) {}

/**
 * Uses a topic, a map and a CRDT for as long as the node runs, so that the trace covers their protocols too. All nodes write
 * the same few keys, so that writes conflict. Every fourth message is too large for a datagram.
 */
const workload = Effect.gen(function*() {
  const news = yield* News
  const settings = yield* Settings
  const visits = yield* Visits
  const messages = yield* news.subscribe()
  yield* Effect.forkScoped(Stream.runDrain(messages))

  for (let round = 0;; round++) {
    const size = round % 4 === 0 ? 3000 : 10
    yield* news.publish("x".repeat(size))
    yield* settings.set(`key ${round % 5}`, round)
    yield* settings.delete(`key ${(round + 2) % 5}`)
    yield* visits.update((state, writer) => PNCounter.increment(state, writer, 1))
    yield* Effect.sleep("2 seconds")
  }
})

const application = Layer.effectDiscard(Effect.forkScoped(workload)).pipe(
  Layer.provideMerge(Layer.mergeAll(News.layer, Settings.layer, Visits.layer))
)

/** Draws the node, time and duration of a fault. */
const incident = Effect.gen(function*() {
  const at = yield* Random.nextBetween(2000, 10_000)
  const lasting = yield* Random.nextBetween(2000, 8000)
  return { node: `n${yield* Random.nextIntBetween(1, nodes - 2)}`, when: { at, for: lasting } }
})

/** Simulates the cluster with the given seed, and returns a hash of all events. */
export const traceHash = (seed: number): string =>
  Simulation.runSync({
    nodes,
    seed,
    trace: true,
    layer: application,
    atMost: "10 minutes",
    hosts: { "gossip.local": ({ running }) => running.length === 0 ? ["n0"] : running },
    gossip: { seeds: ["gossip.local"] },
    link: {
      latency: seed % 2 === 0
        ? Latency.logNormal({ median: "5 millis", p99: "200 millis" })
        : Latency.exponential({ mean: "20 millis", min: "1 millis" }),
      loss: 0.05,
      duplication: 0.05,
      reordering: { probability: 0.05, delay: "150 millis" }
    }
  }, (sim) =>
    Effect.gen(function*() {
      const crashed = yield* incident
      const cut = yield* incident
      const paused = yield* incident
      const drifting = yield* incident
      yield* sim.inject([
        Fault.crash(crashed.node, { ...crashed.when, address: "new" }),
        Fault.join("guest", { at: "3 seconds", for: "9 seconds" }),
        Fault.slow(drifting.node, "20 micros", drifting.when),
        Fault.nat(paused.node, { ...paused.when, reachable: false }),
        Fault.lookups({ failures: 0.5, order: "nearest" }, cut.when),
        Fault.partition([cut.node, "n0"], cut.when),
        Fault.pause(paused.node, paused.when),
        Fault.clockJump(paused.node, "-3 seconds", { at: paused.when.at / 2 }),
        Fault.clockDrift(drifting.node, 1.1, drifting.when)
      ])
      yield* sim.advance("17 seconds")
      yield* sim.stop(leaver)
      yield* sim.advance("3 seconds")
      for (const name of sim.running()) {
        const members = yield* sim.knownMembers(name)
        yield* sim.note(members.map(({ id, incarnation, status }) => `${id} ${status} ${incarnation}`).join())
        const settings = yield* sim.on(name, Settings.use((settings) => settings.entries))
        const visits = yield* sim.on(name, Visits.use((visits) => visits.value))
        yield* sim.note(JSON.stringify({ settings, visits }))
      }
      return sim.traceHash()
    }))
