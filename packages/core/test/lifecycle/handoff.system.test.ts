import { Address, Gossip, Membership, MemoryTransport, ReplicaStore, ReplicatedMap, Topic } from "@effect-gossip/core"
import { Lifecycle } from "@effect-gossip/core/Lifecycle"
import { Fault } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Duration, Effect, Exit, Layer, Schema, Scope, Stream } from "effect"
import { Carts, fill, protocols, run, schemas, size } from "../support/deploys.ts"

class News extends Topic.Service<News>()("test/News", { payload: Schema.String }) {}

const layer = Carts.layer
const link = { bandwidth: 1_000_000 }
const errorsOf = (lines: ReadonlyArray<string>) => lines.filter((line) => line.startsWith("Error"))
const waitsIn = (lines: ReadonlyArray<string>) => lines.filter((line) => line.includes("this node waits"))

describe("a leaving node", () => {
  for (const [name, parts] of Object.entries(protocols)) {
    it(`hands off a write from before its join, with ${name}`, () =>
      run(
        { nodes: 1, layer, parts },
        Effect.fnUntraced(function*(sim, lines) {
          yield* sim.join("command")
          yield* sim.on("command", fill(1))
          yield* sim.stop("command")
          assert.strictEqual(yield* sim.on("n0", size), 1)
          assert.isEmpty(errorsOf(lines))
        })
      ))
  }

  it.each([["is still a member", 0], ["counts as dead", 15_000]])(
    "says once that it waits for a frozen peer that %s",
    (_, frozenFor) =>
      run(
        { nodes: 2, layer: Layer.merge(layer, News.layer), minimumLogLevel: "Info" },
        Effect.fnUntraced(function*(sim, lines) {
          yield* sim.on("n0", fill(1))
          yield* sim.advance("3 seconds")
          yield* sim.inject(Fault.pause("n1", { for: "1 minute" }))
          yield* sim.on("n0", News.use((news) => news.publish("hello")))
          yield* sim.advance(frozenFor)
          yield* Effect.forkChild(sim.stop("n0"))
          yield* sim.advance("3 seconds")
          assert.match(waitsIn(lines).join(), /an answer from n1, .*`leaveTimeout` \(20 s\)/)
          yield* sim.advance("30 seconds")
          assert.lengthOf(waitsIn(lines), 1)
        })
      )
  )

  it.each([0, 1, 2, 3, 4, 5, 6, 7])(
    "blames no member while a long transfer makes progress, with seed %i",
    (seed) =>
      run(
        { seed, nodes: 8, layer, link: { bandwidth: 200_000 }, minimumLogLevel: "Info" },
        Effect.fnUntraced(function*(sim, lines) {
          yield* sim.advance("10 seconds")
          yield* sim.on("n0", fill(20, 50_000))
          const [duration] = yield* Effect.timed(sim.stop("n0"))
          assert.isAbove(Duration.toSeconds(duration), 3)
          assert.isEmpty(waitsIn(lines))
        })
      )
  )

  it("still counts as leaving if a join ends during its handoff", () =>
    run(
      { nodes: 2, layer },
      Effect.fnUntraced(function*(sim) {
        yield* sim.inject(Fault.pause("n1", { for: "3 seconds" }))
        yield* sim.on("n0", fill(1))
        const joinDuringLeave = Effect.gen(function*() {
          const membership = yield* Membership.Membership
          yield* Effect.forkChild(membership.leave, { startImmediately: true })
          yield* membership.join([(yield* membership.self).address])
          return (yield* Lifecycle).isLeaving()
        })
        assert.isTrue(yield* sim.on("n0", joinDuringLeave))
      })
    ))

  it("finds a seed that has just restarted", () =>
    run(
      { nodes: 2, layer },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", fill(3))
        yield* sim.advance("3 seconds")
        yield* sim.stop("n0")
        yield* sim.advance("3 seconds")
        yield* sim.start("n0")
        yield* sim.stop("n1")
        assert.strictEqual(yield* sim.on("n0", size), 3)
      })
    ))

  it("leaves its data to its successor, although the only seed has just restarted", () =>
    run(
      { nodes: 4, layer, link, gossip: { seeds: ["n0"] } },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", fill(20, 50_000))
        yield* sim.advance("10 seconds")
        for (const name of ["n0", "n1"]) {
          yield* sim.stop(name)
          yield* sim.start(name)
        }
        assert.strictEqual(yield* sim.on("n1", size), 20)
      })
    ))

  it("finds the members that a partition has hidden until just now", () =>
    run(
      { nodes: 2, layer },
      Effect.fnUntraced(function*(sim) {
        yield* sim.advance("3 seconds")
        const cut = yield* sim.partition(["n0"])
        yield* sim.on("n0", fill(3))
        yield* sim.advance("90 seconds")
        yield* cut.heal
        yield* sim.stop("n0")
        assert.strictEqual(yield* sim.on("n1", size), 3)
      })
    ))

  const deaths = [
    { fault: "partition", age: 27, wait: 20, errors: 1 },
    { fault: "partition", age: 70, wait: 0, errors: 1 },
    // a machine without power does not answer, so the node cannot tell a crash from a partition
    { fault: "crash", age: 27, wait: 20, errors: 1 },
    { fault: "kill", age: 27, wait: 0, errors: 0 }
  ] as const
  for (const { age, errors, fault, wait } of deaths) {
    it(`logs ${errors} errors, and waits ${wait} s, if its only peer is dead ${age} s after a ${fault}`, () =>
      run(
        { nodes: 2, layer },
        Effect.fnUntraced(function*(sim, lines) {
          yield* sim.on("n0", fill(3))
          yield* sim.advance("3 seconds")
          yield* fault === "partition" ? Effect.asVoid(sim.partition(["n1"])) : sim[fault]("n1")
          yield* sim.advance(age * 1000)
          yield* sim.stop("n0")
          assert.strictEqual(Math.floor(sim.now() / 1000), 3 + age + wait)
          assert.lengthOf(errorsOf(lines), errors)
        })
      ))
  }

  it("waits for a new member that has yet to open the collection", () => {
    const late = Layer.provide(layer, Layer.effectDiscard(Effect.sleep("2 seconds")))
    return run(
      { nodes: 1, layer: (_, index) => index === 0 ? layer : late },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", fill(3))
        yield* sim.advance("3 seconds")
        yield* Effect.all([sim.join("new"), Effect.delay(sim.stop("n0"), 500)], { concurrency: 2 })
        assert.strictEqual(yield* sim.on("new", size), 3)
      })
    )
  })

  it("does not rely on members that leave too", () =>
    run(
      { nodes: 4, layer, link },
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.advance("3 seconds")
        yield* sim.on("n0", fill(40, 50_000))
        const stop = (name: string, index: number) => Effect.delay(sim.stop(name), index * 300)
        yield* Effect.forEach(["n0", "n1", "n2"], stop, { concurrency: 3 })
        assert.strictEqual(yield* sim.on("n3", size), 40)
        assert.isEmpty(errorsOf(lines))
      })
    ))

  it(
    "hands off 50 MB at 100 Mbit/s",
    () =>
      run(
        { nodes: 1, layer, link: { bandwidth: 12_500_000 } },
        Effect.fnUntraced(function*(sim) {
          yield* sim.on("n0", fill(1000, 50_000))
          yield* sim.join("new")
          yield* sim.advance(50)
          yield* sim.stop("n0")
          assert.strictEqual(yield* sim.on("new", size), 1000)
        })
      ),
    60_000
  )

  it("hands off its data in `Membership.leave`", () =>
    run(
      { nodes: 2, layer, link },
      Effect.fnUntraced(function*(sim) {
        yield* sim.advance("3 seconds")
        yield* sim.on("n0", Effect.andThen(fill(60, 50_000), Membership.Membership.use(({ leave }) => leave)))
        assert.strictEqual(yield* sim.on("n1", size), 60)
      })
    ))

  it("counts as dead if it crashes in its handoff, and its peers agree on the data that has arrived", () =>
    run(
      { nodes: 3, layer, link },
      Effect.fnUntraced(function*(sim) {
        yield* sim.advance("3 seconds")
        yield* sim.on("n0", fill(60, 50_000))
        yield* sim.inject(Fault.crash("n0", { at: "1 second" }))
        yield* sim.stop("n0")
        yield* sim.advance("1 minute")
        assert.strictEqual((yield* sim.knownMembers("n1")).find(({ id }) => id === "n0")?.status, "Dead")
        const arrived = yield* sim.on("n1", size)
        assert.isAbove(arrived, 0)
        assert.isBelow(arrived, 60)
        assert.strictEqual(yield* sim.on("n2", size), arrived)
      })
    ))

  it("hands off its topic messages", () => {
    return run(
      { nodes: 2, layer: News.layer, link },
      Effect.fnUntraced(function*(sim) {
        let count = 0
        yield* sim.on(
          "n1",
          News.use(({ messages }) =>
            Effect.forkScoped(
              Stream.runForEach(Stream.filter(messages, Topic.isMessage), () => Effect.sync(() => count++))
            )
          )
        )
        yield* sim.advance("3 seconds")
        yield* sim.on(
          "n0",
          News.use((news) => Effect.forEach(Array(60).keys(), (i) => news.publish(`${i}`.padEnd(50_000))))
        )
        yield* sim.stop("n0")
        assert.strictEqual(count, 60)
      })
    )
  })

  it("mentions a disk for its maps, but not for its messages, if it is the last one after a crash", () =>
    run(
      { nodes: 2, layer: Layer.merge(layer, News.layer) },
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.advance("3 seconds")
        yield* sim.kill("n1")
        yield* sim.advance("30 seconds")
        yield* sim.on("n0", fill(1))
        yield* sim.on("n0", News.use((news) => news.publish("hello")))
        yield* sim.stop("n0")
        const warningAbout = (data: string) =>
          lines.find((line) => line.includes("no member stays") && line.includes(data))!
        assert.include(warningAbout("Carts"), "disk")
        assert.notInclude(warningAbout("topic messages"), "disk")
      })
    ))

  it("does not speak of lost data if it is the last one after a crash, and has the map on its own disk", () =>
    run(
      { nodes: 2, layer, parts: ReplicaStore.layerKeyValueStore() },
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.advance("3 seconds")
        yield* sim.kill("n1")
        yield* sim.advance("90 seconds")
        yield* sim.on("n0", fill(1))
        yield* sim.stop("n0")
        const warning = lines.find((line) => line.includes("no member stays") && line.includes("Carts"))
        assert.include(warning, "it may lack this data")
        assert.notInclude(warning, "is lost")
      })
    ))

  it("does not wait if no member stays", () =>
    run(
      { nodes: 3, layer },
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.on("n0", fill(1))
        yield* sim.advance("3 seconds")
        yield* Effect.forEach(sim.running(), sim.stop, { concurrency: 3 })
        assert.isBelow(sim.now(), 4000)
        assert.isEmpty(errorsOf(lines))
      })
    ))

  it("logs errors after one `leaveTimeout` for all of its maps", () => {
    class Other extends ReplicatedMap.Service<Other>()("test/Other", schemas) {}
    const options = { nodes: 2, layer: Layer.provideMerge(layer, Other.layer), gossip: { leaveTimeout: 2000 } }
    return run(
      options,
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.advance("3 seconds")
        yield* sim.partition(["n0"])
        yield* sim.on("n0", Effect.andThen(fill(1), Other.use((other) => other.set(0, ""))))
        yield* sim.stop("n0")
        assert.closeTo(sim.now(), 5000, 10)
        assert.lengthOf(errorsOf(lines), 2)
      })
    )
  })

  describe("with a chain of 30 maps", () => {
    class Link extends ReplicatedMap.Service<Link>()("test/Link", schemas) {}
    const maps = Array.from({ length: 30 }, (_, index) => ReplicatedMap.Service<Link>()(`test/Link${index}`, schemas))
    const chainOf = (some: typeof maps) => some.map(({ layer }) => layer).reduce((a, b) => Layer.provideMerge(b, a))
    const setAll = (key: number) => Effect.forEach(maps, (map) => map.use((map) => map.set(key, "")))
    const sizes = Effect.forEach(maps, (map) => map.use((map) => map.size))
    const link = { latency: 20 }

    it("needs less than a round trip for each map", () =>
      run(
        { nodes: 2, layer: chainOf(maps), link, gossip: { leaveTimeout: 30 * 40 } },
        Effect.fnUntraced(function*(sim, lines) {
          yield* sim.advance("3 seconds")
          yield* sim.on("n0", setAll(0))
          yield* sim.stop("n0")
          assert.deepStrictEqual(errorsOf(lines), [])
          assert.deepStrictEqual(yield* sim.on("n1", sizes), maps.map(() => 1))
        })
      ))

    it("hands off a write that a finalizer in the chain makes", () => {
      const entries = Array.from({ length: 20 }, (_, key) => [key, "x".repeat(50_000)] as const)
      const write = Effect.delay(Effect.orDie(maps[0]!.use((map) => map.setAll(entries))), 200)
      const writer = Layer.provideMerge(Layer.effectDiscard(Effect.addFinalizer(() => write)), maps[0]!.layer)
      const layer = Layer.provideMerge(chainOf(maps.slice(1)), writer)
      return run(
        { nodes: 2, layer, link: { ...link, bandwidth: 200_000 } },
        Effect.fnUntraced(function*(sim) {
          yield* sim.advance("3 seconds")
          yield* sim.on("n0", setAll(0))
          yield* sim.stop("n0")
          assert.strictEqual((yield* sim.on("n1", sizes))[0], 20)
        })
      )
    })
  })

  for (const [name, parts] of Object.entries(protocols)) {
    it.effect(`syncs and closes without an advance of TestClock, with ${name}`, () =>
      Effect.gen(function*() {
        const start = Effect.fnUntraced(function*(host: number) {
          const scope = yield* Scope.fork(yield* Effect.scope)
          const transport = MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${host}:1`) })
          const gossip = Gossip.layer({ name: `n${host}`, seeds: ["10.0.0.1:1", "10.0.0.2:1", "10.0.0.3:1"] })
          const node = layer.pipe(Layer.provide(gossip), Layer.provide([parts, transport]), Layer.fresh)
          return {
            on: Effect.provideContext(yield* Layer.buildWithScope(node, scope)),
            stop: Scope.close(scope, Exit.void)
          }
        })
        const [a, b] = [yield* start(1), yield* start(2)]
        assert.strictEqual(yield* a.on(size), 0)
        yield* a.on(Effect.andThen(fill(1), fill(100, 10_000)))
        yield* a.stop
        const c = yield* start(3)
        assert.strictEqual(yield* c.on(size), 100)
        yield* Effect.all([b.stop, c.stop], { concurrency: 2 })
      }).pipe(Effect.provide(MemoryTransport.layerNetwork)))
  }
})
