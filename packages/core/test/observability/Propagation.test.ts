import { Address, Broadcast, Gossip, MemoryTransport, Propagation, Status, Swim } from "@effect-gossip/core"
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe, it as test } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Interceptor from "../../../testkit/test/support/interceptor.ts"
import { Readiness } from "../../src/lifecycle/Readiness.ts"
import { LocalNode } from "../../src/node/LocalNode.ts"
import { packCanary } from "../../src/observability/internal/propagation/messages.ts"
import { Transport } from "../../src/transport/Transport.ts"
import { clusterHash, encode, type Message } from "../support/wire.ts"
import { measure, settle } from "./internal/propagation/support.ts"

const sent = (sim: Simulation.Simulation, kind: string, names = sim.running()) =>
  names.reduce((sum, name) => sum + sim.count(name, Gossip.Metrics.messages, { kind, direction: "out" }), 0)

const canariesOf = (sim: Simulation.Simulation, name: string) => sim.count(name, Broadcast.Metrics.rumorsPublished)

const documented = Status.Status.use((status) => Effect.map(status.get, ({ propagation }) => propagation))

it.simulation("an unobserved cluster sends nothing for canaries", { nodes: 3 }, (sim) =>
  Effect.gen(function*() {
    yield* sim.advance("2 minutes")
    for (const kind of ["Rumor", "RumorDigest", "CanaryAck", "CanaryQuery", "CanaryReply"]) {
      assert.strictEqual(sent(sim, kind), 0, kind)
    }
  }))

it.simulation(
  "a node without members answers at once, and sends nothing",
  { nodes: 1 },
  (sim) =>
    Effect.gen(function*() {
      const { at: _, ...result } = yield* sim.on("n0", measure)
      assert.deepStrictEqual(result, { members: 0, reached: 0, p50: 0, p99: 0, late: [] })
      assert.strictEqual(canariesOf(sim, "n0"), 0)
    })
)

it.simulation(
  "a measurement costs three small messages for each member",
  { nodes: 5 },
  (sim) =>
    Effect.gen(function*() {
      yield* settle(sim)
      yield* sim.on("n0", measure)
      yield* sim.advance("15 seconds")
      assert.deepStrictEqual(["CanaryAck", "CanaryQuery", "CanaryReply"].map((kind) => sent(sim, kind)), [4, 4, 4])
    })
)

it.simulation("the status document and the metrics show the results", { nodes: 3 }, (sim) =>
  Effect.gen(function*() {
    yield* settle(sim)
    const result = yield* sim.on("n0", measure)
    assert.deepStrictEqual(yield* sim.on("n0", documented), [result])
    const histograms = sim.metrics().filter(({ id }) => id === Propagation.Metrics.propagationTime.id)
    assert.containSubset(histograms, [{ attributes: { node: "n0" }, state: { count: 2, sum: 0.002 } }])
  }))

it.simulation("a crashed member is late without a time", { nodes: 4 }, (sim) =>
  Effect.gen(function*() {
    yield* settle(sim)
    yield* sim.crash("n2")
    const { late, members, reached } = yield* sim.on("n0", measure)
    assert.deepStrictEqual({ late, members, reached }, { late: [{ name: "n2" }], members: 3, reached: 2 })
    assert.strictEqual(sim.count("n0", Propagation.Metrics.propagationUnconfirmed), 1)
  }))

it.simulation(
  "a member that leaves during a measurement is not late",
  { nodes: 4, link: { latency: 50 } },
  (sim) =>
    Effect.gen(function*() {
      yield* settle(sim)
      yield* sim.inject(Fault.oneWayPartition(["n0", "n1", "n3"], ["n2"]))
      yield* Effect.forkScoped(sim.stop("n2"))
      assert.containSubset(yield* sim.on("n0", measure), { members: 2, reached: 2 })
    })
)

it.simulation("repeated requests cause one canary per second", { nodes: 3 }, (sim) =>
  Effect.gen(function*() {
    yield* settle(sim)
    const burst = Effect.all(Array.from({ length: 5 }, () => measure), { concurrency: "unbounded" })
    yield* sim.on("n0", Effect.replicateEffect(Effect.andThen(burst, Effect.sleep("100 millis")), 25))
    assert.strictEqual(canariesOf(sim, "n0"), 3)
  }))

