/** Whole nodes on a transport from `Transport.fromMessages`. */
import { Address, Gossip, Membership, Readiness, Status, Swim, Topic, Transport } from "@effect-gossip/core"
import { TestNodes } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Cause, Context, Effect, Exit, Fiber, Layer, Queue, Redacted, Schema, Scope, Stream } from "effect"
import { HttpRouter, HttpServerRequest } from "effect/http"
import { TestClock } from "effect/testing"
import * as GossipHttp from "../../src/observability/GossipHttp.ts"
import { decodeAll, encode, kinds, type Message } from "../../src/transport/internal/messageConnection.ts"
import { logFormattedTo } from "../support/logs.ts"
import { unprintableErrors } from "../support/unprintableErrors.ts"

it.effect(
  "two healthy nodes do not suspect each other while `send` waits for a third node",
  () =>
    Effect.gen(function*() {
      const inboxes = new Map<string, Queue.Queue<readonly [Address.Address, Uint8Array]>>()
      const withoutPower = new Set<string>()

      const channel = Effect.fnUntraced(function*(address: Address.Address) {
        const inbox = yield* Queue.unbounded<readonly [Address.Address, Uint8Array]>()
        inboxes.set(address, inbox)
        const send = Effect.fnUntraced(function*(to: Address.Address, message: Uint8Array) {
          if (withoutPower.has(address)) return
          // The dial of a machine without power ends with a timeout.
          if (withoutPower.has(to)) return yield* Effect.delay(Effect.fail("the dial has timed out"), "3 seconds")
          const target = inboxes.get(to)
          if (target === undefined) return yield* Effect.fail("the port is closed")
          yield* Queue.offer(target, [address, message.slice()])
        })
        return yield* Transport.fromMessages({ address, send, messages: Stream.fromQueue(inbox) })
      })

      const node = (name: string, address: string) =>
        Gossip.layer({ name, seeds: ["127.0.0.1:1"] }).pipe(
          Layer.provide([Swim.layer(), Layer.effect(Transport.Transport, channel(Address.fromStringUnsafe(address)))])
        )

      const [a] = yield* TestNodes.start([node("a", "127.0.0.1:1"), node("b", "127.0.0.2:1"), node("c", "127.0.0.3:1")])
      const events: Array<string> = []
      yield* Context.get(a, Membership.Membership).listen((event) =>
        Effect.sync(() => {
          if (event._tag === "Suspected" || event._tag === "Died") events.push(`${event.member.id} ${event._tag}`)
        })
      )

      withoutPower.add("127.0.0.3:1")
      yield* TestClock.adjust("1 minute")
      assert.deepStrictEqual(events, ["c Suspected", "c Died"])
    })
)

/** Starts a node on a channel, and returns "started" or the message of its error. */
const startAt = (address: string, reach?: string, keys?: Redacted.Redacted) => {
  const channel = Transport.fromMessages({
    address: Address.fromStringUnsafe(address),
    reach: reach as Transport.MessageChannel["reach"],
    send: () => Effect.void,
    messages: Stream.never
  })
  return Gossip.layer({ name: "a", keys }).pipe(
    Layer.provide([Swim.layer(), Layer.effect(Transport.Transport, channel)]),
    Layer.build,
    Effect.match({ onSuccess: () => "started", onFailure: ({ message }) => message })
  )
}

it.effect.each([
  { address: "10.9.0.1:7000", reach: undefined },
  { address: "worker-1:1", reach: undefined },
  { address: "worker-1:1", reach: "misspelled" },
  { address: "127.0.0.1:7000", reach: "network" }
])("a node at $address with the reach $reach needs a cluster key", ({ address, reach }) =>
  Effect.gen(function*() {
    const refusal = yield* startAt(address, reach)
    assert.match(refusal, /anyone on the network.*GOSSIP_KEYS.*reach: "private"/)
    assert.notInclude(refusal, "TLS")
    assert.strictEqual(yield* startAt(address, reach, Redacted.make(btoa("k".repeat(32)))), "started")
  }))

it.effect.each([
  { address: "10.9.0.1:7000", reach: "private" },
  { address: "127.0.0.1:7000", reach: undefined },
  { address: "localhost.:7000", reach: undefined }
])(
  "a node at $address with the reach $reach starts without a cluster key",
  ({ address, reach }) => Effect.map(startAt(address, reach), (result) => assert.strictEqual(result, "started"))
)

const makeInbox = Queue.unbounded<readonly [Address.Address, Uint8Array], string | object | symbol>()

type Inbox = Effect.Success<typeof makeInbox>

