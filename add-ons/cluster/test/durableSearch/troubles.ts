/** The faults that come from the application, and the service that corrects the wall clocks. */
import * as Fault from "@effect-gossip/testkit/Fault"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Clock from "effect/Clock"
import * as EntityId from "effect/cluster/EntityId"
import { Sharding } from "effect/cluster/Sharding"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Random from "effect/Random"
import type * as ClusterTest from "../../src/ClusterTest.ts"
import type { Kind } from "../../src/internal/durable/state/storedWork.ts"
import { Alarm, type Job, mailboxCapacity, Mailer, maxFailures, Process, type Reports, type Worker } from "./workers.ts"

export type Sim = Simulation.Simulation<ClusterTest.Services | Process | Reports>

export const pick = <A>(items: ReadonlyArray<A>) =>
  Effect.map(Random.next, (at) => items[Math.floor(at * items.length)]!)

/** Returns a random node, as soon as one is running. */
export const anyNode = Effect.fnUntraced(function*(sim: Sim) {
  while (sim.running().length === 0) yield* Effect.sleep("100 millis")
  return yield* pick(sim.running())
})

export const onAnyNode = <A, E>(sim: Sim, effect: Effect.Effect<A, E, Sharding | Reports>) =>
  Effect.flatMap(anyNode(sim), (node) => sim.on(node, effect))

export const clientOf = (worker: Worker, id: string) =>
  Effect.gen(function*() {
    return (yield* worker.client)(id)
  })

export interface Troubles {
  /** Where the jobs of `killingWork` and `hanging` run. Default: in tasks. */
  readonly kind?: Kind | undefined
  /** The type with a timer or a task that kills its process. */
  readonly killingWork?: Worker | undefined
  /** The type with a call that kills its process. */
  readonly killingCall?: Worker | undefined
  /** Number of mailers that wait for a dependency forever, each in a timer or a task. The first one also waits in a call. */
  readonly hanging?: number | undefined
  /** The type with an entity whose row stays locked, while its callers go on. */
  readonly lockedRow?: Worker | undefined
}

/** More entities than can run their work at once in one process. */
export const flood = 2100

export const draw: Effect.Effect<Troubles> = Effect.all({
  kind: pick(["timer", "task"] as const),
  killingWork: pick([undefined, undefined, Mailer, Alarm]),
  killingCall: pick([undefined, undefined, Mailer, Alarm]),
  lockedRow: pick([undefined, undefined, undefined, Mailer, Alarm]),
  // a flood takes as long as several other runs
  hanging: Effect.flatMap(Random.next, (at) => at < 0.02 ? Effect.succeed(flood) : pick([0, 1, mailboxCapacity + 6]))
})

const work: Job = { id: "a timer or a task", does: "kill" }
const call: Job = { id: "a call", does: "kill" }

/** A timer or a task has no record of its first attempt, and other faults can keep a record from the store. */
const maxKills = { [work.id]: maxFailures + 2, [call.id]: 2 }

export interface Kill {
  readonly id: string
  readonly at: number
}

/** Kills each process in which a guilty handler runs, and starts it again. Fails if a handler does this too often. */
export const killProcesses = Effect.fnUntraced(
  function*(sim: Sim, { doomed }: Reports["Service"], kills: Array<Kill>) {
    while (true) {
      yield* Effect.sleep("50 millis")
      for (const [process, id] of doomed) {
        // the process may still be starting, or may have ended
        if (Option.getOrUndefined(yield* Effect.option(sim.peek(process.node, Process))) !== process) continue
        doomed.delete(process)
        kills.push({ id, at: sim.now() })
        const count = kills.filter((kill) => kill.id === id).length
        if (count > maxKills[id]!) return yield* Effect.fail(`not isolated: ${id} has killed ${count} processes`)
        yield* sim.note(`${id} kills ${process.node}`)
        yield* sim.inject(Fault.kill(process.node, { for: yield* pick([200, 1000, 3000]) }))
      }
    }
  }
)

