/** Tests of `ReplicaSuite`. */
import { PNCounter } from "@effect-gossip/core/Crdt"
import type { GossipError } from "@effect-gossip/core/Gossip"
import * as ReplicaStore from "@effect-gossip/core/ReplicaStore"
import * as ReplicatedCrdt from "@effect-gossip/core/ReplicatedCrdt"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import type * as Replication from "@effect-gossip/core/Replication"
import type { ReplicationError } from "@effect-gossip/core/Replication"
import type { Link } from "@effect-gossip/testkit/SimulatedNetwork"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import type { VirtualTime } from "@effect-gossip/testkit/VirtualTime"
import { assert } from "@effect/vitest"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import { checkSize } from "../../support/conformance.ts"
import { scaled } from "../../support/scale.ts"

// -----------------------------------------------------------------------------
// options
// -----------------------------------------------------------------------------

/** Time limits for all replicas to converge, in virtual time. */
export interface Bounds {
  /** Maximum time after the last write, without loss or partitions. */
  readonly spread: Duration.Input
  /** Maximum time with loss, or after a node has joined or a partition has ended. */
  readonly repaired: Duration.Input
}

/** Options of the suite. */
export interface Options {
  /** Parts of each node, for example `PeerSelection.layerRing`. Default: none. */
  readonly parts?: Layer.Layer<never, GossipError> | undefined

  /** The option `replication` of each node. */
  readonly replication?: Replication.Options | undefined

  /** Cluster size, 3 or more. Default: 5. */
  readonly nodes?: number | undefined

  /** Whether to run only the tests with loss and with a long partition. Default: false. */
  readonly isBrief?: boolean | undefined

  /** Time limits. Default: 5 seconds for `spread`, 1 minute for `repaired`. */
  readonly bounds?: Partial<Bounds> | undefined

  /** Seed for all random decisions. Default: 0. */
  readonly seed?: string | number | undefined

  /** Time limit for one test, in real time. Default: 1 minute. */
  readonly timeout?: Duration.Input | undefined
}

/** Defaults of {@link Options}. */
export const defaults = {
  nodes: 5,
  bounds: { spread: "5 seconds", repaired: "1 minute" },
  seed: 0,
  timeout: "1 minute"
} as const satisfies Partial<Options>

export interface Case {
  readonly name: string
  readonly run: () => void
}

// -----------------------------------------------------------------------------
// fixture
// -----------------------------------------------------------------------------

class Numbers extends ReplicatedMap.Service<Numbers>()("testkit/Numbers", { key: Schema.Int, value: Schema.Int }) {}
class Count extends ReplicatedCrdt.Service<Count>()("testkit/Count", { crdt: PNCounter }) {}

type Services = Numbers | Count
type Sim = Simulation.Simulation<Services>

const inMemory = Layer.merge(Numbers.layer, Count.layer)
const stored = inMemory.pipe(Layer.provide(ReplicaStore.layerKeyValueStore()))

const map = <A, E>(sim: Sim, name: string, use: (numbers: Numbers["Service"]) => Effect.Effect<A, E>) =>
  sim.on(name, Numbers.use(use))

const held = (sim: Sim, name: string) =>
  Effect.map(
    map(sim, name, (numbers) => numbers.entries),
    (entries) =>
      entries.filter(ReplicatedMap.isReadable).toSorted(([a], [b]) => a - b).map(([key, value]) => `${key}=${value}`)
        .join(" ")
  )

const counted = (sim: Sim, name: string) => sim.on(name, Count.use((count) => count.value))

const count = (sim: Sim, name: string) => sim.on(name, Count.use((count) => count.update(PNCounter.increment)))

/**
 * Advances time until the replicas of all running nodes are equal, and returns their contents. Fails after `atMost`.
 */
