import { GossipRateLimiter } from "@effect-gossip/services"
import { Fault, Operation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Duration, Effect, Layer } from "effect"
import { RateLimiter } from "effect/persistence"
import { Carts, fill, run } from "../../../packages/core/test/support/deploys.ts"
import { burst, deploys, layer, minutes, Store } from "./limiters.ts"
import { suite } from "./suite.ts"

const algorithms = ["fixed-window", "token-bucket"] as const

suite(
  { effect: Layer.provideMerge(RateLimiter.layer, RateLimiter.layerStoreMemory), gossip: layer },
  {
    *"a fixed window admits its limit for each key, and opens again"({ a, advance, b }) {
      const options = { limit: 5, window: "20 seconds" } as const
      for (const key of ["x", "y", "z"]) {
        assert.deepStrictEqual(
          [yield* a(burst(3, { ...options, key })), yield* b(burst(4, { ...options, key }))],
          [3, 2]
        )
      }
      yield* advance("21 seconds")
      assert.strictEqual(yield* b(burst(6, { ...options, key: "x" })), 5)
    },
    *"refused tokens are not stored, and only a window without a limit grows"({ a, b }) {
      const take = (key: string, tokens: number, limit?: number) =>
        Effect.map(
          Store.use(({ fixedWindow }) => fixedWindow({ key, tokens, limit, refillRate: Duration.minutes(1) })),
          ([count, ttl]) => [count, minutes(ttl)]
        )
      assert.deepStrictEqual(
        [yield* a(take("x", 4, 5)), yield* b(take("x", 3, 5)), yield* a(take("x", 1, 5))],
        [[4, 5], [7, 5], [5, 5]]
      )
      assert.deepStrictEqual([yield* a(take("y", 4)), yield* b(take("y", 3))], [[4, 4], [7, 7]])
    },
    *"a token bucket refills, keeps fractions, and stores a debt only if it may overflow"({ a, advance, b }) {
      const take = (tokens: number, allowOverflow = false) =>
        Effect.map(
          Store.use(({ tokenBucket }) =>
            tokenBucket({ key: "x", tokens, limit: 3, refillRate: Duration.seconds(20), allowOverflow })
          ),
          ([remaining]) => remaining
        )
      assert.deepStrictEqual([yield* a(take(2.5)), yield* b(take(1)), yield* b(take(2, true))], [0.5, -0.5, -1.5])
      yield* advance("21 seconds")
      assert.strictEqual(yield* a(take(0)), -0.5)
    },
    *"an adaptive limit waits after a response with status 429"({ a, b }) {
      const request = { key: "x", tokens: 1 }
      const consume = Store.use((store) =>
        store.adaptiveConsume({ ...request, fallbackLimit: 5, fallbackWindow: Duration.minutes(1) })
      )
      const { epoch, phase } = yield* a(consume)
      yield* a(
        Store.use((store) =>
          store.adaptiveFeedback({ ...request, epoch, status: 429, retryAfter: Duration.minutes(5) })
        )
      )
      const next = yield* b(consume)
      assert.deepStrictEqual([phase, next.phase, minutes(next.delay)], ["inactive", "cooldown", 5])
    }
  }
)

