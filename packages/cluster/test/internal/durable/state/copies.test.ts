import { assert, it } from "@effect/vitest"
import { Effect, HashMap, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import * as UnchangedObjects from "../../../../src/internal/durable/state/unchangedObjects.ts"
import { advance, makeStore, start } from "../alone.ts"

const Account = Entity.make("Account", [Rpc.make("Save"), Rpc.make("Show", { success: Schema.String })])

const Accounts = DurableEntity.make(Account, {
  state: Schema.Struct({ roles: Schema.Array(Schema.String) }),
  initial: { roles: [] }
})

it.effect("an entity keeps a copy of its state, without later changes and without fields outside the schema", () =>
  Effect.gen(function*() {
    const user = { roles: ["reader"], passwordHash: "secret" }
    const layer = Accounts.toLayer((state) => ({
      Save: () => Effect.asVoid(state.update(() => user)),
      Show: () => Effect.map(state.get, (value) => JSON.stringify(value))
    }))
    const clientOf = yield* start(Account, layer, yield* makeStore)
    const client = yield* clientOf("ann")
    yield* client.Save()
    user.roles.push("admin")
    assert.strictEqual(yield* client.Show(), `{"roles":["reader"]}`)
  }))

const Queue = Entity.make("Queue", [Rpc.make("Add", { payload: { id: Schema.String }, success: Schema.String })])

const Queues = DurableEntity.make(Queue, {
  state: Schema.Struct({ jobs: Schema.Array(Schema.Struct({ id: Schema.String })) }),
  initial: { jobs: [] },
  timer: Schema.Null
})

it.effect("a timer finds the object that it has read, although a call has changed the state in the meantime", () =>
  Effect.gen(function*() {
    const layer = Queues.toLayer((state) => ({
      Add: Effect.fnUntraced(function*({ payload: { id } }) {
        const { jobs } = yield* state.update(({ jobs }) => ({ jobs: [...jobs, { id }] }))
        if (jobs.length === 1) yield* state.setTimer(null)
        return jobs.map((job) => job.id).join()
      }),
      onTimer: Effect.fnUntraced(function*() {
        const { jobs: [job] } = yield* state.get
        yield* Effect.sleep("2 seconds")
        yield* state.update(({ jobs }) => ({ jobs: jobs.filter((other) => other !== job) }))
      })
    }))
    const clientOf = yield* start(Queue, layer, yield* makeStore)
    const client = yield* clientOf("mails")
    yield* client.Add({ id: "a" })
    yield* advance(1)
    yield* client.Add({ id: "b" })
    yield* advance(2)
    assert.strictEqual(yield* client.Add({ id: "c" }), "b,c")
  }))

type Pair = readonly [object, object]

class Holder {
  readonly items: Pair
  constructor(items: Pair) {
    this.items = items
  }
}

const containers: Record<string, { wrap: (items: Pair) => unknown; unwrap: (container: any) => Array<unknown> }> = {
  "an instance of a class": { wrap: (items) => new Holder(items), unwrap: (holder) => holder.items },
  "a Map": { wrap: (items) => new Map(items.entries()), unwrap: (map) => [...map.values()] },
  "a Set": { wrap: (items) => new Set(items), unwrap: (set) => [...set] },
  "a HashMap": {
    wrap: (items) => HashMap.fromIterable(items.entries()),
    unwrap: (map) => [0, 1].map((key) => HashMap.getUnsafe(map, key))
  }
}

for (const [name, { unwrap, wrap }] of Object.entries(containers)) {
  it(`a commit keeps a former object in ${name}, but not an object of the handler`, () => {
    const [former, added, copyOfAdded] = [{ id: "a" }, { id: "b" }, { id: "b" }]
    const kept = UnchangedObjects.keep(wrap([{}, former]), wrap([former, added]), wrap([{ id: "a" }, copyOfAdded]))
    assert.strictEqual(unwrap(kept)[0], former)
    assert.strictEqual(unwrap(kept)[1], copyOfAdded)
  })
}

it("a commit does not keep a former object that has fields outside the schema of its new place", () => {
  const user = { name: "ann", passwordHash: "secret" }
  const kept = UnchangedObjects.keep<object>({ user }, { owner: user }, { owner: { name: "ann" } })
  assert.deepStrictEqual(kept, { owner: { name: "ann" } })
})
