import { GossipMetrics, SealedTransport, Topic } from "@effect-gossip/core"
import { Keyring, layer as layerKeyring } from "@effect-gossip/core/Keyring"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, FileSystem, Layer, Redacted, Schema, type Scope, Stream } from "effect"
import { Base64 } from "effect/encoding"

const [oldKey, newKey] = [1, 2].map((byte) => Base64.encode(new Uint8Array(32).fill(byte))) as [string, string]

class Load extends Topic.Service<Load>()("test/Load", { payload: Schema.Uint8Array }) {}

type Cluster = Simulation.Simulation<Load | Keyring>

/** The configuration that a new process gets. All nodes but the one named `late` read their keys from `file`. */
interface Setup {
  mode: "plain" | "accept" | "send" | "require"
  file: string
  lateKey: string
}

const run = <E>(mode: Setup["mode"], program: (sim: Cluster, setup: Setup) => Effect.Effect<void, E, Scope.Scope>) => {
  const setup: Setup = { mode, file: oldKey, lateKey: oldKey }
  Simulation.runUnsafe({
    nodes: 4,
    gossip: { seeds: ["n0", "n1"] },
    protocol: ({ name }) =>
      setup.mode === "plain" ? Layer.empty : Layer.provide(
        SealedTransport.layerFile({ path: "keys", mode: setup.mode, keyRetention: "1 minute" }),
        FileSystem.layerNoop({ readFileString: () => Effect.sync(() => name === "late" ? setup.lateKey : setup.file) })
      ),
    layer: () => Layer.merge(Load.layer, setup.mode === "plain" ? Layer.mock(Keyring, {}) : layerKeyring)
  }, (sim) => Effect.andThen(agree(sim), program(sim, setup)))
}

const agree = (sim: Cluster) => sim.until(sim.isAgreed, { atMost: "5 seconds" })

const keyring = <A, E>(sim: Cluster, use: (keyring: Keyring["Service"]) => Effect.Effect<A, E>, name = "n0") =>
  Effect.tap(sim.on(name, Keyring.use(use)), () => sim.advance("1 second"))

/** Runs steps while n0 publishes messages. Checks that the given nodes get all of them, and suspect no member. */
const underLoad = Effect.fnUntraced(
  function*<E>(sim: Cluster, steps: Effect.Effect<unknown, E>, names = sim.running()) {
    const counts = names.map(() => 0)
    for (const [index, name] of names.entries()) {
      const count = Load.use(({ messages }) => Stream.runForEach(messages, () => Effect.sync(() => counts[index]!++)))
      yield* sim.on(name, Effect.forkScoped(count))
    }
    let published = 0
    let isDone = false
    // some of these sizes fit into a plain datagram, but not into a sealed one
    const publish = Load.use((load) => load.publish(new Uint8Array(1280 + 7 * published++ % 100)))
    yield* sim.on("n0", Effect.forkScoped(Effect.repeat(Effect.delay(publish, "100 millis"), { until: () => isDone })))
    yield* steps
    isDone = true
    yield* sim.advance("5 seconds")
    assert.deepStrictEqual(counts, names.map(() => published))
    for (const name of sim.running()) {
      assert.deepStrictEqual(
        (yield* sim.events(name)).filter(({ _tag }) => _tag === "Suspected" || _tag === "Died"),
        []
      )
    }
  }
)

const rotate = Effect.fnUntraced(function*(sim: Cluster) {
  const { primary } = yield* keyring(sim, ({ local }) => local)
  const id = yield* keyring(sim, ({ install }) => install(Redacted.make(newKey)))
  yield* keyring(sim, ({ use }) => use(id))
  yield* keyring(sim, ({ remove }) => remove(primary))
})

const keysOf = (sim: Cluster, name: string) => Effect.map(keyring(sim, ({ local }) => local, name), (_) => _.installed)

const staysOut = Effect.fnUntraced(function*(sim: Cluster, reason: string) {
  yield* sim.join("late")
  yield* sim.advance("5 seconds")
  assert.lengthOf(yield* sim.members("late"), 1)
  assert.isAbove(sim.count("n0", GossipMetrics.drops, { reason }), 0)
})

describe("a sealed cluster", () => {
  it("keeps out a node with another key", () =>
    run("require", (sim, setup) => {
      setup.lateKey = newKey
      return staysOut(sim, "UnknownKey")
    }))

  it("keeps out a node without a key", () =>
    run("require", (sim, setup) => {
      setup.mode = "plain"
      return staysOut(sim, "PlainPeer")
    }))

  it.each(["1 hour", "-180 days"] as const)(
    "keeps a node if its clock jumps by %s",
    (jump) =>
      run(
        "require",
        Effect.fnUntraced(function*(sim) {
          yield* sim.advance("40 seconds")
          yield* underLoad(sim, Effect.andThen(sim.inject(Fault.clockJump("n3", jump)), sim.advance("3 seconds")))
          yield* sim.stop("n3")
          yield* sim.start("n3")
          yield* agree(sim)
        })
      )
  )

  it("keeps its keys if the file becomes invalid", () =>
    run("require", (sim, setup) => {
      setup.file = "nonsense"
      return underLoad(sim, sim.advance("3 seconds"))
    }))
})

