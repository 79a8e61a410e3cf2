/** Measures the costs of a CRDT that is large, or to which many processes have written. */
import * as Crdt from "@effect-gossip/core/Crdt"
import { type Batch, memory, ReplicaStore } from "@effect-gossip/core/ReplicaStore"
import { Replication } from "@effect-gossip/core/Replication"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Array from "effect/Array"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { constVoid } from "effect/Function"
import * as Layer from "effect/Layer"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { mergeAll } from "../../../packages/core/src/crdt/state.ts"
import { statesOf } from "../../../packages/core/src/crdt/states.ts"
import { stateKey } from "../../../packages/core/src/replication/internal/collection/crdtState.ts"
import type { Mutate } from "../../../packages/core/src/replication/internal/model.ts"
import { encode as encodeBatch } from "../../../packages/core/src/replication/internal/store/batches.ts"
import type { Row } from "./row.ts"
import { maxCommitBytes, podName } from "./writers.ts"

const { GCounter } = Crdt

/** The default of `ReplicatedCrdt`. */
const maxValueSize = 256 * 1024

type Writer = Parameters<Mutate>[1]

/**
 * Opens the collection of a CRDT directly, because `ReplicatedCrdt` accepts only the node itself as the writer. The
 * collection accepts any delta, so one node can stand for thousands of processes.
 */
const open = Effect.fnUntraced(function*<S, A>(name: string, crdt: Crdt.Crdt<S, A>) {
  const { manager } = yield* Replication
  const states = statesOf(crdt.kind)
  const collection = yield* manager.open(name, {
    kind: { _tag: "crdt", states: statesOf((crdt as Crdt.Any).kind) },
    limits: { maxKeySize: 1, maxValueSize, maxKeys: 1, maxBytes: maxValueSize + 1024 },
    onChanges: constVoid,
    onRestart: constVoid
  })
  yield* collection.gate.awaitSynced
  const state = () => (collection.handle.read(stateKey)?.state ?? crdt.empty) as Crdt.State<S>
  const update = (deltaOf: (state: Crdt.State<S>, writer: Writer) => Crdt.Delta<S>) =>
    collection.update((_, writer) => Result.getOrThrow(deltaOf(state(), writer)))
  return { state, update, size: () => states.sizeOf(state()) }
})

/**
 * Returns one delta with many operations, none of which may depend on the data of another. Unlike `Crdt.sequence`, it takes
 * no quadratic time, because each operation gets only the causal context of the earlier ones.
 */
const combine = <S, A>(
  crdt: Crdt.Crdt<S, A>,
  operations: ReadonlyArray<(state: Crdt.State<S>) => Crdt.Delta<S>>
): Crdt.Delta<S> => {
  let withoutData = crdt.empty
  const deltas = operations.map((operation) => {
    const delta = Result.getOrThrow(operation(withoutData))
    withoutData = { ...crdt.empty, context: crdt.merge(withoutData, delta).context }
    return delta
  })
  return Result.succeed(mergeAll(statesOf(crdt.kind), deltas))
}

// -----------------------------------------------------------------------------
// the size of a commit
// -----------------------------------------------------------------------------

interface Workload<S, A> {
  readonly work: string
  readonly crdt: Crdt.Crdt<S, A>
  /** Returns the delta that makes the CRDT old or large. */
  readonly history: (writer: Writer) => Crdt.Delta<S>
  readonly update: (state: Crdt.State<S>, writer: Writer, index: number) => Crdt.Delta<S>
}

