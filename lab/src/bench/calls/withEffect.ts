/** The two sides of `pnpm bench calls` that use Effect's `Rpc`: a pool, and Effect's own protocol on a socket. */
import { Gossip } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeSocket from "@effect/platform-node/NodeSocket"
import * as NodeSocketServer from "@effect/platform-node/NodeSocketServer"
import { Effect, Layer, ManagedRuntime, References, Schedule, Schema, Scope, Stream } from "effect"
import { Rpc, RpcClient, type RpcClientError, RpcGroup, RpcSerialization, RpcServer } from "effect/rpc"
import { type Client, elementsOf, host, type Job, type Program } from "./orders.ts"

const payload = { id: Schema.Int, text: Schema.String }
const success = Schema.Struct(payload)

class Jobs
  extends RpcGroup.make(Rpc.make("Run", { payload, success }), Rpc.make("Many", { payload, success, stream: true }))
{}

type Methods = RpcClient.RpcClient<RpcGroup.Rpcs<typeof Jobs>, RpcClientError.RpcClientError>

const Handlers = Jobs.toLayer({
  Run: (job) => Effect.succeed(job),
  Many: (job) => Stream.fromIteratorSucceed(elementsOf(job), 1)
})

const toClient = (methodsFor: (job: Job) => Methods): Client => ({
  call: (job) => Effect.runPromise(methodsFor(job).Run(job)),
  stream: (job) => Effect.runPromise(Stream.runCount(methodsFor(job).Many(job)))
})

/** Runs an effect with a layer. Both stay open until the process ends. */
const keepOpen = <A, R, E>(layer: Layer.Layer<R, E>, effect: Effect.Effect<A, never, R | Scope.Scope>): Promise<A> =>
  ManagedRuntime.make(Layer.provide(layer, Layer.succeed(References.MinimumLogLevel, "Warn"))).runPromise(
    Scope.provide(effect, Scope.makeUnsafe())
  )

/** The key comes from `GOSSIP_KEYS`. */
const node = (ports: ReadonlyArray<number>, port: number) =>
  NodeGossip.layer({ cluster: "calls", host, port, seeds: [`${host}:${ports[0]}`] })

export const pool: Program = {
  serve: (ports, index) => {
    const Worker = Layer.provide(MemberRpc.layerPool("jobs", Jobs), Handlers)
    return keepOpen(Gossip.provideNode(Worker, node(ports, ports[index]!)), Effect.void)
  },
  connect: (ports) =>
    keepOpen(
      node(ports, 0),
      Effect.gen(function*() {
        const workers = yield* MemberRpc.pool("jobs", Jobs)
        yield* Effect.repeat(workers.members, { until: ({ length }) => length === 2, schedule: Schedule.spaced(50) })
        return toClient(() => workers.toAny())
      })
    )
}

const Serialization = RpcSerialization.layerSchemaBinary()

export const effect: Program = {
  serve: (ports, index) => {
    const Server = RpcServer.layer(Jobs).pipe(
      Layer.provide([Handlers, RpcServer.layerProtocolSocketServer]),
      Layer.provide([Serialization, NodeSocketServer.layer({ host, port: ports[index]!, noDelay: true })])
    )
    return keepOpen(Server, Effect.void)
  },
  connect: async (ports) => {
    const protocolOf = (port: number) =>
      Layer.provide(RpcClient.layerProtocolSocket(), [
        Serialization,
        NodeSocket.layerNet({ host, port, noDelay: true })
      ])
    const clients = await Promise.all(ports.map((port) => keepOpen(protocolOf(port), RpcClient.make(Jobs))))
    return toClient(({ id }) => clients[id % clients.length]!)
  }
}
