/** One process of `pnpm add-ons bench calls`: the server or the client of a set-up. */
import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip, Swim } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { SqlLeaseStore } from "@effect-gossip/lease"
import * as TlsTransport from "@effect-gossip/node/TlsTransport"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeSocket from "@effect/platform-node/NodeSocket"
import * as NodeSocketServer from "@effect/platform-node/NodeSocketServer"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { Config, Context, Effect, Layer, Option, References, Schedule, Schema, Stream } from "effect"
import {
  Entity,
  MessageStorage,
  Runner,
  RunnerAddress,
  RunnerHealth,
  Runners,
  RunnerStorage,
  ShardingConfig,
  SocketRunner
} from "effect/cluster"
import { Rpc, RpcClient, type RpcClientError, RpcGroup, RpcSerialization, RpcServer } from "effect/rpc"
import { Socket } from "effect/socket"
import * as Assert from "node:assert"
import { randomFillSync } from "node:crypto"
import { on, setMaxListeners } from "node:events"
import { cpuMillis } from "../../../../lab/src/shared/usage.ts"
import { type Order, type Report, setups } from "./cases.ts"

// Effect's own sockets add listeners for each of the 64 waiting writers, and Node warns above 10
setMaxListeners(256)

const env = Effect.runSync(Config.all({
  setup: Config.Literals(setups, "SETUP"),
  role: Config.Literals(["server", "client"], "ROLE"),
  port: Config.Int("PORT"),
  runnerPort: Config.Int("RUNNER_PORT"),
  key: Config.Redacted("KEY"),
  leaseFile: Config.String("LEASE_FILE")
}))

const host = "127.0.0.1"

// -----------------------------------------------------------------------------
// the application
// -----------------------------------------------------------------------------

const sizes = { "100B": 100, "10kB": 10_000, "1MB": 1_000_000, stream: 100 }

/** A stream has this number of chunks, and each chunk has this number of elements. */
const chunks = 10

const rpcs = [
  Rpc.make("Echo", { payload: { bytes: Schema.Uint8Array }, success: Schema.Uint8Array }),
  Rpc.make("Repeat", { payload: { bytes: Schema.Uint8Array }, success: Schema.Uint8Array, stream: true })
] as const
const Group = RpcGroup.make(...rpcs)
const Mirror = Entity.make("Mirror", rpcs)

const repeat = (bytes: Uint8Array) =>
  Stream.fromIterable(Array.from({ length: chunks * chunks }, () => bytes), { chunkSize: chunks })

const Handlers = Group.toLayer({ Echo: ({ bytes }) => Effect.succeed(bytes), Repeat: ({ bytes }) => repeat(bytes) })

const Mirrors = Mirror.toLayer(
  { Echo: ({ payload }) => Effect.succeed(payload.bytes), Repeat: ({ payload }) => repeat(payload.bytes) },
  { maxIdleTime: "1 day" }
)

class Client extends Context.Service<Client, RpcClient.FromGroup<typeof Group, RpcClientError.RpcClientError>>()(
  "@effect-gossip/cluster/bench/calls/process/Client"
) {}

// -----------------------------------------------------------------------------
// Effect's sockets
// -----------------------------------------------------------------------------

// `NodeClusterSocket` leaves Nagle's algorithm on. Its delays would favour gossip, so these sockets turn it off.
const listen = (port: number) => NodeSocketServer.layer({ host, port, noDelay: true })

const connect = (port: number) =>
  Effect.provideServiceEffect(
    RpcClient.makeProtocolSocket(),
    Socket.Socket,
    NodeSocket.makeNet({ host, port, noDelay: true })
  )

const RunnerProtocol = Layer.effect(
  Runners.RpcClientProtocol,
  Effect.map(RpcSerialization.RpcSerialization, (serialization) => ({
    codecFor: serialization.codecFor,
    make: ({ port }: RunnerAddress.RunnerAddress) =>
      Effect.provideService(connect(port), RpcSerialization.RpcSerialization, serialization)
  }))
)

const address = RunnerAddress.make(host, env.runnerPort)

/** Each process has its own storage, which lists the server as the only runner. */
const Storage = Layer.effectDiscard(
  RunnerStorage.RunnerStorage.use((storage) =>
    storage.register(Runner.make({ address, groups: ["default"], weight: 1 }), true)
  )
).pipe(Layer.provideMerge(RunnerStorage.layerMemory))

const SocketBase = Layer.mergeAll(RunnerProtocol, Storage, MessageStorage.layerNoop, RunnerHealth.layerNoop).pipe(
  Layer.provideMerge(RpcSerialization.layerSchemaBinary()),
  Layer.provideMerge(
    ShardingConfig.layer({ runnerAddress: env.role === "server" ? Option.some(address) : Option.none() })
  )
)

