import { assert, describe, it } from "@effect/vitest"
import { Effect, Latch, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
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
})
