import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Exit, Fiber, Layer, Schedule, Schema, Stream } from "effect"
import { ClusterSchema, Entity } from "effect/cluster"
import { Rpc, RpcMiddleware } from "effect/rpc"
import { cluster, ids, nodeName, situations, start } from "./moves.ts"

const Job = Entity.make("Job", [
  Rpc.make("Run", { payload: { millis: Schema.Int }, success: Schema.String, error: Schema.Int }),
  Rpc.make("Follow", { success: Schema.String, stream: true }),
  Rpc.make("Host", { success: Schema.String })
])

const job = (id: string) => Effect.map(Job.client, (job) => job(id))
const run = (id: string, millis = 0) => Effect.flatMap(job(id), (job) => job.Run({ millis }))
const follow = (id: string) => Effect.flatMap(job(id), (job) => Stream.mkString(job.Follow()))

type Fault = "handler" | "build" | "rebuild"

/** Entities that have defects only at `n0`. A restart takes longer than a deploy may. */
const jobs = (fault: Fault, defectRetryPolicy = Schedule.spaced("8 seconds")) => {
  const built = new Set<string>()
  const build = Effect.gen(function*() {
    const name = yield* nodeName
    const { entityId } = yield* Entity.CurrentAddress
    const answer = name === "n0" ? Effect.die("broken") : Effect.succeed(name)
    if (fault === "build" || fault === "rebuild" && built.has(entityId)) yield* answer
    built.add(entityId)
    return Job.of({
      Run: ({ payload }) => Effect.delay(answer, payload.millis),
      Follow: () => Stream.fromEffect(answer),
      Host: () => Effect.succeed(name)
    })
  })
  return Job.toLayer(build, { defectRetryPolicy })
}

for (const fault of ["handler", "build", "rebuild"] as const) {
  for (const [name, { caller, move }] of Object.entries(situations)) {
    it.simulation(
      `calls go on after a defect in a ${fault} when ${name}`,
      cluster(jobs(fault, Schedule.spaced(fault === "rebuild" ? "700 millis" : "8 seconds"))),
      Effect.fnUntraced(function*(sim) {
        yield* start(sim, caller)
        const answers = ids.map(() => new Array<string>())
        const record = (call: typeof follow | typeof run) => (id: string, index: number) =>
          Effect.forkScoped(Effect.map(call(id), (name) => answers[index]!.push(name)))
        yield* sim.on(caller, Effect.all([Effect.forEach(ids, record(run)), Effect.forEach(ids, record(follow))]))
        yield* sim.advance("1 second")
        // these calls arrive during the restart
        yield* sim.on(caller, Effect.forEach(ids, record(run)))
        yield* Effect.forkChild(move(sim))
        yield* sim.advance("2500 millis")
        const moved = answers.filter(({ length }) => length > 0)
        assert.isNotEmpty(moved)
        for (const names of moved) assert.deepStrictEqual(names, ["n1", "n1", "n1"])
      })
    )
  }

  for (const caller of ["n0", "client"]) {
    it.simulation(
      `a call from ${caller} fails with the defect of a ${fault} that lasts for 30 s`,
      cluster(jobs(fault)),
      Effect.fnUntraced(function*(sim) {
        yield* start(sim, caller)
        const since = sim.now()
        const calls = Effect.all([Effect.exit(run("a")), Effect.exit(follow("b"))], { concurrency: 2 })
        for (const exit of yield* sim.on(caller, Effect.timeout(calls, "40 seconds"))) {
          assert.isTrue(Exit.hasDies<string, unknown>(exit))
          assert.include(String(exit), "broken")
        }
        assert.isAtLeast(sim.now() - since, 30_000)
      })
    )
  }
}

it.simulation(
  "calls go on after a defect while their runner stops",
  cluster(jobs("handler")),
  (sim) =>
    Effect.gen(function*() {
      yield* start(sim, "client")
      const calls = yield* Effect.forkChild(
        sim.on("client", Effect.all([run("a", 1000), run("a", 1000)], { concurrency: 2 }))
      )
      yield* sim.advance("100 millis")
      yield* situations["the runner stops"].move(sim)
      assert.deepStrictEqual(yield* Effect.timeout(Fiber.join(calls), "5 seconds"), ["n1", "n1"])
    })
)

