import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Schema, Stream } from "effect"
import { ClusterError, Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as DurableEntity from "../../../src/DurableEntity.ts"

const bug = new Error("my bug")
const throwBug = (): never => {
  throw bug
}

const Counter = Entity.make("Counter", [
  Rpc.make("Die"),
  Rpc.make("Throw"),
  Rpc.make("Fork"),
  Rpc.make("Watch", { stream: true })
])
const Counters = DurableEntity.make(Counter, { state: Schema.Int, initial: 0 })
const handlers = {
  Die: () => Effect.die(bug),
  Throw: (): Effect.Effect<void> => throwBug(),
  Fork: () => Rpc.fork(Effect.die(bug)),
  Watch: () => Stream.die(bug)
}

type Call = (counter: ReturnType<Effect.Success<typeof Counter.client>>) => Effect.Effect<unknown, Error>

/** Makes a call, and ignores its result. */
const run = (build: () => typeof handlers, call: Call) => {
  const layer = ClusterTest.layer(Counters.toLayer(build), { shardingConfig: { shardsPerGroup: 1 } })
  const ignored = Effect.flatMap(Counter.client, (counter) => Effect.exit(call(counter("a"))))
  Simulation.runSync({ nodes: 1, layer }, (sim) => sim.on("n0", ignored))
}

describe("a defect in a durable entity fails a simulation", () => {
  it.each<[string, Call]>([
    ["a handler that dies", (counter) => counter.Die()],
    ["a handler that throws", (counter) => counter.Throw()],
    ["a forked handler", (counter) => counter.Fork()],
    ["a stream", (counter) => Stream.runDrain(counter.Watch())]
  ])("in %s", (_, call) => {
    assert.throws(() => run(() => handlers, call), /a handler of Counter\/a has a defect.*my bug/)
  })

  it("unless the defect is an error of the cluster", () => {
    const outage = new ClusterError.PersistenceError({ cause: new Error("the store is down") })
    run(() => ({ ...handlers, Die: () => Effect.die(outage) }), (counter) => counter.Die())
  })

  it("in the build of the handlers", () => {
    assert.throws(
      () => run(throwBug, (counter) => counter.Die()),
      /the build of the handlers of Counter\/a has a defect/
    )
  })
})
