/** A node keeps maps only in memory if somebody has chosen that. */
import { Crdt, Gossip, Presence, ReplicaStore, ReplicatedCrdt, ReplicatedMap, Status } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { afterEach, assert, beforeEach, describe, it, vi } from "@effect/vitest"
import { Context, Effect, Layer, Option, Schema } from "effect"
import * as Fs from "node:fs"
import { decide, type Decision, type Situation } from "../../src/internal/missingStore.ts"
import { refusal, start, temporaryDirectory } from "../nodes.ts"

const schemas = { key: Schema.String, value: Schema.Boolean }
class Flags extends ReplicatedMap.Service<Flags>()("app/Flags", schemas) {}
class Cache extends ReplicatedMap.Service<Cache>()("@effect-gossip/test/Cache", schemas) {}
class Visits extends ReplicatedCrdt.Service<Visits>()("app/Visits", { crdt: Crdt.GCounter }) {}
class Prices extends ReplicatedMap.Service<Prices>()("app/Prices", schemas) {}
class Online extends Presence.Service<Online>()("app/Online", schemas) {}

const Node = (options: NodeGossip.Options<"seeds"> = {}) =>
  NodeGossip.layer({ discovery: "seeds", host: "127.0.0.1", port: 0, socket: false, leaveTimeout: 0, ...options })
const Main = (options?: NodeGossip.Options<"seeds">) => Layer.fresh(Gossip.provideNode(Flags.layer, Node(options)))

const production = { NODE_ENV: "production" }

describe("the rules for a node without a place", () => {
  const founder: Situation = {
    isDeployed: false,
    hasIntroducer: false,
    data: "None",
    mayBeRestartedSeed: false,
    isLate: false
  }
  const deployed = { isDeployed: true }
  const seed = { mayBeRestartedSeed: true }

  it.each<[string, Partial<Situation>, Decision]>([
    ["a: a deployed node has joined a ready member without data", { ...deployed, hasIntroducer: true }, "StayUnready"],
    ["a: a deployed node has found data, but no ready member", { ...deployed, data: "Found" }, "StayUnready"],
    ["a: a member never answers a deployed node", { ...deployed, data: "Unknown", isLate: true }, "StayUnready"],
    ["b: another node has found data", { data: "Found" }, "Report"],
    ["b: a member never answers another node", { data: "Unknown", isLate: true }, "Report"],
    ["c: a node is the first", {}, "Refuse"],
    ["c: a deployed node is the first", deployed, "Refuse"],
    ["c: a node has joined a ready member without data", { ...seed, hasIntroducer: true }, "Refuse"],
    ["c: a member has not answered yet", { hasIntroducer: true, data: "Unknown" }, "KeepLooking"],
    ["c: the members may still contact a seed", seed, "KeepLooking"],
    ["c: no member has contacted a seed", { ...seed, isLate: true }, "Refuse"],
    ["c: a deployed seed has waited in its join", { ...deployed, ...seed }, "Refuse"]
  ])("%s", (_title, facts, expected) => {
    assert.strictEqual(decide({ ...founder, ...facts }), expected)
  })
})

it.live("a deployed node that starts a cluster refuses a map or a CRDT, and names the three remedies", () =>
  Effect.gen(function*() {
    const remedies = /with NODE_ENV=production, .*GOSSIP_DIRECTORY.*ReplicaStore.*GOSSIP_IN_MEMORY=true/
    assert.match(yield* refusal(Main(), production), remedies)
    assert.match(yield* refusal(Gossip.provideNode(Visits.layer, Node()), production), remedies)
  }))

it.live("a node is ready after any choice, in development, in a test, and without maps of the application", () =>
  Effect.gen(function*() {
    const nodes = [
      start(Main(), { ...production, GOSSIP_IN_MEMORY: "true" }),
      start(Main({ allowEphemeralFiles: true }), { ...production, GOSSIP_DIRECTORY: yield* temporaryDirectory }),
      start(Layer.provide(Main(), ReplicaStore.layerMemory), production),
      start(Gossip.provideNode(Layer.provide(Flags.layer, ReplicaStore.layerMemory), Node()), production),
      start(Main(), { NODE_ENV: "development" }),
      start(Main(), { NODE_ENV: "test", KUBERNETES_SERVICE_HOST: "kubernetes" }),
      start(Node(), production),
      start(Gossip.provideNode(Cache.layer, Node()), production)
    ]
    for (const node of nodes) yield* (yield* node).readiness.await
  }))

