import { assert, describe, it } from "@effect/vitest"
import { Effect, Latch, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import { EntityStore } from "../../../../src/EntityStore.ts"
import { inCluster } from "../cluster.ts"
import { boxes } from "../scripts.ts"

const Hook = Entity.make("Hook", [Rpc.make("Deliver"), Rpc.make("Arm", { payload: { after: Schema.Int } })])
const work = { payload: Schema.Null }
const Hooks = DurableEntity.make(Hook, { state: Schema.Null, initial: null, timer: work, task: work })

/** The tasks hang until `gate` opens. */
const makeHooks = () => {
  const seen = { started: 0, loads: 0, inMemory: 0, fired: [] as Array<string> }
  const gate = Latch.makeUnsafe()
  const countLoad = Effect.acquireRelease(
    Effect.sync(() => {
      seen.loads++
      seen.inMemory++
    }),
    () => Effect.sync(() => seen.inMemory--)
  )
  const hooks = Hooks.toLayer((state) =>
    Effect.as(countLoad, {
      Deliver: () => state.addTask(null),
      Arm: ({ payload }) => state.setTimer(null, payload),
      onTimer: () => Effect.sync(() => seen.fired.push(state.id))
    }), { onTask: () => Effect.andThen(Effect.sync(() => seen.started++), gate.await) })
  return { seen, gate, layer: Layer.merge(boxes(), hooks) }
}

/** Stores entities with due tasks, as a restart finds them. */
const plant = Effect.fnUntraced(function*(count: number, tasksEach = 1) {
  const task = { at: 0, failures: 0, isTask: true, payload: { version: 1, data: null } }
  const timers = Array.from({ length: tasksEach }, (_, index) => ({ ...task, id: `t${index}` }))
  const value = JSON.stringify({ state: null, timers, history: { epoch: "", last: 0, trimmed: 0, deleted: 0 } })
  const row = { owner: "test", version: 1, value, calls: "[]", isEmpty: false, expires: 2 ** 50, shard: "default:1" }
  const keys = Array.from({ length: count }, (_, index) => `Hook/${index}`)
  const store = yield* EntityStore
  yield* store.claim(keys.map((key) => ({ key, type: "Hook", keepFor: 1000 })), "test")
  yield* store.write(keys.map((key) => ({ ...row, key, wake: 0, events: [], trim: 0, trimmed: 0, receipts: [] })))
})

const oneShard = { nodes: 1, shardingConfig: { shardsPerGroup: 1 } }

describe("tasks that hang", () => {
  it("delay no timer if each of them has a wake-up of its own", () => {
    const { layer, seen } = makeHooks()
    inCluster(
      layer,
      Effect.fnUntraced(function*({ owner, sim }) {
        const hook = yield* sim.on(owner, Hook.client)
        const ids = Array.from({ length: 35 }, (_, id) => `dead-${id}`)
        for (let round = 0; round < 60; round++) {
          yield* sim.on(owner, Effect.forEach(ids, (id) => hook(id).Deliver(), { concurrency: "unbounded" }))
          yield* sim.advance("100 millis")
        }
        for (const id of ["dead-0", "healthy"]) yield* sim.on(owner, hook(id).Arm({ after: 1000 }))
        yield* sim.advance("1200 millis")
        assert.deepStrictEqual([seen.started, seen.fired], [35 * 60, ["dead-0", "healthy"]])
      }),
      oneShard
    )
  })

  it("delay no timer, also as a backlog beyond the limit of entities", () => {
    const { gate, layer, seen } = makeHooks()
    inCluster(
      layer,
      Effect.fnUntraced(function*({ owner, sim }) {
        const hook = yield* sim.on(owner, Hook.client)
        yield* sim.on(owner, plant(4200))
        yield* sim.advance("6 seconds")
        assert.deepStrictEqual([seen.started, seen.inMemory], [2048, 2048])

        // The tasks of "0" are running, and those of "999" are waiting. Only a poll finds the later timers.
        const ids = ["0", "999", "healthy"]
        for (const after of [1000, 20_000]) {
          const loadsBefore = seen.loads
          for (const id of ids) yield* sim.on(owner, hook(id).Arm({ after }))
          yield* sim.advance(after + 200)
          assert.sameMembers(seen.fired.splice(0), ids)
          assert.isAtMost(seen.loads - loadsBefore, 4)
        }

        yield* sim.on(owner, gate.open)
        yield* sim.advance("1 second")
        assert.strictEqual(seen.started, 4200)
      }),
      oneShard
    )
  })
})

describe("entities that always have a running task", () => {
  it("take turns with the entities beyond the limit", () => {
    const served = new Set<string>()
    const hooks = Hooks.toLayer(() => ({
      Deliver: () => Effect.void,
      Arm: () => Effect.void,
      onTimer: () => Effect.void
    }), {
      onTask: Effect.fnUntraced(function*({ entityId, finish, id }) {
        served.add(entityId)
        // The two tasks of an entity never end at the same time.
        yield* Effect.sleep(id === "t0" ? "10 seconds" : "20 seconds")
        return finish((state) => state.addTask(null))
      })
    })
    inCluster(
      Layer.merge(boxes(), hooks),
      Effect.fnUntraced(function*({ owner, sim }) {
        yield* sim.on(owner, plant(2060, 2))
        yield* sim.advance("30 seconds")
        assert.strictEqual(served.size, 2060)
      }),
      oneShard
    )
  })
})

describe("a backlog of one entity", () => {
  it("loads its entity only once", () => {
    const { gate, layer, seen } = makeHooks()
    gate.openUnsafe()
    inCluster(
      layer,
      Effect.fnUntraced(function*({ owner, sim }) {
        yield* sim.on(owner, plant(1, 200))
        yield* sim.advance("15 seconds")
        assert.deepInclude(seen, { started: 200, loads: 1, inMemory: 0 })
      }),
      oneShard
    )
  })

  it("starts no further task once its runner stops", () => {
    const { gate, layer, seen } = makeHooks()
    inCluster(
      layer,
      Effect.fnUntraced(function*({ owner, sim }) {
        yield* sim.on(owner, plant(1, 200))
        while (seen.started === 0) yield* sim.advance("500 millis")
        yield* sim.on(owner, Effect.forkDetach(Effect.delay(gate.open, "1 second")))
        yield* sim.stop(owner)
        yield* sim.advance("3 seconds")
        assert.isTrue(gate.isOpen())
        assert.strictEqual(seen.started, 64)
      }),
      oneShard
    )
  })
})