describe("a rotation", () => {
  it("loses no message, and gives the new key to a node that joins with the old one", () =>
    run(
      "require",
      Effect.fnUntraced(function*(sim) {
        const before = yield* keysOf(sim, "n0")
        yield* underLoad(sim, Effect.all([rotate(sim), sim.join("late"), agree(sim)]))
        const after = yield* keysOf(sim, "n3")
        assert.notInclude(after, before[0])
        assert.deepStrictEqual(yield* keysOf(sim, "late"), after)
      })
    ))

  it("gives the new key to a member that was cut off", () =>
    run(
      "require",
      Effect.fnUntraced(function*(sim) {
        const { heal } = yield* sim.partition(["n3"])
        yield* sim.advance("40 seconds")
        yield* rotate(sim)
        yield* heal
        yield* sim.until(sim.isAgreed, { atMost: "45 seconds" })
        assert.deepStrictEqual(yield* keysOf(sim, "n3"), yield* keysOf(sim, "n0"))
      })
    ))

  it("keeps out the old key after keyRetention", () =>
    run(
      "require",
      (sim) => Effect.all([rotate(sim), sim.advance("1 minute"), staysOut(sim, "UnknownKey")], { discard: true })
    ))

  it("lists the members that lack a key, and does not use the key", () =>
    run(
      "require",
      Effect.fnUntraced(function*(sim) {
        const id = yield* keyring(sim, ({ install }) => install(Redacted.make(newKey)))
        yield* Effect.andThen(sim.join("late"), agree(sim))
        const { reason } = yield* keyring(sim, ({ use }) => Effect.flip(use(id)))
        assert.deepNestedInclude(reason, { _tag: "MembersNotReady", members: ["late"] })
        assert.notStrictEqual((yield* keysOf(sim, "n0"))[0], id)
      })
    ))

  it("never gives the new key to the owner of a leaked one", () =>
    run(
      "require",
      Effect.fnUntraced(function*(sim, setup) {
        yield* Effect.andThen(sim.join("late"), agree(sim))
        const before = yield* keysOf(sim, "late")
        for (const file of [`leaked:${oldKey}\n${newKey}`, `${newKey}\nleaked:${oldKey}`, `# rotated\n${newKey}\n`]) {
          setup.file = file
          yield* sim.advance("20 seconds")
          assert.deepStrictEqual(yield* keysOf(sim, "late"), before)
        }
        const alive = (yield* sim.members("n0")).filter(({ status }) => status === "Alive")
        assert.sameMembers(alive.map(({ id }) => id), ["n0", "n1", "n2", "n3"])
      })
    ))
})

describe("a migration", () => {
  it("loses no message while plain nodes restart with a key", () =>
    run(
      "plain",
      Effect.fnUntraced(function*(sim, setup) {
        setup.mode = "accept"
        const restart = (name: string) =>
          Effect.all([sim.stop(name), sim.start(name), agree(sim), sim.advance("1 second")])
        yield* restart("n1")
        yield* underLoad(sim, Effect.forEach(["n2", "n3"], restart), ["n0", "n1"])
      })
    ))

  it("loses no message from accept to require, and lets late nodes join", () =>
    run(
      "accept",
      Effect.fnUntraced(function*(sim, setup) {
        const setMode = (mode: "send" | "require") => keyring(sim, ({ setMode }) => setMode(mode))
        yield* underLoad(
          sim,
          Effect.all([setMode("send"), sim.join("n4"), agree(sim), setMode("send"), setMode("require")])
        )
        setup.mode = "plain"
        yield* staysOut(sim, "PlainPeer")
      })
    ))

  it("refuses plain messages from a member that has sealed before", () =>
    run(
      "send",
      Effect.fnUntraced(function*(sim, setup) {
        yield* sim.advance("5 seconds")
        yield* sim.crash("n3")
        setup.mode = "plain"
        yield* sim.start("n3")
        yield* sim.advance("3 seconds")
        assert.isAbove(sim.count("n0", GossipMetrics.drops, { reason: "PlainPeer" }), 0)
      })
    ))

  it("neither skips a step nor sends a key in a plain message", () =>
    run(
      "accept",
      Effect.fnUntraced(function*(sim) {
        const skipped = yield* keyring(sim, ({ setMode }) => Effect.flip(setMode("require")))
        assert.include(skipped.message, `have not reached the mode "send"`)
        const installed = yield* keyring(sim, ({ install }) => Effect.flip(install(Redacted.make(newKey))))
        assert.include(installed.message, "accept plain messages")
      })
    ))
})
