/** The state of an entity from the outside: its stream, its list, its deletion and its start. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Latch, Layer, Schema, Stream } from "effect"
import { Entity, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { TestClock } from "effect/testing"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import { EntityStore, EntityStoreError, type Write } from "../../../../src/EntityStore.ts"
import * as EntityTest from "../../../../src/EntityTest.ts"
import { put, writeOf } from "../../../support/entityStoreSuite.ts"
import { advance, settle } from "../alone.ts"
import { add, boxes, call, declare, type Options, type Scripts } from "../scripts.ts"

const Boxes = declare()

const test = (
  title: string,
  body: (
    mails: Array<string>
  ) => Generator<
    Effect.Effect<unknown, Error | string | Array<string>, Sharding.Sharding | EntityStore | EntityTest.EntityTest>,
    void,
    never
  >
) =>
  it.effect(title, () => {
    const mails: Array<string> = []
    const scripts: Scripts = {
      set: (state, text) => state.update(() => [text]),
      later: (state, script) => state.setTimer(script, { after: "1 second" }),
      now: (state, script) => state.addTask(script),
      named: (state, script) => state.setTask("named", script),
      before: (state, script) => Effect.andThen(state.addTask(script), state.delete),
      after: (state, script) => Effect.andThen(state.delete, state.addTask(script)),
      timed: (state, script) => Effect.andThen(state.setTimer(script, { after: "1 second" }), state.delete),
      replace: (state, text) => Effect.andThen(state.delete, add(state, text)),
      close: (state, count) =>
        Effect.andThen(Effect.replicateEffect(state.emit("closing"), Number(count)), state.delete)
    }
    const work: Options["work"] = {
      mail: ({ entityId }) => Effect.delay(Effect.sync(() => mails.push(entityId)), "5 seconds"),
      revive: ({ finish }) => Effect.delay(finish((state) => add(state, "revived")), "5 seconds")
    }
    return Effect.provide(Effect.gen(() => body(mails)), EntityTest.layer(boxes(scripts, { work })))
  })

const collect = Effect.fnUntraced(function*<A, E, R>(stream: Stream.Stream<A, E, R>) {
  const seen: Array<A> = []
  yield* Effect.forkChild(Stream.runForEach(stream, (element) => Effect.sync(() => seen.push(element))))
  yield* advance(0)
  return seen
})

const ids = (options?: DurableEntity.ListOptions) =>
  Effect.map(Boxes.list(options), ({ entities }) => entities.map(({ id }) => id))

describe("states", () => {
  test("has the state after each change, without events, through a restart and a deletion", function*() {
    const seen = yield* collect(Boxes.states("a"))
    yield* call("a", "set", "x")
    yield* advance(0)
    yield* call("a", "set", "x")
    yield* call("a", "later", "get")
    yield* EntityTest.restart
    yield* call("a", "set", "y")
    yield* advance(1)
    yield* call("a", "delete")
    yield* advance(0)
    assert.deepStrictEqual(seen, [[], ["x"], ["y"], []])
  })

  test("skips states for a slow follower, which delays no other", function*() {
    const latch = Latch.makeUnsafe()
    const slow = yield* collect(Stream.tap(Boxes.states("a"), () => latch.await))
    const fast = yield* collect(Boxes.states("a"))
    for (let count = 1; count <= 20; count++) yield* call("a", "set", `${count}`)
    assert.deepStrictEqual(fast.at(-1), ["20"])
    yield* latch.open
    yield* settle
    assert.deepStrictEqual(slow, [[], ["20"]])
  })

  test("needs no service if it comes from a reader, as follow and list do", function*() {
    const reader = yield* Boxes.reader
    yield* call("a", "set", "x")
    const read = Effect.all([Stream.runHead(reader.states("a")), Stream.runHead(reader.follow("a")), reader.list()])
    assert.isTrue(Exit.isSuccess(yield* Fiber.await(Effect.runFork(read))))
  })
})

describe("if the database has lost commits", () => {
  /** Makes calls whose writes the store confirms, but does not keep. The entity notices that at its next restart. */
  const loseCommits = Effect.fnUntraced(function*(count: number) {
    const store = yield* EntityStore
    const { write } = store
    Object.assign(store, { write: (writes: ReadonlyArray<Write>) => Effect.succeed(writes.map(({ key }) => key)) })
    for (let index = 0; index < count; index++) yield* call("a", "add", "lost")
    Object.assign(store, { write })
  })

  /** Follows the entity. The limit ends a follower that is caught in a loop. */
  const follow = Stream.take(Boxes.follow("a"), 1000).pipe(
    Stream.map((update) => update._tag === "Event" ? update.event : update._tag)
  )

  test("a follower gets one gap, and no lost event again", function*() {
    yield* call("a", "add", "stored")
    const followers = [yield* collect(follow), yield* collect(follow)]
    yield* loseCommits(20)
    yield* EntityTest.restart
    yield* advance(5)
    yield* call("a", "add", "new")
    yield* advance(1)

    const expected = ["State", ...Array.from({ length: 20 }, () => "lost"), "Gap", "State", "new"]
    assert.deepStrictEqual(followers, [expected, expected])
  })

  test("a new follower gets no lost event from the cache of its process", function*() {
    yield* call("a", "add", "stored")
    yield* collect(Boxes.states("a"))
    yield* loseCommits(3)
    yield* EntityTest.restart
    yield* advance(5)

    const seen = yield* collect(follow)
    yield* call("a", "add", "new")
    yield* advance(1)
    assert.deepStrictEqual(seen, ["State", "new"])
  })
})