/** Starts the nodes `a` and `b` on a broker. `carry` decides when and whether the broker passes a message on. */
const startOnBroker = Effect.fnUntraced(function*<A, E>(
  application: Layer.Layer<A, E, Gossip.Services>,
  carry: (message: Uint8Array) => Effect.Effect<Array<Uint8Array>>
) {
  const inboxes = new Map<string, Inbox>()
  for (const address of ["a:1", "b:1"]) inboxes.set(address, yield* makeInbox)
  const node = (name: string) => {
    const address = Address.fromStringUnsafe(`${name}:1`)
    const send = Effect.fnUntraced(function*(to: Address.Address, bytes: Uint8Array) {
      for (const message of yield* carry(bytes)) yield* Queue.offer(inboxes.get(to)!, [address, message])
    })
    const messages = Stream.fromQueue(inboxes.get(address)!)
    const channel = Transport.fromMessages({ address, reach: "private", send, messages })
    return application.pipe(
      Gossip.provideNode(Gossip.layer({ name, seeds: ["a:1"] })),
      Layer.provide([Swim.layer(), Layer.effect(Transport.Transport, channel)])
    )
  }
  return yield* TestNodes.start([node("a"), node("b")])
})

class News extends Topic.Service<News>()("News", { payload: Schema.Int }) {}

it.effect("500 messages per second arrive promptly over a channel whose `send` takes 5 ms", () =>
  Effect.gen(function*() {
    const [a, b] = yield* startOnBroker(News.layer, (message) => Effect.as(Effect.sleep("5 millis"), [message]))
    let received = 0
    yield* Context.get(b, News).listen({ onMessage: () => Effect.sync(() => received++) })
    for (let count = 0; count < 100; count++) {
      yield* Context.get(a, News).publish(count)
      yield* TestClock.adjust("2 millis")
    }
    yield* TestClock.adjust("50 millis")
    assert.strictEqual(received, 100)
  }))

/** Returns the lines of a log, and the layer that collects them. */
const collectLog = () => {
  const lines: Array<string> = []
  return { lines, Log: logFormattedTo(lines) }
}

it.effect("a node blames its channel, and no port, if the channel loses all datagrams", () =>
  Effect.gen(function*() {
    const { lines, Log } = collectLog()
    let isFaulty = false
    const passes = ({ kind }: Message) => !isFaulty || kind !== kinds.datagram
    const carry = (bytes: Uint8Array) =>
      Effect.succeed(decodeAll(bytes).filter(passes).map((message) => encode(message.kind, message)))
    const [a] = yield* Effect.provide(startOnBroker(Layer.empty, carry), Log)
    isFaulty = true
    yield* TestClock.adjust("30 seconds")
    const { problems } = yield* Context.get(a, Status.Status).get
    assert.include(lines.join(), "The channel may lose or delay messages")
    assert.notMatch(lines.join() + JSON.stringify(problems), /udp|\bport\b/i)
  }))

