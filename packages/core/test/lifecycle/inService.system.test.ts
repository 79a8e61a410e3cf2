/** The parts of a node ask different questions about its service and its stop. This test shows where the answers differ. */
import { Gossip, Lifecycle, LocalNode, Membership, Readiness, Status } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Exit, Layer, Scope } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"

class Api extends RpcGroup.make(Rpc.make("Ping")) {}

type Sim = Simulation.Simulation

const SlowStart = Layer.effectDiscard(Effect.sleep("10 seconds"))
const SlowStop = Layer.effectDiscard(Effect.addFinalizer(() => Effect.sleep("10 seconds")))
const Server = Layer.provide(MemberRpc.layerPool("api", Api), Api.toLayer({ Ping: () => Effect.void }))

/** Builds a further application on the current node. */
const buildBeside = (application: Layer.Layer<never>, scope: Scope.Scope) =>
  Effect.flatMap(
    Effect.context<Gossip.Services>(),
    (node) => Layer.buildWithScope(Gossip.provideNode(application, Layer.succeedContext(node)), scope)
  )

const answersAfter = <E>(change: (sim: Sim) => Effect.Effect<unknown, E, Scope.Scope>) =>
  Simulation.runSync(
    { nodes: 2, layer: Layer.provide(SlowStop, Server) },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("3 seconds")
      const node = yield* sim.on("n1", Effect.context<Gossip.Services>())
      const { address } = yield* sim.on("n1", LocalNode.LocalNode)
      const pool = yield* sim.on("n0", MemberRpc.pool("api", Api))
      const client = yield* sim.on("n0", MemberRpc.client(Api, { endpoint: "api" }))
      yield* Effect.forkScoped(change(sim), { startImmediately: true })
      yield* sim.advance("2 seconds")
      const info = yield* sim.on("n0", LocalNode.LocalNode.use((own) => own.queryNodeInfo(address)))
      const missing = yield* Effect.provideContext(
        Lifecycle.Lifecycle.use(({ readinessProbe }) => readinessProbe),
        node
      )
      const answers = {
        isReady: missing.length === 0,
        isListed: (yield* pool.members).some(({ id }) => id === "n1"),
        takesCalls: Exit.isSuccess(yield* sim.on("n0", Effect.exit(client.to("n1").Ping()))),
        hasBeenReady: info._tag === "Accepted" && info.hasBeenReady,
        isStopping: (yield* Effect.provideContext(Status.Status.use(({ get }) => get), node)).isStopping === true
      }
      return Object.entries(answers).flatMap(([question, answer]) => answer ? [question] : [])
    })
  )

it("one of two applications stops", () => {
  const answers = answersAfter(Effect.fnUntraced(function*(sim) {
    const scope = yield* Scope.make()
    yield* sim.on("n1", buildBeside(SlowStop, scope))
    yield* sim.on("n1", Scope.close(scope, Exit.void))
  }))
  assert.deepStrictEqual(answers, ["isReady", "isListed", "takesCalls", "hasBeenReady", "isStopping"])
})

it("the only application stops", () => {
  assert.deepStrictEqual(answersAfter((sim) => sim.stop("n1")), ["isReady", "hasBeenReady", "isStopping"])
})

it("a new application starts on the same node", () => {
  const answers = answersAfter((sim) =>
    sim.on("n1", Effect.flatMap(Effect.scope, (scope) => buildBeside(SlowStart, scope)))
  )
  assert.deepStrictEqual(answers, ["takesCalls", "hasBeenReady"])
})

it("a node is unready for a moment", () => {
  const answers = answersAfter((sim) => sim.on("n1", Readiness.Readiness.use(({ add }) => add("cache", "it is cold"))))
  assert.deepStrictEqual(answers, ["takesCalls", "hasBeenReady"])
})

it("a node leaves without a stop", () => {
  const answers = answersAfter((sim) => sim.on("n1", Membership.Membership.use(({ leave }) => leave)))
  assert.deepStrictEqual(answers, ["isStopping"])
})
