import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect, Result, Schema } from "effect"
import * as Base64 from "effect/encoding/Base64"
import { GCounter, ORSet } from "../../../../src/crdt/Crdt.ts"
import { findDataServer } from "../../../../src/internal.ts"
import type { CrdtLine } from "../../../../src/replication/internal/dataServer/requests.ts"
import * as ReplicatedCrdt from "../../../../src/replication/ReplicatedCrdt.ts"

class Visits extends ReplicatedCrdt.Service<Visits>()("test/Visits", { crdt: GCounter }) {}
class Tags extends ReplicatedCrdt.Service<Tags>()("test/Tags", { crdt: ORSet(Schema.String) }) {}

type State = typeof GCounter.empty

/** Returns a counter to which one process for each of these incarnations has added 1. */
const countedBy = (node: string, incarnations: ReadonlyArray<number>): State =>
  incarnations.reduce(
    (state, incarnation) => GCounter.merge(state, Result.getOrThrow(GCounter.increment(state, { node, incarnation }))),
    GCounter.empty
  )

const retire = (state: State, bound: number): State => GCounter.merge(state, GCounter.retire(state, bound))

/** Returns whether the node has accepted the states, and the value of the counter afterwards. */
const importStates = Effect.fnUntraced(function*(...states: ReadonlyArray<State>) {
  const visits = yield* Visits
  yield* visits.awaitSynced
  const serve = (yield* findDataServer("test/Visits"))!
  const encode = Schema.encodeSync(GCounter.schema)
  const lines = states.map((state) => ({ crdt: "test/Visits", state: Base64.encode(encode(state)) }))
  const flags = {
    isCheck: false,
    isBackup: true,
    ifAbsent: false,
    overwriteUnreadable: false,
    allowUnreadable: false,
    prefix: null
  }
  const isAccepted = yield* Effect.isSuccess(
    serve({ _tag: "ImportLines", name: "test/Visits", lines, ...flags }, () => Effect.void)
  )
  return { isAccepted, value: yield* visits.value }
})

describe("an import of a CRDT", () => {
  const alone = { nodes: 1, layer: Visits.layer }
  const blue = retire(countedBy("blue", [10, 20, 140]), 150)
  const green = retire(countedBy("green", [100, 190]), 200)

  it.simulation(
    "refuses a state that would drop the writes of an earlier line",
    alone,
    (sim) =>
      Effect.gen(function*() {
        const result = yield* sim.on("n0", importStates(countedBy("green", [100]), blue))
        assert.deepStrictEqual(result, { isAccepted: false, value: 0 })
      })
  )

  for (const [title, own, other] of [["earlier", green, blue], ["later", blue, green]] as const) {
    it.simulation(
      `refuses an overlapping retirement that another cluster has begun ${title}`,
      alone,
      (sim) =>
        Effect.gen(function*() {
          yield* sim.on("n0", importStates(own))
          const result = yield* sim.on("n0", importStates(other))
          assert.deepStrictEqual(result, { isAccepted: false, value: GCounter.value(own) })
        })
    )
  }

  it.simulation("refuses a state with which the counter would overflow", alone, (sim) =>
    Effect.gen(function*() {
      const large = (node: string): State =>
        Result.getOrThrow(GCounter.increment(GCounter.empty, { node, incarnation: 10 }, 2 ** 52))
      yield* sim.on("n0", importStates(large("blue")))
      assert.deepStrictEqual(yield* sim.on("n0", importStates(large("green"))), { isAccepted: false, value: 2 ** 52 })
    }))

  it.simulation(
    "accepts values that the schema rejects only from a line that an export has marked as unreadable",
    { nodes: 1, layer: Tags.layer },
    (sim) =>
      sim.on(
        "n0",
        Effect.gen(function*() {
          yield* (yield* Tags).awaitSynced
          const name = "test/Tags"
          const serve = (yield* findDataServer(name))!
          const exported: Array<object> = []
          const exportState = serve({ _tag: "Export", name }, (lines) => Effect.sync(() => exported.push(...lines)))
          const flags = {
            isCheck: false,
            isBackup: false,
            ifAbsent: false,
            overwriteUnreadable: false,
            allowUnreadable: false,
            prefix: null
          }
          const accepts = (line: CrdtLine) =>
            Effect.isSuccess(serve({ _tag: "ImportLines", name, lines: [line], ...flags }, () => Effect.void))
          const Numbers = ORSet(Schema.Int)
          const numbers = Result.getOrThrow(Numbers.add(Numbers.empty, { node: "blue", incarnation: 10 }, 1))
          const line = { crdt: name, state: Base64.encode(Schema.encodeSync(Numbers.schema)(numbers)) }

          assert.isFalse(yield* accepts(line))
          yield* exportState
          assert.isTrue(yield* accepts({ ...line, unreadable: true }))
          yield* exportState
          assert.notProperty(exported[0], "unreadable")
          assert.deepStrictEqual(exported[1], { ...line, unreadable: true })
        })
      )
  )

  it.simulation("adds the retired writers of a cluster that had ended before", alone, (sim) =>
    Effect.gen(function*() {
      yield* sim.on("n0", importStates(green))
      const result = yield* sim.on("n0", importStates(retire(countedBy("blue", [10, 20]), 50)))
      assert.deepStrictEqual(result, { isAccepted: true, value: 4 })
    }))
})
