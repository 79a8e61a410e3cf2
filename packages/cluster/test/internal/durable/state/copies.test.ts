import { assert, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import { makeStore, start } from "../alone.ts"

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
