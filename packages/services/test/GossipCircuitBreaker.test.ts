import { GossipCircuitBreaker } from "@effect-gossip/services"
import { assert } from "@effect/vitest"
import { Duration, Effect } from "effect"
import { CircuitBreaker } from "effect/persistence"
import { suite } from "./suite.ts"

const Store = CircuitBreaker.CircuitBreakerStore
const key = "payments"
const admit = Store.use((store) => store.admit(key))
const refusal = Effect.map(Effect.flip(admit), ({ reason }) => reason._tag)
const state = Effect.map(Store.use((store) => store.state(key)), ({ _tag }) => _tag)

const record = (outcome: "Success" | "Failure") => ({ generation }: CircuitBreaker.Admission) =>
  Effect.map(
    Store.use((store) =>
      store.record({
        key,
        generation,
        outcome,
        tripPolicy: CircuitBreaker.consecutive(2),
        openFor: Duration.seconds(10)
      })
    ),
    (transition) => transition?.to
  )

const fail = Effect.flatMap(admit, record("Failure"))

suite(
  { effect: CircuitBreaker.layerStoreMemory(), gossip: GossipCircuitBreaker.layerStore },
  {
    *"opens one circuit after the failures of its policy"({ a, b, spread }) {
      assert.deepStrictEqual(yield* a(Effect.all([fail, state, fail])), [undefined, "Closed", "Open"])
      yield* spread
      assert.deepStrictEqual(yield* b(Effect.all([state, refusal])), ["Open", "CircuitOpen"])
      yield* b(Store.use((store) => store.admit("other")))
    },
    *"admits one probe, ignores an older outcome, and closes after a success"({ a, advance, b }) {
      const old = yield* b(admit)
      yield* a(Effect.all([fail, fail]))
      yield* advance("11 seconds")
      const probe = yield* b(admit)
      assert.isTrue(probe.probe)
      assert.deepStrictEqual(
        yield* b(Effect.all([record("Success")(old), refusal, record("Success")(probe), state])),
        [undefined, "CircuitHalfOpen", "Closed", "Closed"]
      )
    },
    *"opens again after a failed probe, and counts the openings"({ a, advance, b, spread }) {
      yield* a(Effect.all([fail, fail]))
      yield* advance("11 seconds")
      yield* b(fail)
      yield* spread
      assert.strictEqual(yield* a(refusal), "CircuitOpen")
      yield* advance("11 seconds")
      assert.strictEqual((yield* a(admit)).consecutiveOpenings, 2)
    }
  }
)
