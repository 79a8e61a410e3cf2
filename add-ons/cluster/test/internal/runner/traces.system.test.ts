/** Two nodes export their spans with Effect's OTLP exporter to a receiver on loopback. */
import { Address, Broadcast, Gossip, MemoryTransport, Swim, Topic } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { LeaseStore } from "@effect-gossip/lease"
import { assert, layer } from "@effect/vitest"
import { Array, Context, Effect, Layer, Metric, References, Schedule, Schema, Stream } from "effect"
import { Entity } from "effect/cluster"
import { FetchHttpClient } from "effect/http"
import { OtlpSerialization, OtlpTracer } from "effect/observability"
import { Rpc, RpcGroup } from "effect/rpc"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { json } from "node:stream/consumers"
import * as GossipCluster from "../../../src/GossipCluster.ts"

interface Span {
  readonly node: string
  readonly name: string
  readonly traceId: string
  readonly spanId: string
  readonly parentSpanId?: string | undefined
}

/** Collects the spans of all nodes. */
const receiver = Effect.gen(function*() {
  const spans: Array<Span> = []
  const server = createServer(async (request, response) => {
    for (const { resource, scopeSpans } of (await json(request) as OtlpTracer.TraceData).resourceSpans) {
      const node = resource.attributes.find(({ key }) => key === "service.name")!.value.stringValue!
      for (const span of scopeSpans.flatMap(({ spans }) => spans)) spans.push({ ...span, node })
    }
    response.end("{}")
  })
  yield* Effect.acquireRelease(
    Effect.callback<void>((resume) => void server.listen(0, "127.0.0.1", () => resume(Effect.void))),
    () => Effect.sync(() => server.close().closeAllConnections())
  )
  return { spans, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1/traces` }
})

class Calls extends RpcGroup.make(Rpc.make("Ask", { payload: { text: Schema.String } })) {}
class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}
class Prices extends Topic.Service<Prices>()("Prices", { payload: Schema.String }) {}
const Room = Entity.make("Room", [Rpc.make("Say", { payload: { text: Schema.String } })])

const handle = ({ text }: { readonly text: string }) => Effect.withSpan(Effect.void, `handle ${text}`)
const receive = Topic.traced(({ payload }: Topic.Message<string>) => handle({ text: payload }))

const handlers = Layer.mergeAll(
  Layer.provide(MemberRpc.layerServer(Calls), Calls.toLayer({ Ask: handle })),
  Room.toLayer({ Say: ({ payload }) => handle(payload) }),
  Layer.effectDiscard(Effect.gen(function*() {
    yield* Effect.forkScoped(Stream.runForEach(yield* (yield* News).subscribe({ onGap: Effect.die }), receive))
    yield* Effect.forkScoped(
      Stream.runForEach(yield* (yield* Prices).channel("ACME").subscribe({ onGap: Effect.die }), receive)
    )
  }))
)

const node = (name: string, host: string, url: string) =>
  Layer.mergeAll(
    News.layer,
    Prices.layer,
    GossipCluster.layer({
      storage: "leases",
      clientOnly: name === "sender",
      shardingConfig: { shardsPerGroup: 2 }
    })
  ).pipe(
    Layer.provideMerge(
      Gossip.layer({ name, seeds: ["10.0.0.1:7946"], leaveTimeout: 0 })
    ),
    Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe(`${host}:7946`) })]),
    Layer.provideMerge(OtlpTracer.layer({ url, resource: { serviceName: name }, exportInterval: "50 millis" })),
    Layer.provide([OtlpSerialization.layerJson, FetchHttpClient.layer]),
    Layer.fresh
  )

class Cluster extends Context.Service<Cluster>()("test/Cluster", {
  make: Effect.gen(function*() {
    const { spans, url } = yield* receiver
    yield* Layer.build(Layer.provide(handlers, node("receiver", "10.0.0.1", url)))
    return { spans, sender: yield* Layer.build(node("sender", "10.0.0.2", url)) }
  }).pipe(
    Effect.provideServiceEffect(LeaseStore.LeaseStore, LeaseStore.makeMemory),
    Effect.provideService(References.MinimumLogLevel, "Fatal")
  )
}) {}

/**
 * Sends each text in a trace of its own. Checks that the exported spans lead from each handler to its own request,
 * through the given steps.
 */
const check = Effect.fnUntraced(function*<E, R>(
  texts: ReadonlyArray<string>,
  send: (text: string) => Effect.Effect<unknown, E, R>,
  steps: ReadonlyArray<string>
) {
  const { sender, spans } = yield* Cluster
  const request = (text: string) => Effect.withSpan(send(text), `request ${text}`)
  yield* Effect.provideContext(Effect.forEach(texts, request, { concurrency: "unbounded" }), sender)
  const paths = Effect.sync(() => {
    const byId = new Map(spans.map((span) => [span.traceId + span.spanId, span]))
    const byName = new Map(spans.map((span) => [span.name, span]))
    const pathTo = (span: Span | undefined): Array<string> =>
      span === undefined ? [] : [...pathTo(byId.get(span.traceId + span.parentSpanId)), `${span.node}: ${span.name}`]
    return texts.map((text) => pathTo(byName.get(`handle ${text}`)))
  })
  const found = yield* Effect.repeat(paths, {
    until: (paths) => paths.every(([root]) => root?.startsWith("sender: request")),
    schedule: Schedule.spaced("100 millis"),
    times: 200
  })
  assert.deepStrictEqual(found, texts.map((text) => [`sender: request ${text}`, ...steps, `receiver: handle ${text}`]))
})

layer(Layer.provide(Layer.effect(Cluster, Cluster.make), MemoryTransport.layerNetwork), {
  excludeTestServices: true
})("a trace continues at another node", (it) => {
  it.effect("for an entity call", () =>
    check(["room 1", "room 2"], (text) => Effect.flatMap(Room.client, (room) => room("lobby").Say({ text })), [
      "sender: Room/Say",
      "receiver: Room/Say"
    ]))

  it.effect("for a MemberRpc call", () =>
    Effect.gen(function*() {
      const calls = yield* Effect.provideContext(MemberRpc.client(Calls), (yield* Cluster).sender)
      yield* check(["call 1", "call 2"], (text) => calls.to("receiver").Ask({ text }), ["sender: Ask", "receiver: Ask"])
    }))

  it.effect("for the messages of a topic, also in batches", () =>
    Effect.gen(function*() {
      const texts = Array.makeBy(500, (index) => `news ${index}`)
      yield* check(texts, (text) => News.use(({ publish }) => publish(text)), [
        "sender: Topic.publish",
        "receiver: Topic.receive"
      ])
      const rumors = Metric.withAttributes(Broadcast.Metrics.rumorsPublished, {
        node: "sender",
        strategy: "direct-mail-with-repair"
      })
      const { count } = yield* Metric.value(rumors)
      assert.isTrue(count > 0 && count < texts.length, `${count} rumors`)
    }))

  it.effect("for the messages of a channel", () =>
    check(
      Array.makeBy(20, (index) => `price ${index}`),
      (text) => Prices.use(({ channel }) => channel("ACME").publish(text)),
      [
        "sender: Topic.publish",
        "receiver: Topic.receive"
      ]
    ))
})