const agree = Effect.fnUntraced(function*(sim: Sim, atMost: Duration.Input) {
  const end = sim.now() + Duration.toMillis(Duration.fromInputUnsafe(atMost))
  while (true) {
    const views = yield* Effect.forEach(sim.running(), (name) => held(sim, name))
    const counts = yield* Effect.forEach(sim.running(), (name) => counted(sim, name))
    if (views.every((view) => view === views[0]) && counts.every((count) => count === counts[0])) {
      return { numbers: views[0]!, count: counts[0]! }
    }
    if (sim.now() >= end) return assert.fail(`expected equal replicas, but found ${JSON.stringify({ views, counts })}`)
    yield* sim.advance("250 millis")
  }
})

// -----------------------------------------------------------------------------
// cases
// -----------------------------------------------------------------------------

type Failure =
  | GossipError
  | ReplicationError
  | Effect.Error<ReturnType<Sim["start"]>>

interface Settings {
  readonly names: ReadonlyArray<string>
  readonly spread: Duration.Input
  readonly repaired: Duration.Input
}

interface Test {
  readonly name: string
  /** Whether a brief run includes the test. */
  readonly isEssential?: true
  readonly link?: Partial<Link>
  readonly layer?: typeof stored
  readonly run: (sim: Sim, settings: Settings) => Effect.Effect<void, Failure, Scope.Scope | VirtualTime>
}

const harsh: Partial<Link> = {
  latency: { _tag: "Uniform", min: "1 millis", max: "20 millis" },
  loss: 0.2,
  duplication: 0.2,
  reordering: { probability: 0.3, delay: { _tag: "Uniform", min: "10 millis", max: "100 millis" } }
}

/**
 * Duration of an outage. It is longer than the default retention of recent changes, so only anti-entropy can repair the
 * replicas.
 */
const outage = scaled("80 seconds", "3 minutes")

const writes = (sim: Sim, names: ReadonlyArray<string>, perNode: number) =>
  Effect.forEach(
    Array.from({ length: perNode * names.length }, (_, i) => i),
    Effect.fnUntraced(function*(i) {
      const name = names[i % names.length]!
      yield* map(sim, name, (numbers) => numbers.set(i % 17, i))
      if (i % 5 === 0) yield* map(sim, name, (numbers) => numbers.delete((i + 3) % 17))
      yield* count(sim, name)
      yield* sim.advance("37 millis")
    }),
    { discard: true }
  )