describe("list", () => {
  test("has each entity on one page, with its state", function*() {
    const all = ["", "a", "a/b", "b\n", "c"]
    for (const id of all) yield* call(id, "set", id)
    yield* call("a.read", "get")
    yield* call("a.gone", "add")
    yield* call("a.gone", "delete")
    const pages = []
    let after: string | undefined
    do {
      const page: DurableEntity.Page<unknown> = yield* Boxes.list({ after, limit: 1 })
      pages.push(page.entities)
      after = page.next
    } while (after !== undefined)
    assert.deepStrictEqual(pages, all.map((id) => [{ id, state: [id] }]))
  })

  test("shows an entity that was deleted and is used again", function*() {
    for (const script of ["add", "delete", "add", "delete", "later"]) {
      yield* call("a", script, "get")
      assert.deepStrictEqual(yield* ids(), script === "delete" ? [] : ["a"])
    }
  })

  test("fills a page past deleted entities that still have tasks", function*() {
    for (const id of "abcdefg") yield* call(id, "adg".includes(id) ? "add" : "before", "mail")
    const { entities, next } = yield* Boxes.list({ limit: 2 })
    assert.deepStrictEqual(entities.map(({ id }) => id), ["a", "d"])
    assert.deepStrictEqual(yield* ids({ after: next, limit: 2 }), ["g"])
  })

  test("reports an unreadable entity, and lists the others", function*() {
    yield* put(yield* EntityStore, writeOf("Box/a"))
    yield* call("b", "add")
    const { unreadable } = yield* Boxes.list()
    assert.deepStrictEqual(unreadable.map(({ id, reason }) => [id, reason._tag]), [["a", "Unreadable"]])
    assert.deepStrictEqual(yield* ids(), ["b"])
  })

  test("outlasts a short outage of the store, and fails after its timeout", function*() {
    const store = yield* EntityStore
    const during = Effect.fnUntraced(function*(failures: number) {
      const list: typeof store.list = (query) =>
        Effect.suspend(() =>
          failures-- > 0 ? new EntityStoreError({ operation: "list", cause: "away" }) : store.list(query)
        )
      const fiber = yield* Effect.forkChild(Effect.provideService(ids(), EntityStore, { ...store, list }))
      return yield* Effect.andThen(TestClock.adjust("30 seconds"), Fiber.join(fiber))
    })
    assert.isEmpty(yield* during(3))
    assert.strictEqual(DurableEntity.reasonOf(yield* Effect.flip(during(Infinity)))?._tag, "StoreUnavailable")
  })
})

describe("delete", () => {
  for (const order of ["before", "after"]) {
    test(
      `keeps a task that its handler sets ${order} it, and the entity stays deleted`,
      function*(mails) {
        yield* call("a", "add", "x")
        const updates = yield* collect(Boxes.follow("a"))
        yield* call("a", order, "mail")
        yield* call("new", order, "mail")
        yield* call("a", "delete")
        yield* EntityTest.restart
        assert.isEmpty(yield* ids())
        yield* Effect.replicateEffect(advance(5), 4)
        assert.sameMembers(mails, ["a", "new"])
        assert.isTrue((yield* (yield* EntityStore).inspect("Box/a"))?.isEmpty)
        assert.deepStrictEqual(updates.map(({ _tag }) => _tag), ["State", "Deleted"])
        const late = yield* collect(Boxes.follow("a", { after: updates[0]?.cursor }))
        assert.deepStrictEqual(late, updates.slice(1))
      }
    )
  }

  test("removes timers, and skips the `finish` of the tasks of other handlers", function*() {
    yield* call("a", "now", "revive")
    yield* call("a", "named", "revive")
    yield* call("a", "timed", "revive")
    yield* advance(1)
    yield* advance(10)
    assert.isEmpty(yield* call("a", "get"))
  })

  test("ends when its task changes the entity", function*() {
    yield* call("a", "add", "x")
    yield* call("a", "before", "revive")
    yield* advance(5)
    assert.deepStrictEqual((yield* Boxes.list()).entities, [{ id: "a", state: ["revived"] }])
  })
})