describe("a channel that closes", () => {
  const address = Address.fromStringUnsafe("a:1")
  const key = Redacted.make(btoa("k".repeat(32)))

  const openChannel = (messages: Transport.MessageChannel<unknown>["messages"]) =>
    Transport.fromMessages({ address, reach: "private", send: () => Effect.void, messages })

  /** Starts a node in a scope of its own. */
  const startNode = Effect.fnUntraced(function*(
    transport: Transport.Transport["Service"],
    options: Pick<Gossip.Options, "keys" | "seeds"> = {}
  ) {
    const { lines, Log } = collectLog()
    const scope = yield* Scope.fork(yield* Effect.scope)
    const context = yield* Layer.empty.pipe(
      Gossip.provideNode(Gossip.layer({ name: "a", ...options })),
      Layer.provide([Swim.layer(), Layer.succeed(Transport.Transport, transport), Log]),
      Layer.buildWithScope(scope)
    )
    const failure = Effect.flip(Context.get(context, Membership.Membership).failure)
    return { context, failure, lines, stop: Scope.close(scope, Exit.void) }
  })

  const ends: Record<string, (inbox: Inbox) => Effect.Effect<unknown>> = {
    ends: (inbox) => Queue.fail(inbox, Cause.Done()),
    fails: (inbox) => Queue.fail(inbox, "the broker is gone"),
    dies: (inbox) => Queue.failCause(inbox, Cause.die("broken")),
    "is interrupted": Queue.shutdown,
    "fails with an unprintable error": (inbox) =>
      Queue.fail(inbox, unprintableErrors["an error whose message throws"]!),
    "fails with a revoked proxy": (inbox) => Queue.fail(inbox, unprintableErrors["a revoked proxy"]!)
  }

  it.effect.each(Object.keys(ends).flatMap((end) => [{ end, hasKey: false }, { end, hasKey: true }]))(
    "ends a node, and makes /live answer 503, if the stream $end (cluster key: $hasKey)",
    Effect.fnUntraced(function*({ end, hasKey }) {
      const inbox = yield* makeInbox
      const transport = yield* openChannel(Stream.fromQueue(inbox))
      const { context, failure, lines } = yield* startNode(transport, hasKey ? { keys: key } : {})
      const routes = yield* Effect.provideContext(
        HttpRouter.toHttpEffect(GossipHttp.layer()),
        Context.add(context, Gossip.UseGossipProvideNode, {})
      )
      const request = HttpServerRequest.fromWeb(new Request("http://localhost/live"))
      const live = Effect.provideService(routes, HttpServerRequest.HttpServerRequest, request)
      assert.strictEqual((yield* live).status, 200)

      yield* ends[end]!(inbox)
      yield* TestClock.adjust("10 millis")
      assert.strictEqual((yield* live).status, 503)
      assert.isFalse(yield* Context.get(context, Readiness.Readiness).isReady)
      const { message, reason } = yield* failure
      assert.strictEqual(reason._tag, "PermanentFailure")
      assert.include(message, "the channel of the transport at a:1 has closed")
      assert.include(lines.join(), message)
    })
  )

  it.effect("fails the start of a node, or ends that node, at whichever moment of the start it closes", () =>
    Effect.gen(function*() {
      for (const turns of [0, 1, 2, 3, 4, 6, 10, 30]) {
        const messages = Stream.drain(Stream.fromEffect(Effect.replicateEffect(Effect.yieldNow, turns)))
        const started = startNode(yield* openChannel(messages), { seeds: ["b:1"] })
        const error = yield* Effect.matchEffect(started, {
          onFailure: Effect.succeed,
          onSuccess: (node) => node.failure
        })
        assert.include(error.message, "the channel of the transport at a:1 has closed")
      }
    }))

  it.effect("is no failure if a finalizer of the transport's scope ends the stream before the node stops", () =>
    Effect.gen(function*() {
      const inbox = yield* makeInbox
      const scope = yield* Scope.make()
      const transport = yield* Scope.provide(openChannel(Stream.fromQueue(inbox)), scope)
      yield* Scope.addFinalizer(scope, Effect.andThen(Queue.shutdown(inbox), Effect.yieldNow))
      const { failure, lines } = yield* startNode(transport)
      yield* Scope.close(scope, Exit.void)
      assert.strictEqual((yield* failure).reason._tag, "Stopped")
      assert.notInclude(lines.join(), "channel")
    }))

  /** Returns a function that starts applications on one node, and a layer whose finalizer closes that node's channel. */
  const makeSharedNode = Effect.gen(function*() {
    const inbox = yield* makeInbox
    const Channel = Layer.effect(Transport.Transport, openChannel(Stream.fromQueue(inbox)))
    const Node = Layer.provide(Gossip.layer({ name: "a" }), [Swim.layer(), Channel])
    const closeChannel = Effect.andThen(Queue.shutdown(inbox), Effect.replicateEffect(Effect.yieldNow, 10))
    const memoMap = yield* Layer.makeMemoMap
    const startApplication = Effect.fnUntraced(function*(application: Layer.Layer<never>) {
      const scope = yield* Scope.fork(yield* Effect.scope)
      const context = yield* Layer.buildWithMemoMap(Gossip.provideNode(application, Node), memoMap, scope)
      const failure = Effect.flip(Context.get(context, Membership.Membership).failure)
      return { failure, stop: Scope.close(scope, Exit.void) }
    })
    return { startApplication, ClosesChannel: Layer.effectDiscard(Effect.addFinalizer(() => closeChannel)) }
  })

  it.effect("is no failure if a finalizer of the application ends the stream", () =>
    Effect.gen(function*() {
      const { ClosesChannel, startApplication } = yield* makeSharedNode
      const { failure, stop } = yield* startApplication(ClosesChannel)
      yield* stop
      assert.strictEqual((yield* failure).reason._tag, "Stopped")
    }))

  it.effect("is a failure if one application stops, but another one still uses the node", () =>
    Effect.gen(function*() {
      const { ClosesChannel, startApplication } = yield* makeSharedNode
      const stopping = yield* startApplication(ClosesChannel)
      const staying = yield* startApplication(Layer.empty)
      yield* stopping.stop
      assert.strictEqual((yield* staying.failure).reason._tag, "PermanentFailure")
    }))

  it.effect("is no failure while the node leaves its cluster", () =>
    Effect.gen(function*() {
      const inbox = yield* makeInbox
      const transport = yield* openChannel(Stream.fromQueue(inbox))
      const { context, failure, lines, stop } = yield* startNode(transport, { seeds: ["b:1"] })
      // With this message, the leaving node waits for a seed that does not answer.
      const topic = yield* Effect.provideContext(Layer.build(News.layer), context)
      yield* Context.get(topic, News).publish(1)
      const stopping = yield* Effect.forkChild(stop, { startImmediately: true })
      assert.isUndefined(stopping.pollUnsafe())
      yield* Queue.shutdown(inbox)
      yield* Fiber.join(stopping)
      assert.strictEqual((yield* failure).reason._tag, "Stopped")
      assert.notInclude(lines.join(), "channel")
    }))
})
