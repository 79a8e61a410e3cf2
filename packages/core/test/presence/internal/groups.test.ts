import { Address, Gossip, MemoryTransport, Presence, Swim } from "@effect-gossip/core"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, expectTypeOf, it } from "@effect/vitest"
import { Context, Effect, Exit, Fiber, Layer, Schema, Scope, Stream } from "effect"
import { TestClock } from "effect/testing"
import { Groups } from "../../../src/presence/internal/groups.ts"
import type { Slot } from "../../../src/presence/internal/slot.ts"

let calls = 0

class Users extends Presence.Service<Users>()("test/Users", {
  key: Schema.String,
  value: Schema.Struct({ room: Schema.String, line: Schema.optionalKey(Schema.Int) }),
  group: (_user, { room }) => {
    calls++
    if (room === "broken") throw new Error("no such room")
    return room === "" ? undefined : room
  }
}) {}

const Alone = Users.layer.pipe(
  Layer.provide(Gossip.layer({ name: "n0" })),
  Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:7946") })]),
  Layer.provide(MemoryTransport.layerNetwork)
)

const start = Effect.map(Layer.build(Alone), Context.get(Users))

const lobby = { room: "lobby" }

/** Lets the subscribers run, while the clock stands still. */
const settle = Effect.repeat(Effect.yieldNow, { times: 10 })

/** Returns an array that grows with the elements of a stream. */
const record = Effect.fnUntraced(function*<A, E>(stream: Stream.Stream<A, E>) {
  const seen: Array<A> = []
  yield* Effect.forkScoped(Stream.runForEach(stream, (value) => Effect.sync(() => seen.push(value))))
  yield* settle
  return seen
})

const keysOf = (entries: ReadonlyArray<{ readonly key: string }>) => entries.map(({ key }) => key).sort()

const told = ({ changes }: Presence.Group<string, unknown>) =>
  Stream.map(changes, ({ _tag, key, owner }) => `${_tag} ${owner}/${key}`)

const range = (length: number) => Array.from({ length }, (_, index) => index)

describe("a group of a presence service", () => {
  it.effect("lists and counts its own entries immediately after a write", () =>
    Effect.gen(function*() {
      const users = yield* start
      yield* users.setAll([["ada", lobby], ["bob", lobby], ["eve", { room: "attic" }], ["max", { room: "" }]])
      assert.deepStrictEqual(keysOf(yield* users.group("lobby").entries), ["ada", "bob"])
      yield* users.delete("bob")
      assert.strictEqual(yield* users.group("lobby").count, 1)
      assert.strictEqual(yield* users.group("").count, 0)
    }))

  it.effect("follows an entry that changes, moves to another group, and ends", () =>
    Effect.gen(function*() {
      const users = yield* start
      yield* users.set("ada", lobby)
      const group = users.group("lobby")
      const [changes, attic] = [yield* record(told(group)), yield* record(told(users.group("attic")))]
      const [counts, lists] = [yield* record(group.liveCount), yield* record(Stream.map(group.liveEntries, keysOf))]
      const writes = [
        users.set("bob", lobby),
        users.set("bob", { ...lobby, line: 1 }),
        users.set("ada", { room: "attic" }),
        users.delete("bob")
      ]
      for (const write of writes) {
        yield* write
        yield* settle
      }
      assert.deepStrictEqual(changes, [
        "Joined n0/ada",
        "Joined n0/bob",
        "Updated n0/bob",
        "Left n0/ada",
        "Left n0/bob"
      ])
      assert.deepStrictEqual(attic, ["Joined n0/ada"])
      assert.deepStrictEqual(counts, [1, 2, 1, 0])
      assert.deepStrictEqual(lists, [["ada"], ["ada", "bob"], ["ada", "bob"], ["bob"], []])
    }))

  it.effect("gives each entry once to subscribers that start between writes", () =>
    Effect.gen(function*() {
      const users = yield* start
      const writes = Effect.forEach(range(60), (n) => Effect.andThen(users.set(`${n}`, lobby), Effect.yieldNow))
      const writer = yield* Effect.forkChild(writes)
      const subscribers = yield* Effect.forEach(range(8), () => record(users.group("lobby").changes))
      yield* Fiber.join(writer)
      yield* settle
      for (const seen of subscribers) assert.deepStrictEqual(keysOf(seen), range(60).map(String).sort())
    }))

  it.effect("leaves out an entry for which the group function throws", () =>
    Effect.gen(function*() {
      const users = yield* start
      yield* users.setAll([["ada", lobby], ["bob", lobby]])
      const counts = yield* record(users.group("lobby").liveCount)
      yield* users.set("ada", { room: "broken" })
      yield* settle
      assert.deepStrictEqual(counts, [2, 1])
    }))

  it.effect("ends its streams when the layer closes, also those that start later", () =>
    Effect.gen(function*() {
      const scope = yield* Scope.make()
      const { changes, liveCount, liveEntries } = (yield* Scope.provide(start, scope)).group("lobby")
      const follow = Effect.all([Stream.runDrain(changes), Stream.runDrain(liveCount), Stream.runDrain(liveEntries)], {
        concurrency: "unbounded"
      })
      const subscribers = yield* Effect.forkChild(follow)
      yield* settle
      yield* Scope.close(scope, Exit.void)
      yield* Fiber.join(subscribers)
      yield* follow
    }))

  it("has the type of the group function's result as its name", () => {
    class Plain extends Presence.Service<Plain>()("test/Plain", { key: Schema.String, value: Schema.Int }) {}
    expectTypeOf<Parameters<Plain["Service"]["group"]>>().toEqualTypeOf<[never]>()
    expectTypeOf<Parameters<Users["Service"]["group"]>>().toEqualTypeOf<[string]>()
  })
})