it.live("a deployed node that joins a cluster takes the data, stays unready, and passes the data on", () =>
  Effect.gen(function*() {
    // Without this setting, a node that finds no ready member at its listed seeds waits for `joinTimeout`.
    const env = { ...production, GOSSIP_INITIAL_CLUSTER_STATE: "new" }
    const old = yield* start(Main({ inMemory: true }), env)
    yield* Context.get(old.context, Flags).set("sale", true)
    let former = old
    // The second successor finds no ready node, as in a second `pm2 reload`.
    for (let reload = 0; reload < 2; reload++) {
      const next = yield* start(Main({ seeds: [(yield* former.membership.self).address] }), env)
      assert.deepStrictEqual(yield* Context.get(next.context, Flags).get("sale"), Option.some(true))
      assert.deepStrictEqual((yield* next.readiness.check).map(({ name }) => name), ["store of app/Flags"])
      assert.match(next.lines.join("\n"), /this node stays unready because of app\/Flags: .*GOSSIP_IN_MEMORY=true/)
      yield* former.stop
      former = next
    }

    const repaired = yield* start(
      Main({ seeds: [(yield* former.membership.self).address], inMemory: true }),
      env
    )
    yield* repaired.readiness.await
    assert.deepStrictEqual(yield* Context.get(repaired.context, Flags).get("sale"), Option.some(true))
  }))

it.live("a deployed node that joins a ready member without maps stays unready", () =>
  Effect.gen(function*() {
    const worker = yield* start(Node(), production)
    const next = yield* start(Main({ seeds: [(yield* worker.membership.self).address] }), production)
    assert.include((yield* next.readiness.check).map(({ name }) => name), "store of app/Flags")
  }))

it.live("a deployed node that starts a cluster is refused, although it has a presence or a map with its own store", () =>
  Effect.gen(function*() {
    const Synced = Layer.effectDiscard(Prices.use((prices) => prices.awaitSynced)).pipe(
      Layer.provide([Online.layer, Layer.provide(Prices.layer, ReplicaStore.layerMemory)])
    )
    const App = Layer.provide(Flags.layer, Synced)
    assert.include(yield* refusal(Gossip.provideNode(App, Node()), production), "GOSSIP_DIRECTORY")
  }))