describe("with an interval", () => {
  const options = { nodes: 6, gossip: { canaryInterval: "10 seconds" } } as const

  /** Returns the number of canaries of each running node in the next minute. */
  const nextMinute = Effect.fnUntraced(function*(sim: Simulation.Simulation) {
    const before = sim.running().map((name) => canariesOf(sim, name))
    yield* sim.advance("1 minute")
    return sim.running().map((name, index) => canariesOf(sim, name) - before[index]!)
  })

  it.simulation(
    "only the node with the lowest name measures, and the next one takes over",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("30 seconds")
        assert.deepStrictEqual(yield* nextMinute(sim), [6, 0, 0, 0, 0, 0])
        yield* sim.crash("n0")
        yield* sim.advance("45 seconds")
        assert.deepStrictEqual(yield* nextMinute(sim), [6, 0, 0, 0, 0])
      })
  )

  it.simulation("a single node measures although others have lower names", {
    nodes: 3,
    gossip: ({ name }) => name === "n2" ? options.gossip : {}
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("20 seconds")
      yield* sim.on("n0", measure)
      assert.deepStrictEqual(yield* nextMinute(sim), [0, 0, 6])
    }))
})

describe("a hostile member", () => {
  /** Lets `n1` replace its messages. */
  const replacing = (replace: (message: Message) => Message): Simulation.Options => ({
    nodes: 4,
    link: { latency: "10 millis" },
    parts: ({ name }) =>
      name === "n1"
        ? Layer.effect(
          Transport,
          Transport.useSync((inner) => Interceptor.transport(inner, Interceptor.messages(replace)))
        )
        : Layer.empty
  })

  it.simulation(
    "cannot report a time outside the measurement",
    replacing((message) => {
      if (message._tag === "CanaryAck") return { ...message, canary: 0 }
      return message._tag === "CanaryReply" ? { ...message, held: 0xffff_ffff } : message
    }),
    (sim) =>
      Effect.gen(function*() {
        yield* settle(sim)
        assert.containSubset(yield* sim.on("n0", measure), { reached: 3, p50: 10, p99: 10 })
        assert.containSubset(sim.metrics(), [{ id: Propagation.Metrics.propagationTime.id, state: { min: 0.01 } }])
      })
  )

  it.simulation("gets few acks for a flood of canaries", { nodes: 3 }, (sim) =>
    Effect.gen(function*() {
      yield* settle(sim)
      const { publish } = yield* sim.on("n1", Broadcast.Broadcast)
      for (let id = 0; id < 100; id++) {
        yield* sim.on("n1", publish("@canary", packCanary({ id, isPeriodic: false })))
        yield* sim.advance("10 millis")
      }
      assert.strictEqual(sent(sim, "CanaryAck"), 2)
    }))

  const transports = new Map<string, Transport["Service"]>()
  it.simulation("cannot send a query through two relays", {
    nodes: 4,
    parts: ({ name }) => Layer.effectDiscard(Transport.useSync((transport) => transports.set(name, transport)))
  }, (sim) =>
    Effect.gen(function*() {
      yield* settle(sim)
      const { address } = yield* sim.on("n2", LocalNode)
      for (const origin of ["n0", "n1"]) {
        const query = { _tag: "CanaryQuery", origin, member: "n3", nonce: 1, canary: 1 } as const
        transports.get("n1")!.send(address, encode(clusterHash("default"), query, sim.nodes[1]))
      }
      yield* sim.advance("1 second")
      assert.strictEqual(sent(sim, "CanaryQuery", ["n2"]), 1)
    }))
})

test.effect("measures and closes without an advance of TestClock", () =>
  Effect.gen(function*() {
    const start = (number: number) =>
      Gossip.layer({ name: `n${number}`, seeds: ["10.0.0.1:7946"], canaryInterval: "1 minute" }).pipe(
        Layer.provide([
          Swim.layer(),
          MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${number}:7946`) })
        ]),
        Layer.build
      )
    yield* start(1)
    const joined = Effect.andThen(Readiness.use((readiness) => readiness.await), measure)
    assert.containSubset(yield* Effect.provide(joined, yield* start(2)), { members: 1, reached: 1, p99: 0 })
  }).pipe(Effect.scoped, Effect.provide(MemoryTransport.layerNetwork)))