const SocketServer = Layer.merge(
  RpcServer.layer(Group).pipe(
    Layer.provide([Handlers, Layer.fresh(RpcServer.layerProtocolSocketServer)]),
    Layer.provide(listen(env.port))
  ),
  Mirrors.pipe(Layer.provide(SocketRunner.layer), Layer.provide(listen(env.runnerPort)))
).pipe(Layer.provide(SocketBase), Layer.orDie)

const SocketClient = Layer.merge(
  Layer.effect(Client, Effect.provideServiceEffect(RpcClient.make(Group), RpcClient.Protocol, connect(env.port))),
  SocketRunner.layerClientOnly
).pipe(Layer.provide(SocketBase), Layer.orDie)

// -----------------------------------------------------------------------------
// gossip
// -----------------------------------------------------------------------------

const port = env.role === "server" ? env.port : 0

const Tls = TlsTransport.layerConfig({
  host: Config.succeed(host),
  port: Config.succeed(port),
  cert: Config.String("TLS_CERT"),
  key: Config.String("TLS_KEY"),
  ca: Config.String("TLS_CA")
})

const Node = GossipCluster.layer({ storage: "leases", clientOnly: env.role === "client" }).pipe(
  Layer.provideMerge(
    Gossip.layer({ name: env.role, seeds: [`${host}:${env.port}`], ...(env.setup === "sealed" && { keys: env.key }) })
  ),
  Layer.provide([Swim.layer(), env.setup === "tls" ? Tls : UdpTransport.layer({ host, port })]),
  Layer.provide(Layer.provide(SqlLeaseStore.layer, SqliteClient.layer({ filename: env.leaseFile })))
)

const GossipServer = Layer.merge(MemberRpc.layerServer(Group), Mirrors).pipe(
  Layer.provide([Handlers, Node]),
  Layer.orDie
)

const GossipClient = Layer.effect(Client, Effect.map(MemberRpc.client(Group), (client) => client.to("server"))).pipe(
  Layer.provideMerge(Node),
  Layer.orDie
)

// -----------------------------------------------------------------------------
// orders
// -----------------------------------------------------------------------------

interface Target {
  readonly Echo: (payload: { bytes: Uint8Array }) => Effect.Effect<Uint8Array, Error>
  readonly Repeat: (payload: { bytes: Uint8Array }) => Stream.Stream<Uint8Array, Error>
}

/** Each caller makes at least one call, and has its own entity. */
const makeCalls = Effect.fnUntraced(function*({ callers, kind, millis, payload }: NonNullable<Order["run"]>) {
  const [client, entity] = [yield* Client, yield* Mirror.client]
  const bytes = randomFillSync(new Uint8Array(sizes[payload]))
  const targets = Array.from({ length: callers }, (_, index): Target => kind === "rpc" ? client : entity(`${index}`))
  const start = performance.now()
  let calls = 0
  const call = Effect.fnUntraced(function*(target: Target) {
    do {
      if (payload === "stream") Assert.strictEqual(yield* Stream.runCount(target.Repeat({ bytes })), chunks * chunks)
      else Assert.strictEqual((yield* target.Echo({ bytes })).length, bytes.length)
      calls++
    } while (performance.now() - start < millis)
  })
  yield* Effect.forEach(targets, call, { concurrency: "unbounded" })
  return { calls, seconds: (performance.now() - start) / 1000 }
})

const noCalls = Effect.succeed({ calls: 0, seconds: 0 })
const orders = on(process, "message", { close: ["disconnect"] }) as AsyncIterable<[Order]>
let cpuBefore = cpuMillis()

const report = (result: Omit<Report, "cpuMicros">): void => {
  const cpuMicros = 1000 * (cpuMillis() - cpuBefore)
  cpuBefore = cpuMillis()
  process.send!({ ...result, cpuMicros } satisfies Report)
}

/** Answers each order of the parent process with a report. */
const obey = <E, R>(execute: (order: Order) => Effect.Effect<Omit<Report, "cpuMicros">, E, R>) =>
  Stream.runForEach(Stream.fromAsyncIterable(orders, String), ([order]) => Effect.map(execute(order), report)).pipe(
    Effect.orDie
  )

const server = Effect.provide(obey(() => noCalls), env.setup === "sockets" ? SocketServer : GossipServer)

const client = makeCalls({ kind: "rpc", payload: "100B", callers: 1, millis: 0 }).pipe(
  // calls fail until the node has joined
  Effect.retry(Schedule.spaced("100 millis")),
  Effect.orDie,
  Effect.andThen(obey(({ run }) => run === undefined ? noCalls : makeCalls(run))),
  Effect.provide(env.setup === "sockets" ? SocketClient : GossipClient)
)

NodeRuntime.runMain(Effect.provideService(env.role === "server" ? server : client, References.MinimumLogLevel, "Error"))
