/** The recipes of the guide on jobs: see `tests/repository/recipes/support.ts`. */
import { LocalNode } from "@effect-gossip/core/LocalNode"
import type { Lease } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect, Fiber, Layer, Logger, Schedule, Schema } from "effect"
import { loadSample } from "../../../tests/repository/recipes/support.ts"

const guide = "add-ons/lease/docs/leases.md"
type Job = Effect.Effect<unknown, Error, Lease.Lease>

const { consumeOnOneNode } = await loadSample<{ consumeOnOneNode: Job }>(guide, "const consumeQueue", [
  "consumeOnOneNode"
])
type JobLayer = Layer.Layer<never, Error, Lease.Lease>
const { importNow, NightlyImport } = await loadSample<{ importNow: Job; NightlyImport: JobLayer }>(
  guide,
  "const importNow",
  ["importNow", "NightlyImport"]
)

/** Returns an effect with a logger that passes each line to `onLine`. The samples do their work by logging. */
const watched = (job: Job, onLine: (line: string) => void) =>
  Effect.forkScoped(Effect.provide(job, Logger.layer([Logger.map(Logger.formatSimple, onLine)])))

const twoNodes = { nodes: 2, layer: LeaseTest.layer(), minimumLogLevel: "Info", parts: Logger.layer([]) } as const

describe("Keep a worker running on one process", () => {
  it.simulation(
    "the worker logs each bad message, and starts again",
    { ...twoNodes, allowDefects: true },
    (sim) =>
      Effect.gen(function*() {
        const seen = { reads: 0, errors: 0 }
        const onLine = (line: string) => {
          if (line.includes("bad message")) seen.errors++
          if (!line.includes("reading the queue")) return
          seen.reads++
          if (seen.reads <= 5) throw new Error("bad message")
        }
        for (const name of sim.running()) yield* sim.on(name, watched(consumeOnOneNode, onLine))
        yield* sim.advance("30 seconds")
        assert.strictEqual(seen.errors, 5)
        assert.isAbove(seen.reads, 20)
      })
  )

  it.simulation("the worker continues after an outage of the store", twoNodes, (sim) =>
    Effect.gen(function*() {
      const lines: Array<string> = []
      yield* sim.on("n0", watched(consumeOnOneNode, (line) => lines.push(line)))
      yield* sim.inject(Fault.storeOutage({ at: "5 seconds", for: "6 seconds" }))
      yield* sim.advance("30 seconds")
      assert.include(lines.join(), "has lost the lease")
      assert.include(lines.at(-1), "reading the queue")
    }))

  it.simulation(
    "the worker ends when its node has ended",
    { ...twoNodes, allowDefects: true, gossip: { defectRetryPolicy: Schedule.recurs(0) } },
    Effect.fnUntraced(function*(sim) {
      const worker = yield* sim.on("n0", watched(consumeOnOneNode, () => {}))
      const breakNode = LocalNode.use((node) =>
        node.attach({
          name: "broken",
          messages: Schema.Union([Schema.TaggedStruct("broken/Never", {})]),
          isEssential: true,
          make: ({ setTimer }) => ({
            start: () => {
              setTimer(5000, () => assert.fail("planted"))
            },
            receive: () => {}
          })
        })
      )
      yield* sim.on("n0", breakNode)
      yield* sim.advance("4 seconds")
      assert.isUndefined(worker.pollUnsafe())
      yield* sim.advance("2 seconds")
      assert.isDefined(worker.pollUnsafe())
    })
  )
})

it.simulation(
  "a manual run works at each node that schedules the job, and waits for another run",
  twoNodes,
  (sim) =>
    Effect.gen(function*() {
      const starts: Array<number> = []
      const onLine = (line: string) => {
        if (line.includes("importing the prices")) starts.push(sim.now())
      }
      for (const name of sim.running()) yield* sim.on(name, watched(Layer.launch(NightlyImport), onLine))
      yield* sim.advance("10 seconds")
      const runs = yield* Effect.forEach(sim.running(), (name) => sim.on(name, watched(importNow, onLine)))
      yield* sim.advance("130 seconds")
      yield* Fiber.joinAll(runs)
      assert.lengthOf(starts, 2)
      assert.isAtLeast(starts[1]! - starts[0]!, 60_000)
    })
)
