import { ReplicaStore } from "@effect-gossip/core"
import { type GossipPersistedCache, GossipPersistence } from "@effect-gossip/services"
import { Operation, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Cache, Cause, Effect, Exit, Fiber, Layer } from "effect"
import { KeyValueStore, Persistence } from "effect/persistence"
import { logTo } from "../../../packages/core/test/support/logs.ts"
import { Database, get, Price, Prices, SharedDatabase } from "./prices.ts"

const app = (
  store: Layer.Layer<Persistence.Persistence, Error, Simulation.Services>,
  options: GossipPersistedCache.Options = {}
) => Layer.provideMerge(Layer.effect(Prices, Prices.make(options)), [store, SharedDatabase])

const raise = Database.useSync((database) => database.price++)
const change = (id: string = "tea") =>
  Effect.andThen(raise, Prices.use((prices) => prices.invalidate(new Price({ id }))))

for (const [title, store] of Object.entries({ memory: Persistence.layerMemory, gossip: GossipPersistence.layer })) {
  it.simulation(`${title}: invalidate removes all requests with the primary key at each node`, {
    nodes: 2,
    layer: app(store)
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      const users = ["ada", new Date(0), () => {}]
      for (const id of ["Tea", "", "\ud800", "x".repeat(2000), "x".repeat(5000)]) {
        const getAll = Effect.forEach(users, (user) => get(id, user))
        const atBoth = Effect.map(Effect.forEach(["n0", "n1"], (name) => sim.on(name, getAll)), (all) => all.flat())
        const [before] = yield* atBoth
        for (let other = 0; other < 20; other++) yield* sim.on("n0", get(`other ${id.length} ${other}`))
        yield* sim.on("n0", change(id.toLowerCase()))
        yield* sim.advance("10 seconds")
        assert.deepStrictEqual(new Set(yield* atBoth), new Set([before! + 1]))
      }
    }))
}

it.simulation("invalidate finds a running lookup, and a value from Cache.set", {
  nodes: 1,
  layer: app(Persistence.layerMemory)
}, (sim) =>
  sim.on(
    "n0",
    Effect.gen(function*() {
      yield* Cache.set((yield* Prices).inMemory, new Price({ id: "tea", user: "ada" }), 1)
      const running = yield* Effect.forkChild(get("tea", "bob"), { startImmediately: true })
      yield* change()
      yield* Fiber.join(running)
      assert.deepStrictEqual([yield* get("tea", "ada"), yield* get("tea", "bob")], [2, 2])
    })
  ))

/** A store for each node that answers at once and outlasts a restart, as a SQLite file does. */
const makeFiles = () => {
  const makeFile = () => Effect.runSync(Effect.provide(KeyValueStore.KeyValueStore, KeyValueStore.layerMemory))
  const files: Record<string, KeyValueStore.KeyValueStore> = { n0: makeFile(), n1: makeFile() }
  return ({ name }: { readonly name: string }) =>
    app(Layer.provide(Persistence.layerKvs, Layer.succeed(KeyValueStore.KeyValueStore, files[name]!)))
}

const lastingStores = {
  "a file that answers at once": { layer: makeFiles() },
  "a local disk": { layer: app(Persistence.layerKvs, { store: "local" }) },
  "GossipPersistence on a disk": { layer: app(GossipPersistence.layer), parts: ReplicaStore.layerKeyValueStore() }
}

for (const [title, options] of Object.entries(lastingStores)) {
  it.simulation(
    `${title} serves no value that was invalidated during a restart`,
    { nodes: 2, ...options },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        yield* sim.on("n1", get())
        yield* sim.stop("n1")
        yield* sim.on("n0", change())
        yield* sim.advance("10 minutes")
        yield* sim.start("n1")
        assert.strictEqual(yield* sim.on("n1", get()), 2)
      })
  )
}

it.simulation("a start does not clear the backing layer of GossipPersistence", {
  nodes: 2,
  layer: app(Layer.provide(Layer.fresh(Persistence.layer), GossipPersistence.layer))
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.advance("3 seconds")
    yield* sim.on("n0", Effect.andThen(get(), raise))
    yield* sim.perform(Operation.rollingDeploy())
    assert.strictEqual(yield* sim.on(sim.running()[0]!, get()), 1)
  }))

const servers = {
  connected: Effect.as(Effect.sleep(1), undefined),
  disconnected: Effect.fail(new Persistence.PersistenceError({ message: "not connected" }))
}

for (const [title, read] of Object.entries(servers)) {
  it.simulation(
    `a ${title} server needs the option store, and is not cleared`,
    { nodes: 1, layer: SharedDatabase },
    (sim) =>
      Effect.gen(function*() {
        const server = { get: () => read, clear: Effect.die("cleared") } as unknown as Persistence.PersistenceStore
        const start = (options: GossipPersistedCache.Options) =>
          Prices.make(options).pipe(
            Effect.provideService(Persistence.Persistence, { make: () => Effect.succeed(server) }),
            Effect.exit
          )
        const refused = yield* sim.on("n0", start({}))
        assert.include(Exit.isFailure(refused) ? Cause.pretty(refused.cause) : "", `Add store: "shared"`)
        assert.isTrue(Exit.isSuccess(yield* sim.on("n0", start({ store: "shared" }))))
      })
  )
}

it.simulation("a cache says that it clears its store, unless it has the option", {
  nodes: 1,
  layer: SharedDatabase,
  minimumLogLevel: "Info"
}, (sim) =>
  Effect.gen(function*() {
    const linesOf = Effect.fnUntraced(function*(options: GossipPersistedCache.Options) {
      const lines: Array<string> = []
      yield* sim.on("n0", Effect.scoped(Effect.provide(Prices.make(options), [Persistence.layerMemory, logTo(lines)])))
      return lines.filter((line) => line.includes("clears its store"))
    })
    assert.match((yield* linesOf({})).join(), /store: "shared"/)
    assert.isEmpty(yield* linesOf({ store: "local" }))
  }))