/** Three nodes make 50 updates per second. Returns the mean size of the batches per update, at the node that stores most. */
const bytesPerUpdate = <S, A>({ crdt, history, update }: Workload<S, A>, updates: number, seed: string): number => {
  const name = "app/Crdt"
  const committed = [0, 0, 0]
  const storeOf = (index: number) => {
    const load = Effect.succeed({ entries: [], meta: undefined, losses: [], isConsistent: true })
    const commit = (batch: Batch) =>
      Effect.sync(() => {
        committed[index]! += encodeBatch(batch).length
      })
    return Layer.succeed(ReplicaStore, {
      isDurable: true,
      open: (opened) => opened === name ? Effect.succeed({ load, commit }) : memory.open(opened)
    })
  }
  Simulation.runSync(
    { nodes: committed.length, seed, link: { latency: 1 }, parts: (_, index) => storeOf(index) },
    Effect.fnUntraced(function*(sim: Simulation.Simulation) {
      const copies = yield* Effect.forEach(sim.running(), (node) => sim.on(node, open(name, crdt)), { concurrency: 3 })
      yield* sim.on("n0", copies[0]!.update((_, writer) => history(writer)))
      yield* sim.advance("5 seconds")
      committed.fill(0)
      for (let index = 0; index < updates; index++) {
        const node = index % copies.length
        yield* sim.on(`n${node}`, copies[node]!.update((state, writer) => update(state, writer, index)))
        yield* sim.advance("20 millis")
      }
    })
  )
  return Math.round(Math.max(...committed) / updates)
}

const commitRow = <S, A>(name: string, workload: Workload<S, A>): Row => ({
  name,
  group: "commit",
  measure: ({ quick, seed }) =>
    Effect.sync(() => {
      const bytes = bytesPerUpdate(workload, quick ? 300 : 1500, seed)
      return {
        work: workload.work,
        measured: `${bytes} bytes in the batches`,
        target: `below ${maxCommitBytes} bytes on average`,
        holds: bytes < maxCommitBytes,
        figures: { bytesPerUpdate: bytes }
      }
    })
})

/** Returns writers that have started before `writer`, one minute apart. */
const formerWriters = (count: number, writer: Writer): ReadonlyArray<Writer> =>
  Array.makeBy(count, (index) => ({
    ...writer,
    node: podName(index),
    incarnation: writer.incarnation - 60_000 * (index + 1)
  }))

const Register = Crdt.LWWRegister(Schema.String)
const Names = Crdt.ORSet(Schema.String)

const commitRows = [
  commitRow("registerCommit", {
    work: "a durable update of a register of 10 bytes, after 2048 writers",
    crdt: Register,
    history: (writer) => {
      const writes = formerWriters(2048, writer).map((former) => Register.set(Register.empty, former, "x"))
      const state = mergeAll(statesOf(Register.kind), writes.map(Result.getOrThrow))
      return Result.map(Register.set(state, writer, "x"), (delta) => Register.merge(state, delta))
    },
    update: (state, writer, index) => Register.set(state, writer, `${index}`.padEnd(10, "."))
  }),
  commitRow("setCommit", {
    work: "a durable update of a set of 5000 elements",
    crdt: Names,
    history: (writer) =>
      combine(Names, Array.makeBy(5000, (index) => (names) => Names.add(names, writer, `user-${index}`))),
    update: (state, writer, index) =>
      index % 2 === 0 ? Names.add(state, writer, `new-${index}`) : Names.remove(state, `user-${index}`)
  }),
  commitRow("counterCommit", {
    work: "a durable update of a counter, after 60 writers",
    crdt: GCounter,
    history: (writer) =>
      combine(GCounter, formerWriters(60, writer).map((former) => (count) => GCounter.increment(count, former))),
    update: (state, writer) => GCounter.increment(state, writer)
  })
]

// -----------------------------------------------------------------------------
// the size of a state
// -----------------------------------------------------------------------------

/** One node applies the increments of all processes. The maximum offline time is 100 s, and each second has a new process. */
const count = (processes: number, seed: string) =>
  Simulation.runSync(
    { nodes: 1, atMost: 2000 * processes, seed, gossip: { replication: { maxOfflineTime: "100 seconds" } } },
    (sim) =>
      sim.on(
        "n0",
        Effect.gen(function*() {
          const visits = yield* open("app/Visits", GCounter)
          let maxStateBytes = 0
          for (let i = 1; i <= processes; i++) {
            const writer = { node: podName(i), incarnation: yield* Clock.currentTimeMillis }
            yield* visits.update((state) => GCounter.increment(state, writer))
            yield* Effect.sleep("1 second")
            if (i % 100 === 0) maxStateBytes = Math.max(maxStateBytes, visits.size())
          }
          return { processes, value: GCounter.value(visits.state()), maxStateBytes }
        })
      )
  )

