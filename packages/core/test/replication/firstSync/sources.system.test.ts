/** A new node waits for the members that should have the data. */
import { Lifecycle, Readiness, ReplicatedMap } from "@effect-gossip/core"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { Duration, Effect, Layer, Schema } from "effect"
import { describe, expect, it } from "vitest"

const schemas = { key: Schema.String, value: Schema.String }
class Pages extends ReplicatedMap.Service<Pages>()("Pages", schemas) {}
const SmallPages = ReplicatedMap.Service<Pages>()("Pages", { ...schemas, maxKeys: 10 })

type Sim = Simulation.Simulation<Pages>

const isReady = (sim: Sim, name: string) => sim.peek(name, Readiness.Readiness.use(({ isReady }) => isReady))

describe("a new node has the data when it is ready", () => {
  /** Starts `n1`, injects the faults as soon as it has joined, and returns the size of its map when it is ready. */
  const joinThen = (given: {
    readonly nodes?: number
    readonly layer: (name: string) => typeof Pages.layer
    readonly delay?: number
    readonly faults: Fault.Schedule
    readonly afterJoin?: (sim: Sim) => Effect.Effect<void, Simulation.SimulationError>
  }) => {
    let hasJoined = false
    let isBuilt = false
    const Watcher = Layer.effectDiscard(Effect.gen(function*() {
      const lifecycle = yield* Lifecycle.Lifecycle
      yield* Effect.forkScoped(Effect.map(lifecycle.joined, () => (hasJoined = true)))
      if (given.delay !== undefined) yield* Effect.sleep(given.delay)
    }))
    return Simulation.runSync(
      {
        nodes: given.nodes ?? 2,
        start: false,
        layer: ({ name }) => name === "n1" ? Layer.provide(given.layer(name), Watcher) : given.layer(name)
      },
      Effect.fnUntraced(function*(sim) {
        for (const { name } of sim.nodes) if (name !== "n1") yield* sim.start(name)
        yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
        const entries = Array.from({ length: 15 }, (_, key) => [`${key}`, "x"] as const)
        yield* sim.on(sim.running().at(-1)!, Pages.use((pages) => pages.setAll(entries)))
        yield* sim.advance("20 seconds")
        yield* Effect.forkScoped(Effect.map(sim.start("n1"), () => (isBuilt = true)))
        yield* sim.until(Effect.sync(() => hasJoined), { atMost: "5 seconds", every: 0.1 })
        yield* sim.inject(given.faults)
        if (given.afterJoin !== undefined) yield* Effect.forkScoped(given.afterJoin(sim))
        const start = sim.now()
        yield* sim.until(Effect.suspend(() => isBuilt ? isReady(sim, "n1") : Effect.succeed(false)), {
          atMost: "3 minutes"
        })
        return { size: yield* sim.on("n1", Pages.use((pages) => pages.size)), after: Math.round(sim.now() - start) }
      })
    )
  }
  const cut = Fault.partition(["n1"], { for: "40 seconds" })

  it.each([200, 30_000])("although its map opens after %i ms, and the link fails for 40 s", (delay) => {
    const { after, size } = joinThen({ layer: () => Pages.layer, delay, faults: [cut] })
    expect(size, `ready after ${after} ms`).toBe(15)
  })

  it.each([25])("although its limit is lower, and the transfer stalls for %i s", (seconds) => {
    const { after, size } = joinThen({
      layer: (name) => name === "n1" ? SmallPages.layer : Pages.layer,
      faults: [Fault.blockTcp(["n1"], { for: Duration.seconds(seconds) })]
    })
    expect(size, `ready after ${after} ms`).toBe(15)
  })

  it("although the introducer has no such map, and the member that has it answers only in datagrams for 30 s", () => {
    const { after, size } = joinThen({
      nodes: 3,
      layer: (name) => name === "n0" ? Layer.empty as never : Pages.layer,
      faults: [Fault.blockTcp(["n1"], { to: ["n2"], for: "30 seconds" })]
    })
    expect(size, `ready after ${after} ms`).toBe(15)
  })

  it("although the introducer stops, and the member that takes its data is unreachable for 40 s", () => {
    const { after, size } = joinThen({
      nodes: 3,
      layer: () => Pages.layer,
      delay: 200,
      faults: [Fault.partition(["n1"], ["n2"], { for: "40 seconds" })],
      afterJoin: (sim) => sim.stop("n0")
    })
    expect(size, `ready after ${after} ms`).toBe(15)
  })
})
