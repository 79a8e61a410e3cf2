/** The longest call to an entity through deploys and faults, with leases of 3 s. */
import { ClusterBus, Heartbeat } from "@effect-gossip/core"
import { Fault, Operation } from "@effect-gossip/testkit"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect, Random } from "effect"
import { cluster, type Sim, underCalls } from "../../../support/rooms.ts"

/** With more than one seed, the tests print their figures. */
const seeds = Number(process.env["SEEDS"] ?? 1)

type Event = (sim: Sim) => Effect.Effect<void, Error>

const inject = (seconds: number, ...faults: ReadonlyArray<Fault.Fault>): Event => (sim) =>
  Effect.andThen(sim.inject(faults), sim.advance(seconds * 1000))

const crash = (...nodes: ReadonlyArray<string>) => inject(7, ...nodes.map((node) => Fault.crash(node)))

const crashesFrom = (first: number): Event =>
  Effect.fnUntraced(function*(sim) {
    for (let index = first; index < first + 5; index++) {
      yield* sim.crash(`n${index}`)
      yield* sim.advance("1 second")
      yield* sim.join(`n${index + 1}`)
      yield* sim.advance("5 seconds")
    }
  })

const check = (
  title: string,
  options: ReturnType<typeof cluster> & { readonly parts?: Simulation.Parts },
  event: Event,
  { longest, starts = Infinity }: { readonly longest: number; readonly starts?: number }
) => {
  for (let seed = 0; seed < seeds; seed++) {
    it.simulation(
      `${title}: no call fails or takes over ${longest} ms (seed ${seed})`,
      { ...options, seed },
      (sim) =>
        Effect.gen(function*() {
          const delay = yield* Random.nextIntBetween(0, 1000)
          const result = yield* underCalls(sim, Effect.andThen(sim.advance(delay), event(sim)))
          if (seeds > 1) console.log(`${title}: the longest call took ${Math.round(result.longest)} ms`)
          assert.deepStrictEqual(result.failures, [])
          assert.strictEqual(result.withoutLease, 0)
          assert.isAtMost(result.longest, longest)
          assert.isAtMost(result.starts, starts)
        })
    )
  }
}

const freeze = inject(9, Fault.pause("n1", { for: "6 seconds" }))
const block = inject(5, Fault.pause("n1", { for: "1500 millis" }))

describe("with a lease store", () => {
  const [two, three] = [cluster(2), cluster(3)]
  const scale = inject(12, Operation.scale(6), Operation.scale(1, { at: "5 seconds" }))
  check("a rolling deploy", three, inject(15, Operation.rollingDeploy({ names: "new" })), { longest: 2500 })
  check("a blue/green deploy", three, inject(10, Operation.blueGreen({ overlap: "2 seconds" })), { longest: 2500 })
  check("scaling to 6 and to 1", three, scale, { longest: 2500 })
  check("1 of 2 crashes", two, crash("n1"), { longest: 4500 })
  check("2 of 3 crash", three, crash("n1", "n2"), { longest: 4500 })
  check("3 of 6 crash", cluster(6), crash("n3", "n4", "n5"), { longest: 4500 })
  check("five crashes with new names", two, crashesFrom(1), { longest: 4500 })
  check("a frozen process", three, freeze, { longest: 4500 })
  check("a blocked event loop restarts nothing", three, block, { longest: 1700, starts: 0 })
  check("the store stalls for 5 s", three, inject(13, Fault.storeOutage({ for: "5 seconds" })), { longest: 7500 })
  for (const [name, parts] of Object.entries({ ClusterBus: ClusterBus.layer(), Heartbeat: Heartbeat.layer() })) {
    check(`1 of 2 crashes with ${name}`, { ...two, parts }, crash("n1"), { longest: 4500 })
  }
})
