/** One program runs on three transports. Only a layer changes. For TLS, `openssl` makes a temporary certificate. */
import { Address, Gossip, Membership, MemoryTransport, Swim, Topic, type Transport } from "@effect-gossip/core"
import { TlsTransport } from "@effect-gossip/node"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import { Console, Context, Effect, Fiber, FileSystem, Layer, References, Schema, Stream } from "effect"
import { execFileSync } from "node:child_process"

class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

/** Starts three nodes, and sends a message from the first to the others. It knows nothing about the transport. */
const program = <E, R>(title: string, transport: (index: number) => Layer.Layer<Transport.Transport, E, R>) =>
  Effect.gen(function*() {
    const start = Effect.fn(function*(name: string, index: number, seeds: Array<string>) {
      const node = yield* News.layer.pipe(
        Layer.provideMerge(Gossip.layer({ name, seeds })),
        Layer.provide([Swim.layer(), transport(index)]),
        Layer.build
      )
      const membership = Context.get(node, Membership.Membership)
      return { name, membership, address: (yield* membership.self).address, news: Context.get(node, News) }
    })
    const a = yield* start("a", 1, [])
    const others = [yield* start("b", 2, [a.address]), yield* start("c", 3, [a.address])]
    for (const { membership } of [a, ...others]) yield* membership.awaitMembers(3)

    yield* Console.log(`\n${title}`)
    const receivers = yield* Effect.forEach(others, ({ address, name, news }) =>
      news.messages.pipe(
        Stream.filter(Topic.isMessage),
        Stream.take(1),
        Stream.runForEach(({ payload }) => Console.log(`  a ${a.address} ──"${payload}"──▶ ${name} ${address}`)),
        Effect.forkChild({ startImmediately: true })
      ))
    yield* a.news.publish("hello")
    yield* Fiber.joinAll(receivers)
  }).pipe(Effect.scoped, Effect.provideService(References.MinimumLogLevel, "Warn"))

/** All nodes share this certificate, which is also their authority. It is deleted when the scope closes. */
const certificate = Effect.gen(function*() {
  const cwd = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
  const request = "req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=example -keyout key.pem -out cert.pem"
  execFileSync("openssl", request.split(" "), { cwd, stdio: "pipe" })
  return { key: `${cwd}/key.pem`, cert: `${cwd}/cert.pem`, ca: `${cwd}/cert.pem` }
})

await Effect.gen(function*() {
  const inMemory = (index: number) => ({ address: Address.fromStringUnsafe(`10.0.0.${index}:7946`) })
  yield* program("Memory: no sockets", (index) => MemoryTransport.layer(inMemory(index)))

  // Outside of loopback, UDP also needs a cluster key.
  const loopback = { host: "127.0.0.1", port: 0 }
  yield* program("UDP: datagrams, and TCP for large data", () => UdpTransport.layer(loopback))

  const files = yield* certificate
  yield* program("TLS: both sides show a certificate", () => TlsTransport.layer({ ...loopback, ...files }))
}).pipe(Effect.scoped, Effect.provide([MemoryTransport.layerNetwork, NodeFileSystem.layer]), Effect.runPromise)