/** Sets each wrong wall clock to the true time, at an interval in milliseconds. */
export const correctClocks = Effect.fnUntraced(function*(sim: Sim, interval: number) {
  while (true) {
    yield* Effect.sleep(interval)
    for (const node of sim.running()) {
      const { clock } = yield* sim.peek(node, Process)
      const error = clock.currentTimeMillisUnsafe() - (yield* Clock.currentTimeMillis)
      if (Math.abs(error) > 100) yield* sim.inject(Fault.clockJump(node, -error))
    }
  }
})

/** Returns ids of one shard, so that one process hosts them all. */
const neighbors = (count: number) =>
  Sharding.useSync(({ getShardId }) => {
    const ids: Array<string> = []
    for (let index = 0; ids.length < count; index++) {
      if (getShardId(EntityId.make(`hanging-${index}`), "default").id === 1) ids.push(`hanging-${index}`)
    }
    return ids
  })

/** Starts each trouble at a random time, during the other faults or after them. Ends when no further kill can follow. */
export const cause = Effect.fnUntraced(function*(sim: Sim, { done, locks }: Reports["Service"], troubles: Troubles) {
  const trueClock = yield* Clock.Clock
  const { hanging = 0, killingCall, killingWork, kind = "task", lockedRow } = troubles
  const plan = (worker: Worker, id: string, job: Job) =>
    Effect.gen(function*() {
      const at = kind === "timer" ? Math.floor(yield* trueClock.currentTimeMillis) : undefined
      yield* (yield* clientOf(worker, id)).Plan({ job, at })
    })
  const run = (worker: Worker, id: string, job: Job) =>
    Effect.ignore(onAnyNode(sim, Effect.flatMap(clientOf(worker, id), (client) => client.Run(job))))

  const killInWork = Effect.fnUntraced(function*(worker: Worker) {
    // a repeat could set a second job, and a failed call may have set none
    const isSet = yield* Effect.isSuccess(onAnyNode(sim, plan(worker, "guilty-work", work)))
    if (!isSet) return
    const isDone = Effect.sync(() => done.has(work.id))
    const hasEnded = yield* Effect.isSuccess(sim.until(isDone, { atMost: "2 minutes", every: "500 millis" }))
    // the jobs of one type that have met the same crashes run one by one, and each hanging one takes its time
    const mayWait = worker === Mailer && hanging > 1
    if (!hasEnded && !mayWait) return yield* Effect.fail(`lost ${kind}: it has killed its process, and does not end`)
  })

  const hang = Effect.gen(function*() {
    const job: Job = { id: "a mail", does: "hang" }
    const ids = yield* Effect.eventually(onAnyNode(sim, neighbors(hanging)))
    yield* Effect.forEach(ids, (id) => Effect.ignore(onAnyNode(sim, plan(Mailer, id, job))), { concurrency: 200 })
    yield* Effect.forkScoped(run(Mailer, ids[0]!, job))
  })

  const lock = Effect.fnUntraced(function*(worker: Worker) {
    const write = Effect.ignore(onAnyNode(sim, plan(worker, "locked", { id: "a write", does: "nothing" })))
    yield* write
    locks.set(`${worker.type}/locked`, sim.now())
    yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.forkChild(write), Effect.sleep("1500 millis"))))
  })

  const chosen = [
    ...killingWork === undefined ? [] : [killInWork(killingWork)],
    ...killingCall === undefined ? [] : [run(killingCall, "guilty-call", call)],
    ...hanging === 0 ? [] : [hang],
    ...lockedRow === undefined ? [] : [lock(lockedRow)]
  ]
  yield* Effect.forEach(
    chosen,
    Effect.fnUntraced(function*(trouble) {
      yield* Effect.sleep(yield* Random.nextIntBetween(1000, 16_000))
      yield* trouble
    }),
    { concurrency: "unbounded", discard: true }
  )
})
