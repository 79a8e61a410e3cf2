/** Measures the simulator with a cluster that forms, is idle, and then loses a tenth of its nodes at the same time. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as VirtualTime from "@effect-gossip/testkit/VirtualTime"
import { Duration, Effect } from "effect"
import { Command, Flag } from "effect/cli"
import { TestClock } from "effect/testing"
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import { alternate, checksTable, report } from "../shared/checks.ts"
import { int, json } from "../shared/flags.ts"
import { median } from "../shared/statistics.ts"
import { cpuMillis, liveHeapBytes } from "../shared/usage.ts"

/** Does the same as the flag `--expose-gc`, which `liveHeapBytes` needs. */
const exposeGc = (): void => {
  setFlagsFromString("--expose-gc")
  globalThis.gc = runInNewContext("gc")
}

/** Runs the cluster, and returns its costs. Times are in milliseconds; `formed` and `known` are virtual times. */
const cluster = (options: { readonly nodes: number; readonly seconds: number; readonly seed: string }) => {
  const { nodes, seconds, seed } = options
  const heapBefore = liveHeapBytes()
  // allow access to the host's clock, which is needed to time the simulator
  const simulation = { nodes, seed, atMost: "10 hours", hostAccess: "allow" } as const
  return Simulation.runSync(simulation, (sim) =>
    Effect.gen(function*() {
      let wall = performance.now()
      const lap = () => {
        const past = performance.now() - wall
        wall = performance.now()
        return past
      }
      const formed = yield* sim.until(sim.isAgreed, { atMost: "60 seconds", every: "500 millis" })
      const formedWallMillis = lap()
      // wait until the join updates have stopped spreading
      yield* sim.advance("60 seconds")
      const bytesPerNode = (liveHeapBytes() - heapBefore) / nodes
      const before = sim.network.totals()
      lap()
      const cpuBefore = cpuMillis()
      yield* sim.advance(seconds * 1000)
      const idleWallMillis = lap()
      const idleCpuMillis = cpuMillis() - cpuBefore
      const after = sim.network.totals()
      yield* Effect.forEach(sim.nodes.filter((_, index) => index % 10 === 5), (node) => sim.crash(node.name), {
        discard: true
      })
      lap()
      const known = yield* sim.until(sim.isAgreed, { atMost: "5 minutes", every: "500 millis" })
      const knownWallMillis = lap()
      return {
        nodes,
        seed,
        formedMillis: Duration.toMillis(formed),
        formedWallMillis,
        idleSeconds: seconds,
        idleWallMillisPerSecond: idleWallMillis / seconds,
        nodeSecondsPerSecond: nodes * seconds / (idleWallMillis / 1000),
        // measure CPU time, because other processes hardly affect it
        nodeSecondsPerCpuSecond: nodes * seconds / (idleCpuMillis / 1000),
        idleDatagramsPerNodeSecond: (after.datagramsSent - before.datagramsSent) / nodes / seconds,
        idleBytesPerNodeSecond: (after.datagramBytesSent - before.datagramBytesSent) / nodes / seconds,
        crashed: nodes - sim.running().length,
        crashKnownByAllMillis: Duration.toMillis(known),
        crashKnownByAllWallMillis: knownWallMillis,
        bytesPerNode,
        traceHash: sim.network.traceHash()
      }
    }))
}

// 1,000 fibers that sleep again and again
const sleepers = Effect.forEach(
  Array.from({ length: 1000 }, (_, index) => index),
  (index) => Effect.forkScoped(Effect.forever(Effect.sleep(100 + index))),
  { discard: true }
)

/**
 * Runs the same sleeping fibers in virtual time and under Effect's `TestClock`. Returns how many times faster virtual
 * time is.
 */
const speedup = Effect.gen(function*() {
  const program = Effect.scoped(Effect.andThen(sleepers, TestClock.adjust("10 seconds")))
  const rounds = yield* alternate("sleeping fibers", 6, {
    virtualTime: Effect.timed(Effect.sync(() => VirtualTime.runSync(program))),
    testClock: Effect.timed(Effect.provide(program, TestClock.layer()))
  })
  // the first round only warms up the process
  const millisOf = (clock: keyof typeof rounds) =>
    median(rounds[clock].slice(1).map(([time]) => Duration.toMillis(time)))
  const virtualTimeMillis = millisOf("virtualTime")
  const testClockMillis = millisOf("testClock")
  return { virtualTimeMillis, testClockMillis, speedupOverTestClock: testClockMillis / virtualTimeMillis }
})

export const simCommand = Command.make(
  "sim",
  {
    nodes: int("nodes", "Nodes of the cluster", { min: 2, max: 2000, default: 200 }),
    seconds: int("seconds", "Virtual seconds of idling that are measured", { min: 1, max: 3600, default: 60 }),
    seed: Flag.String("seed").pipe(
      Flag.withDescription("Take all randomness from this seed"),
      Flag.withDefault("bench")
    ),
    json
  },
  Effect.fnUntraced(function*({ json, ...options }) {
    exposeGc()
    const figures = { ...cluster(options), ...yield* speedup }
    const rows = [
      { title: "the cluster forms", value: figures.formedMillis, unit: "virtual ms" },
      { title: "the cluster forms", value: figures.formedWallMillis, unit: "real ms" },
      { title: "an idle virtual second", value: figures.idleWallMillisPerSecond, unit: "real ms" },
      { title: "a second of CPU time simulates", value: figures.nodeSecondsPerCpuSecond, unit: "s of one idle node" },
      { title: "an idle node sends", value: figures.idleDatagramsPerNodeSecond, unit: "datagrams/s" },
      { title: "an idle node sends", value: figures.idleBytesPerNodeSecond, unit: "B/s" },
      { title: "all know that a tenth has crashed", value: figures.crashKnownByAllMillis, unit: "virtual ms" },
      { title: "all know that a tenth has crashed", value: figures.crashKnownByAllWallMillis, unit: "real ms" },
      { title: "heap of a node", value: figures.bytesPerNode, unit: "B" },
      { title: "speed of virtual time", value: figures.speedupOverTestClock, unit: "× TestClock" }
    ]
    const title = `A simulated cluster of ${options.nodes} nodes, with the trace hash ${figures.traceHash}`
    const howToRead = "The virtual times and the traffic depend only on the seed. The real times depend on the machine."
    yield* report({ tables: [checksTable(title, rows, howToRead)], figures }, json)
  })
).pipe(Command.withDescription("Measure the speed of the simulator, while a cluster forms, idles and loses nodes"))
