import { Gossip, ReplicatedMap, Topic } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Option, Schema, type Scope, Stream } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { logTo } from "../../../support/logs.ts"
import { layerKeyFile, type Mode, newKey, oldKey } from "./sealing.ts"

class Load extends Topic.Service<Load>()("test/Load", { payload: Schema.Uint8Array }) {}
class Data
  extends ReplicatedMap.Service<Data>()("data", { key: Schema.String, value: Schema.String, waitForSync: false })
{}
class Calls extends RpcGroup.make(Rpc.make("Slow"), Rpc.make("Ticks", { success: Schema.Int, stream: true })) {}

const layerCalls = Layer.provide(
  MemberRpc.layerServer(Calls),
  Calls.toLayer({ Slow: () => Effect.sleep("700 millis"), Ticks: () => Stream.map(Stream.tick("500 millis"), () => 1) })
)

type Cluster = Simulation.Simulation<Load | Data>

interface Setup {
  /** The mode of each new process. */
  mode: Mode | "plain"
  /** The key file of each node. Default: the old key. */
  readonly files: Record<string, string>
}

const names = ["n0", "n1", "n2"]

const test = <E>(
  title: string,
  program: (sim: Cluster, setup: Setup) => Generator<Effect.Effect<unknown, E, Scope.Scope>, void>,
  mode: Setup["mode"] = "require"
) =>
  it(title, () => {
    const setup: Setup = { mode, files: {} }
    Simulation.runSync({
      nodes: names,
      gossip: { seeds: names },
      parts: ({ name }) =>
        setup.mode === "plain" ? Layer.empty : layerKeyFile(() => setup.files[name] ?? oldKey, setup.mode),
      layer: Layer.mergeAll(Load.layer, Data.layer, layerCalls)
    }, (sim) => Effect.andThen(sim.until(sim.isAgreed, { atMost: "5 seconds" }), Effect.gen(() => program(sim, setup))))
  })

const restart = (sim: Cluster, name: string) => Effect.gen(function*() {
  yield* sim.stop(name)
  yield* sim.start(name)
  yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
})

/**
 * Runs steps while one node publishes messages, calls another node and reads a stream from it. Checks that no message
 * is lost, no call fails, and no member is suspected.
 */
const underLoad = Effect.fnUntraced(
  function*<E>(sim: Cluster, [from, to]: ReadonlyArray<string>, steps: Effect.Effect<unknown, E>) {
    const counts = { published: 0, received: 0, calls: 0, ticks: 0 }
    const count = (name: keyof typeof counts) => Effect.sync(() => counts[name]++)
    const fork = <E>(name: string, effect: Effect.Effect<unknown, E, Load>) => sim.on(name, Effect.forkScoped(effect))
    let isDone = false
    // some of these sizes fit into an unencrypted datagram, but not into a sealed one
    const publish = Load.use((load) => load.publish(new Uint8Array(1280 + 7 * counts.published++ % 100)))
    const peer = (yield* sim.on(from!, MemberRpc.client(Calls))).to(to!)
    const endless = [
      yield* fork(
        to!,
        Load.use(({ messages }) => Stream.runForEach(Stream.filter(messages, Topic.isMessage), () => count("received")))
      ),
      yield* fork(from!, Effect.forever(Effect.andThen(peer.Slow(), count("calls")))),
      yield* fork(from!, Stream.runForEach(peer.Ticks(), () => count("ticks")))
    ]
    yield* fork(from!, Effect.repeat(Effect.delay(publish, "200 millis"), { until: () => isDone }))
    yield* sim.advance("500 millis")
    yield* steps
    yield* sim.advance("1 second")
    isDone = true
    counts.calls = counts.ticks = 0
    yield* sim.advance("5 seconds")
    for (const fiber of endless) {
      assert.isUndefined(fiber.pollUnsafe())
      fiber.interruptUnsafe()
    }
    assert.strictEqual(counts.received, counts.published)
    assert.isAbove(Math.min(counts.calls, counts.ticks), 5)
    for (const name of names) {
      assert.deepStrictEqual(
        (yield* sim.events(name)).filter(({ _tag }) => _tag === "Suspected" || _tag === "Died"),
        []
      )
    }
  }
)

/** Writes a value at n0, and returns the nodes that get it. */
const readersOf = Effect.fnUntraced(function*(sim: Cluster, key: string) {
  yield* sim.on("n0", Data.use((map) => map.set(key, "secret")))
  yield* sim.advance("20 seconds")
  const canRead = (name: string) => Effect.map(sim.on(name, Data.use((map) => map.get(key))), Option.isSome)
  return yield* Effect.filter(sim.running(), canRead)
})