for (const algorithm of algorithms) {
  const options = { algorithm, key: "x", limit: 98, window: "1 day" } as const

  it.simulation(
    `${algorithm}: five nodes admit 98 of 500 simultaneous requests`,
    { nodes: 5, layer },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("3 seconds")
      const counts = yield* Effect.forEach(sim.running(), (name) => sim.on(name, burst(100, options)), {
        concurrency: 5
      })
      assert.strictEqual(counts.reduce((sum, count) => sum + count), 98)
    })
  )

  it.simulation(
    `${algorithm}: two windows on one key count separately, and a changed limit keeps its count, through a deploy`,
    { nodes: 3, layer },
    Effect.fnUntraced(function*(sim) {
      const admitted = (node: number, count: number, limit: number, window: Duration.Input) =>
        sim.on(sim.running()[node]!, burst(count, { algorithm, key: "x", limit, window }))
      yield* sim.advance("3 seconds")
      assert.strictEqual(yield* admitted(0, 20, 10, "10 seconds"), 10)
      assert.strictEqual(yield* admitted(1, 7, 10, "1 day"), 7)
      assert.strictEqual(yield* admitted(2, 4, 10, "7 days"), 4)
      yield* sim.perform(Operation.rollingDeploy())
      assert.strictEqual(yield* admitted(0, 20, 10, "1 day"), 3)
      assert.strictEqual(yield* admitted(1, 20, 10, "7 days"), 6)
      // A window grants the difference at once, and a bucket refills up to it.
      assert.strictEqual(yield* admitted(2, 20, 12, "1 day"), algorithm === "fixed-window" ? 2 : 0)
    })
  )

  it.simulation(
    `${algorithm}: a node that is cut off continues from the last count`,
    { nodes: 3, layer },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("3 seconds")
      yield* sim.on("n0", burst(1, { ...options, tokens: 95 }))
      for (const name of sim.running()) yield* sim.on(name, burst(1, { ...options, tokens: 10 }))
      for (const name of sim.running()) yield* sim.partition([name])
      for (const name of sim.running()) assert.strictEqual(yield* sim.on(name, burst(10, options)), 3)
    })
  )
}

it.simulation(
  "an owner that stalls for less than half of the timeout keeps its key",
  { nodes: 3, layer: Layer.provide(RateLimiter.layer, GossipRateLimiter.layerStoreWith({ timeout: "4 seconds" })) },
  Effect.fnUntraced(function*(sim) {
    for (const name of sim.running()) {
      const options = { key: "x", limit: 10, window: "10 seconds" } as const
      yield* sim.advance("11 seconds")
      yield* sim.inject(Fault.pause(name, { for: "1500 millis" }))
      const counts = yield* Effect.forEach(sim.running(), (name) => sim.on(name, burst(10, options)), {
        concurrency: 3
      })
      assert.strictEqual(counts.reduce((sum, count) => sum + count), 10)
    }
  })
)

it.simulation(
  "an owner gets its keys back after a partition",
  { nodes: 2, layer },
  Effect.fnUntraced(function*(sim) {
    const admitted = (key: string) =>
      Effect.forEach(sim.running(), (name) => sim.on(name, burst(1, { key, limit: 1, window: "1 day" })))
    yield* sim.advance("3 seconds")
    const partition = yield* sim.partition(["n0"])
    assert.deepStrictEqual(yield* admitted("during"), [1, 1])
    yield* partition.heal
    yield* sim.advance("1 minute")
    for (let key = 0; key < 20; key++) assert.deepStrictEqual(yield* admitted(`${key} after`), [1, 0])
  })
)

/** Sends one request for each of 40 users, and returns the number of admitted ones. */
const round = (limit: number) =>
  Effect.forEach(
    Array.from({ length: 40 }, (_, user) => ({ key: `user ${user}`, algorithm: algorithms[user % 2] })),
    (user) => burst(1, { ...user, limit, window: "1000 days" }),
    { concurrency: "unbounded" }
  ).pipe(Effect.map((counts) => counts.filter(Boolean).length))

for (const [title, nodes, protocol, operations] of deploys) {
  it.simulation(
    `counts survive ${title}`,
    { nodes, layer, parts: protocol.layer() },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("5 seconds")
      yield* sim.on("n0", round(2))
      yield* Effect.forEach(operations, sim.perform)
      assert.deepStrictEqual(yield* sim.on(sim.running()[0]!, Effect.all([round(2), round(2)])), [40, 0])
    })
  )
}

for (const fault of [Fault.crash("n1"), Fault.pause("n1"), Fault.partition(["n0"], ["n1"]), Fault.partition(["n0"])]) {
  it.simulation(
    `blocked users stay blocked, and checks keep their deadline: ${JSON.stringify(fault)}`,
    { nodes: 4, layer },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("3 seconds")
      yield* sim.on("n0", round(1))
      yield* sim.inject(fault)
      for (const atMost of [1001, 500, 100, 100]) {
        const [time, admitted] = yield* sim.on("n0", Effect.timed(round(1)))
        assert.isAtMost(Duration.toMillis(time), atMost)
        assert.strictEqual(admitted, 0)
        yield* sim.advance("10 seconds")
      }
    })
  )
}

