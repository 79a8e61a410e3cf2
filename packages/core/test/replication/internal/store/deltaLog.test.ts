import { Crdt, ReplicaStore, ReplicatedCrdt } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import { statesOf } from "../../../../src/crdt/states.ts"
import { mergeStores } from "../../../../src/replication/internal/store/mergeStores.ts"
import { breakProtocol } from "../../breaking.ts"
import { changeDisk, deltasIn, layerWatchedStore } from "./watchedStore.ts"

const Names = Crdt.ORSet(Schema.String)
class Admins extends ReplicatedCrdt.Service<Admins>()("Admins", { crdt: Names, waitForSync: false }) {}

type Sim = Simulation.Simulation<Admins>

const update = (sim: Sim, node: string, mutator: ReplicatedCrdt.Mutator<typeof Names>) =>
  Effect.andThen(sim.on(node, Admins.use((admins) => admins.update(mutator))), sim.advance("20 millis"))
const add = (sim: Sim, node: string, name: string) =>
  update(sim, node, (state, writer) => Names.add(state, writer, name))
const remove = (sim: Sim, node: string, name: string) => update(sim, node, (state) => Names.remove(state, name))
const valueAt = (sim: Sim, node: string) => sim.on(node, Admins.use((admins) => admins.value))

const longName = (index: number) => `user-${index}`.padEnd(200, ".")

/** Gives the set 50 elements, which make a state of 10 kB. */
const fill = (sim: Sim, node: string) =>
  update(sim, node, (state, writer) => {
    const steps = Array.from(
      { length: 50 },
      (_, index) => (names: typeof state) => Names.add(names, writer, longName(index))
    )
    return Crdt.sequence(Names, state, steps)
  })

const sizeOf = ({ meta = new Uint8Array(0), puts, removes }: ReplicaStore.Batch) =>
  [...puts.flat(), ...removes, meta].reduce((size, { length }) => size + length, 0)

/** Runs two nodes, of which only n1 has a store. The test gets the commits of that store. */
const run = <E>(test: (sim: Sim, commits: Array<ReplicaStore.Batch>) => Effect.Effect<void, E>) => {
  const commits: Array<ReplicaStore.Batch> = []
  const store = layerWatchedStore(Admins.key, { onCommit: (batch) => commits.push(batch), onDamage: "recover" })
  Simulation.runSync(
    { nodes: 2, layer: Admins.layer, parts: (_, index) => index === 1 ? store : ReplicaStore.layerMemory },
    Effect.fnUntraced(function*(sim) {
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      yield* fill(sim, "n0")
      yield* sim.advance("3 seconds")
      commits.length = 0
      yield* test(sim, commits)
    })
  )
}

/** Restarts n1 without its peer, and checks that its store alone has the whole value. */
const assertStored = Effect.fnUntraced(function*(sim: Sim) {
  const expected = yield* valueAt(sim, "n0")
  for (const node of ["n0", "n1"]) yield* sim.crash(node)
  yield* sim.start("n1")
  assert.deepStrictEqual(yield* valueAt(sim, "n1"), expected)
})

it.for(["n1", "n0"])(
  "an update at %s commits less than 1 kB at n1 on average, and survives a crash",
  (writer) =>
    run(Effect.fnUntraced(function*(sim, commits) {
      for (let index = 0; index < 50; index++) {
        yield* add(sim, writer, `new-${index}`)
        yield* remove(sim, writer, `new-${index - 1}`)
      }
      yield* sim.advance("1 second")
      assert.isBelow(commits.reduce((size, batch) => size + sizeOf(batch), 0) / 100, 1000)
      yield* assertStored(sim)
    }))
)

it("the deltas in a store stay few, although its process restarts after every few updates", () =>
  run(Effect.fnUntraced(function*(sim, commits) {
    for (let index = 0; index < 60; index++) {
      yield* add(sim, "n1", `new-${index}`)
      if (index % 6 === 5) yield* Effect.andThen(sim.stop("n1"), sim.start("n1", { id: `process-${index}` }))
    }
    const written = commits.reduce((count, { puts }) => count + deltasIn(puts), 0)
    const removed = commits.reduce((count, { removes }) => count + removes.length, 0)
    assert.isAbove(written, 40)
    assert.isBelow(written - removed, 25)
    yield* assertStored(sim)
  })))

it("a new process overwrites no delta of an earlier one", () =>
  Simulation.runSync(
    { nodes: 1, layer: Admins.layer, parts: ReplicaStore.layerKeyValueStore() },
    Effect.fnUntraced(function*(sim) {
      yield* fill(sim, "n0")
      for (const name of ["ann", "bob", "eve"]) {
        yield* add(sim, "n0", name)
        yield* sim.crash("n0")
        yield* sim.start("n0", { id: `after-${name}` })
      }
      assert.includeMembers([...yield* valueAt(sim, "n0")], ["ann", "bob", "eve"])
    })
  ))

