/** Runs the guide's recipe for `TestNodes` with all features together, and compares the events of two runs. */
import { DurableEntity, EntityStore, GossipCluster } from "@effect-gossip/cluster"
import {
  Address,
  ClusterBus,
  Gossip,
  Heartbeat,
  Membership,
  MemoryTransport,
  ReplicatedMap,
  Swim,
  Topic
} from "@effect-gossip/core"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import { SimulatedNetwork, TestNodes } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Array, Clock, Context, Effect, Layer, Logger, LogLevel, Option, Redacted, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { TestClock } from "effect/testing"
import { scaled } from "../../../packages/core/test/support/scale.ts"

class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}
class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

const Likes = Entity.make("Likes", [Rpc.make("Add", { success: Schema.Int })])
const Actors = DurableEntity.make(Likes, { state: Schema.Int, initial: 0 }).toLayer((state) => ({
  Add: () => state.update((count) => count + 1)
})).pipe(Layer.provideMerge(GossipCluster.layer({ storage: "leases", shardingConfig: { shardsPerGroup: 24 } })))

const detectors = { Swim: Swim.layer(), Heartbeat: Heartbeat.layer(), ClusterBus: ClusterBus.layer() }
const keys = Redacted.make(btoa("k".repeat(32)))
const addressOf = (host: number) => Address.fromStringUnsafe(`10.0.0.${host}:7946`)

interface Variant {
  readonly nodes: number
  readonly network: "MemoryTransport" | "SimulatedNetwork"
  readonly detector: keyof typeof detectors
  readonly hasKey: boolean
  /** Whether the last node is cut off at the end. This needs `SimulatedNetwork`. */
  readonly hasCrash?: boolean
}

/** Logs what the application of one node sees, so that the log of a run has all its events. */
const logEvents = Effect.fnUntraced(function*(name: string) {
  const log = (event: unknown) => Effect.log(`${name} sees ${JSON.stringify(event)}`)
  yield* (yield* News).listen({ onMessage: log, onGap: log })
  yield* (yield* Prices).listen(log)
  yield* Effect.forkScoped(Lease.cron("report", "*/2 * * * * *", () => log("a run of the job")))
})

const node = ({ detector, hasKey, network }: Variant, host: number) => {
  const address = addressOf(host)
  const transport = network === "MemoryTransport"
    ? MemoryTransport.layer({ address })
    : SimulatedNetwork.layerTransport({ address })
  return Layer.effectDiscard(logEvents(`n${host}`)).pipe(
    Layer.provideMerge([Prices.layer, News.layer, Actors]),
    Layer.provideMerge(Lease.layer()),
    Layer.provideMerge(Gossip.layer({ name: `n${host}`, seeds: [addressOf(1)], keys: hasKey ? keys : undefined })),
    Layer.provide([detectors[detector], transport])
  )
}

const scenario = Effect.fnUntraced(function*(variant: Variant) {
  const others = yield* TestNodes.start(Array.range(1, variant.nodes - 1).map((host) => node(variant, host)))
  const first = others[0]!

  const startAndUseLast = Effect.fnUntraced(function*(round: number) {
    const [last] = yield* TestNodes.start([node(variant, variant.nodes)])
    yield* Context.get(last, Prices).set("tea", round)
    yield* Context.get(last, News).publish(`sale ${round}`)
    const like = Effect.flatMap(Likes.client, (client) => client("post").Add())
    const likes = yield* TestNodes.run(Effect.provideContext(Lease.withLease("likes", like), last))
    assert.strictEqual(likes, round)
    yield* TestClock.adjust("2 seconds")
    assert.deepStrictEqual(yield* Context.get(first, Prices).get("tea"), Option.some(round))
  })
  // The last node stops after the first round, and restarts for the second.
  yield* Effect.scoped(startAndUseLast(1))
  yield* startAndUseLast(2)

  if (variant.hasCrash !== true) return
  const network = yield* SimulatedNetwork.SimulatedNetwork
  yield* network.disconnect(addressOf(variant.nodes))
  yield* TestClock.adjust("15 seconds")
  assert.strictEqual(Context.get(first, Membership.Membership).getUnsafe(`n${variant.nodes}`)?.status, "Dead")
})

const World = Layer.mergeAll(
  MemoryTransport.layerNetwork,
  SimulatedNetwork.layer(),
  LeaseStore.layerMemory,
  EntityStore.layerMemory
)

/** Runs the scenario on a new clock. Returns all log lines with their virtual times, and the warnings among them. */
const run = Effect.fnUntraced(function*(variant: Variant) {
  const lines: Array<string> = []
  const warnings: Array<string> = []
  const logger = Logger.make(({ fiber, logLevel, message }) => {
    const line = `${fiber.getRef(Clock.Clock).currentTimeMillisUnsafe()} ms: ${message}`
    // Effect warns of a clock that has not advanced for 1 s of real time. That depends only on the speed of the machine.
    if (line.includes("is not advancing the test clock")) return
    lines.push(line)
    if (LogLevel.isGreaterThanOrEqualTo(logLevel, "Warn")) warnings.push(line)
  })
  // Many nodes need a longer `warningDelay`, as the reference says.
  const clock = TestClock.layer(variant.nodes > 2 ? { warningDelay: "1 minute" } : {})
  yield* scenario(variant).pipe(
    // As in `it.effect`, the scope of the nodes closes after the layer of their network.
    Effect.provide(World),
    Effect.scoped,
    Effect.andThen(Effect.log("all nodes have stopped")),
    Effect.provide([clock, Logger.layer([logger])])
  )
  return { lines, warnings }
})

const variants: ReadonlyArray<Variant> = [
  { nodes: 2, network: "SimulatedNetwork", detector: "Swim", hasKey: true, hasCrash: true },
  { nodes: 2, network: "SimulatedNetwork", detector: "ClusterBus", hasKey: false },
  { nodes: 2, network: "MemoryTransport", detector: "Heartbeat", hasKey: true },
  // With a key, the handshakes of 20 nodes take many seconds of real time.
  { nodes: 20, network: "SimulatedNetwork", detector: "Swim", hasKey: scaled(false, true) },
  { nodes: 20, network: "MemoryTransport", detector: "ClusterBus", hasKey: false }
]

it.live.each(variants)("two runs have the same events at the same times: %j", (variant) =>
  Effect.gen(function*() {
    const first = yield* run(variant)
    const second = yield* run(variant)
    assert.deepStrictEqual(second.lines, first.lines)
    assert.lengthOf(first.lines.filter((line) => line.includes("sale 2")), variant.nodes)
    if (variant.hasCrash !== true) assert.deepStrictEqual(first.warnings, [])
  }))
