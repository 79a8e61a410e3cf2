/** Runs the application of `application.ts` on three simulated nodes, of which n0 and n1 are the seeds. */
import { Readiness } from "@effect-gossip/core/Readiness"
import type { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { Effect, Layer, type Scope } from "effect"
import { type Accounts, firstForm, guestLifetime, makeWorkload, release, type Visits } from "./application.ts"

export const names = ["n0", "n1", "n2"]

/** The code and the parts with which the next process starts. */
interface Setup {
  layer: Layer.Layer<Accounts | Visits, Error, Simulation.Services>
  parts: Simulation.Parts
}

const makeCluster = (sim: Simulation.Simulation<Accounts | Visits>, setup: Setup) => {
  const workload = makeWorkload()
  const startOne = (name: string) =>
    Effect.andThen(sim.start(name), sim.on(name, Readiness.use((readiness) => readiness.await)))
  const check = Effect.forEach(names, (name) => sim.on(name, workload.check))

  const writeAtEachNode = Effect.gen(function*() {
    for (const name of sim.running()) {
      yield* sim.on(name, workload.write)
      yield* sim.advance("500 millis")
    }
  })

  return {
    sim,
    setup,
    workload,
    check,
    writeAtEachNode,
    /** Starts nodes together, and waits until they are ready. */
    start: (nodes: ReadonlyArray<string>) => Effect.forEach(nodes, startOne, { concurrency: "unbounded" }),
    stopAll: Effect.forEach(names, (name) => sim.stop(name)),
    emptyDisks: Effect.forEach(names, (name) => Effect.flatMap(sim.disk(name), (disk) => disk.wipe)),
    /** Replaces the processes one by one. In between, the old and the new release both write and read. */
    deploy: Effect.fnUntraced(function*(layer: Setup["layer"]) {
      setup.layer = layer
      for (const name of names) {
        yield* sim.stop(name)
        yield* startOne(name)
        yield* writeAtEachNode
        yield* sim.advance("3 seconds")
        yield* check
      }
    })
  }
}

/** The result of a procedure that cannot keep the expiry of an entry, and so starts its time to live anew. */
interface Renewed {
  readonly renewedAt: number
}

/** Tests that a cluster with old data still has all of it after some steps, and that the guest then expires on time. */
export const procedure = <E>(
  title: string,
  initial: Partial<Setup>,
  steps: (cluster: ReturnType<typeof makeCluster>) => Effect.Effect<Renewed | void, E, Scope.Scope>
) => {
  let setup: Setup
  it.simulation(title, {
    nodes: names,
    gossip: { seeds: ["n0", "n1"] },
    start: false,
    layer: () => setup.layer,
    parts: () => setup.parts
  }, (sim) =>
    Effect.gen(function*() {
      setup = { layer: release(firstForm), parts: Layer.empty, ...initial }
      const cluster = makeCluster(sim, setup)
      yield* cluster.start(names)
      const writtenAt = sim.now()
      yield* sim.on("n0", cluster.workload.writeOldData)
      yield* sim.advance("10 seconds")

      const result = yield* steps(cluster)
      yield* cluster.writeAtEachNode

      const expiresAt = (result?.renewedAt ?? writtenAt) + guestLifetime
      yield* sim.advance(expiresAt - 2000 - sim.now())
      yield* cluster.check
      yield* sim.advance("4 seconds")
      cluster.workload.expected.users.delete("guest")
      yield* cluster.check
    }))
}
