/** The callers and followers of the search, and its checks. */
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Random from "effect/Random"
import * as Stream from "effect/Stream"
import { durationOf } from "../../../../packages/testkit/src/internal/faults/faultExtent.ts"
import * as ClusterTest from "../../src/ClusterTest.ts"
import * as DurableEntity from "../../src/DurableEntity.ts"
import { EntityStore } from "../../src/EntityStore.ts"
import { reasonOf } from "../../src/internal/messages/errors.ts"
import * as History from "./history.ts"
import * as Isolation from "./isolation.ts"
import { type Closed, lastOf, Ledger, Ledgers, type Work } from "./ledger.ts"
import { draw as drawTroubles, pick, type Sim, type Troubles } from "./troubles.ts"

/** Only `c` is ever deleted. `a` has no follower, which would keep it awake for its timers and tasks. */
const ledgers = ["a", "b", "c"]

interface Request {
  readonly ledger: string
  readonly id: string
  readonly kind: "Put" | "Try" | "Last" | "Delete"
  readonly work: Work | undefined
  readonly hasKey: boolean
}

const drawWork = (id: string): Effect.Effect<Work> =>
  Effect.all({
    id: Effect.succeed(id),
    after: pick([undefined, undefined, 300, 2000]),
    to: pick(ledgers),
    name: pick([undefined, undefined, "newest"]),
    fails: pick([undefined, undefined, "before its call", "after its call"] as const)
  })

/** Returns a new request, or repeats a recent one that has a key. */
const draw = Effect.fnUntraced(function*(earlier: ReadonlyArray<Request>) {
  const repeatable = earlier.slice(-20).filter(({ hasKey }) => hasKey)
  if (repeatable.length > 0 && (yield* Random.next) < 0.15) return yield* pick(repeatable)
  const id = `c${earlier.length}`
  // the result of a deletion holds the deleted log, so the checks must be able to get it again
  if ((yield* Random.next) < 0.03) return { ledger: "c", id, kind: "Delete", work: undefined, hasKey: true } as const
  const kind = yield* pick(["Put", "Put", "Try", "Try", "Last"] as const)
  const hasWork = kind !== "Last" && (yield* Random.next) < 0.6
  const work = hasWork ? yield* drawWork(id) : undefined
  const hasKey = kind !== "Last" && (yield* Random.next) < 0.3
  return { ledger: yield* pick(ledgers), id, kind, work, hasKey }
})

interface Result extends Pick<History.Answer, "hasAdded" | "last"> {
  readonly closed?: Closed
}

const send = Effect.fnUntraced(
  function*({ id, kind, ledger, work }: Request) {
    const client = (yield* Ledger.client)(ledger)
    if (kind === "Last") return { hasAdded: false, last: yield* client.Last() }
    if (kind === "Put") return { hasAdded: true, last: yield* client.Put({ id, work }) }
    if (kind === "Try") return { hasAdded: true, last: yield* client.Try({ id, work }) }
    const closed = yield* client.Delete()
    return { hasAdded: false, last: lastOf(closed.log), closed }
  },
  Effect.map((result): Result => result),
  Effect.catchTag("Refused", ({ last }) => Effect.succeed<Result>({ hasAdded: false, last })),
  (call, { hasKey, id }) => hasKey ? DurableEntity.withKey(id)(call) : call
)

/** Whether a call may fail in this way during faults. */
const isExpected = (cause: Cause.Cause<{ readonly _tag: string }>) =>
  cause.reasons.every((reason) =>
    Cause.isFailReason(reason) &&
    ["SimulationError", "EntityNotAssignedToRunner", "StoreUnavailable", "EntityBusy", "CallExpired"]
      .includes((reasonOf(reason.error) ?? reason.error)._tag)
  )

/** The most runners that can seem dead to a call because of one fault. A caller that is cut off reaches none. */
const deathsBy = ({ _tag }: Fault.Fault) => {
  if (["StoreOutage", "ResetConnections", "ClockJump"].includes(_tag)) return 0
  return ["Crash", "Kill", "Pause"].includes(_tag) ? 1 : 2
}

/** Whether two runners can have died during a call. A runner needs some seconds to return, and a deploy has no known end. */
const mayBeFatal = (faults: Fault.Schedule, { end, start }: Pick<History.Answer, "end" | "start">) =>
  faults
    .filter((fault) => end > fault.at && start < fault.at + (durationOf(fault) || Infinity) + 5000)
    .reduce((sum, fault) => sum + deathsBy(fault), 0) >= 2

/** Acts as a browser: if its process ends, it resumes at another one. It also reconnects every few seconds. */
const follow = Effect.fnUntraced(function*(sim: Sim, ledger: string, reconnectAfter: number) {
  const updates: Array<History.Seen> = []
  const connect = Effect.suspend(() =>
    Ledgers.follow(ledger, { after: updates.at(-1)?.cursor }).pipe(
      Stream.runForEach((update) => Effect.sync(() => updates.push(update))),
      Effect.catchTag("EntityNotAssignedToRunner", () => Effect.void),
      Effect.timeoutOption(reconnectAfter)
    )
  )
  const failures: Array<string> = []
  yield* Effect.forkScoped(Effect.forever(Effect.gen(function*() {
    const exit = yield* Effect.exit(sim.on((yield* pick(sim.running())) ?? "n0", connect))
    if (Exit.isFailure(exit) && !isExpected(exit.cause)) failures.push(`a follower fails: ${Cause.pretty(exit.cause)}`)
    yield* Effect.sleep("300 millis")
  })))
  return { ledger, updates, failures }
})

/** Counts the work of all runs, so that a test can show that the search is not idle. */
export const makeTotals = () => ({
  calls: 0,
  answers: 0,
  timers: 0,
  tasks: 0,
  deletions: 0,
  updates: 0,
  probes: 0,
  kills: 0,
  hanging: 0
})

