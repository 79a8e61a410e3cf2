/** Runner processes with ledgers, and a client in this process that calls, follows and checks them. */
import { assert } from "@effect/vitest"
import { Array, Effect, Fiber, Layer, Random, References, Schedule, Scope, Stream } from "effect"
import * as Processes from "../../../tests/support/processes.ts"
import { type Fault, layerNode, Ledger, Ledgers, type Transfer } from "./ledger.ts"

export interface Runner extends Processes.Child {
  readonly name: string
}

const ids = Array.makeBy(16, (index) => `ledger-${index}`)

/** The knowledge of the client about one ledger. */
const makeAccount = () => ({
  /** The entries of acknowledged calls and of their timers and tasks. A reply also states the index of its entry. */
  expected: new Map<string, number | undefined>(),
  events: Array.empty<string>(),
  /** The runner that has given the last reply. */
  runner: ""
})

const until = (condition: () => boolean) =>
  Effect.repeat(Effect.sync(condition), { until: (holds) => holds, schedule: Schedule.spaced("50 millis") })

const together = { concurrency: "unbounded", discard: true } as const

export const start = Effect.fnUntraced(function*(database: string) {
  const scope = yield* Effect.scope
  const client = yield* Layer.build(layerNode("client", database, true))
  const ledger = yield* Effect.provideContext(Ledger.client, client)
  const accounts = new Map<string, ReturnType<typeof makeAccount>>()
  const accountOf = (id: string) => accounts.get(id) ?? accounts.set(id, makeAccount()).get(id)!
  const started: Array<Runner> = []
  /** The runners that should host ledgers, oldest first. */
  const running: Array<Runner> = []
  let fault: typeof Fault.Type | undefined
  let calls = 0

  const follow = (id: string) =>
    Stream.runForEach(
      Ledgers.follow(id, { from: "history" }),
      (update) => Effect.sync(() => accountOf(id).events.push(update._tag === "Event" ? update.event : update._tag))
    )
  const followers = yield* Effect.forEach(ids, follow, together).pipe(Effect.provideContext(client), Effect.forkScoped)

  const add = Effect.fnUntraced(function*(id: string, transfer?: typeof Transfer.Type) {
    const entry = `${calls++}`
    const { index, runner } = yield* ledger(id).Add({ entry, transfer, fault })
    accountOf(id).runner = runner
    accountOf(id).expected.set(entry, index)
    if (transfer === undefined) return
    accountOf(id).expected.set(`${entry} fired`, undefined)
    accountOf(id).expected.set(`${entry} finished`, undefined)
    accountOf(transfer.to).expected.set(`${entry} sent`, undefined)
  })

  const addAtRandom = Effect.fnUntraced(function*(id: string) {
    const transfer = { millis: yield* Random.nextIntBetween(0, 1000), to: ids[(ids.indexOf(id) + 1) % ids.length]! }
    yield* add(id, (yield* Random.next) < 0.25 ? transfer : undefined)
    yield* Effect.sleep(yield* Random.nextIntBetween(0, 1000))
  })

  const launch = Effect.gen(function*() {
    const name = `r${started.length}`
    const runner = { ...yield* Processes.start(`${import.meta.dirname}/ledger.ts`, [name, database]), name }
    started.push(runner)
    running.push(runner)
  }).pipe(Scope.provide(scope))

  yield* Effect.replicateEffect(launch, 3)

  /** Waits until the last replies of the ledgers have come from exactly the running runners. */
  const settle = until(() => {
    const hosts = new Set(ids.map((id) => accountOf(id).runner))
    return hosts.size === running.length && running.every(({ name }) => hosts.has(name))
  })

  const compare = Effect.fnUntraced(function*(id: string) {
    const { events, expected } = accountOf(id)
    // a ledger without a follower has no events that show the end of its last task
    const entries = yield* Effect.repeat(ledger(id).Read(), {
      until: ({ length }) => length >= expected.size,
      schedule: Schedule.spaced("100 millis"),
      times: 100
    })
    assert.sameMembers([...entries], [...expected.keys()], `the entries of ${id}`)
    for (const [entry, index] of expected) {
      if (index !== undefined) assert.strictEqual(entries[index], entry, `the reply to call ${entry} of ${id}`)
    }
    if (ids.includes(id)) assert.deepStrictEqual(events, entries, `the events of ${id}`)
  })

  const check = Effect.gen(function*() {
    const hasAllEvents = (id: string) => accountOf(id).events.length >= accountOf(id).expected.size
    // after a timeout, the comparison names the missing entries
    yield* Effect.timeoutOption(until(() => ids.every(hasAllEvents)), "30 seconds")
    yield* Effect.forEach(accounts.keys(), compare, together)
  })

  const printLogs = Effect.forEach(
    started,
    ({ name, stderr, stdout }) =>
      Effect.map(Effect.all([stdout, stderr]), (texts) => process.stderr.write(`${name}:\n${texts.join("")}\n`))
  )

  return {
    running,
    launch,
    settle,
    add,
    /** Passes a fault on with all further calls. */
    inject: (next: typeof Fault.Type) => Effect.sync(() => void (fault = next)),
    /**
     * Runs an event while at least two runners get calls. Then checks that each ledger has each acknowledged entry and each
     * entry of a timer or a task exactly once, and that its follower has got the same entries in the same order.
     */
    survives: Effect.fnUntraced(
      function*<E, R>(event: Effect.Effect<unknown, E, R>) {
        while (running.length < 2) yield* launch
        let isCalling = true
        const call = (id: string) => Effect.repeat(addAtRandom(id), { while: () => isCalling })
        const steps = Effect.andThen(
          Effect.gen(function*() {
            yield* settle
            yield* event
            yield* settle
          }),
          Effect.sync(() => void (isCalling = false))
        )
        // no call may fail
        yield* Effect.all([steps, ...ids.map(call)], together)
        yield* check
      },
      Effect.raceFirst(Fiber.join(followers)),
      Effect.timeout("150 seconds"),
      Effect.onError(() => printLogs)
    )
  }
}, Effect.provideService(References.MinimumLogLevel, "Error"))
