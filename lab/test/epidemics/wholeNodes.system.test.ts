/**
 * The lab reproduces the tables of Demers et al. with bare state machines, in synchronous rounds. This test shows that
 * whole nodes have the same residue and traffic. They join as usual, and use only public options.
 *
 * Whole nodes begin their rounds at their own times, which changes the figures a little: with k = 1, the lab sends 1.75
 * copies in synchronous rounds, and 1.79 in asynchronous ones. So the exact comparison is with the lab's asynchronous
 * runs. The comparison with the paper allows for this difference.
 */
import { Broadcast } from "@effect-gossip/core/Broadcast"
import * as RumorMongering from "@effect-gossip/core/RumorMongering"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { scaled } from "../../../packages/core/test/support/scale.ts"
import { estimate, figures } from "../../src/epidemics/figures.ts"
import * as Published from "../../src/epidemics/published.ts"
import * as Spread from "../../src/epidemics/spread.ts"

const nodes = scaled(200, Published.nodes)
const rumorsPerRow = 12
const labRuns = 40
const roundMillis = 20

/** Spreads one rumor after another with the counter `k`, and returns the residue and the traffic of each. */
const measure = Effect.fnUntraced(function*(sim: Simulation.Simulation, k: number) {
  const topic = `counter-${k}`
  const strategy = yield* RumorMongering.make({ k, eager: false, roundInterval: roundMillis })
  let heard = 0
  for (const { name } of sim.nodes) {
    yield* sim.on(name, Broadcast.use((broadcast) => broadcast.subscribe(topic, { strategy, onRumor: () => heard++ })))
  }

  const countCopies = Effect.gen(function*() {
    let copies = 0
    for (const { name } of sim.nodes) {
      const reports = yield* sim.peek(name, Broadcast.use((broadcast) => broadcast.reports))
      copies += reports.get(strategy.name)?.payloadMessages ?? 0
    }
    return copies
  })

  const residues: Array<number> = []
  const traffics: Array<number> = []
  let copiesBefore = yield* countCopies
  for (const origin of sim.nodes.slice(0, rumorsPerRow)) {
    heard = 0
    yield* sim.on(origin.name, Broadcast.use((broadcast) => broadcast.publish(topic, new Uint8Array(1))))
    // in the paper, the last node gets the rumor after about 17 rounds
    yield* sim.advance(40 * roundMillis)
    const copiesAfter = yield* countCopies
    residues.push(1 - heard / nodes)
    traffics.push((copiesAfter - copiesBefore) / nodes)
    copiesBefore = copiesAfter
  }
  return { residue: estimate(residues), traffic: estimate(traffics) }
})

/** Returns the figures of the lab's bare state machines with the counter `k`. */
const measureLab = (k: number, timing: Spread.Timing) => {
  const strategy = { name: "rumor-mongering", options: { k, eager: false } } as const
  const setting = { ...Spread.defaults, nodes, strategy, timing }
  return figures(Array.from({ length: labRuns }, (_, run) => Spread.observe(setting, `whole/${run}`)), nodes)
}

it(`${nodes} whole nodes have the residue and the traffic of table 1 of Demers et al. for k = 1 and k = 2`, {
  timeout: scaled(600_000, 3_600_000)
}, () => {
  const rows = Published.tables[0]!.rows.filter(({ k }) => k <= 2)
  const results = Simulation.runSync(
    { nodes, link: { latency: 1 }, gossip: { broadcast: { antiEntropy: { mode: "off" } } } },
    Effect.fnUntraced(function*(sim: Simulation.Simulation) {
      yield* sim.until(sim.isAgreed, { atMost: "2 minutes", every: "1 second" })
      return yield* Effect.forEach(rows, ({ k }) => measure(sim, k))
    })
  )

  for (const [index, row] of rows.entries()) {
    const synchronous = measureLab(row.k, "synchronous")
    const asynchronous = measureLab(row.k, "asynchronous")
    for (const name of ["residue", "traffic"] as const) {
      const { error, mean } = results[index]![name]
      const figure = `${name} of ${mean} ±${error} for k = ${row.k}`

      const errorOfDifference = Math.hypot(error, asynchronous.standardErrors[name])
      assert.closeTo(mean, asynchronous[name], 4 * errorOfDifference, `${figure}, compared with the lab`)

      // the paper prints only two digits, so its 1.7 can be 3% too low or too high
      const margin = 4 * error + 0.03 * row[name]
      const effectOfTiming = asynchronous[name] - synchronous[name]
      assert.closeTo(mean - effectOfTiming, row[name], margin, `${figure}, compared with the paper`)
    }
  }
})