const drops = (sim: Cluster, name: string, reason: string) => sim.count(name, Gossip.Metrics.drops, { reason })

const rotation = [`${oldKey},${newKey}`, `${newKey},${oldKey}`, `# rotated\n${newKey}\n`]
const andBack = [...rotation, rotation[1]!, rotation[0]!, oldKey]

describe("a sealed cluster", () => {
  test("keeps out a node with another key, and both sides report it", function*(sim, { files }) {
    files["late"] = newKey
    yield* sim.join("late")
    assert.deepStrictEqual(yield* readersOf(sim, "a"), names)
    assert.lengthOf(yield* sim.knownMembers("late"), 1)
    for (const name of ["n0", "late"]) assert.isAbove(drops(sim, name, "UnknownKey"), 0)
  })

  test("keeps out a node without a key", function*(sim, setup) {
    setup.mode = "plain"
    yield* sim.join("late")
    assert.deepStrictEqual(yield* readersOf(sim, "a"), names)
    assert.lengthOf(yield* sim.knownMembers("late"), 1)
    assert.isAbove(drops(sim, "n0", "UnencryptedPeer"), 0)
  })

  it("makes both sides warn about the cluster key if the seed has none", () => {
    const lines: Array<string> = []
    const logger = logTo(lines)
    Simulation.runSync({
      nodes: 2,
      gossip: { seeds: ["n0"] },
      minimumLogLevel: "Warn",
      parts: ({ name }) => name === "n0" ? logger : Layer.merge(logger, layerKeyFile(() => oldKey))
    }, (sim) => sim.advance("1 second"))
    assert.include(lines.join("\n"), "this node has no cluster key")
    assert.include(lines.join("\n"), "the peer has no cluster key")
  })

  test("does not take over the wrong key of one node, and heals", function*(sim, { files }) {
    files["n2"] = newKey
    yield* sim.advance("2 seconds")
    assert.deepStrictEqual(yield* readersOf(sim, "a"), ["n0", "n1"])
    files["n2"] = oldKey
    yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
    yield* sim.join("late")
    assert.sameMembers(yield* readersOf(sim, "b"), [...names, "late"])
  })

  for (const jump of ["1 hour", "-180 days"] as const) {
    test(`keeps a node if its clock jumps by ${jump}`, function*(sim) {
      yield* sim.advance("40 seconds")
      yield* underLoad(sim, names, Effect.andThen(sim.inject(Fault.clockJump("n1", jump)), sim.advance("3 seconds")))
      yield* restart(sim, "n1")
    })
  }
})

describe("a rotation", () => {
  test("through files fails no call and loses no message, forwards and backwards", function*(sim, { files }) {
    const rotate = Effect.gen(function*() {
      for (const file of andBack) {
        for (const name of names) {
          files[name] = file
          yield* sim.advance("1100 millis")
        }
      }
    })
    yield* underLoad(sim, names, rotate)
    for (const name of names) assert.strictEqual(drops(sim, name, "RemovedKey") + drops(sim, name, "UnknownKey"), 0)
  })

  test("works with rolling restarts, forwards and backwards", function*(sim, { files }) {
    for (const file of andBack) {
      for (const name of names) {
        files[name] = file
        yield* restart(sim, name)
      }
    }
  })

  for (const steps of [rotation, [newKey]]) {
    test(`in ${steps.length} step(s) shuts out the holder of a leaked key`, function*(sim, { files }) {
      yield* sim.join("former")
      assert.include(yield* readersOf(sim, "before"), "former")
      for (const file of steps) {
        for (const name of names) files[name] = file
        yield* sim.advance("5 seconds")
      }
      assert.deepStrictEqual(yield* readersOf(sim, "after"), names)
      for (const name of names) {
        yield* sim.crash(name)
        yield* sim.start(name)
      }
      assert.sameMembers(yield* readersOf(sim, "restarted"), names)
    })
  }
})

describe("a migration", () => {
  test("to require and back fails no call and loses no message", function*(sim, setup) {
    for (const mode of ["accept", "send", "require", "send", "accept", "plain"] as const) {
      setup.mode = mode
      for (const name of names) yield* underLoad(sim, names.filter((other) => other !== name), restart(sim, name))
    }
  }, "plain")
})
