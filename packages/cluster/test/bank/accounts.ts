/**
 * Accounts as entities. Each account runs in one process of the cluster, and its balance is in a map that all processes
 * share.
 */
import { ReplicatedMap } from "@effect-gossip/core"
import { Effect, Option, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"

const State = Schema.Struct({
  balance: Schema.Int,
  /** The ids of the most recent payments, which the account uses to detect duplicates. */
  payments: Schema.Array(Schema.String)
})

/** The state of all accounts. */
export class States extends ReplicatedMap.Service<States>()("bank/States", { key: Schema.String, value: State }) {}

export const Account = Entity.make("Account", [
  /** Adds an amount, and returns the new balance. Each payment has its own id. */
  Rpc.make("Pay", { payload: { id: Schema.String, amount: Schema.Int }, success: Schema.Int }),
  Rpc.make("Balance", { success: Schema.Int })
])

/** Number of payments that an account remembers. */
const remembered = 100

/**
 * Effect repeats a call when the runner dies before it has answered. So an account must ignore a payment that it has
 * already received.
 *
 * @param options.checksPayments whether the account ignores duplicate payments. The test sets the
 * option to false, and finds a payment that was made twice
 */
export const layer = ({ checksPayments = true }: { readonly checksPayments?: boolean } = {}) =>
  Account.toLayer(Effect.gen(function*() {
    const states = yield* States
    const { entityId } = yield* Entity.CurrentAddress
    const state = Effect.map(
      Effect.orDie(states.get(entityId)),
      Option.getOrElse((): typeof State.Type => ({ balance: 0, payments: [] }))
    )
    return {
      Pay: Effect.fnUntraced(function*({ payload: { amount, id } }) {
        const { balance, payments } = yield* state
        if (checksPayments && payments.includes(id)) return balance
        const next = { balance: balance + amount, payments: [...payments, id].slice(-remembered) }
        const version = yield* states.set(entityId, next)
        // answer only when all other processes have the payment, so that the payment survives a crash of this process
        yield* states.awaitStable(version, { timeout: "10 seconds" })
        return next.balance
      }, Effect.orDie),
      Balance: () => Effect.map(state, ({ balance }) => balance)
    }
  }))
