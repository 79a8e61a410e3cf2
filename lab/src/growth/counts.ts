/**
 * Counts datagrams and connections by the size of the cluster. They cost a node more CPU time than bytes do, and each
 * connection also needs a key exchange.
 */
import * as Topic from "@effect-gossip/core/Topic"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { quantile } from "../shared/statistics.ts"
import type { Row } from "./row.ts"

class News extends Topic.Service<News>()("lab/News", {
  payload: Schema.Struct({ sentAt: Schema.Finite, text: Schema.String })
}) {}

type Sim = Simulation.Simulation<News>

const maxDatagramsPerSecond = 5.5
const maxConnections = 15
const maxP99Millis = 600

/** Runs a program in a cluster whose nodes have joined 10 s ago. */
const inCluster = <A, E>(nodes: number, seed: string, program: Simulation.Program<A, E, News>): A =>
  Simulation.runSync({ nodes, seed, layer: News.layer, link: { latency: 1 } }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "1 minute", every: "1 second" })
      yield* sim.advance("10 seconds")
      return yield* program(sim)
    }))

/** Publishes one message of about 100 bytes per second. The nodes take turns. */
const publishFor = Effect.fnUntraced(function*(sim: Sim, seconds: number) {
  const publish = Effect.flatMap(
    Clock.currentTimeMillis,
    (sentAt) => News.use((news) => news.publish({ sentAt, text: "x".repeat(90) }))
  )
  for (let second = 0; second < seconds; second++) {
    yield* sim.on(`n${Math.floor(sim.now() / 1000) % sim.nodes.length}`, publish)
    yield* sim.advance("1 second")
  }
})

/** Subscribes at all nodes. Returns a list that gets the latency of each delivery, in milliseconds. */
const recordLatencies = Effect.fnUntraced(function*(sim: Sim) {
  const latencies: Array<number> = []
  const record = (sentAt: number) => Effect.map(Clock.currentTimeMillis, (now) => latencies.push(now - sentAt))
  const listen = News.use((news) => news.listen({ onMessage: ({ payload }) => record(payload.sentAt) }))
  for (const name of sim.running()) yield* sim.on(name, listen)
  return latencies
})

/** Returns the datagrams per second that the average node sends while an effect runs. */
const datagramRate = Effect.fnUntraced(function*<E>(sim: Sim, effect: Effect.Effect<void, E>) {
  const start = sim.now()
  const before = sim.network.totals().datagramsSent
  yield* effect
  const sent = sim.network.totals().datagramsSent - before
  return sent / sim.nodes.length / ((sim.now() - start) / 1000)
})

const countDatagrams = Effect.fnUntraced(function*(sim: Sim) {
  yield* recordLatencies(sim)
  const idlePerSecond = yield* datagramRate(sim, sim.advance("10 seconds"))
  // Fill the retention first, because anti-entropy compares all messages of the last minute.
  yield* publishFor(sim, 60)
  const perSecond = yield* datagramRate(sim, publishFor(sim, 30))
  return { nodes: sim.nodes.length, idlePerSecond, perSecond, perMessage: perSecond - idlePerSecond }
})

const datagrams: Row = {
  name: "datagrams",
  measure: ({ quick, seed }) =>
    Effect.sync(() => {
      const sizes = quick ? [12] : [12, 25, 50, 100]
      const bySize = sizes.map((nodes) => inCluster(nodes, seed, countDatagrams))
      return {
        work: `one message per second among ${sizes.join(", ")} nodes`,
        measured: `${bySize.map(({ perSecond }) => perSecond.toFixed(1)).join(", ")} datagrams/s`,
        target: `at most ${maxDatagramsPerSecond}, up to 50 nodes`,
        holds: bySize.every(({ nodes, perSecond }) => nodes > 50 || perSecond <= maxDatagramsPerSecond),
        figures: { bySize }
      }
    })
}

const latency: Row = {
  name: "latency",
  measure: ({ quick, seed }) =>
    Effect.sync(() => {
      const [nodes, messages] = quick ? [12, 100] : [32, 200]
      const latencies = inCluster(nodes, seed, (sim) =>
        Effect.gen(function*() {
          const latencies = yield* recordLatencies(sim)
          yield* sim.network.setDefaultLink({ latency: 1, loss: 0.05 })
          yield* publishFor(sim, messages)
          yield* sim.advance("20 seconds")
          return latencies
        }))
      const p99Millis = Math.round(quantile(latencies, 0.99))
      const p999Millis = Math.round(quantile(latencies, 0.999))
      const missed = nodes * messages - latencies.length
      return {
        work: `messages among ${nodes} nodes, with 5% loss`,
        measured: `p99 ${p99Millis} ms, ${missed} missed`,
        target: `below ${maxP99Millis} ms, none missed`,
        holds: p99Millis < maxP99Millis && missed === 0,
        figures: { p99Millis, p999Millis, missed }
      }
    })
}

const countConnections = Effect.fnUntraced(function*(sim: Sim) {
  const { address, name } = sim.nodes.at(-1)!
  let connections = 0
  yield* sim.observe((event) => {
    if (event._tag === "ConnectionOpened" && event.to === address) connections++
  })
  yield* sim.inject(Fault.pause(name, { for: "6 seconds" }))
  yield* sim.advance("12 seconds")
  return { nodes: sim.nodes.length, connections }
})

const paused: Row = {
  name: "paused",
  measure: ({ quick, seed }) =>
    Effect.sync(() => {
      const sizes = quick ? [50] : [12, 25, 50, 100]
      const bySize = sizes.map((nodes) => inCluster(nodes, seed, countConnections))
      return {
        work: `a member pauses for 6 s among ${sizes.join(", ")} nodes`,
        measured: `${bySize.map(({ connections }) => connections).join(", ")} connections to it`,
        target: `at most ${maxConnections} among ${sizes.at(-1)}`,
        holds: bySize.at(-1)!.connections <= maxConnections,
        figures: { bySize }
      }
    })
}

export const rows: ReadonlyArray<Row> = [datagrams, latency, paused]
