/** A scheduled job that calls entities, while its process stops. */
import { DurableEntity } from "@effect-gossip/cluster"
import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
import { Lease } from "@effect-gossip/lease"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"

const Account = Entity.make("Account", [Rpc.make("Bill")])
const AccountsLive = DurableEntity.make(Account, { state: Schema.Null, initial: null, task: { payload: Schema.Null } })
  .toLayer((state) => ({ Bill: () => state.addTask(null) }), { onTask: () => Effect.sleep("500 millis") })

const billed = new Set<number>()
let holder = ""

const layer = ({ name }: { readonly name: string }) => {
  const billAll = Effect.gen(function*() {
    holder = name
    const accountById = yield* Account.client
    for (let id = 0; id < 100; id++) {
      yield* Effect.delay(accountById(String(id)).Bill(), "30 millis")
      billed.add(id)
    }
  })
  const Jobs = Layer.effectDiscard(Effect.gen(function*() {
    yield* Effect.forkScoped(Lease.cron("invoices", "10 0 0 * * *", billAll))
    yield* Effect.forkScoped(Effect.ensuring(Effect.never, Effect.sleep("500 millis")))
  }))
  return ClusterTest.layer(Layer.mergeAll(AccountsLive, Jobs), { shardingConfig: { shardsPerGroup: 8 } })
}

it.simulation(
  "a run that calls entities is repeated after a deploy, if other work in its layer needs time to stop",
  { nodes: 2, layer },
  Effect.fnUntraced(function*(sim) {
    billed.clear()
    yield* sim.advance("11 seconds")
    yield* sim.stop(holder)
    yield* sim.advance("30 seconds")
    assert.strictEqual(billed.size, 100)
  })
)
