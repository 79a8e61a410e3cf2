/** Scheduled jobs whose runs do not finish, and jobs whose schedule changes. */
import { Address, Gossip, MemoryTransport, Overview, Status, Swim } from "@effect-gossip/core"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, Operation, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Cron from "effect/Cron"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Queue from "effect/Queue"
import * as TestClock from "effect/testing/TestClock"

type Sim = Simulation.Simulation<Lease.Lease>

/** A start of the job. The times are seconds since midnight. */
interface Start {
  readonly scheduled: number
  readonly at: number
  readonly node: string
}

interface Scenario {
  readonly nodes: number
  readonly schedule: string | ((node: Simulation.SimulatedNode) => string | Cron.Cron)
  readonly options?: Lease.CronOptions
  /**
   * The kind of work. `blocks` freezes its process for 3.5 s, and then has more work. `computes` freezes it for 20 s,
   * and then ends. `kills` crashes the process, which a supervisor restarts. `works` takes 5 s.
   */
  readonly attempt?: (start: Start) => "blocks" | "computes" | "kills" | "works" | "ends"
}

const secondsOf = (time: DateTime.Utc) => DateTime.toEpochMillis(time) / 1000 % 86_400
const scheduled = (starts: ReadonlyArray<Start>) => starts.map(({ scheduled }) => scheduled)
const gapsOf = (starts: ReadonlyArray<Start>) => starts.slice(1).map(({ at }, index) => at - starts[index]!.at)

const simulate = (
  { attempt = () => "ends", nodes, options, schedule }: Scenario,
  program: (sim: Sim, starts: ReadonlyArray<Start>) => Effect.fn.Return<void, Error>
) => {
  const starts: Array<Start> = []
  let harms: Queue.Queue<readonly [string, "blocks" | "computes" | "kills"]>
  const seeds = ["n0", "n1", "n2"].slice(0, nodes)
  const layer = (info: Simulation.SimulatedNode) => {
    const node = info.name
    const run = Effect.fnUntraced(function*({ scheduledAt }: Lease.CronRun) {
      const start = { node, scheduled: secondsOf(scheduledAt), at: secondsOf(yield* DateTime.now) }
      starts.push(start)
      const kind = attempt(start)
      if (kind === "ends") return
      if (kind === "works") return yield* Effect.sleep("5 seconds")
      yield* Queue.offer(harms, [node, kind])
      yield* Effect.sleep(1)
      if (kind !== "computes") yield* Effect.sleep("1 second")
    })
    const job = Lease.cron("report", typeof schedule === "string" ? schedule : schedule(info), run, options)
    return Layer.provideMerge(Layer.effectDiscard(Effect.forkScoped(job)), LeaseTest.layer())
  }
  // A deploy replaces all seeds, and the new nodes must go on without them.
  Simulation.runSync({ nodes, gossip: { seeds, initialClusterState: "new" }, layer }, (sim) =>
    Effect.gen(function*() {
      harms = yield* Queue.unbounded<readonly [string, "blocks" | "computes" | "kills"]>()
      const harm = Effect.flatMap(Queue.take(harms), ([node, kind]) =>
        kind === "kills"
          ? Effect.gen(function*() {
            yield* sim.crash(node)
            yield* Effect.sleep(500)
            yield* sim.start(node)
          })
          : Effect.asVoid(sim.inject(Fault.pause(node, { for: kind === "blocks" ? 3500 : 20_000 }))))
      yield* Effect.forkScoped(Effect.forever(harm))
      yield* Effect.gen(() => program(sim, starts))
    }))
  return starts
}

const until = (sim: Sim, seconds: number) => Effect.suspend(() => sim.advance(seconds * 1000 - sim.now()))
const documents = (sim: Sim) =>
  Effect.forEach(sim.running(), (name) => sim.peek(name, Status.Status.use(({ get }) => get)))
const isSkipping = ({ kind }: { readonly kind: string }) => kind === "RunsSkipped"
const reporters = (sim: Sim) =>
  Effect.map(documents(sim), (all) => all.filter(({ problems }) => problems.some(isSkipping)).length)

describe.each<[number, "blocks" | "kills"]>([
  [1, "blocks"],
  [1, "kills"],
  [2, "kills"],
  [3, "blocks"],
  [5, "kills"]
])("with %d nodes, a job that %s its process", (nodes, harm) => {
  it("skips a run after three attempts, and is a problem until the next run has finished", () => {
    const attempt = ({ scheduled }: Start) => scheduled === 10 ? harm : "ends"
    const starts = simulate({ nodes, attempt, schedule: "10 */2 * * * *" }, function*(sim) {
      yield* until(sim, 60)
      assert.strictEqual(yield* reporters(sim), nodes)
      yield* until(sim, 135)
      assert.strictEqual(yield* reporters(sim), 0)
    })
    assert.deepStrictEqual(scheduled(starts), [10, 10, 10, 130])
    assert.isBelow(starts[3]!.at, 131)
  })
})

