/**
 * The invariant of isolation: entities that are not involved in a trouble answer their calls, and run their timers
 * and tasks.
 *
 * A fault or a kill excuses a delay while it lasts, and for the time of a failover. A runner gets the same time to
 * find a locked row. A hanging handler excuses nothing. `troubles.ts` limits the number of kills, because endless
 * failovers would excuse everything.
 */
import * as Cause from "effect/Cause"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Troubles from "./troubles.ts"
import { Alarm, Mailer, Reports, type Worker } from "./workers.ts"

// times are in milliseconds
/** Covers the end of a lease, and the next poll for timers. */
const failover = 6000
/** The delay of a call, a timer or a task that needs no excuse. */
const toleratedDelay = 1000
const probeInterval = 500
/** The probes go on for this time after the last failover. */
const calmTime = 4000

/** Both types have entities in most shards. */
const bystanders = [0, 1, 2, 3, 4].flatMap((index) =>
  [Mailer, Alarm].map((worker) => ({ worker, id: `idle-${index}` }))
)

export interface Totals {
  /** The probes that have started without an excuse. */
  probes: number
  kills: number
  hanging: number
}

/** Causes the troubles, and checks the invariant until they and all faults have ended. Returns the kills. */
export const check = Effect.fnUntraced(function*(sim: Troubles.Sim, troubles: Troubles.Troubles, totals: Totals) {
  const reports = yield* Effect.eventually(Troubles.onAnyNode(sim, Reports))
  const calmFor = () => Math.min(sim.quietFor(), sim.now() - Math.max(0, ...reports.locks.values())) - failover
  /** The open calls, timers and tasks, by their descriptions. */
  const open = new Map<string, { readonly due: number; readonly isOver: () => boolean }>()
  const failures: Array<string> = []
  const kills: Array<Troubles.Kill> = []

  const probe = Effect.fnUntraced(function*(worker: Worker, id: string, number: number) {
    const call = `call ${number} of ${worker.type}/${id}`
    const after = yield* Troubles.pick([undefined, 700, 2000])
    const work = `${after === undefined ? "task" : "timer"} ${number} of ${worker.type}/${id}`
    // the true time, because a timer keeps the error of the clock that has computed its time
    const at = after && Math.ceil(yield* Clock.currentTimeMillis) + after
    const start = sim.now()
    if (calmFor() > 0) totals.probes++
    const node = yield* Troubles.anyNode(sim)
    const startCount = sim.startCountOf(node)
    // the fibers of a dead process can take seconds to end
    const isCallerGone = () => sim.startCountOf(node) !== startCount || !sim.running().includes(node)
    open.set(call, { due: start, isOver: isCallerGone })
    const plan = Effect.flatMap(
      Troubles.clientOf(worker, id),
      (client) => client.Plan({ job: { id: work, does: "nothing" }, at })
    )
    const exit = yield* Effect.exit(sim.on(node, plan))
    open.delete(call)
    if (Exit.isFailure(exit)) {
      if (calmFor() > 0 && !isCallerGone()) failures.push(`${call} fails: ${Cause.pretty(exit.cause)}`)
    } else if (worker !== Mailer || troubles.hanging !== Troubles.flood) {
      // a flood can delay the timers and tasks of its own type
      open.set(work, { due: start + (after ?? 0), isOver: () => reports.done.has(work) })
    }
  })

  const watch = Effect.gen(function*() {
    for (let number = 0;; number++) {
      const { id, worker } = bystanders[number % bystanders.length]!
      yield* Effect.forkScoped(probe(worker, id, number))
      yield* Effect.sleep(probeInterval)
      for (const [name, { due, isOver }] of open) {
        const delay = sim.now() - due
        if (isOver()) open.delete(name)
        else if (Math.min(delay, calmFor()) > toleratedDelay) failures.push(`${name} is ${Math.round(delay)} ms late`)
      }
      if (failures.length > 0) return yield* Effect.fail(`not isolated: ${failures[0]}`)
    }
  })

  const untilCalm = Effect.gen(function*() {
    yield* Troubles.cause(sim, reports, troubles)
    yield* Effect.sleep(calmTime)
    while (sim.pending().length > 0 || calmFor() < calmTime) yield* Effect.sleep(probeInterval)
  })

  yield* Effect.raceAllFirst([
    untilCalm,
    watch,
    Troubles.killProcesses(sim, reports, kills),
    // a wrong clock is no active fault, so its correction must come within the time of a failover
    Troubles.correctClocks(sim, yield* Troubles.pick([2500, 4000, 5500]))
  ])
  totals.kills += kills.length
  totals.hanging += troubles.hanging ?? 0
  return kills
}, Effect.scoped)