/** A counter that forgot no writer would exceed this size with the names of 1,000 writers alone, which take 20 kB. */
const maxCounterBytes = 12_000

const counter: Row = {
  name: "counter",
  measure: ({ quick, seed }) =>
    Effect.sync(() => {
      const figures = count(quick ? 1000 : 100_000, seed)
      return {
        work: `a counter written by ${figures.processes} processes, 100 in each maxOfflineTime`,
        measured: `${figures.value}, in at most ${figures.maxStateBytes} bytes`,
        target: `exact, in at most ${maxCounterBytes} bytes`,
        holds: figures.value === figures.processes && figures.maxStateBytes <= maxCounterBytes,
        figures
      }
    })
}

const Tally = Crdt.ORMap({ key: Schema.String, value: GCounter })

/** The delta of a process that has counted twice under each key. */
const countUnder = (keys: ReadonlyArray<string>, writer: Crdt.Replica) => {
  const increment = (key: string) => (tally: typeof Tally.empty) =>
    Tally.update(tally, key, (count) => GCounter.increment(count, writer))
  return combine(Tally, keys.map((key) => (tally) => Crdt.sequence(Tally, tally, [increment(key), increment(key)])))
}

/** Each day has five deploys of 12 processes. To save time, a day, which is the `maxOfflineTime`, lasts 20 minutes. */
const deploy = (keysOfCrdts: ReadonlyArray<ReadonlyArray<string>>, days: number, seed: string) => {
  const [day, deploysPerDay, processesPerDeploy] = [1_200_000, 5, 12]
  const replication = { maxOfflineTime: day, antiEntropy: { interval: "2 seconds" } } as const
  return Simulation.runSync({ nodes: 1, atMost: 2 * days * day, seed, gossip: { replication } }, (sim) =>
    sim.on(
      "n0",
      Effect.gen(function*() {
        const tallies = yield* Effect.forEach(keysOfCrdts, (_, index) => open(`app/Views-${index}`, Tally))
        const figures = { processes: days * deploysPerDay * processesPerDeploy, refusals: 0, maxStateBytes: 0 }
        for (let process = 1; process <= figures.processes; process++) {
          const writer = { node: podName(process), incarnation: yield* Clock.currentTimeMillis }
          for (const [index, tally] of tallies.entries()) {
            const isWritten = yield* Effect.isSuccess(tally.update(() => countUnder(keysOfCrdts[index]!, writer)))
            if (!isWritten) figures.refusals++
          }
          yield* Effect.sleep(10)
          if (process % processesPerDeploy !== 0) continue
          figures.maxStateBytes = Math.max(figures.maxStateBytes, ...tallies.map(({ size }) => size()))
          yield* Effect.sleep(day / deploysPerDay - 10 * processesPerDeploy)
        }
        return figures
      })
    ))
}

/** Checks the rule of the guide: the keys of a CRDT, multiplied by the processes that run within five days, stay below 20,000. */
const tally: Row = {
  name: "tally",
  measure: ({ quick, seed }) =>
    Effect.sync(() => {
      const keys = Array.makeBy(quick ? 66 : 198, (index) => `page-${index}`)
      const keysOfCrdts = Array.chunksOf(keys, 66)
      const figures = deploy(keysOfCrdts, quick ? 6 : 10, seed)
      return {
        work: `${keys.length} counters, 66 in each ORMap, and ${figures.processes} processes, 60 on each day`,
        measured: `${figures.refusals} refusals, at most ${figures.maxStateBytes} bytes`,
        target: "no EntryTooLarge",
        holds: figures.refusals === 0,
        figures
      }
    })
}

export const rows: ReadonlyArray<Row> = [...commitRows, counter, tally]
