/** A deployed node keeps maps only in memory if somebody has chosen that. */
import { Crdt, Gossip, ReplicaStore, ReplicatedCrdt, ReplicatedMap } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Option, Schema } from "effect"
import * as Fs from "node:fs"
import { refusal, start, temporaryDirectory } from "../nodes.ts"

const schemas = { key: Schema.String, value: Schema.Boolean }
class Flags extends ReplicatedMap.Service<Flags>()("app/Flags", schemas) {}
class Cache extends ReplicatedMap.Service<Cache>()("@effect-gossip/test/Cache", schemas) {}
class Visits extends ReplicatedCrdt.Service<Visits>()("app/Visits", { crdt: Crdt.GCounter }) {}

const Node = (options: NodeGossip.Options<"seeds"> = {}) =>
  NodeGossip.layer({ discovery: "seeds", host: "127.0.0.1", port: 0, socket: false, leaveTimeout: 0, ...options })
const Main = (options?: NodeGossip.Options<"seeds">) => Layer.fresh(Gossip.provideNode(Flags.layer, Node(options)))

const production = { NODE_ENV: "production" }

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
    const old = yield* start(Main({ inMemory: true }), production)
    yield* Context.get(old.context, Flags).set("sale", true)
    let former = old
    // The second successor finds no ready node, as in a second `pm2 reload`.
    for (let reload = 0; reload < 2; reload++) {
      const next = yield* start(Main({ seeds: [(yield* former.membership.self).address] }), production)
      assert.deepStrictEqual(yield* Context.get(next.context, Flags).get("sale"), Option.some(true))
      assert.deepStrictEqual((yield* next.readiness.check).map(({ name }) => name), ["store of app/Flags"])
      assert.match(next.lines.join("\n"), /this node stays unready because of app\/Flags: .*GOSSIP_IN_MEMORY=true/)
      yield* former.stop
      former = next
    }

    const repaired = yield* start(
      Main({ seeds: [(yield* former.membership.self).address], inMemory: true }),
      production
    )
    yield* repaired.readiness.await
    assert.deepStrictEqual(yield* Context.get(repaired.context, Flags).get("sale"), Option.some(true))
  }))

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
