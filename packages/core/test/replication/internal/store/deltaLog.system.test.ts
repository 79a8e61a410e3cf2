/** A random test of the deltas in a store. `deltaLog.test.ts` has the examples. */
import { Crdt, ReplicatedCrdt } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Random, Result, Schema } from "effect"
import { scaled } from "../../../support/scale.ts"
import { clearDisk, deltasIn, layerWatchedStore } from "./watchedStore.ts"

const Tally = Crdt.ORMap({ key: Schema.String, value: Crdt.PNCounter })
class Votes extends ReplicatedCrdt.Service<Votes>()("Votes", { crdt: Tally, waitForSync: false }) {}

type Sim = Simulation.Simulation<Votes>
type State = typeof Tally.empty

const names = ["n0", "n1", "n2"]
const pick = <A>(choices: ReadonlyArray<A>) =>
  Effect.map(Random.next, (random) => choices[Math.floor(random * choices.length)]!)
const bytesOf = (state: State) => Schema.encodeSync(Tally.schema)(state).join()
const isSame = (a: State, b: State) => bytesOf(a) === bytesOf(b)
const stateAt = (sim: Sim, name: string) => sim.on(name, Votes.use((votes) => votes.state))

/** Long keys make the state large enough for deltas. */
const keys = Array.from({ length: 40 }, (_, index) => `${index}`.padEnd(200, "."))

/** Makes a random update. If the node acknowledges it, returns a state that the store must now include. */
const updateAtRandom = Effect.fnUntraced(function*(sim: Sim, name: string) {
  const key = yield* pick(keys)
  const isRemoval = (yield* Random.next) < 0.2
  let updated: State | undefined
  const mutator: ReplicatedCrdt.Mutator<typeof Tally> = (state, writer) => {
    const delta = isRemoval
      ? Tally.remove(state, key)
      : Tally.update(state, key, (count) => Crdt.PNCounter.increment(count, writer))
    updated = Tally.merge(state, Result.getOrThrow(delta))
    return delta
  }
  const result = yield* Effect.result(sim.on(name, Votes.use((votes) => votes.update(mutator))))
  return Result.isSuccess(result) ? updated : undefined
})

const diskFaults = [{}, {}, { full: true }, { writeFailures: 0.3 }, { latency: "80 millis" }] as const

it.for(Array.from({ length: scaled(2, 50) }, (_, seed) => seed))(
  "a node restores each acknowledged update after crashes and faults of its disk (seed %i)",
  (seed) => {
    const loaded: Array<number> = []
    const store = layerWatchedStore(Votes.key, { onLoad: (records) => loaded.push(deltasIn(records)) })
    const replication = { maxOfflineTime: "2 seconds", antiEntropy: { interval: "250 millis" } } as const
    Simulation.runSync(
      {
        nodes: names,
        seed,
        link: { loss: 0.05 },
        layer: Votes.layer,
        parts: store,
        gossip: { seeds: names, replication }
      },
      Effect.fnUntraced(function*(sim) {
        const acknowledged = new Map<string, State>()
        let exactComparisons = 0
        for (let round = 0; round < 36; round++) {
          const victim = yield* pick(names)
          const disk = yield* sim.disk(victim)
          for (let step = 0; step < 12; step++) {
            if (step % 4 === 0) {
              yield* Effect.andThen(disk.resetFaults, Effect.flatMap(pick(diskFaults), disk.setFaults))
            }
            const writer = yield* pick(names)
            const state = yield* updateAtRandom(sim, writer)
            if (state !== undefined) acknowledged.set(writer, state)
            yield* sim.advance("30 millis")
          }

          // The partition keeps the peers from repairing what the store has lost.
          const partition = yield* sim.partition([victim])
          const ending = yield* pick(["Settled", "Settled", "Cleared", "Sudden"])
          if (ending !== "Sudden") {
            yield* disk.resetFaults
            yield* sim.advance("1100 millis")
          }
          if (ending === "Cleared") yield* Effect.andThen(clearDisk(disk), sim.advance("1100 millis"))
          // An update without a change waits until the state is stored.
          if (ending !== "Sudden") yield* sim.on(victim, Votes.use((votes) => votes.update((state) => state)))
          const before = yield* stateAt(sim, victim)
          yield* sim.crash(victim)
          yield* disk.resetFaults
          yield* sim.start(victim, { id: `${victim}-${round}` })

          const restored = yield* stateAt(sim, victim)
          const withAcknowledged = Tally.merge(restored, acknowledged.get(victim) ?? Tally.empty)
          assert.isTrue(isSame(withAcknowledged, restored), `an update is lost in round ${round}`)
          if (ending !== "Sudden") {
            assert.isTrue(isSame(restored, before), `the state differs in round ${round}`)
            if (loaded.at(-1)! > 0) exactComparisons++
          }
          yield* partition.heal
          yield* sim.advance("2 seconds")
        }
        assert.isAbove(exactComparisons, 5, "too few stores had deltas")
        assert.isNotEmpty((yield* stateAt(sim, "n0")).context.retired, "no writer was retired")
      })
    )
  }
)