it.simulation(
  "a limit stays exact over a missing link",
  { nodes: 3, layer },
  Effect.fnUntraced(function*(sim) {
    yield* sim.advance("3 seconds")
    yield* sim.partition(["n0"], ["n1"])
    const admitted = yield* Effect.forEach(["n0", "n1", "n0", "n1"], (name) => sim.on(name, round(3)))
    assert.deepStrictEqual(admitted, [40, 40, 40, 0])
  })
)

it.simulation(
  "unusual keys are counted at their owner",
  { nodes: 2, layer },
  Effect.fnUntraced(function*(sim) {
    yield* sim.advance("3 seconds")
    for (const key of ["", "\ud800", "x".repeat(511), `${"x".repeat(9000)}a`, `${"x".repeat(9000)}b`]) {
      const request = burst(1, { key, limit: 1, window: "1 day" })
      assert.deepStrictEqual([yield* sim.on("n0", request), yield* sim.on("n1", request)], [1, 0])
    }
  })
)

it.simulation("negative tokens fail, and give nothing back", { nodes: 2, layer }, (sim) =>
  Effect.gen(function*() {
    for (const algorithm of algorithms) {
      const options = { algorithm, key: "ada", limit: 3, window: "1 hour" } as const
      const take = (tokens: number) =>
        sim.on("n0", RateLimiter.RateLimiter.use((limiter) => limiter.consume({ ...options, tokens })))
      yield* take(3)
      assert.include((yield* Effect.flip(take(-3))).message, "has no refund")
      assert.strictEqual((yield* take(0)).remaining, 0)
    }
    const refund = { key: "ada", tokens: -1, fallbackLimit: 5, fallbackWindow: Duration.minutes(1) }
    const adaptive = RateLimiter.RateLimiterStore.use((store) => store.adaptiveConsume(refund))
    assert.include((yield* Effect.flip(sim.on("n0", adaptive))).message, "has no refund")
  }))

/** Waits 30 s for a peer, so that one blocked peer uses up the 10 s of the handoff. */
const patientLimiter = Layer.provideMerge(
  RateLimiter.layer,
  GossipRateLimiter.layerStoreWith({ timeout: "30 seconds" })
)

it("the last line of the log claims no handoff if the rate limits could not be handed off", () =>
  run(
    { nodes: 3, layer: Layer.merge(patientLimiter, Carts.layer), minimumLogLevel: "Info" },
    Effect.fnUntraced(function*(sim, lines) {
      yield* sim.advance("5 seconds")
      for (let key = 0; key < 30; key++) yield* sim.on("n0", burst(1, { key: `${key}`, limit: 1, window: "1 day" }))
      yield* sim.on("n0", fill(1))
      yield* sim.inject(Fault.blockTcp(["n2"]))
      yield* sim.stop("n0")
      assert.match(lines.join("\n"), /could not hand off all rate limits/)
      assert.strictEqual(lines.at(-1), "Info this node has stopped")
    })
  ))

for (const algorithm of algorithms) {
  it.simulation(
    `${algorithm}: a named limit keeps its one count through a deploy`,
    { nodes: 2, layer },
    (sim) =>
      Effect.gen(function*() {
        const key = GossipRateLimiter.namedKey("daily", "ada")
        const take = (hours: number) =>
          sim.on(sim.running()[0]!, burst(3, { algorithm, key, limit: 5, window: Duration.hours(hours) }))
        yield* sim.advance("3 seconds")
        const before = yield* take(10)
        yield* sim.perform(Operation.rollingDeploy())
        assert.deepStrictEqual([before, yield* take(11), yield* take(12)], [3, 2, 0])
      })
  )
}
