/** Measures the cost of deletes and of `awaitStable`. */
import { Metrics as GossipMetrics } from "@effect-gossip/core/Gossip"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { max, median } from "../shared/statistics.ts"
import { runFormed } from "./prefill.ts"
import type { Row } from "./row.ts"
import { stepTimesDuring } from "./stepTimes.ts"

class Items extends ReplicatedMap.Service<Items>()("lab/Items", { key: Schema.String, value: Schema.Int }) {}

type Sim = Simulation.Simulation<Items>

const maxRatio = 3
const maxRequests = 500
const maxStableMillis = 10

const spreadOf = (values: ReadonlyArray<number>) => ({ median: median(values), max: max(values) })

const ratioOf = ({ max, median }: ReturnType<typeof spreadOf>) => max / median

/** Deletes a key per second. The CPU time of a node is that of its median second, which excludes pauses of the host. */
const deleteSteadily = Effect.fnUntraced(function*(sim: Sim) {
  const writer = "n9"
  const keys = Array.from({ length: 15 }, (_, index) => `key${index}`)
  const others = sim.nodes.filter(({ name }) => name !== writer)
  const traffic = () =>
    others.map(({ address }) => {
      const counters = sim.network.countersOf(address)
      return {
        datagrams: counters.datagramsSent + counters.datagramsReceived,
        bytes: counters.datagramBytesSent + counters.datagramBytesReceived + counters.connectionBytesSent
      }
    })
  yield* sim.on(writer, Items.use((items) => items.setAll(keys.map((key) => [key, 1]))))
  yield* sim.advance("3 seconds")
  const before = traffic()
  const seconds = yield* Effect.forEach(
    keys,
    (key) =>
      stepTimesDuring(Effect.andThen(sim.on(writer, Items.use((items) => items.delete(key))), sim.advance("1 second")))
  )
  const cpuMillisPerSecond = spreadOf(
    others.map(({ id }) => spreadOf(seconds.map((times) => times.get(id) ?? 0)).median)
  )
  const rate = (field: "datagrams" | "bytes") =>
    spreadOf(traffic().map((after, index) => (after[field] - before[index]![field]) / keys.length))
  return { cpuMillisPerSecond, datagramsPerSecond: rate("datagrams"), bytesPerSecond: rate("bytes") }
})

const deletes: Row = {
  name: "deletes",
  measure: ({ quick, seed }) =>
    Effect.sync(() => {
      const nodes = quick ? 32 : 512
      const figures = runFormed({ nodes, seed, layer: Items.layer }, deleteSteadily)
      const ratio = Math.max(ratioOf(figures.datagramsPerSecond), ratioOf(figures.bytesPerSecond))
      const cpuRatio = ratioOf(figures.cpuMillisPerSecond)
      return {
        work: `one delete per second, ${nodes} nodes`,
        measured: `${cpuRatio.toFixed(1)} times the median CPU, ${ratio.toFixed(1)} times the traffic`,
        target: `no node but the writer above ${maxRatio} times the median`,
        // tests use the quick run, so its result must not depend on real time
        holds: ratio <= maxRatio && (quick || cpuRatio <= maxRatio),
        figures: { ratio, cpuRatio, ...figures }
      }
    })
}

/** Each side of a partition of 90 s deletes a key. Counts the requests of all nodes in the minute after it. */
const deleteApart = Effect.fnUntraced(function*(sim: Sim) {
  const requests = () =>
    sim.nodes.reduce((sum, { name }) => sum + sim.count(name, GossipMetrics.requests, { direction: "out" }), 0)
  for (const node of ["n0", "n3"]) yield* sim.on(node, Items.use((items) => items.set(node, 1)))
  yield* sim.advance("30 seconds")
  const cut = yield* sim.partition(["n3"])
  for (const node of ["n0", "n3"]) yield* sim.on(node, Items.use((items) => items.delete(node)))
  yield* sim.advance("90 seconds")
  const before = requests()
  yield* cut.heal
  yield* sim.advance("1 minute")
  const sizes = yield* Effect.forEach(sim.running(), (name) => sim.on(name, Items.use((items) => items.size)))
  return { requests: requests() - before, remainingKeys: Math.max(...sizes) }
})

const partition: Row = {
  name: "partition",
  measure: ({ seed }) =>
    Effect.sync(() => {
      const figures = Simulation.runSync({ nodes: 4, seed, layer: Items.layer }, deleteApart)
      return {
        work: "two deletes during a partition, 4 nodes",
        measured: `${figures.requests} requests`,
        target: `at most ${maxRequests}`,
        holds: figures.requests <= maxRequests && figures.remainingKeys === 0,
        figures
      }
    })
}

/** Each node makes 40 stable writes, one directly after the other. Returns their times in milliseconds. */
const writeStably = Effect.fnUntraced(function*(sim: Sim) {
  const write = Items.use((items) =>
    Effect.flatMap(items.set("key", 1), (version) => items.awaitStable(version, { timeout: "10 seconds" }))
  )
  const times: Array<number> = []
  for (const { name } of sim.nodes) {
    yield* sim.advance("5 seconds")
    for (let index = 0; index < 40; index++) {
      const start = sim.now()
      yield* sim.on(name, write)
      times.push(sim.now() - start)
    }
  }
  return spreadOf(times)
})

const stable: Row = {
  name: "stable",
  measure: ({ seed }) =>
    Effect.sync(() => {
      const millis = Simulation.runSync({ nodes: 5, seed, link: { latency: 1 }, layer: Items.layer }, writeStably)
      return {
        work: "the wait until all of 5 nodes have a write, with 1 ms links",
        measured: `at most ${millis.max.toFixed(1)} ms`,
        target: `at most ${maxStableMillis} ms`,
        holds: millis.max <= maxStableMillis,
        figures: { medianMillis: millis.median, maxMillis: millis.max }
      }
    })
}

export const rows: ReadonlyArray<Row> = [deletes, partition, stable]