describe("the cost of a group", () => {
  it.effect("is one call of the group function for each write, and none for a read or a subscriber", () =>
    Effect.gen(function*() {
      const users = yield* start
      const before = calls
      const lists = yield* record(users.group("lobby").liveEntries)
      for (const n of range(50)) {
        const group = users.group(`room ${n}`)
        yield* users.set(`${n}`, { room: `room ${n}` })
        yield* group.entries
        yield* group.count
        yield* record(group.changes)
        yield* record(group.liveEntries)
      }
      assert.strictEqual(calls - before, 50)
      assert.deepStrictEqual(lists, [[]])
    }))

  for (const kind of ["liveCount", "liveEntries"] as const) {
    it.effect(`is not quadratic if 1,000 users join one after the other and follow ${kind}`, () =>
      Effect.gen(function*() {
        const users = yield* start
        const size = 1000
        const stream: Stream.Stream<number | ReadonlyArray<unknown>, Error> = users.group("lobby")[kind]
        const latest: Array<number> = []
        const arrays = new Set<unknown>()
        let updates = 0
        for (const n of range(size)) {
          yield* users.track(`${n}`, lobby)
          const follow = Stream.runForEach(stream, (value) =>
            Effect.sync(() => {
              updates++
              if (typeof value !== "number") arrays.add(value)
              latest[n] = typeof value === "number" ? value : value.length
            }))
          yield* Effect.forkScoped(follow, { startImmediately: true })
          yield* n % 100 === 0 ? TestClock.adjust("100 millis") : Effect.yieldNow
        }
        yield* TestClock.adjust("1 second")
        yield* settle
        assert.deepStrictEqual(latest, range(size).map(() => size))
        assert.isBelow(updates, 20 * size)
        assert.isBelow(arrays.size, size / 5)
      }))
  }

  it.effect("includes no memory after its last entry and its last subscriber", () =>
    Effect.gen(function*() {
      const slot: Slot = { owner: "n0", service: "s", key: "ada", value: "lobby", index: 0, revision: 1, version: 1 }
      const moved = { ...slot, value: "attic" }
      const readers = { groupOf: ({ value }: Slot) => value, readable: (slot: Slot) => slot, toChanges: () => [] }
      const groups = new Groups(readers, yield* Effect.scope)
      for (const [before, after] of [[undefined, slot], [slot, moved], [moved, undefined]]) {
        groups.add({ before, after })
        yield* Stream.runHead(groups.get("lobby").liveCount)
        assert.strictEqual(groups.isEmpty, after === undefined)
      }
    }))
})

describe("a group in a cluster", () => {
  type Sim = Simulation.Simulation<Users>

  /** Ada is at `n1` and `n2`, and Bob is at `n1`. Returns what the subscribers at `n0` have seen after the fault. */
  const after = (fault: (sim: Sim) => Effect.Effect<unknown, Error>) => {
    const seen = { changes: [] as Array<string>, counts: [] as Array<number>, lists: [] as Array<Array<string>> }
    Simulation.runSync({ nodes: 3, seed: 1, layer: Users.layer }, (sim: Sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        yield* sim.on("n1", Users.use((users) => users.setAll([["ada", lobby], ["bob", lobby]])))
        yield* sim.on("n2", Users.use((users) => users.set("ada", lobby)))
        yield* sim.advance("1 second")
        const follow = Effect.gen(function*() {
          const group = (yield* Users).group("lobby")
          seen.changes = yield* record(told(group))
          seen.counts = yield* record(group.liveCount)
          seen.lists = yield* record(Stream.map(group.liveEntries, keysOf))
          return yield* Effect.never
        })
        yield* Effect.forkScoped(sim.on("n0", Effect.scoped(follow)))
        yield* sim.advance("1 second")
        yield* fault(sim)
        yield* sim.advance("30 seconds")
      }))
    return seen
  }

  const faults: Record<string, (sim: Sim) => Effect.Effect<unknown, Error>> = {
    crashes: (sim) => sim.crash("n1"),
    leaves: (sim) => sim.stop("n1"),
    restarts: (sim) => Effect.andThen(sim.crash("n1"), sim.start("n1")),
    "is cut off": (sim) => sim.partition(["n1"], ["n0", "n2"])
  }

  for (const [name, fault] of Object.entries(faults)) {
    it(`keeps only the keys that another node has too, if an owner ${name}`, () => {
      assert.deepStrictEqual(after(fault), {
        changes: ["Joined n1/ada", "Joined n1/bob", "Updated n2/ada", "Left n1/bob"],
        counts: [2, 1],
        lists: [["ada", "bob"], ["ada"]]
      })
    })
  }

  it("gets its keys back after a partition", () => {
    const { counts, lists } = after((sim) =>
      Effect.gen(function*() {
        yield* faults["is cut off"]!(sim)
        yield* sim.advance("30 seconds")
        yield* sim.heal
      })
    )
    assert.deepStrictEqual(counts, [2, 1, 2])
    assert.deepStrictEqual(lists.at(-1), ["ada", "bob"])
  })

  it("has the entries that the node held before the service opened", () => {
    class Other extends Presence.Service<Other>()("test/Other", { key: Schema.String, value: Schema.Int }) {}
    Simulation.runSync({ nodes: 2, seed: 1, layer: Other.layer }, (sim) =>
      Effect.gen(function*() {
        const publish = Users.use((users) => Effect.andThen(users.set("ada", lobby), Effect.never))
        yield* Effect.forkScoped(sim.on("n0", Effect.provide(publish, Users.layer)))
        yield* sim.advance("10 seconds")
        const count = Users.use((users) => users.group("lobby").count)
        assert.strictEqual(yield* sim.on("n1", Effect.provide(count, Users.layer)), 1)
      }))
  })
})