it("a restart of the protocol waits for the running commit, which could otherwise overwrite a later one", () => {
  const events: Array<string> = []
  const commit = Effect.gen(function*() {
    events.push("begins")
    yield* Effect.sleep("5 seconds")
    events.push("ends")
  })
  const load = Effect.sync(() => {
    events.push("load")
    return { entries: [], meta: undefined, losses: [], isConsistent: true }
  })
  const slowStore = Layer.succeed(ReplicaStore.ReplicaStore, {
    isDurable: true,
    open: (name) =>
      name === Admins.key ? Effect.succeed({ load, commit: () => commit }) : ReplicaStore.memory.open(name)
  })
  Simulation.runSync(
    { nodes: 1, layer: Admins.layer, parts: slowStore, allowDefects: true },
    Effect.fnUntraced(function*(sim) {
      yield* Effect.forkScoped(add(sim, "n0", "ann"))
      yield* sim.advance("1 second")
      yield* Effect.forkScoped(sim.on("n0", breakProtocol("replication")))
      yield* sim.advance("15 seconds")
      assert.deepStrictEqual(events.slice(0, 4), ["load", "begins", "ends", "load"])
    })
  )
})

it("the pending commit stays small while the disk is full", () =>
  run(Effect.fnUntraced(function*(sim, commits) {
    const disk = yield* sim.disk("n1")
    yield* disk.setFaults({ full: true })
    for (let index = 0; index < 200; index++) yield* add(sim, "n0", `new-${index}`)
    yield* disk.resetFaults
    yield* sim.advance("3 seconds")
    assert.isBelow(Math.max(...commits.map(({ puts, removes }) => puts.length + removes.length)), 30)
    yield* assertStored(sim)
  })))

it.for(["the state", "a removal"])(
  "a peer repairs the damaged commit of %s",
  (damaged) =>
    run(Effect.fnUntraced(function*(sim) {
      const disk = yield* sim.disk("n1")
      const commits = () => [...disk.entries()].filter(([key]) => key.includes(Admins.key))
      const [keyOfState] = commits().find(([, bytes]) => bytes.length > 10_000)!
      yield* remove(sim, "n1", longName(7))
      const keyOfRemoval = commits().map(([key]) => key).sort().at(-1)!
      for (const name of ["ann", "bob", "eve"]) yield* add(sim, "n1", name)
      yield* sim.advance("1 second")
      const expected = yield* valueAt(sim, "n0")

      yield* sim.crash("n1")
      yield* changeDisk(
        disk,
        (store) => store.set(damaged === "the state" ? keyOfState : keyOfRemoval, new Uint8Array(9))
      )
      const partition = yield* sim.partition(["n1"])
      yield* sim.start("n1", { id: "restarted" })
      assert.notDeepEqual(yield* valueAt(sim, "n1"), expected)
      yield* partition.heal
      yield* sim.advance("20 seconds")
      assert.deepStrictEqual(yield* valueAt(sim, "n0"), expected)
      yield* assertStored(sim)
    }))
)

it("the merge of two stores keeps the deltas of both", () =>
  Simulation.runSync(
    { nodes: 2, layer: Admins.layer, parts: ReplicaStore.layerKeyValueStore() },
    Effect.fnUntraced(function*(sim) {
      yield* fill(sim, "n0")
      yield* sim.advance("3 seconds")
      yield* sim.partition(["n1"])
      for (const node of ["n0", "n1"]) yield* add(sim, node, `added at ${node}`)
      yield* remove(sim, "n0", longName(0))
      for (const index of [1, 2]) yield* remove(sim, "n1", longName(index))
      for (const node of ["n0", "n1"]) yield* sim.crash(node)

      const open = Effect.fnUntraced(function*(node: string) {
        const disk = yield* sim.disk(node)
        const services = yield* Layer.build(Layer.provide(ReplicaStore.layerKeyValueStore(), disk.layer))
        return yield* Context.get(services, ReplicaStore.ReplicaStore).open(Admins.key)
      })
      yield* Effect.scoped(Effect.gen(function*() {
        const [target, other] = [yield* open("n0"), yield* open("n1")]
        assert.isTrue(yield* mergeStores({ _tag: "crdt", states: statesOf(Names.kind) }, target, yield* other.load))
      }))

      yield* sim.start("n0")
      const kept = Array.from({ length: 47 }, (_, index) => longName(index + 3))
      assert.sameMembers([...yield* valueAt(sim, "n0")], ["added at n0", "added at n1", ...kept])
    })
  ))
