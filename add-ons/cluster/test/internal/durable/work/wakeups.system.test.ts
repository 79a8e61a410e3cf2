import { Fault } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Entity, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import { EntityStore, makeMemory } from "../../../../src/EntityStore.ts"
import * as Wakeups from "../../../../src/internal/durable/work/wakeups.ts"
import { inCluster } from "../cluster.ts"
import { add, boxes, call, kinds, type Scripts, startWork } from "../scripts.ts"

const hour = 3_600_000

describe("a wrong clock", () => {
  const scripts: Scripts = {
    timer: (state, name) => startWork("timer", state, name),
    task: (state, name) => startWork("task", state, name),
    soon: (state, script) => state.setTimer(script, { after: "2 seconds" }),
    fire: (state) => add(state, "fired")
  }

  it("stops no timer after its correction", () =>
    inCluster(
      boxes(scripts),
      Effect.fnUntraced(function*({ owner, run, sim }) {
        yield* run("soon", "fire")
        yield* sim.advance("1 second")
        yield* sim.inject(Fault.clockJump(owner, -hour))
        yield* sim.advance("5 seconds")
        yield* sim.inject(Fault.clockJump(owner, hour))
        yield* sim.advance("1100 millis")
        assert.strictEqual(yield* run("get"), "fired")
      }),
      { nodes: 1 }
    ))

  it("of a former owner does not delay a task", () =>
    inCluster(
      boxes(scripts, {
        work: { slow: ({ finish }) => Effect.delay(finish((state) => add(state, "fired")), "1 second") }
      }),
      Effect.fnUntraced(function*({ owner, run, sim }) {
        yield* sim.inject(Fault.clockJump(owner, hour))
        yield* run("task", "slow")
        yield* sim.kill(owner)
        yield* sim.advance("10 seconds")
        assert.strictEqual(yield* run("get"), "fired")
      })
    ))

  it.each(kinds)("does not extend the pause after a failure of a %s", (kind) => {
    let attempts = 0
    inCluster(
      boxes({ ...scripts, flaky: (state) => ++attempts < 4 ? Effect.fail("error") : add(state, "fired") }),
      Effect.fnUntraced(function*({ owner, run, sim }) {
        yield* sim.inject(Fault.clockJump(owner, hour))
        yield* run(kind, "flaky")
        yield* sim.advance("6 seconds")
        assert.strictEqual(attempts, 3)
        yield* sim.inject(Fault.clockJump(owner, -hour))
        yield* sim.advance("7 seconds")
        assert.strictEqual(yield* run("get"), "fired")
      }),
      { nodes: 1 }
    )
  })
})

describe("timers and tasks that hang", () => {
  const Mail = Entity.make("Mail", [Rpc.make("Send")])
  /** `Send` adds a task. A stored timer hangs in the same way. */
  const mails = (onStart: () => void) => {
    const hang = () => Effect.andThen(Effect.sync(onStart), Effect.never)
    const work = { payload: Schema.Null, timeout: "5 minutes" } as const
    return DurableEntity.make(Mail, { state: Schema.Null, initial: null, timer: work, task: work })
      .toLayer((state) => ({ Send: () => state.addTask(null), onTimer: hang }), { onTask: hang, mailboxCapacity: 2 })
  }
  const oneShard = { nodes: 1, shardingConfig: { shardsPerGroup: 1 } }

  it("take no place in a mailbox", () => {
    let started = 0
    inCluster(
      Layer.merge(boxes(), mails(() => started++)),
      Effect.fnUntraced(function*({ owner, sim }) {
        const mail = yield* sim.on(owner, Mail.client)
        for (const id of "abcdeabcde") {
          yield* sim.on(owner, mail(id).Send())
          yield* sim.advance("100 millis")
        }
        assert.strictEqual(started, 10)
      }),
      oneShard
    )
  })

  it("in the build of their handlers give up their place, and run again", () => {
    let [builds, fired] = [0, 0]
    // the limit of a load is `timeout` plus the timeout of a task
    const work = { payload: Schema.Null, timeout: "1 second" } as const
    const layer = DurableEntity.make(Mail, {
      state: Schema.Null,
      initial: null,
      timer: work,
      task: work,
      timeout: "1 second"
    })
      .toLayer(
        (state) =>
          Effect.as(++builds === 2 ? Effect.never : Effect.void, {
            Send: () => state.setTimer(null, { after: "12 seconds" }),
            onTimer: () => Effect.sync(() => void fired++)
          }),
        { onTask: () => Effect.void }
      )
    inCluster(
      Layer.merge(boxes(), layer),
      Effect.fnUntraced(function*({ owner, sim }) {
        yield* sim.on(owner, Effect.flatMap(Mail.client, (mail) => mail("a").Send()))
        yield* sim.advance("16 seconds")
        assert.deepStrictEqual([builds, fired], [3, 1])
      }),
      oneShard
    )
  })

  it.each(kinds)("delay no timer of another type, even if they fill the schedule: %ss", (kind) => {
    let started = 0
    const timers = [{ id: "t", at: 0, failures: 0, isTask: kind === "task", payload: { version: 1, data: null } }]
    const value = JSON.stringify({ state: null, timers, history: { epoch: "", last: 0, trimmed: 0, deleted: 0 } })
    const row = { owner: "test", version: 1, value, calls: "[]", isEmpty: false, expires: 2 ** 50, shard: "default:1" }
    const keys = Array.from({ length: 13_500 }, (_, index) => `Mail/${index}`)
    const plant = Effect.gen(function*() {
      const store = yield* EntityStore
      yield* store.claim(keys.map((key) => ({ key, type: "Mail", keepFor: 1000 })), "test")
      yield* store.write(keys.map((key) => ({ ...row, key, wake: 0, events: [], trim: 0, trimmed: 0, receipts: [] })))
    })
    // only the poll can find a timer that is so far ahead
    const seats = boxes({
      set: (state) => state.setTimer("fire", { after: "12 seconds" }),
      fire: (s) => add(s, "fired")
    })
    inCluster(
      Layer.merge(seats, mails(() => started++)),
      Effect.fnUntraced(function*({ owner, run, sim }) {
        yield* sim.on(owner, plant)
        yield* sim.on(owner, call("a", "set"))
        yield* sim.advance("12500 millis")
        assert.strictEqual(started, 2048)
        assert.strictEqual(yield* run("get"), "fired")
      }),
      oneShard
    )
  })
})

it.effect("a test has no poll, so its schedule takes any number of entities", () =>
  Effect.gen(function*() {
    let woken = 0
    const { register, scheduleNext } = yield* Wakeups.make(yield* makeMemory, {} as Sharding.Sharding["Service"])
    yield* register("Box", () => Effect.sync(() => void woken++))
    for (let id = 0; id < 20_001; id++) scheduleNext(`Box/${id}`, { timer: 0, task: Infinity })
    yield* Effect.replicateEffect(Effect.yieldNow, 5000, { discard: true })
    assert.strictEqual(woken, 20_001)
  }))
