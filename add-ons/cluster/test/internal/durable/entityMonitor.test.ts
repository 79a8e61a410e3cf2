/** Durable entities in the status, the metrics and the spans. */
import { Status } from "@effect-gossip/core"
import { AddOns } from "@effect-gossip/dashboard/internal"
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Exit, Layer, Metric, Schema, Tracer } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as DurableEntity from "../../../src/DurableEntity.ts"
import { EntityStore } from "../../../src/EntityStore.ts"
import * as Metrics from "../../../src/internal/durable/metrics.ts"
import { runCluster } from "../../support/runCluster.ts"

const Job = Schema.Literals(["secret-quick", "secret-slow", "secret-failing"])

const Room = Entity.make("Room", [
  Rpc.make("Say"),
  Rpc.make("Plan", { payload: { job: Job, after: Schema.Int } }),
  Rpc.make("Start", { payload: { job: Job } })
])

const runJob = ({ payload }: { readonly payload: typeof Job.Type }) =>
  payload === "secret-failing" ? Effect.fail("secret-error") : Effect.sleep(payload === "secret-slow" ? "1 minute" : 0)

const jobs = { payload: Job, timeout: "5 minutes" } as const

const Rooms = DurableEntity.make(Room, { state: Schema.String, initial: "", timer: jobs, task: jobs }).toLayer(
  (state) => ({
    Say: () => Effect.asVoid(state.update(() => "secret-state")),
    Plan: ({ payload }) => state.setTimer(payload.job, { after: payload.after, name: "secret-name" }),
    Start: ({ payload }) => state.setTask("secret-name", payload.job),
    onTimer: runJob
  }),
  { onTask: runJob, maxIdleTime: "1 minute" }
)

const key = "Room/secret-id"
const room = Effect.map(Room.client, (room) => room("secret-id"))
const say = Effect.flatMap(room, (room) => room.Say())
const plan = (job: typeof Job.Type, after = 0) => Effect.flatMap(room, (room) => room.Plan({ job, after }))
const startTask = (job: typeof Job.Type) => Effect.flatMap(room, (room) => room.Start({ job }))

const kinds = [
  { kind: "timer", start: plan, problem: "TimersFail" },
  { kind: "task", start: startTask, problem: "TasksFail" }
] as const

/** Claims the row of the room, as another runner would. */
const claim = EntityStore.use((store) => store.claim([{ key, type: "Room", keepFor: 60_000 }], "other"))

/** Stores a row without the knowledge of the runner. */
const plant = (value: string, wake: number | null) =>
  Effect.andThen(
    claim,
    EntityStore.use((store) =>
      store.write([{
        key,
        owner: "other",
        version: 7,
        value,
        calls: "[]",
        isEmpty: false,
        expires: 2 ** 50,
        shard: "default:1/1",
        wake,
        events: [],
        trim: 0,
        trimmed: 0,
        receipts: []
      }])
    )
  )

const where = Status.Status.use(({ lookUp }) => lookUp("stored-entity:Room", "secret-id"))

type Sim = Simulation.Simulation<ClusterTest.Services>

/** Each document of these tests is checked for data of the application. */
const statusOf = Effect.fnUntraced(function*(sim: Sim) {
  const document = yield* sim.peek("n0", Status.Status.use(({ get }) => get))
  assert.notInclude(JSON.stringify(document), "secret")
  return { ...AddOns.entitiesOf(document)[0]!, problems: document.problems.map(({ kind }) => kind) }
})