const tests: ReadonlyArray<Test> = [
  {
    name: "replicas become equal after concurrent writes",
    run: Effect.fnUntraced(function*(sim, { names, spread }) {
      yield* writes(sim, names, 10)
      assert.strictEqual((yield* agree(sim, spread)).count, 10 * names.length)
    })
  },
  {
    name: "replicas become equal in spite of loss, delay, duplication and reordering",
    isEssential: true,
    link: harsh,
    run: Effect.fnUntraced(function*(sim, { names, repaired }) {
      yield* writes(sim, names, 10)
      assert.strictEqual((yield* agree(sim, repaired)).count, 10 * names.length)
    })
  },
  {
    name: "replicas become equal after a long partition with writes on both sides",
    isEssential: true,
    run: Effect.fnUntraced(function*(sim, { names, repaired }) {
      yield* writes(sim, names, 4)
      const side = names.slice(0, Math.floor(names.length / 2))
      const other = names.find((name) => !side.includes(name))!
      const partition = yield* sim.partition(side)
      yield* writes(sim, names, 6)
      for (const name of side) yield* map(sim, name, (numbers) => numbers.set(100, names.indexOf(name)))
      yield* sim.advance("5 seconds")
      yield* map(sim, other, (numbers) => numbers.set(100, 99))
      yield* map(sim, other, (numbers) => numbers.set(101, 1))
      yield* sim.advance(outage)
      yield* partition.heal
      const { count, numbers } = yield* agree(sim, repaired)
      assert.strictEqual(count, 10 * names.length)
      assert.include(numbers, "100=99 101=1")
    })
  },
  {
    name: "after a partition, a deletion wins over older writes and loses to newer ones",
    run: Effect.fnUntraced(function*(sim, { names, repaired }) {
      const [first, second] = [names[0]!, names[1]!]
      yield* map(sim, first, (numbers) => numbers.setAll([[1, 1], [2, 2], [3, 3]]))
      yield* sim.advance("3 seconds")
      const partition = yield* sim.partition([first])
      yield* map(sim, first, (numbers) => numbers.delete(1))
      yield* map(sim, first, (numbers) => numbers.delete(2))
      yield* sim.advance("1 second")
      yield* map(sim, second, (numbers) => numbers.set(2, 20))
      yield* sim.advance(outage)
      yield* partition.heal
      assert.strictEqual((yield* agree(sim, repaired)).numbers, "2=20 3=3")
      // after a minute the tombstones have been garbage-collected, and deleted entries must not return
      yield* sim.advance("1 minute")
      assert.strictEqual((yield* agree(sim, repaired)).numbers, "2=20 3=3")
    })
  },
  {
    name: "a new node receives all data",
    run: Effect.fnUntraced(function*(sim, { names, repaired }) {
      const last = names.at(-1)!
      yield* sim.crash(last)
      yield* writes(sim, names.slice(0, -1), 10)
      yield* sim.advance(outage)
      const before = yield* agree(sim, repaired)
      yield* sim.start(last)
      yield* sim.advance("1 second")
      assert.deepStrictEqual(yield* agree(sim, repaired), before)
    })
  },
  {
    name: "crashed nodes keep their acknowledged writes",
    layer: stored,
    run: Effect.fnUntraced(function*(sim, { names, repaired }) {
      for (let round = 0; round < 3; round++) {
        yield* writes(sim, names, 2)
        yield* map(sim, names[round]!, (numbers) => numbers.set(200 + round, round))
        for (const name of names.slice(round, round + 2)) yield* sim.crash(name)
        yield* sim.advance("2 seconds")
        for (const name of names.slice(round, round + 2)) yield* sim.start(name)
      }
      const { count, numbers } = yield* agree(sim, repaired)
      assert.strictEqual(count, 6 * names.length)
      assert.include(numbers, "200=0 201=1 202=2")
    })
  },
  {
    name: "a write is stable as soon as all nodes have it",
    link: harsh,
    run: Effect.fnUntraced(function*(sim, { names, repaired }) {
      const last = names.at(-1)!
      for (let i = 0; i < 5; i++) {
        const partition = yield* sim.partition([last])
        const version = yield* map(sim, names[0]!, (numbers) => numbers.set(i, i))
        const waiting = yield* Effect.forkScoped(
          sim.on(
            names[0]!,
            Effect.forkDetach(Numbers.use((numbers) => numbers.awaitStable(version, { timeout: repaired })))
          )
        )
        const fiber = yield* Fiber.join(waiting)
        yield* sim.advance("1 second")
        assert.isUndefined(fiber.pollUnsafe())
        yield* partition.heal
        while (fiber.pollUnsafe() === undefined) yield* sim.advance("50 millis")
        const views = yield* Effect.forEach(
          sim.running(),
          (name) => map(sim, name, (numbers) => numbers.get(i))
        )
        yield* Fiber.join(fiber)
        assert.isTrue(views.every(Option.isSome))
      }
    })
  }
]

/** Returns the tests of the suite. */
export const cases = (options: Options): ReadonlyArray<Case> => {
  const { nodes = defaults.nodes, parts, replication, seed = defaults.seed } = options
  const tooSmall = checkSize(nodes, 3)
  if (tooSmall !== undefined) return [tooSmall]
  const names = Array.from({ length: nodes }, (_, index) => `n${index}`)
  const settings = { names, ...defaults.bounds, ...options.bounds }
  return tests.filter(({ isEssential }) => isEssential || !options.isBrief).map((
    { layer = inMemory, link, name, run }
  ) => ({
    name,
    run: () =>
      Simulation.runSync(
        { nodes: names, seed: `${seed}/${name}`, link, parts, gossip: { replication }, layer },
        (sim) => Effect.andThen(sim.until(sim.isAgreed, { atMost: "1 minute" }), run(sim, settings))
      )
  }))
}
