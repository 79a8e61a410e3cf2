import { GossipCircuitBreaker } from "@effect-gossip/services"
import { Fault, Operation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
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
    *"opens one circuit after the failures of its policy"({ a, spread }) {
      assert.deepStrictEqual(yield* a(Effect.all([fail, state, fail])), [undefined, "Closed", "Open"])
      yield* spread
      assert.deepStrictEqual(yield* a(Effect.all([state, refusal])), ["Open", "CircuitOpen"])
      yield* a(Store.use((store) => store.admit("other")))
    },
    *"admits one probe, ignores an older outcome, and closes after a success"({ a, advance }) {
      const old = yield* a(admit)
      yield* a(Effect.all([fail, fail]))
      yield* advance("11 seconds")
      const probe = yield* a(admit)
      assert.isTrue(probe.probe)
      assert.deepStrictEqual(
        yield* a(Effect.all([record("Success")(old), refusal, record("Success")(probe), state])),
        [undefined, "CircuitHalfOpen", "Closed", "Closed"]
      )
    },
    *"opens again after a failed probe, and counts the openings"({ a, advance, spread }) {
      yield* a(Effect.all([fail, fail]))
      yield* advance("11 seconds")
      yield* a(fail)
      yield* spread
      assert.strictEqual(yield* a(refusal), "CircuitOpen")
      yield* advance("11 seconds")
      assert.strictEqual((yield* a(admit)).consecutiveOpenings, 2)
    }
  }
)

const layer = GossipCircuitBreaker.layerStore
const trip = Effect.all([fail, fail])

for (const [nodes, needed, quorum] of [[2, 2], [3, 2], [5, 3], [7, 2, 2]] as const) {
  it.simulation(
    `a circuit opens everywhere only when ${needed} of ${nodes} nodes agree`,
    { nodes, layer: GossipCircuitBreaker.layerStoreWith({ quorum }) },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("3 seconds")
      for (let votes = 1; votes <= needed; votes++) {
        yield* sim.on(`n${votes - 1}`, trip)
        yield* sim.advance("1 second")
        const states = yield* Effect.forEach(sim.running(), (name) => sim.on(name, state))
        assert.lengthOf(states.filter((state) => state === "Open"), votes < needed ? votes : nodes)
      }
    })
  )
}

it.simulation(
  "a node with a wrong clock follows the votes, and then admits one probe",
  { nodes: 3, layer },
  Effect.fnUntraced(function*(sim) {
    yield* sim.inject(Fault.clockJump("n2", "1 hour"))
    yield* sim.advance("3 seconds")
    const old = yield* sim.on("n2", admit)
    for (const name of ["n0", "n1"]) yield* sim.on(name, trip)
    yield* sim.advance("9 seconds")
    assert.strictEqual(yield* sim.on("n2", refusal), "CircuitOpen")
    yield* sim.advance("2 seconds")
    const probe = yield* sim.on("n2", admit)
    assert.deepStrictEqual(
      yield* sim.on("n2", Effect.all([record("Success")(old), refusal, record("Success")(probe)])),
      [undefined, "CircuitHalfOpen", "Closed"]
    )
  })
)

it.simulation(
  "a bad node does not vote twice under a new name, and replaced nodes do not count",
  { nodes: 3, layer },
  Effect.fnUntraced(function*(sim) {
    yield* sim.perform(Operation.rollingDeploy())
    const [bad, second, healthy] = sim.running()
    yield* sim.on(bad!, trip)
    yield* sim.stop(bad!)
    yield* sim.join("again")
    for (const [name, expected] of [["again", "Closed"], [second!, "Open"]] as const) {
      yield* sim.on(name, trip)
      yield* sim.advance("3 seconds")
      assert.strictEqual(yield* sim.on(healthy!, state), expected)
    }
  })
)