describe("without NODE_ENV", () => {
  beforeEach(() => {
    vi.stubEnv("NODE_ENV", undefined)
  })
  afterEach(() => {
    vi.unstubAllEnvs()
  })

  const remedies = /NODE_ENV=development.*GOSSIP_DIRECTORY.*GOSSIP_IN_MEMORY=true/
  const inMemory = { GOSSIP_IN_MEMORY: "true" }

  it.live("the first node refuses a map or a CRDT, with a remedy for a laptop, a server and a script", () =>
    Effect.gen(function*() {
      for (const message of [yield* refusal(Main()), yield* refusal(Gossip.provideNode(Visits.layer, Node()))]) {
        assert.match(message, remedies)
        assert.match(message, /On a laptop.*On a server.*A script must find your running application/)
        assert.notMatch(message, /Layer|ReplicaStore/)
      }
    }))

  it.live("a node is ready with any place, without maps, and with only a cache or a presence", () =>
    Effect.gen(function*() {
      const nodes = [
        ...["development", "dev", "local", "test", " Development\r"].map((NODE_ENV) => start(Main(), { NODE_ENV })),
        start(Main(), inMemory),
        start(Main(), { GOSSIP_DIRECTORY: yield* temporaryDirectory }),
        start(Layer.provide(Main(), ReplicaStore.layerMemory)),
        start(Node()),
        start(Gossip.provideNode(Layer.merge(Cache.layer, Online.layer), Node()))
      ]
      for (const node of nodes) yield* (yield* node).readiness.await
    }))

  it.live("a node that finds data gets ready with it, and its status has the problem", () =>
    Effect.gen(function*() {
      const first = yield* start(Main(), inMemory)
      yield* Context.get(first.context, Flags).set("sale", true)
      const second = yield* start(Main({ seeds: [(yield* first.membership.self).address] }))
      yield* second.readiness.await
      assert.deepStrictEqual(yield* Context.get(second.context, Flags).get("sale"), Option.some(true))
      const { problems } = yield* Context.get(second.context, Status.Status).get
      assert.deepStrictEqual(problems.map(({ kind }) => kind), ["NoStore"])
      assert.match(problems[0]!.remedy, remedies)

      // The second node now has the last copy, so a further map must not end it.
      yield* first.stop
      yield* Effect.provideContext(Layer.build(Prices.layer), second.context)
    }))

  it.live("a node is refused if the members have only a cache and a presence", () =>
    Effect.gen(function*() {
      const worker = yield* start(Gossip.provideNode(Layer.merge(Cache.layer, Online.layer), Node()))
      yield* worker.readiness.await
      assert.match(yield* refusal(Main({ seeds: [(yield* worker.membership.self).address] })), remedies)
    }))

  it.live("a script that cannot join is refused with the cause, and does not wait for ever", () =>
    Effect.gen(function*() {
      const other = yield* start(Node({ cluster: "other" }))
      const message = yield* refusal(Main({ seeds: [(yield* other.membership.self).address] }))
      assert.match(message, remedies)
      assert.match(message, /It has not joined, because .* refuses this node/)
    }))
})

const hasTmpfs = Fs.existsSync("/dev/shm") && Fs.statfsSync("/dev/shm").type === 0x01021994

describe.skipIf(!hasTmpfs)("a directory on tmpfs", () => {
  const onTmpfs = Effect.acquireRelease(
    Effect.sync(() => Fs.mkdtempSync("/dev/shm/effect-gossip-")),
    (directory) => Effect.sync(() => Fs.rmSync(directory, { recursive: true }))
  )

  it.live.each(["", "/new/data"])(
    "is no store for a node that starts a cluster, and stays empty: %j",
    (below) =>
      Effect.gen(function*() {
        const directory = yield* onTmpfs
        const env = { ...production, GOSSIP_DIRECTORY: directory + below }
        assert.include((yield* start(Node(), env)).lines.join(), "store: memory")
        assert.match(yield* refusal(Main(), env), /is on tmpfs.*Mount a volume.*GOSSIP_ALLOW_EPHEMERAL_FILES=true/)
        assert.isEmpty(Fs.readdirSync(directory))
      })
  )

  it.live("keeps a node that joins a cluster unready, with the data", () =>
    Effect.gen(function*() {
      const old = yield* start(Main())
      yield* Context.get(old.context, Flags).set("sale", true)
      const seeds = [(yield* old.membership.self).address]
      const next = yield* start(Main({ seeds, directory: yield* onTmpfs }), production)
      assert.deepStrictEqual(yield* Context.get(next.context, Flags).get("sale"), Option.some(true))
      assert.include((yield* next.readiness.check).map(({ name }) => name), "store of app/Flags")
    }))

  it.live.each<Record<string, string>>([
    {},
    { NODE_ENV: "test", KUBERNETES_SERVICE_HOST: "127.0.0.1" },
    { ...production, GOSSIP_IN_MEMORY: "true" },
    { ...production, GOSSIP_ALLOW_EPHEMERAL_FILES: "true" }
  ])("is a store with %j, and then opens in production with a warning", (env) =>
    Effect.gen(function*() {
      const directory = yield* onTmpfs
      const first = yield* start(Main({ directory }), env)
      yield* Context.get(first.context, Flags).set("sale", true)
      yield* first.stop
      assert.notInclude(first.lines.join(), "is on tmpfs")

      const second = yield* start(Main({ directory }), production)
      assert.deepStrictEqual(yield* Context.get(second.context, Flags).get("sale"), Option.some(true))
      assert.include(second.lines.join(), "is on tmpfs")
    }))
})