const Poll = Entity.make("Poll", [
  Rpc.make("Annotated", { success: Schema.String }).annotate(ClusterSchema.InterruptOnTermination, true),
  Rpc.make("Cancelled", { success: Schema.String })
])
const atFirstRunner = (effect: Effect.Effect<never>) =>
  Effect.flatMap(nodeName, (name) => name === "n0" ? effect : Effect.succeed(name))
const Polls = Poll.toLayer({
  Annotated: () => atFirstRunner(Effect.never),
  Cancelled: () => atFirstRunner(Effect.delay(Effect.interrupt, "1 second"))
})

for (const tag of ["Annotated", "Cancelled"] as const) {
  it.simulation(
    `a runner that stops passes on an interrupt that no defect has caused: ${tag}`,
    cluster(Polls),
    Effect.fnUntraced(function*(sim) {
      yield* start(sim, "client")
      const poll = Effect.flatMap(Poll.client, (poll) => Effect.exit(poll("a")[tag]()))
      const call = yield* Effect.forkChild(sim.on("client", poll))
      yield* sim.advance("100 millis")
      yield* situations["the runner stops"].move(sim)
      assert.isTrue(Exit.hasInterrupts(yield* Fiber.join(call)))
    })
  )
}

const SlowJobs = Job.toLayer(
  Effect.as(
    Effect.uninterruptible(Effect.sleep("4 seconds")),
    Job.of({ Run: () => nodeName, Follow: () => Stream.empty, Host: () => nodeName })
  )
)

it.simulation(
  "calls end if their shard leaves and returns during a slow build",
  cluster(SlowJobs),
  Effect.fnUntraced(function*(sim) {
    yield* start(sim, "n0")
    const calls = yield* Effect.forkChild(sim.on("n0", Effect.forEach(ids, (id) => run(id), { concurrency: 4 })))
    yield* sim.join("n1")
    yield* sim.advance("1500 millis")
    yield* sim.stop("n1")
    assert.deepStrictEqual(yield* Effect.timeout(Fiber.join(calls), "8 seconds"), ["n0", "n0", "n0", "n0"])
  })
)

const StuckJobs = Job.toLayer({
  Run: () => Effect.die("broken"),
  Follow: () => Rpc.wrap({ fork: true, uninterruptible: true })(Stream.never),
  Host: () => nodeName
})

it.simulation(
  "a runner stops although an uninterruptible stream holds up a restart",
  cluster(StuckJobs),
  Effect.fnUntraced(function*(sim) {
    yield* start(sim, "client")
    yield* sim.on(
      "client",
      Effect.all([Effect.forkScoped(follow("a")), Effect.forkScoped(Effect.delay(run("a"), 100))])
    )
    yield* sim.advance("1 second")
    const stop = yield* Effect.forkDetach(sim.stop("n0"))
    yield* sim.advance("2500 millis")
    assert.isDefined(stop.pollUnsafe())
  })
)

let attempts = 0
const Throwing = Job.toLayer({
  Run: (): Effect.Effect<string> => {
    throw new Error(`attempt ${++attempts}`)
  },
  Follow: () => Stream.empty,
  Host: () => nodeName
})

it.simulation(
  "an entity does not repeat a call that has failed with its defect",
  cluster(Throwing),
  (sim) =>
    Effect.gen(function*() {
      yield* start(sim, "n0")
      const exit = yield* sim.on("n0", Effect.timeout(Effect.exit(run("a")), "40 seconds"))
      assert.strictEqual(
        yield* sim.on("n0", Effect.flatMap(job("a"), (job) => Effect.timeout(job.Host(), "11 seconds"))),
        "n0"
      )
      assert.include(String(exit), `attempt ${attempts}`)
    })
)

class Broken extends RpcMiddleware.Service<Broken>()("test/Broken") {}

const Gate = Entity.make("Gate", [Rpc.make("Pass").middleware(Broken)])
const Gates = Layer.provide(
  Gate.toLayer({ Pass: () => Effect.void }),
  Layer.succeed(Broken, () => Effect.die("broken"))
)

it.simulation("a call fails if its middleware has a lasting defect", cluster(Gates), (sim) =>
  Effect.gen(function*() {
    yield* start(sim, "n0")
    const pass = Effect.flatMap(Gate.client, (gate) => gate("a").Pass())
    const exit = yield* sim.on("n0", Effect.timeout(Effect.exit(pass), "50 seconds"))
    assert.include(String(exit), "the entity keeps restarting")
  }))
