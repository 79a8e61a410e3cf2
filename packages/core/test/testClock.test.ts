import { ClusterBus, Heartbeat, Membership, Readiness, Swim } from "@effect-gossip/core"
import * as Address from "@effect-gossip/core/Address"
import * as Gossip from "@effect-gossip/core/Gossip"
import * as MemoryTransport from "@effect-gossip/core/MemoryTransport"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Topic from "@effect-gossip/core/Topic"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Random from "effect/Random"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import * as TestClock from "effect/testing/TestClock"
import { varySeed } from "../../testkit/src/internal/seedPrefix.ts"

class Prices extends ReplicatedMap.Service<Prices>()("test/Prices", { key: Schema.String, value: Schema.Int }) {}
class Sales extends Topic.Service<Sales>()("test/Sales", { payload: Schema.String }) {}

const protocols = { Swim: Swim.layer(), Heartbeat: Heartbeat.layer(), ClusterBus: ClusterBus.layer() }

const node = (host: number, protocol: keyof typeof protocols = "Swim") =>
  Layer.mergeAll(Prices.layer, Sales.layer).pipe(
    Layer.provideMerge(Gossip.layer({ name: `n${host}`, seeds: ["10.0.0.1:7946"] })),
    Layer.provide(protocols[protocol]),
    Layer.provide(MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${host}:7946`) })),
    Layer.fresh
  )

const statusAt = (context: Context.Context<Membership.Membership>, id: string) =>
  Effect.map(
    Context.get(context, Membership.Membership).get(id),
    Option.match({ onNone: () => "unknown", onSome: (member) => member.status })
  )

// `TestClock` advances only when a test adjusts it. If a node waited for it forever, the test would time out.
describe("nodes under TestClock", () => {
  for (const protocol of ["Swim", "Heartbeat", "ClusterBus"] as const) {
    it.effect(`agree on an entry and close while the clock stands still, with ${protocol}`, () =>
      Effect.gen(function*() {
        const a = yield* Layer.build(node(1, protocol))
        const b = yield* Layer.build(node(2, protocol))
        yield* TestClock.adjust("2 seconds")
        yield* Context.get(a, Prices).set("tea", 250)
        yield* TestClock.adjust("2 seconds")
        assert.deepStrictEqual(yield* Context.get(b, Prices).get("tea"), Option.some(250))
      }).pipe(Effect.provide(MemoryTransport.layerNetwork)))

    it.effect(`know all of twelve members only after time has passed, with ${protocol}`, () =>
      Effect.gen(function*() {
        const nodes: Array<Membership.Membership["Service"]> = []
        for (let host = 1; host <= 12; host++) {
          const context = yield* Layer.build(node(host, protocol))
          yield* Context.get(context, Readiness.Readiness).await
          nodes.push(Context.get(context, Membership.Membership))
        }
        const memberCounts = Effect.forEach(
          nodes,
          ({ knownMembers }) => Effect.map(knownMembers, ({ length }) => length)
        )

        // the nodes finish all work that needs no timer
        yield* Effect.repeat(Effect.yieldNow, { times: 1000 })
        assert.isBelow(Math.min(...yield* memberCounts), 12)

        yield* TestClock.adjust("10 seconds")
        assert.deepStrictEqual(yield* memberCounts, nodes.map(() => 12))
      }).pipe(Effect.provide(MemoryTransport.layerNetwork), Random.withSeed(varySeed(1))))

    it.effect(`receive a node's last message and learn that it has left, with ${protocol}`, () =>
      Effect.gen(function*() {
        const a = yield* Layer.build(node(1, protocol))
        const scope = yield* Scope.make()
        const b = yield* Layer.buildWithScope(node(2, protocol), scope)
        const messages = yield* Effect.forkChild(
          Stream.runHead(Stream.filter(Context.get(a, Sales).messages, Topic.isMessage))
        )
        yield* TestClock.adjust("2 seconds")
        assert.strictEqual(yield* statusAt(a, "n2"), "Alive")
        yield* Context.get(b, Sales).publish("sold out")
        yield* Scope.close(scope, Exit.void)
        yield* TestClock.adjust("1 second")
        assert.strictEqual(yield* statusAt(a, "n2"), "Left")
        assert.strictEqual(Option.getOrUndefined(yield* Fiber.join(messages))?.payload, "sold out")
      }).pipe(Effect.provide(MemoryTransport.layerNetwork)))
  }

  it.effect("a node can close even if no other node answers", () =>
    Effect.gen(function*() {
      let isCut = false
      const cuttable = (wire: MemoryTransport.Wire): MemoryTransport.Wire => ({
        data: (bytes) => isCut ? undefined : wire.data(bytes),
        credit: (count) => isCut ? undefined : wire.credit(count),
        close: () => isCut ? undefined : wire.close(),
        reset: () => isCut ? undefined : wire.reset()
      })
      const network = MemoryTransport.makeNetwork({
        datagram: (packet, to, deliver) => {
          if (!isCut) deliver(packet, to)
        },
        connect: (dial) => {
          if (isCut) return undefined
          dial.settle(dial.refusal())
          const peer = dial.accept(cuttable(dial.caller))
          return peer && cuttable(peer)
        }
      })
      yield* Effect.gen(function*() {
        const a = yield* Layer.build(node(1))
        const b = yield* Layer.build(node(2))
        yield* TestClock.adjust("2 seconds")
        assert.strictEqual(yield* statusAt(a, "n2"), "Alive")
        isCut = true
        yield* Context.get(b, Prices).set("tea", 250)
        yield* Effect.forkScoped(Context.get(b, Membership.Membership).join(["10.0.0.1:7946"]))
      }).pipe(Effect.provideService(MemoryTransport.MemoryNetwork, network), Effect.scoped)
      assert.deepStrictEqual(network.addresses(), [])
    }))
})
