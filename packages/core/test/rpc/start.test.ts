/** A script, or a process that has just started, calls all members. */
import { Heartbeat, Swim } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Cause, Effect, Exit, Layer } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"

class Admin extends RpcGroup.make(Rpc.make("RevokeSessions")) {}

const Server = MemberRpc.layerServer(Admin).pipe(Layer.provide(Admin.toLayer({ RevokeSessions: () => Effect.void })))

/** Returns the result for each member. */
const revokeEverywhere = Effect.gen(function*() {
  const client = yield* MemberRpc.client(Admin)
  const results = yield* client.toAll((member) => member.RevokeSessions())
  return [...results].map(([name, exit]) => `${name}: ${Exit.isSuccess(exit) ? "done" : Cause.squash(exit.cause)}`)
    .sort()
})

it.simulation(
  "`toAll` reaches all members right after the start",
  { nodes: 3, start: false, layer: Server },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.start("n0")
      yield* sim.start("n1")
      yield* sim.advance("10 seconds")
      yield* sim.start("n2")
      assert.deepStrictEqual(yield* sim.on("n2", revokeEverywhere), ["n0: done", "n1: done", "n2: done"])
    })
)

it.simulation("`toAll` fails with the cause at a node that its cluster refuses", {
  nodes: 2,
  start: false,
  layer: Server,
  parts: ({ name }) => name === "n1" ? Heartbeat.layer() : Swim.layer()
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.start("n0")
    yield* sim.advance("1 second")
    yield* sim.start("n1")
    const results = yield* sim.on("n1", revokeEverywhere)
    assert.lengthOf(results, 1)
    assert.match(results[0]!, /^n1: .*it has not joined its cluster, because the ready node at .* refuses this node/)
  }))

const RevokeAtStop = Layer.effectDiscard(Effect.addFinalizer(() => Effect.orDie(Effect.scoped(revokeEverywhere))))

it.simulation("`toAll` in a finalizer does not hold up the stop of a node that still joins", {
  nodes: 2,
  start: false,
  layer: Layer.provide(RevokeAtStop, Server)
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.start("n1")
    yield* sim.stop("n1")
    assert.isBelow(sim.now(), 5000)
  }))

it.simulation(
  "a `concurrency` below 1 fails the start of a server and of a pool",
  { nodes: 1 },
  (sim) =>
    Effect.gen(function*() {
      for (const concurrency of [0, 0.5, -1, NaN]) {
        for (const layer of [
          MemberRpc.layerServer(Admin, { concurrency }),
          MemberRpc.layerPool("admin", Admin, { concurrency })
        ]) {
          const build = Layer.build(Layer.provide(layer, Admin.toLayer({ RevokeSessions: () => Effect.void })))
          const error = yield* sim.on("n0", Effect.flip(build))
          assert.strictEqual(error.message, `option concurrency: got ${concurrency}, expected a number of at least 1`)
        }
      }
    })
)

it.simulation(
  "the methods of a client can be listed, spread and destructured",
  { nodes: 1, layer: Server },
  (sim) =>
    Effect.gen(function*() {
      const methods = (yield* sim.on("n0", MemberRpc.client(Admin))).to("n0")
      assert.deepStrictEqual(Object.keys(methods), ["RevokeSessions"])
      const { RevokeSessions } = { ...methods }
      assert.deepStrictEqual(yield* sim.on("n0", Effect.exit(RevokeSessions())), Exit.void)
      assert.isUndefined(Reflect.get(methods, "then"))
    })
)

it.simulation(
  "a client can be changed and frozen, without an effect on other clients",
  { nodes: 1, layer: Server },
  (sim) =>
    Effect.gen(function*() {
      const { to } = yield* sim.on("n0", MemberRpc.client(Admin))
      const stub = () => Effect.void
      const changed = Object.freeze(Object.assign(to("n0"), { member: "n0", RevokeSessions: stub }))
      assert.strictEqual(changed.RevokeSessions, stub)
      assert.deepStrictEqual(Object.keys(to("n0")), ["RevokeSessions"])
      assert.deepStrictEqual(yield* sim.on("n0", Effect.exit(to("n0").RevokeSessions())), Exit.void)
    })
)