const test = <E>(title: string, body: (sim: Sim, spans: ReadonlyArray<Tracer.Span>) => Effect.Effect<void, E>) =>
  it(title, () => {
    const spans: Array<Tracer.Span> = []
    const recording = Effect.map(
      Effect.tracer,
      (tracer) => Tracer.make({ span: (options) => spans[spans.push(tracer.span(options)) - 1]! })
    )
    const layer = Layer.provide(Rooms, Layer.effect(Tracer.Tracer, recording))
    const exit = runCluster(
      { nodes: 1, seed: 1, layer, shardingConfig: { shardsPerGroup: 1 } },
      (sim) => Effect.andThen(sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds" }), body(sim, spans))
    )
    if (Exit.isFailure(exit)) Effect.runSync(exit)
  })

test(
  "the status and the metrics count active entities, commits and their time",
  Effect.fnUntraced(function*(sim) {
    yield* sim.inject(Fault.storeOutage({ store: "entities", mode: "late", by: "300 millis" }))
    yield* sim.on("n0", Effect.andThen(say, plan("secret-quick", 60_000)))
    const { active, commitMillis, commits, problems } = yield* statusOf(sim)
    assert.deepStrictEqual({ active, commits, problems }, { active: 1, commits: 2, problems: [] })
    assert.closeTo(commitMillis, 600, 50)

    const series = (yield* sim.on("n0", Metric.snapshot)).filter(({ attributes }) => attributes?.["type"] === "Room")
    const stateOf = (metric: { readonly id: string }) => series.find(({ id }) => id === metric.id)?.state
    assert.include(stateOf(Metrics.active), { value: 1 })
    const commitTime = stateOf(Metrics.commitTime) as Metric.HistogramState
    assert.strictEqual(commitTime.count, 2)
    // The metric adds seconds and the status adds milliseconds, so the two sums can differ by a rounding error.
    assert.closeTo(commitTime.sum, commitMillis / 1000, 1e-9)
  })
)

test(
  "a write of a former owner counts as refused, and spans show each step",
  Effect.fnUntraced(function*(sim, spans) {
    yield* sim.on(
      "n0",
      Effect.gen(function*() {
        yield* say
        yield* claim
        yield* plan("secret-quick")
      })
    )
    yield* sim.advance("1 second")
    assert.strictEqual((yield* statusOf(sim)).refusedWrites, 1)
    const values = (name: string, attribute: string) =>
      spans.filter((span) => span.name === `DurableEntity.${name}`).map(({ attributes }) => attributes.get(attribute))
    assert.deepStrictEqual(values("load", "entities.active"), [1, 1])
    assert.deepStrictEqual(values("commit", "commits.refused"), [0, 1, 0, 0])
    assert.deepStrictEqual(values("timer", "entity.id"), ["secret-id"])
  })
)

test(
  "the lookup reads a row, but neither creates, loads nor claims it",
  Effect.fnUntraced(function*(sim) {
    assert.deepStrictEqual(yield* sim.on("n0", where), { status: "Empty" })
    assert.isUndefined(yield* sim.on("n0", EntityStore.use((store) => store.inspect(key))))

    yield* sim.on("n0", plant("12345", 2 ** 45))
    assert.include(yield* sim.on("n0", where), { status: "Stored", version: 7, size: 5, nextTimerAt: 2 ** 45 })
    assert.include(yield* statusOf(sim), { active: 0 })
  })
)

test(
  "the lookup tells running work from work that waits",
  Effect.fnUntraced(function*(sim) {
    yield* sim.on("n0", startTask("secret-slow"))
    yield* sim.advance("1 second")
    assert.deepInclude(yield* sim.on("n0", where), { running: { timers: 0, tasks: 1 }, nextTimerAt: null })

    // The newer task waits for the one that it has replaced.
    yield* sim.on("n0", startTask("secret-quick"))
    assert.deepInclude(yield* sim.on("n0", where), { running: { timers: 0, tasks: 1 }, nextTimerAt: -1 })

    yield* sim.advance("1 minute")
    yield* sim.on("n0", plan("secret-slow"))
    yield* sim.advance("1 second")
    assert.deepInclude(yield* sim.on("n0", where), { running: { timers: 1, tasks: 0 }, nextTimerAt: null })
  })
)

for (const mode of ["stall", "refuse"] as const) {
  test(
    `an idle runner reports an outage of the store in the mode ${mode}, until it ends`,
    Effect.fnUntraced(function*(sim) {
      const { end } = yield* sim.inject(Fault.storeOutage({ store: "entities", mode }))
      assert.deepStrictEqual(yield* sim.on("n0", where), { status: "StoreUnavailable" })
      yield* sim.advance("13 seconds")
      assert.deepStrictEqual((yield* statusOf(sim)).problems, ["EntityStoreFails"])
      yield* end
      yield* sim.advance("15 seconds")
      assert.deepStrictEqual((yield* statusOf(sim)).problems, [])
    })
  )
}

test(
  "a row that does not decode is a problem for a minute",
  Effect.fnUntraced(function*(sim) {
    yield* sim.on("n0", Effect.andThen(plant("secret-garbage", null), Effect.flip(say)))
    assert.deepStrictEqual((yield* statusOf(sim)).problems, ["UnreadableEntities"])
    yield* sim.advance("61 seconds")
    assert.deepStrictEqual((yield* statusOf(sim)).problems, [])
  })
)

for (const { kind, problem, start } of kinds) {
  test(
    `a ${kind} that keeps failing is a problem, but is not overdue`,
    Effect.fnUntraced(function*(sim) {
      yield* sim.on("n0", start("secret-failing"))
      yield* sim.advance("20 seconds")
      assert.deepInclude(yield* statusOf(sim), { problems: [problem], overdueTimers: 0 })
    })
  )

  test(
    `a slow ${kind} that has started in time is not overdue`,
    Effect.fnUntraced(function*(sim) {
      yield* sim.on("n0", start("secret-slow"))
      yield* sim.advance("25 seconds")
      assert.deepInclude(yield* statusOf(sim), { problems: [], overdueTimers: 0 })
    })
  )

  test(
    `each attempt of a ${kind} has a span with its failures`,
    Effect.fnUntraced(function*(sim, spans) {
      yield* sim.on("n0", start("secret-failing"))
      yield* sim.advance("2 seconds")
      const attempts = spans.filter(({ name }) => name === "DurableEntity.timer" || name === "DurableEntity.task")
      assert.deepStrictEqual(
        attempts.map(({ attributes, name }) => [name, attributes.get("entity.id"), attributes.get(`${kind}.failures`)]),
        [0, 1].map((failures) => [`DurableEntity.${kind}`, "secret-id", failures])
      )
    })
  )
}

test(
  "a timer that does not start is overdue, and then a problem",
  Effect.fnUntraced(function*(sim) {
    // the entity in memory knows of no timer, so each wake-up does nothing
    yield* sim.on("n0", Effect.andThen(say, plant("", 0)))
    yield* sim.advance("6 seconds")
    assert.deepInclude(yield* statusOf(sim), { problems: [], overdueTimers: 1 })
    yield* sim.advance("10 seconds")
    assert.deepStrictEqual((yield* statusOf(sim)).problems, ["TimersOverdue"])
  })
)

it("a fiber that the build of the handlers forks does not stay in the trace of the load", () => {
  const traces: Array<string> = []
  const poll = Effect.useSpan("poll", ({ traceId }) => Effect.sync(() => traces.push(traceId)))
  const layer = DurableEntity.make(Room, { state: Schema.String, initial: "" }).toLayer(() =>
    Effect.as(Effect.forkScoped(Effect.andThen(poll, poll)), {
      Say: () => Effect.void,
      Plan: () => Effect.void,
      Start: () => Effect.void
    })
  )
  const exit = runCluster(
    { nodes: 1, seed: 1, layer, shardingConfig: { shardsPerGroup: 1 } },
    (sim) => Effect.andThen(sim.on("n0", say), sim.advance("1 second"))
  )
  if (Exit.isFailure(exit)) Effect.runSync(exit)
  assert.strictEqual(new Set(traces).size, 2)
})
