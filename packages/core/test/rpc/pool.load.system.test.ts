import { Readiness } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Array, Context, Effect, Exit, Fiber, Layer, Schedule, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { RpcClientError } from "effect/rpc/RpcClientError"
import { ownerOf } from "../../src/rpc/internal/pool/owner.ts"
import { scaled } from "../support/scale.ts"

const Job = Schema.Struct({ id: Schema.Int, millis: Schema.Int, fails: Schema.Boolean })

class Jobs extends RpcGroup.make(Rpc.make("Run", { payload: Job, error: RpcClientError })) {}

class Workers extends Context.Service<Workers>()("@effect-gossip/core/test/rpc/pool.load.system.test/Workers", {
  make: MemberRpc.pool("workers", Jobs)
}) {}

/** What has happened to the jobs of a run, by their ids. */
class Log {
  started: Array<number> = []
  startedUnready: Array<number> = []
  succeeded: Array<number> = []
  failed: Array<string> = []
  readonly open = new Set<number>()
}

const Caller = Layer.effect(Workers, Workers.make)

/** A worker whose other layer needs 2 s to start. A job with `fails` passes on the `SocketOpenError` of its own call. */
const worker = (log: () => Log) => {
  const Handlers = Jobs.toLayer(Effect.gen(function*() {
    const readiness = yield* Readiness.Readiness
    const client = yield* MemberRpc.client(Jobs)
    return {
      Run: Effect.fnUntraced(function*(job: typeof Job.Type) {
        log().started.push(job.id)
        if (!(yield* readiness.isReady)) log().startedUnready.push(job.id)
        yield* Effect.sleep(job.millis)
        if (job.fails) yield* client.to("nobody").Run(job)
      })
    }
  }))
  const SlowStart = Layer.effectDiscard(Effect.sleep("2 seconds"))
  return Layer.mergeAll(Caller, Layer.provide(MemberRpc.layerPool("workers", Jobs), Handlers), SlowStart)
}

/** Starts a job in the background. The jobs alternate between `toAny` and `toOwner`. */
const submit = (log: Log, job: typeof Job.Type) =>
  Workers.use((pool) => {
    log.open.add(job.id)
    const client = job.id % 2 === 0 ? pool.toAny() : pool.toOwner(`job ${job.id}`)
    return Effect.forkScoped(Effect.onExit(client.Run(job), (exit) =>
      Effect.sync(() => {
        log.open.delete(job.id)
        if (Exit.isSuccess(exit)) log.succeeded.push(job.id)
        else log.failed.push(String(exit.cause))
      })))
  })

const seeds = Array.range(1, scaled(2, 10))

describe.each([200, 8000])("with handlers of %i ms", (millis) => {
  it.each(seeds)("a rolling deploy fails no call, and runs each once on a ready node (seed %i)", (seed) => {
    const log = new Log()
    const workers = ["w0", "w1", "w2"]
    Simulation.runSync({
      nodes: ["caller", ...workers],
      seed,
      link: { latency: 2 },
      layer: ({ name }) => name === "caller" ? Caller : worker(() => log)
    }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("6 seconds")
        let count = 0
        const submitNext = Effect.suspend(() => submit(log, { id: count++, millis, fails: false }))
        const caller = yield* sim.on("caller", Effect.forkScoped(Effect.repeat(submitNext, Schedule.spaced(50))))
        yield* sim.advance(2000 + 37 * seed)
        for (const name of workers) {
          yield* sim.join(`${name}.new`)
          const isReady = sim.on(`${name}.new`, Readiness.Readiness.use((readiness) => readiness.isReady))
          yield* sim.until(isReady, { atMost: "1 minute", every: "10 millis" })
          yield* sim.stop(name)
        }
        yield* sim.advance("2 seconds")
        yield* Fiber.interrupt(caller)
        yield* sim.until(Effect.sync(() => log.open.size === 0), { atMost: "1 minute" })
        assert.deepStrictEqual(log.failed, [])
        assert.deepStrictEqual(log.startedUnready, [])
        assert.deepStrictEqual(log.started.toSorted((a, b) => a - b), Array.range(0, count - 1))
        assert.isAbove(count, 200)
      }))
  })
})

it.each(seeds)("12 members share the keys fairly, and a 13th takes only its own share (seed %i)", (seed) => {
  const all = Array.makeBy(13, (index) => ({ id: `shop-${seed}-${index}` }))
  const twelve = all.slice(0, 12)
  const keys = Array.makeBy(120_000, (index) => seed % 2 === 0 ? `user:${index}` : `${index}`)
  const before = keys.map((key) => ownerOf(key, twelve))
  for (const member of twelve) {
    assert.approximately(before.filter((owner) => owner === member).length / (keys.length / 12), 1, 0.05)
  }
  const moved = keys.map((key) => ownerOf(key, all)).filter((owner, index) => owner !== before[index])
  assert.isBelow(moved.length / keys.length, 0.09)
  assert.deepStrictEqual([...new Set(moved)], [all[12]])
})

it("no call runs twice during random faults", () => {
  const nodes = ["n0", "n1", "n2", "n3"]
  let log = new Log()
  const found = Simulation.explore({
    nodes,
    seeds: scaled(3, 100),
    maxShrinks: 20,
    faults: Fault.arbitraryUnsafe(nodes, {
      kinds: ["Crash", "Pause", "Partition", "OneWayPartition", "Link", "ResetConnections"],
      from: "5 seconds",
      within: "20 seconds",
      longest: "15 seconds",
      moves: false
    }),
    layer: worker(() => log),
    program: (sim) =>
      Effect.gen(function*() {
        log = new Log()
        for (let id = 0; id < 300; id++) {
          yield* sim.advance("100 millis")
          const running = sim.running()
          const name = running[id % running.length]
          if (name === undefined) continue
          // Graceful restarts add refusals to the faults.
          const action = id % 70 === 69
            ? Effect.andThen(sim.stop(name), sim.start(name))
            : sim.on(name, submit(log, { id, millis: 1000 * (id % 5), fails: id % 7 === 0 }))
          yield* Effect.forkScoped(Effect.ignore(action), { startImmediately: true })
        }
        yield* sim.heal
        yield* sim.advance("1 minute")
        assert.deepStrictEqual([...log.open], [])
        assert.strictEqual(new Set(log.started).size, log.started.length)
        assert.includeMembers(log.started, log.succeeded)
        assert.isAbove(log.succeeded.length, 20)
      })
  })
  assert(found._tag === "Passed", Simulation.format(found))
})