describe("Lease.cron on three nodes", () => {
  const base = { nodes: 3 }

  it("pauses longer across scheduled times, until a run finishes", () => {
    const attempt = ({ at }: Start) => at < 100 || at > 210 ? "blocks" : "ends"
    const starts = simulate({ ...base, attempt, schedule: "* * * * * *" }, function*(sim) {
      yield* until(sim, 100)
      assert.strictEqual(yield* reporters(sim), 3)
      yield* until(sim, 222)
    })
    const pauses = [...gapsOf(starts.slice(0, 5)), ...gapsOf(starts.filter(({ at }) => at > 210))]
    assert.lengthOf(pauses, 5)
    // the failover takes up to 4.5 s
    for (const [index, pause] of [2, 8, 32, 128, 2].entries()) assert.approximately(pauses[index]!, pause + 3.5, 1)
  })

  it("counts no orderly stop", () => {
    const scenario: Scenario = {
      ...base,
      schedule: "10 0 * * * *",
      attempt: () => "works",
      options: { maxAttempts: 1 }
    }
    const starts = simulate(scenario, function*(sim, starts) {
      for (let count = 1; count <= 4; count++) {
        yield* sim.until(Effect.sync(() => starts.length === count), { atMost: "11 seconds", every: 100 })
        yield* sim.advance(4600)
        const { node } = starts.at(-1)!
        yield* sim.stop(node)
        yield* sim.start(node)
      }
      yield* sim.advance("10 seconds")
    })
    assert.deepStrictEqual(scheduled(starts), [10, 10, 10, 10, 10])
    assert.isBelow(Math.max(...gapsOf(starts)), 6.5)
  })

  it("accepts the end of a run from a node that has lost the lease", () => {
    simulate({ ...base, nodes: 5, schedule: "10 0 * * * *", attempt: () => "computes" }, function*(sim, starts) {
      yield* until(sim, 70)
      assert.isAtMost(starts.length, 3)
      assert.strictEqual(yield* reporters(sim), 0)
    })
  })

  it.each<[string, Scenario["schedule"]]>([
    ["schedule", ({ version }) => version === 1 ? "10 0 0 * * *" : "20 0 0 * * *"],
    ["time zone", ({ version }) => Cron.parseUnsafe("10 0,1 1 * * *", version === 1 ? "+01:00" : "+00:59")]
  ])("makes up no run for a changed %s", (kind, schedule) => {
    const isZone = kind === "time zone"
    const starts = simulate({ ...base, schedule }, function*(sim) {
      yield* until(sim, isZone ? 135 : 25)
      yield* sim.perform(Operation.rollingDeploy({ version: 2 }))
      yield* sim.advance("10 seconds")
    })
    assert.deepStrictEqual(scheduled(starts), isZone ? [10, 70] : [10])
  })

  it("makes up no run while two schedules run side by side, or after a roll-back", () => {
    const versions = new Map<string, number>()
    const schedule: Scenario["schedule"] = ({ name }) => versions.get(name) === 2 ? "30 * * * * *" : "10 * * * * *"
    const starts = simulate({ ...base, schedule }, function*(sim, starts) {
      const restart = (node: string, version: number) =>
        Effect.gen(function*() {
          yield* sim.stop(node)
          yield* Effect.sync(() => versions.set(node, version))
          yield* sim.start(node)
        })
      yield* until(sim, 12)
      const old = starts[0]!.node
      for (const node of sim.running().filter((node) => node !== old)) {
        yield* restart(node, 2)
        yield* sim.advance(6000)
      }
      // the new version has waited since before its time
      yield* until(sim, 35)
      yield* restart(old, 1)
      yield* until(sim, 75)
      // a roll-back, after a time of the old schedule
      for (const node of sim.running().filter((node) => node !== old)) {
        yield* restart(node, 1)
        yield* sim.advance(6000)
      }
      yield* until(sim, 135)
    })
    assert.deepStrictEqual(scheduled(starts), [10, 130])
  })

  it.effect("starts a run at its time, and repeats an interrupted one, under TestClock", () =>
    Effect.gen(function*() {
      const context = yield* Layer.build(
        Lease.layer().pipe(
          Layer.provide(Gossip.layer({ name: "n0" })),
          Layer.provide(Swim.layer()),
          Layer.provide(MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:7946") }))
        )
      )
      let starts = 0
      const run = Effect.andThen(Effect.sync(() => starts++), Effect.never)
      const job = Context.get(context, Lease.Lease).cron("report", "10 0 * * * *", run, { maxAttempts: 1 })
      for (const expected of [1, 2]) {
        const fiber = yield* Effect.forkChild(job)
        yield* TestClock.adjust("10 seconds")
        assert.strictEqual(starts, expected)
        yield* Fiber.interrupt(fiber)
      }
    }).pipe(Effect.scoped, Effect.provide([MemoryTransport.layerNetwork, LeaseStore.layerMemory])))
})

describe("Lease.cron on two nodes", () => {
  const base = { nodes: 2, schedule: "10 0 * * * *" } as const

  it("skips a run after maxAttempts, and the overview names the job once", () => {
    const starts = simulate({ ...base, attempt: () => "blocks", options: { maxAttempts: 2 } }, function*(sim) {
      yield* until(sim, 60)
      const { problems } = Overview.compare(
        (yield* documents(sim)).map((document) => ({
          document,
          askedAt: document.writtenAt,
          receivedAt: document.writtenAt
        }))
      )
      assert.deepStrictEqual(problems.map(({ about, kind }) => [kind, about]), [["RunsSkipped", "report"]])
    })
    assert.deepStrictEqual(scheduled(starts), [10, 10])
  })

  it("gives each run its own attempts", () => {
    const scenario: Scenario = {
      ...base,
      schedule: "10 */2 * * * *",
      attempt: () => "kills",
      options: { maxAttempts: 2 }
    }
    const starts = simulate(scenario, function*(sim) {
      yield* until(sim, 180)
    })
    assert.deepStrictEqual(scheduled(starts), [10, 10, 130, 130])
  })

  it("keeps the count and the pause through a deploy with another schedule", () => {
    const schedule: Scenario["schedule"] = ({ version }) => version === 1 ? "10 0 * * * *" : "10 1 * * * *"
    const starts = simulate({ ...base, schedule, attempt: () => "blocks" }, function*(sim) {
      yield* until(sim, 21)
      yield* sim.perform(Operation.rollingDeploy({ version: 2 }))
      yield* until(sim, 65)
    })
    assert.deepStrictEqual(scheduled(starts), [10, 10, 10])
    assert.isAbove(gapsOf(starts)[1]!, 11)
  })

  it("counts no orderly stop of a job that outlives the lease layer", () => {
    let starts = 0
    const job = Lease.cron("report", base.schedule, Effect.andThen(Effect.sync(() => starts++), Effect.never), {
      maxAttempts: 1
    })
    Simulation.runSync({ nodes: 1 }, (sim) =>
      sim.on(
        "n0",
        Effect.gen(function*() {
          const outer = yield* Effect.scope
          const useLeases = Effect.andThen(Effect.forkIn(job, outer), Effect.sleep("12 seconds"))
          yield* Effect.replicateEffect(Effect.provide(useLeases, LeaseTest.layer()), 2)
        })
      ))
    assert.strictEqual(starts, 2)
  })

  it("counts no attempt that an outage of the store has kept from starting", () => {
    const starts = simulate({ ...base, options: { maxAttempts: 1 } }, function*(sim) {
      yield* sim.inject(Fault.storeOutage({ mode: "refuse", at: 9900, for: 5000 }))
      yield* until(sim, 25)
    })
    assert.deepStrictEqual(scheduled(starts), [10])
  })

  it("shortens a pause that a wrong clock has recorded", () => {
    const attempt = ({ at }: Start) => at < 12 ? "kills" : "ends"
    const starts = simulate({ ...base, nodes: 1, attempt }, function*(sim) {
      yield* until(sim, 12)
      yield* sim.inject(Fault.clockJump("n0", "30 minutes"))
      yield* until(sim, 14.5)
      yield* sim.inject(Fault.clockJump("n0", "-30 minutes"))
      yield* until(sim, 25)
    })
    assert.deepStrictEqual(scheduled(starts), [10, 10])
  })

  it("fails for a number of attempts below 1", () => {
    const { reason } = Simulation.runSync(
      { nodes: 1, layer: LeaseTest.layer() },
      (sim) => sim.on("n0", Effect.flip(Lease.cron("report", "* * * * *", Effect.void, { maxAttempts: 0 })))
    )
    assert.strictEqual(reason._tag, "InvalidOption")
  })
})
