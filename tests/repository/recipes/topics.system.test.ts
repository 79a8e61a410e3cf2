/** The recipes of the guide on topics: see `support.ts`. */
import { Topic } from "@effect-gossip/core"
import type { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Cache, Effect, type Layer, Schema, type Scope } from "effect"
import { loadSample, runInBackground, settle, threeNodes } from "./support.ts"

const guide = "docs/topics.md"
const reference = "docs/reference/topics.md"

// These services have the names and schemas of those in the samples, so the tests and the samples share their messages.
class UserChanged extends Topic.Service<UserChanged>()("app/UserChanged", {
  payload: Schema.Struct({ userId: Schema.String })
}) {}
class Notifications extends Topic.Service<Notifications>()("app/Notifications", { payload: Schema.String }) {}

interface User {
  readonly email: string
}

const caching = await loadSample<{
  App: Layer.Layer<UserChanged, never, Simulation.Services>
  database: Map<string, User>
  makeUserCache: Effect.Effect<Cache.Cache<string, User | undefined>, never, UserChanged | Scope.Scope>
}>(guide, "const makeUserCache", ["App", "database", "makeUserCache"])

/** A WebSocket whose client reads until the test sets `isStalled`. */
class FakeSocket {
  readonly received: Array<string> = []
  isStalled = false
  isTerminated = false
  #finishWrite: (() => void) | undefined

  send(text: string, onWritten: () => void): void {
    this.#finishWrite = () => {
      this.received.push(text)
      onWritten()
    }
    if (!this.isStalled) this.#finishWrite()
  }

  resume(): void {
    this.isStalled = false
    this.#finishWrite?.()
  }

  terminate(): void {
    this.isTerminated = true
  }
}

const notifying = await loadSample<{
  Notifications: typeof Notifications
  forwardToSocket: (userId: string, socket: FakeSocket) => Effect.Effect<void, Error, Notifications>
}>(reference, "socket.terminate()", ["Notifications", "forwardToSocket"])

describe("Invalidate a cache in all processes", () => {
  const options = { ...threeNodes, layer: caching.App }

  /** Gives n1 a cache that holds the old email of the user. Returns an effect that reads the email from that cache. */
  const cacheUser = Effect.fnUntraced(function*(sim: Simulation.Simulation<UserChanged>, userId: string) {
    caching.database.set(userId, { email: "old@example.com" })
    yield* settle(sim)
    const cache = yield* sim.on("n1", caching.makeUserCache)
    const readEmail = sim.on("n1", Effect.map(Cache.get(cache, userId), (user) => user?.email))
    assert.strictEqual(yield* readEmail, "old@example.com")
    return { readEmail }
  })

  const changeEmail = (userId: string) =>
    UserChanged.use((userChanged) => {
      caching.database.set(userId, { email: "new@example.com" })
      return userChanged.publish({ userId })
    })

  it.simulation(
    "a message removes the user from the cache of another node",
    options,
    Effect.fn(function*(sim) {
      const { readEmail } = yield* cacheUser(sim, "ada")
      yield* sim.on("n0", changeEmail("ada"))
      yield* sim.advance("1 second")
      assert.strictEqual(yield* readEmail, "new@example.com")
    })
  )

  it.simulation(
    "a gap clears the cache of a node that is cut off for longer than the retention",
    options,
    Effect.fn(function*(sim) {
      const { readEmail } = yield* cacheUser(sim, "grace")
      yield* sim.partition(["n1"])
      yield* sim.on("n0", changeEmail("grace"))
      yield* sim.advance("2 minutes")
      assert.strictEqual(yield* readEmail, "new@example.com")
    })
  )

  it.simulation(
    "the cache is right after 5 minutes, although the publisher was cut off and killed",
    options,
    Effect.fn(function*(sim) {
      const { readEmail } = yield* cacheUser(sim, "alan")
      const partition = yield* sim.partition(["n0"])
      yield* sim.on("n0", changeEmail("alan"))
      yield* sim.advance("2 seconds")
      yield* sim.crash("n0")
      yield* partition.heal

      // Neither a message nor a gap arrives, and this read does not prolong the life of the entry.
      yield* sim.advance("4 minutes")
      assert.strictEqual(yield* readEmail, "old@example.com")
      yield* sim.advance("1 minute")
      assert.strictEqual(yield* readEmail, "new@example.com")
    })
  )
})

describe("Limit the memory of stalled clients", () => {
  const options = { ...threeNodes, layer: notifying.Notifications.layer }
  const lines = Array.from({ length: 300 }, (_, index) => `line ${index}`)

  /** Connects a healthy and a stalled client to n1, and sends all lines to both within 3 seconds. */
  const notifyTwoClients = Effect.fnUntraced(function*(sim: Simulation.Simulation<Notifications>) {
    const healthy = new FakeSocket()
    const stalled = new FakeSocket()
    stalled.isStalled = true
    yield* settle(sim)
    yield* runInBackground(sim, "n1", notifying.forwardToSocket("ada", healthy))
    yield* runInBackground(sim, "n1", notifying.forwardToSocket("grace", stalled))
    yield* sim.advance("1 second")
    for (const line of lines) {
      for (const userId of ["ada", "grace"]) {
        yield* sim.on("n0", Notifications.use((notifications) => notifications.channel(userId).publish(line)))
      }
      yield* sim.advance("10 millis")
    }
    yield* sim.advance("1 second")
    return { healthy, stalled }
  })

  it.simulation(
    "a client that stalls for a moment gets a gap and the last 100 messages",
    options,
    Effect.fn(function*(sim) {
      const { stalled } = yield* notifyTwoClients(sim)
      stalled.resume()
      yield* sim.advance("20 seconds")
      assert.deepStrictEqual(stalled.received, ["line 0", "(some notifications may be missing)", ...lines.slice(-100)])
      assert.isFalse(stalled.isTerminated)
    })
  )

  it.simulation(
    "a client that stalls for 10 seconds is ended, and a healthy client misses nothing",
    options,
    Effect.fn(function*(sim) {
      const { healthy, stalled } = yield* notifyTwoClients(sim)
      yield* sim.advance("7 seconds")
      assert.isTrue(stalled.isTerminated)
      assert.isFalse(healthy.isTerminated)
      assert.deepStrictEqual(healthy.received, lines)

      // The subscription has ended, so no message from its buffer follows the unfinished write.
      stalled.resume()
      yield* sim.advance("1 second")
      assert.deepStrictEqual(stalled.received, ["line 0"])
    })
  )
})
