import { type Fault, Invariant, Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { KeyValueStore } from "effect/persistence/KeyValueStore"
import { scaled } from "../../../packages/core/test/support/scale.ts"
import { layerNode } from "../node.ts"
import { claimOfPair, names, partnerOf } from "../slots.ts"
import { cluster, entriesOf, send, type Services, type Sim, stateOf } from "./cluster.ts"

/** Makes an invariant that checks each running node. It can remember values in a map, which is new for each run. */
const eachNode = <A>(
  title: string,
  check: (sim: Sim, name: string, seen: Map<string, A>) => Effect.Effect<void, string | Simulation.SimulationError>
) =>
  Invariant.watching<Services>(title, (sim) =>
    Effect.sync(() => {
      const seen = new Map<string, A>()
      return Effect.suspend(() => Effect.forEach(sim.running(), (name) => check(sim, name, seen), { discard: true }))
    }))

const oneClaim = eachNode<string>(
  "no two nodes claim a slot in one epoch",
  Effect.fnUntraced(function*(sim, name, seen) {
    for (const { epoch, first, primary } of (yield* stateOf(sim, name)).claims) {
      const slot = `slot ${first} in epoch ${epoch}`
      if ((seen.get(slot) ?? primary) !== primary) {
        return yield* Effect.fail(`${seen.get(slot)} and ${primary} claim ${slot}`)
      }
      seen.set(slot, primary)
    }
  })
)

const votesLast = eachNode<number>(
  "no node forgets a vote",
  Effect.fnUntraced(function*(sim, name, seen) {
    const { lastVoteEpoch } = yield* stateOf(sim, name)
    if (lastVoteEpoch < (seen.get(name) ?? 0)) {
      return yield* Effect.fail(`${name} can vote again in epoch ${seen.get(name)}`)
    }
    seen.set(name, lastVoteEpoch)
  })
)

// a failover can lose the latest writes, but a restarted primary must not empty its replica
const keysLast = eachNode<boolean>(
  "no process loses a key that was written before the faults",
  Effect.fnUntraced(function*(sim, name, seen) {
    const process = `${name} after its start ${sim.startCountOf(name)}`
    const hasKey = [...(yield* entriesOf(sim, name))?.keys() ?? []].some((key) => key.endsWith("}0"))
    if (seen.get(process) && !hasKey) return yield* Effect.fail(`${process} has lost its first key`)
    seen.set(process, hasKey)
  })
)

/** A hash tag for each pair. */
const tags = { a: "{drink}", b: "{c}", c: "{a}" }

const allAgree = Invariant.eventually<Services>(
  "all nodes agree after a heal",
  { within: "30 seconds" },
  Effect.fnUntraced(function*(sim) {
    const { claims } = yield* stateOf(sim, "a1")
    for (const name of names) {
      assert.deepStrictEqual((yield* stateOf(sim, name)).claims, claims, `the claims of ${name} and a1`)
      assert.deepStrictEqual(yield* entriesOf(sim, name), yield* entriesOf(sim, partnerOf(name)), `the keys of ${name}`)
      const reply = yield* send(sim, name, `GET ${tags[name[0] as keyof typeof tags]}0`)
      assert.match(reply, claimOfPair(claims, name).primary === name ? /^\$/ : /^-MOVED/, `the reply of ${name}`)
    }
  })
)

const faults: Fault.Bounds = {
  kinds: [
    "Crash",
    "Kill",
    "Pause",
    "Partition",
    "OneWayPartition",
    "MissingLink",
    "Link",
    "ResetConnections",
    "ClockDrift"
  ],
  minFaults: 4,
  maxFaults: 12,
  from: "6 seconds",
  within: "30 seconds",
  longest: "12 seconds",
  stayDown: false,
  loseDisks: false
}

/** Offers a write for each pair to each node, once a second. */
const write = Effect.fnUntraced(function*(sim: Sim) {
  yield* sim.advance("4 seconds")
  for (let round = 0; round < 26; round++) {
    yield* sim.advance("1 second")
    for (const name of sim.running()) {
      for (const tag of Object.values(tags)) {
        yield* send(sim, name, `SET ${tag}${round} ${name}`).pipe(
          Effect.catchReason("SimulationError", "NotRunning", () => Effect.void)
        )
      }
    }
  }
})

const search = { ...cluster, faults, invariants: [oneClaim, votesLast, keysLast, allAgree], checkEvery: 250 }

it.simulation("the slots have one primary after random faults", { ...search, seeds: scaled(3, 300) }, write)

/** Each planted bug turns the last digit of a stored field into 1. Only the nightly run searches for them. */
const bugs = scaled([], [["primary", oneClaim], ["lastVoteEpoch", votesLast]] as const)

for (const [field, invariant] of bugs) {
  it(`the search finds a file with a wrong ${field}`, () => {
    const digit = new RegExp(`(?<="${field}":[^,]*)\\d(?=["}])`, "g")
    const Faulty = Layer.effect(
      KeyValueStore,
      KeyValueStore.useSync((store) => ({
        ...store,
        set: (key, json) => store.set(key, String(json).replace(digit, "1"))
      }))
    )
    const layer = Layer.provide(layerNode, Faulty)
    const options = { ...search, invariants: [invariant], layer, program: write, seeds: 50, maxShrinks: 0 }
    assert.include(Simulation.format(Simulation.explore(options)), `"${invariant.name}" is violated`)
  })
}
