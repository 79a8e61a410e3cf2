/** The rate of a topic in three processes, and the cost of a burst. `pnpm bench topics` compares them with Redis. */
import { Effect } from "effect"
import { median } from "../../shared/statistics.ts"
import * as Cluster from "../topics/cluster.ts"
import { type Burst, flood, processes } from "../topics/orders.ts"
import * as Experiment from "./experiment.ts"

const warmUpSeconds = 5
const floodSeconds = 4

/** Ends the benchmark after a fault, because a topic that drops messages would look fast. */
const requireIntact = (result: Cluster.Result) => {
  if (Cluster.faultsOf(result) === 0) return Effect.succeed(result)
  const { gaps, lost, misordered } = result
  return Effect.die(new Error(`the topic had ${gaps} gaps, ${lost} lost and ${misordered} misordered messages`))
}

const floodExperiment = (name: string, { origins, size }: Record<"size" | "origins", number>) =>
  Experiment.make({
    rows: {
      [name]: { title: `messages of ${size} B, from ${origins} of ${processes}`, unit: "/s", isHigherBetter: true }
    },
    rounds: 3,
    measure: Effect.fnUntraced(function*({ build }) {
      const cluster = yield* Cluster.start("gossip", build)
      yield* cluster.measure(flood(size, warmUpSeconds), { origins })
      const { perSecond } = yield* requireIntact(yield* cluster.measure(flood(size, floodSeconds), { origins }))
      return { [name]: perSecond }
    })
  })

const burst: Burst = { _tag: "Burst", size: 100, count: 600 }
const burstsPerRound = 5

const burstExperiment = Experiment.make({
  rows: {
    burstRumors: { title: `burst of ${burst.count} messages`, unit: "rumors" },
    burstCpu: { title: `burst of ${burst.count} messages, CPU for each`, unit: "µs" }
  },
  rounds: 3,
  measure: Effect.fnUntraced(function*({ build }) {
    const cluster = yield* Cluster.start("gossip", build)
    // The flood opens the connections, and the pause before each burst lets the earlier load end.
    yield* cluster.measure(flood(burst.size, warmUpSeconds))
    const afterPause = cluster.measure(burst).pipe(Effect.flatMap(requireIntact), Effect.delay("1500 millis"))
    const results = yield* Effect.replicateEffect(afterPause, burstsPerRound)
    return {
      burstRumors: median(results.map(({ rumors }) => rumors)),
      burstCpu: median(results.map(({ cpuMicrosPerMessage }) => cpuMicrosPerMessage))
    }
  })
})

export const topics = [
  floodExperiment("smallMessages", { size: 100, origins: 1 }),
  floodExperiment("largeMessages", { size: 10_000, origins: 1 }),
  floodExperiment("smallMessagesFromAll", { size: 100, origins: processes }),
  floodExperiment("largeMessagesFromAll", { size: 10_000, origins: processes }),
  burstExperiment
]
