/** A discovery that lists the running nodes in a simulated store. `Fault.storeOutage` affects it. */
import { type Address, Discovery } from "@effect-gossip/core"
import { SimulatedStore, Simulation } from "@effect-gossip/testkit"
import { Context, Data, Effect, Latch, Layer } from "effect"

interface NodeRecord {
  readonly address: Address.Address
  /** The name of the node, if the node has been ready. */
  readonly name: string | undefined
  readonly version: number
}

class Records extends Context.Service<Records, Map<symbol, NodeRecord>>()(
  "@effect-gossip/core/test/support/simulatedDiscovery/Records"
) {}

class StoreError extends Data.TaggedError("StoreError")<{ readonly message: string }> {}

/** A node ignores a record that has not changed while the node has renewed its own record this many times. */
const staleAfter = 4

const make = Effect.gen(function*() {
  const records = yield* Records
  const link = yield* SimulatedStore.link("discovery")
  const call = <A>(operation: () => A) =>
    Effect.timeout(link(Effect.sync(operation), (message) => new StoreError({ message })), 2500)

  const register = Effect.fnUntraced(function*(address: Address.Address, self?: Discovery.Self) {
    const ownKey = Symbol()
    const seen = new Map<symbol, { readonly version: number; readonly isRenewed: boolean; age: number }>()
    const hasTried = Latch.makeUnsafe()
    let version = 0
    let isListed = false

    const renew = Effect.gen(function*() {
      const record = { address, name: self?.hasBeenReady() ? self.name : undefined, version: version++ }
      isListed = yield* Effect.isSuccess(call(() => records.set(ownKey, record)))
      // A failure resets the ages, because the other nodes may not have reached the store either.
      for (const other of seen.values()) other.age = isListed ? other.age + 1 : 0
      yield* hasTried.open
    })
    yield* Effect.addFinalizer(() => Effect.ignore(call(() => records.delete(ownKey))))
    yield* Effect.forkScoped(Effect.forever(Effect.all([renew, Effect.sleep("1 second")], { concurrency: 2 })))

    const others = Effect.gen(function*() {
      // Write before reading, so that one of two nodes that start together sees the other.
      yield* hasTried.await
      if (!isListed) return yield* new StoreError({ message: "the store does not answer" })
      const entries = yield* call(() => [...records].filter(([key]) => key !== ownKey))
      for (const [key, { version }] of entries) {
        const known = seen.get(key)
        if (known !== undefined && known.version >= version) continue
        seen.set(key, { version, isRenewed: known !== undefined, age: 0 })
      }
      return entries.map(([key, record]) => ({ ...record, ...seen.get(key)! })).filter(({ age }) => age < staleAfter)
    })
    return {
      lookup: Effect.map(others, (nodes) => nodes.map(({ address }) => address)),
      readyNodes: Effect.map(
        others,
        (nodes) => nodes.flatMap(({ address, isRenewed, name }) => name ? [{ name, address, isRenewed }] : [])
      )
    }
  })
  return Discovery.Discovery.of({ register, listsOnlyRunningNodes: true })
})

export const SimulatedDiscovery = Layer.effect(Discovery.Discovery, make).pipe(
  Layer.provide(Simulation.shared(Layer.sync(Records, () => new Map())))
)