const afterFaults = <A, E>(sim: Sim, call: Effect.Effect<A, E, ClusterTest.Services>) =>
  Effect.retry(sim.on(sim.running()[0]!, Effect.timeout(call, "30 seconds")), { times: 3 })

/** Waits until no timer or task is stored, and then reads the logs. An earlier call would wake the ledgers for that work. */
const readLogs = Effect.fnUntraced(function*(sim: Sim) {
  const inspect = afterFaults(
    sim,
    EntityStore.use(({ inspect }) => Effect.forEach(ledgers, (ledger) => inspect(`Ledger/${ledger}`)))
  )
  const hasNoWork = Effect.map(inspect, (rows) => rows.every((row) => (row?.wake ?? null) === null))
  const versions = Effect.map(inspect, (rows) => rows.map((row) => row?.version ?? 0).join())
  const read = (ledger: string) => afterFaults(sim, Effect.flatMap(Ledger.client, (of) => of(ledger).Read()))
  while (true) {
    const before = yield* versions
    yield* Effect.mapError(
      sim.until(hasNoWork, { atMost: "2 minutes", every: "500 millis" }),
      () => "lost work: a stored timer or task does not end"
    )
    const logs = yield* Effect.forEach(ledgers, read)
    // a call that has failed can still take effect
    if ((yield* versions) === before) return logs
  }
})

/** Without `troubles`, each run draws its own. */
export const program = (totals = makeTotals(), troubles?: Troubles) =>
  Effect.fnUntraced(function*(sim: Sim) {
    const faults = sim.pending()
    const drifts = faults.filter((fault) => fault._tag === "ClockDrift")
    /** Only the lock of the shard keeps reads fresh, and it needs clocks of similar speeds. */
    const mayBeStale = ({ end, start }: History.Answer) =>
      drifts.some(({ at, for: span = Infinity }) => end > at && start < at + span + 5000)

    const requests: Array<Request> = []
    while (requests.length < 80) requests.push(yield* draw(requests))
    const followers = yield* Effect.all([follow(sim, "b", Infinity), follow(sim, "b", 2500), follow(sim, "c", 4000)])
    const workload = ClusterTest.workload(sim, (index) => send(requests[index]!), {
      calls: requests.length,
      every: "125 millis",
      endsWithin: "1 minute"
    })
    const isolation = Isolation.check(sim, troubles ?? (yield* drawTroubles), totals)
    const [outcomes, kills] = yield* Effect.all([workload, isolation], { concurrency: 2 })
    const withKills = [...faults, ...kills.map(({ at }) => Fault.kill("any", { at, for: 3000 }))]

    const answers: Array<History.Answer & Result> = []
    const busy: Array<Request> = []
    for (const { end, exit, index } of outcomes) {
      const request = requests[index]!
      // a repeat with a key returns the result of the first call
      const { start } = outcomes[requests.indexOf(request)]!
      const reason = Exit.isFailure(exit) ? reasonOf(Cause.squash(exit.cause)) : undefined
      if (reason?._tag === "CallExpired" && reason.kind === "Fatal" && !mayBeFatal(withKills, outcomes[index]!)) {
        return yield* Effect.fail(`${request.id} counts as fatal, but no two runners have died with it`)
      }
      if (Exit.isSuccess(exit)) answers.push({ ...request, ...exit.value, start, end })
      else if (!request.hasKey && reason?._tag === "EntityBusy") busy.push(request)
      else if (!isExpected(exit.cause)) return yield* Effect.fail(`${request.id} fails: ${Cause.pretty(exit.cause)}`)
    }
    totals.calls += outcomes.length
    totals.answers += answers.length

    const deletions: Array<Closed> = []
    for (const request of new Set(requests.filter(({ kind }) => kind === "Delete"))) {
      const { closed } = yield* afterFaults(sim, send(request))
      if (closed !== undefined) deletions.push(closed)
    }
    const past = deletions.toSorted((a, b) => a.order - b.order).flatMap(({ log }) => [...log, History.deleted])
    const logs = yield* readLogs(sim)
    const historyOf = (ledger: string) => [...ledger === "c" ? past : [], ...logs[ledgers.indexOf(ledger)]!]

    for (const ledger of ledgers) {
      const history = historyOf(ledger)
      const own = answers.filter((answer) => answer.ledger === ledger)
      const work = requests.flatMap((request) => request.ledger === ledger && request.work ? [request.work] : [])
      const [problem] = [
        ...History.repeats(history),
        ...History.wrongAnswers(history, own),
        ...busy.flatMap(({ id }) =>
          history.includes(id) ? [`refused: ${id} has met a busy entity, but is stored`] : []
        ),
        ...History.staleAnswers(history, own, mayBeStale),
        ...History.wrongWork(history, work, historyOf)
      ]
      if (problem !== undefined) return yield* Effect.fail(`${problem} (ledger ${ledger})`)
      totals.timers += history.filter((entry) => entry.endsWith("/fired")).length
      totals.tasks += history.filter((entry) => entry.endsWith("/finished")).length
    }

    const problemsOfFollowers = () =>
      followers.flatMap(({ failures, ledger, updates }) => [
        ...failures,
        ...History.wrongUpdates(historyOf(ledger), updates)
      ])
    const haveCaughtUp = Effect.sync(() => problemsOfFollowers().length === 0)
    yield* Effect.mapError(
      sim.until(haveCaughtUp, { atMost: "30 seconds", every: "200 millis" }),
      () => problemsOfFollowers()[0]
    )
    totals.deletions += deletions.length
    totals.updates += followers.flatMap(({ updates }) => updates).length
  })
