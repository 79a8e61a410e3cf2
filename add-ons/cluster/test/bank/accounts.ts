/** Accounts as durable entities. Each account runs in one process of the cluster, and a store keeps its balance. */
import { DurableEntity } from "@effect-gossip/cluster"
import { Effect, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"

export const Account = Entity.make("Account", [
  /** Adds an amount, and returns the new balance. */
  Rpc.make("Pay", { payload: { amount: Schema.Int }, success: Schema.Int }),
  Rpc.make("Balance", { success: Schema.Int })
])

const Accounts = DurableEntity.make(Account, { state: Schema.Struct({ balance: Schema.Int }), initial: { balance: 0 } })

/** A reply leaves only after the balance is stored. A payment counts once, even if the cluster repeats the call. */
export const layer = Accounts.toLayer((state) => ({
  Pay: Effect.fnUntraced(function*({ payload: { amount } }) {
    const { balance } = yield* state.update(({ balance }) => ({ balance: balance + amount }))
    return balance
  }),
  Balance: () => Effect.map(state.get, ({ balance }) => balance)
}))