describe("the events of a deleted entity", () => {
  const show = (update: DurableEntity.Update<unknown, string>) => update._tag === "Event" ? update.event : update._tag

  const follow = (options: DurableEntity.FollowOptions) =>
    Effect.map(collect(Boxes.follow("a", options)), (updates) => updates.map(show))

  const addSecrets = Effect.gen(function*() {
    yield* call("a", "add", "first secret")
    yield* call("a", "add", "second secret")
  })

  test("are hidden from the cursor 0, also after a restart", function*() {
    yield* addSecrets
    yield* call("a", "delete")
    yield* EntityTest.restart
    assert.deepStrictEqual(yield* follow({ after: "0" }), ["Gap", "State"])
    assert.deepStrictEqual(yield* follow({ after: "0", from: "history" }), ["Gap"])
  })

  test("are hidden from an old cursor while another follower keeps them in the cache", function*() {
    const connected = yield* collect(Boxes.follow("a"))
    yield* addSecrets
    yield* call("a", "delete")
    yield* advance(0)
    assert.deepStrictEqual(yield* follow({ after: connected[1]!.cursor }), ["Gap", "State"])
  })

  test("stay hidden if the deleting call creates the entity again", function*() {
    yield* addSecrets
    yield* call("a", "replace", "new")
    assert.deepStrictEqual(yield* follow({ after: "0", from: "history" }), ["Gap", "new"])
  })

  test("stay hidden in the cache if a later call creates the entity again", function*() {
    yield* collect(Boxes.follow("a"))
    yield* addSecrets
    yield* call("a", "delete")
    yield* call("a", "add", "new")
    yield* advance(0)
    assert.deepStrictEqual(yield* follow({ after: "0", from: "history" }), ["Gap", "new"])
  })

  test("stay hidden in the cache after the store has removed the row", function*() {
    const store = yield* EntityStore
    yield* collect(Boxes.follow("a"))
    yield* addSecrets
    yield* call("a", "delete")
    yield* advance(3600)
    yield* store.collect(10)
    assert.isUndefined(yield* store.inspect("Box/a"))
    assert.isEmpty(yield* follow({ after: "0" }))
  })

  test("reach a connected follower, even if the deleting call emits several pages", function*() {
    const connected = yield* collect(Boxes.follow("a", { after: "0" }))
    yield* call("a", "close", "600")
    yield* advance(1)
    assert.deepStrictEqual(connected.map(show), [...new Array<string>(600).fill("closing"), "Deleted"])
  })
})

it.effect("a handler cannot change the initial state", () => {
  const Cart = Entity.make("Cart", [Rpc.make("Push"), Rpc.make("Set", { success: Schema.Int })])
  const initial = { items: new Array<string>(), counts: new Map<string, number>() }
  const state = Schema.Struct({
    items: Schema.Array(Schema.String),
    counts: Schema.ReadonlyMap(Schema.String, Schema.Int)
  })
  const layer = DurableEntity.make(Cart, { state, initial }).toLayer(({ get, id }) => ({
    Push: () => Effect.map(get, (cart) => void (cart as typeof initial).items.push(id)),
    Set: () => Effect.map(get, (cart) => (cart as typeof initial).counts.set(id, 1).size)
  }))
  return Effect.gen(function*() {
    const cart = yield* Cart.client
    assert.include(String(yield* Effect.exit(cart("a").Push())), "not extensible")
    assert.include(String(yield* Effect.exit(cart("a").Set())), "read only")
    assert.deepStrictEqual(initial, { items: [], counts: new Map() })
    assert.isFalse(Object.isFrozen(initial))
  }).pipe(Effect.provide(Layer.orDie(EntityTest.layer(layer))))
})

test("withKey also takes the call as its first argument", function*() {
  yield* DurableEntity.withKey(call("a", "add", "x"), "key")
  assert.deepStrictEqual(yield* call("a", "add", "x").pipe(DurableEntity.withKey("key")), ["x"])
})
