/** A few seeds of the search, and the proof that it can find bugs. `search.scale.ts` has more seeds. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as Array from "effect/Array"
import * as Effect from "effect/Effect"
import * as Plant from "../../../../packages/core/test/planted/plant.ts"
import { bugs } from "./bugs.ts"
import { makeTotals, program } from "./program.ts"
import { cluster, faults, layerOf } from "./search.ts"
import type { Troubles } from "./troubles.ts"
import { Alarm, mailboxCapacity, Mailer } from "./workers.ts"

it("durable entities lose and repeat nothing, and stay isolated, through faults and deploys", () => {
  const totals = makeTotals()
  // The troubles are fixed, because three random draws can lack kills or hanging jobs. The first run has neither, so
  // more of its calls get answers.
  const hanging = mailboxCapacity + 6
  const runs: ReadonlyArray<Troubles> = [
    { lockedRow: Mailer },
    { kind: "timer", killingWork: Alarm, killingCall: Mailer, hanging },
    { kind: "task", killingWork: Mailer, killingCall: Mailer, lockedRow: Alarm, hanging }
  ]
  for (const [seed, troubles] of runs.entries()) {
    const search = { ...cluster, faults, seeds: [seed], maxShrinks: 20, program: program(totals, troubles) }
    const found = Simulation.explore(search)
    assert.strictEqual(found._tag, "Passed", Simulation.format(found))
  }
  assert.isAbove(totals.answers, totals.calls / 2)
  assert.isAbove(totals.timers, 10)
  assert.isAbove(totals.tasks, 10)
  assert.isAbove(totals.deletions, 0)
  assert.isAbove(totals.updates, 50)
  assert.isAbove(totals.probes, 15)
  assert.isAbove(totals.kills, 0)
  assert.isAbove(totals.hanging, 0)
})

// A bug has several symptoms, and the seed decides which one comes first. `bugs.ts` records the result of one seed.
it.each(Object.entries(bugs))("the search finds that %s", { tags: "pinned-seed" }, (_, bug) => {
  const { plant = Plant.all(), problem, seed: first = 0, store, troubles = {} } = bug
  const problems: Array<string> = []
  // a failed run would start further runs that shrink its faults
  const collect: ReturnType<typeof program> = (sim) =>
    Effect.catch(program(makeTotals(), troubles)(sim), (error) => Effect.sync(() => void problems.push(String(error))))
  for (const seed of new Set([first, ...Array.range(0, first + 59)])) {
    if (problems.length > 0) break
    const search = { ...cluster, layer: layerOf(store), faults, seeds: [seed], program: collect }
    Plant.during(plant, () => Simulation.explore(search))
  }
  assert.match(problems[0] ?? "no problem", problem)
})
