import { ReplicatedCrdt, ReplicatedMap, type Replication } from "@effect-gossip/core"
import { GCounter } from "@effect-gossip/core/Crdt"
import { NodeGossip } from "@effect-gossip/node"
import { assert, it } from "@effect/vitest"
import { Array, Context, Effect, Layer, Option, Schema } from "effect"
import * as Fs from "node:fs"
import { freePort } from "../../../../tests/support/servers/freePort.ts"
import { refusal, start, temporaryDirectory } from "../nodes.ts"

class Notes extends ReplicatedMap.Service<Notes>()("notes", { key: Schema.String, value: Schema.String }) {}

class Visits extends ReplicatedCrdt.Service<Visits>()("visits", { crdt: GCounter }) {}

/** Removes tombstones after a second. */
const forgetful = { maxOfflineTime: 1000, antiEntropy: { interval: 100 } }

const together = { concurrency: "unbounded" } as const

const launch = Effect.fnUntraced(function*(options: NodeGossip.Options, replication: Replication.Options = {}) {
  const Node = NodeGossip.layer({ ...options, replication })
  const node = yield* start(Layer.provideMerge(Layer.merge(Notes.layer, Visits.layer), Node))
  const notes = Context.get(node.context, Notes)
  const keys = Effect.map(notes.entries, (entries) => entries.filter(ReplicatedMap.isReadable).map(([key]) => key))
  return { ...node, notes, keys, visits: Context.get(node.context, Visits) }
})

const launchReady = (count: number, ...args: Parameters<typeof launch>) =>
  Effect.replicateEffect(Effect.tap(launch(...args), ({ readiness }) => readiness.await), count, together)

const stopAll = (nodes: ReadonlyArray<{ readonly stop: Effect.Effect<void> }>) =>
  Effect.forEach(nodes, ({ stop }) => stop, together)

it.live.each([1, 2, 6])(
  "keeps writes and deletes through a reload, a full stop and a start of %i",
  (count) =>
    Effect.gen(function*() {
      const directory = yield* temporaryDirectory
      const old = yield* launchReady(3, { directory })
      for (const key of ["kept", "deleted"]) yield* old[0]!.notes.set(key, "")
      const reloaded = yield* launchReady(3, { directory })
      yield* stopAll(old)
      yield* reloaded[0]!.notes.delete("deleted")
      yield* reloaded[1]!.notes.set("added", "")
      yield* stopAll(reloaded)

      const seen = yield* Effect.replicateEffect(
        Effect.flatMap(launch({ directory }), ({ keys }) => keys),
        count,
        together
      )
      for (const keys of seen) assert.sameMembers(keys, ["kept", "added"])
    })
)

it.live("one process has all writes after a full stop under load", () =>
  Effect.gen(function*() {
    const directory = yield* temporaryDirectory
    const nodes = yield* launchReady(3, { directory })
    const written: Array<string> = []
    for (const writer of Array.range(0, 29)) {
      const write = (key: string) =>
        Effect.map(nodes[writer % 3]!.notes.set(key, "x".repeat(2000)), () => written.push(key))
      yield* Effect.forkScoped(Effect.forever(Effect.suspend(() => write(`${writer} ${written.length}`))))
    }
    yield* Effect.repeat(Effect.sleep(10), { until: () => written.length > 500 })
    yield* stopAll(nodes)
    assert.deepStrictEqual(Array.difference(written, yield* (yield* launch({ directory })).keys), [])
  }))

it.live("a seed that restarts just after another process of its directory is not ready with an empty map", () =>
  Effect.gen(function*() {
    const common = { directory: yield* temporaryDirectory, host: "127.0.0.1" }
    const seedPort = yield* freePort
    const launchAt = (port: number) =>
      Effect.tap(launch({ ...common, port, seeds: [`127.0.0.1:${seedPort}`] }), ({ readiness }) => readiness.await)
    const seed = yield* launchAt(seedPort)
    const other = yield* launchAt(0)
    yield* seed.notes.set("kept", "")
    yield* other.stop
    yield* seed.stop

    const keysAt = (port: number) => Effect.flatMap(launchAt(port), ({ keys }) => keys)
    const seen = yield* Effect.all([keysAt(0), Effect.delay(keysAt(seedPort), 500)], together)
    assert.deepStrictEqual(seen, [["kept"], ["kept"]])
  }))

/** Options of a process that never meets the others. */
const isolated = { discovery: "seeds", host: "127.0.0.1", port: 0 } as const

it.live("one process has the writes that several processes never exchanged, in one store", () =>
  Effect.gen(function*() {
    const directory = yield* temporaryDirectory
    const nodes = yield* launchReady(3, { directory, ...isolated })
    for (const [index, { notes, visits }] of nodes.entries()) {
      for (const key of [`own ${index}`, "shared", "deleted"]) yield* notes.set(key, String(index))
      yield* visits.update(GCounter.increment)
      yield* Effect.sleep(2)
    }
    yield* nodes[0]!.notes.delete("deleted")
    yield* stopAll(nodes)

    const { keys, notes, visits } = yield* launch({ directory })
    assert.sameMembers(yield* keys, ["own 0", "own 1", "own 2", "shared"])
    assert.deepStrictEqual(yield* notes.get("shared"), Option.some("2"))
    assert.strictEqual(yield* visits.value, 3)
    assert.lengthOf(Fs.globSync(`${directory}/default/notes/[0-9]`), 1)
  }))

it.live("a merged store has a delete whose tombstone is gone, although its process never saw the key", () =>
  Effect.gen(function*() {
    const directory = yield* temporaryDirectory
    const [writer, deleter] = yield* launchReady(2, { directory, ...isolated }, forgetful)
    for (const key of ["kept", "deleted"]) yield* writer!.notes.set(key, "")
    yield* Effect.delay(deleter!.notes.delete("deleted"), 2)
    yield* Effect.delay(stopAll([writer!, deleter!]), "2 seconds")
    assert.deepStrictEqual(yield* (yield* launch({ directory })).keys, ["kept"])
  }))

it.live.each(["older", "newer"])(
  "a restored store brings no deleted key back if its files seem %s",
  (age) =>
    Effect.gen(function*() {
      const directory = yield* temporaryDirectory
      const stores = `${directory}/default/notes`
      const first = yield* launch({ directory }, forgetful)
      for (const key of ["kept", "deleted"]) yield* first.notes.set(key, "")
      Fs.cpSync(`${stores}/0`, `${stores}/1`, { recursive: true })
      yield* first.notes.delete("deleted")
      yield* Effect.delay(first.stop, "3 seconds")
      for (const file of Fs.globSync(`${stores}/${age === "older" ? 1 : 0}/*`)) Fs.utimesSync(file, 1, 1)
      assert.deepStrictEqual(yield* (yield* launch({ directory })).keys, ["kept"])
    })
)

it.live("reports a damaged free store, and keeps it for a start with onDamage", () =>
  Effect.gen(function*() {
    const directory = yield* temporaryDirectory
    const nodes = yield* launchReady(2, { directory, ...isolated })
    for (const { notes } of nodes) for (const key of ["first", "second"]) yield* notes.set(key, "")
    yield* stopAll(nodes)
    const files = Fs.globSync(`${directory}/default/notes/1/*`)
    for (const file of files) {
      Fs.writeFileSync(file, Fs.readFileSync(file, "latin1").replace("first", "wrong"), "latin1")
      Fs.utimesSync(file, 1, 1)
    }
    assert.include((yield* launch({ directory })).lines.join(), "could not merge the unused store")
    assert.isTrue(files.every(Fs.existsSync))
    assert.sameMembers(yield* (yield* launch({ directory, onDamage: "recover", ...isolated })).keys, ["second"])
  }))

it.live.each(["reload", "full stop"])(
  "old stores bring no key back after its tombstone is gone: %s",
  (kind) =>
    Effect.gen(function*() {
      const options = [{ directory: yield* temporaryDirectory }, forgetful] as const
      const old = yield* launchReady(3, ...options)
      for (const key of ["kept", "deleted"]) yield* old[0]!.notes.set(key, "")
      yield* Effect.sleep("1 second")
      if (kind === "full stop") yield* stopAll(old)
      const [single] = yield* launchReady(1, ...options)
      yield* stopAll(old)
      yield* single!.notes.delete("deleted")
      yield* Effect.sleep("3 seconds")
      yield* single!.stop

      const nodes = yield* launchReady(3, ...options)
      yield* Effect.sleep("3 seconds")
      for (const { keys } of nodes) assert.deepStrictEqual(yield* keys, ["kept"])
    })
)

it.live("refuses the stores of format version 1, and neither merges nor deletes them", () =>
  Effect.gen(function*() {
    const directory = yield* temporaryDirectory
    const nodes = yield* launchReady(2, { directory, ...isolated })
    for (const { notes } of nodes) yield* notes.set("kept", "")
    yield* stopAll(nodes)
    const files = Fs.globSync(`${directory}/default/*/*/*.log`)
    // the fourth byte of a file is its format version, as a digit
    for (const file of files) Fs.writeFileSync(file, Fs.readFileSync(file).fill("1", 3, 4))
    const readAll = () => files.map((file) => Fs.readFileSync(file, "hex"))
    const before = readAll()

    const error = yield* Effect.flip(launch({ directory, onDamage: "recover", ...isolated }))
    assert.match(error.message, /have version 1 .*start the older release/)
    assert.deepStrictEqual(readAll(), before)
  }))

it.live("refuses a directory with the files of a single store", () =>
  Effect.gen(function*() {
    const directory = yield* temporaryDirectory
    Fs.writeFileSync(`${directory}/notes@000000000000001.log`, "")
    assert.include(yield* refusal(NodeGossip.layer({ directory })), "which this node would ignore")
  }))

it.live.runIf(process.geteuid?.() === 0)(
  "refuses a directory that another user has prepared in /tmp",
  () =>
    Effect.gen(function*() {
      const shared = yield* temporaryDirectory
      Fs.chmodSync(shared, 0o1777)
      Fs.mkdirSync(`${shared}/chat`)
      Fs.chownSync(`${shared}/chat`, 12_345, 12_345)
      for (const option of ["directory", "localDirectory"]) {
        assert.include(yield* refusal(NodeGossip.layer({ [option]: `${shared}/chat/data` })), "belongs to another user")
      }
    })
)

const hasModes = process.platform !== "win32"

it.live.runIf(hasModes)("refuses a folder that all users can write to", () =>
  Effect.gen(function*() {
    const directory = yield* temporaryDirectory
    yield* stopAll(yield* launchReady(1, { directory }))
    for (const folder of ["default", "default/notes", "default/notes/0"]) {
      for (const mode of [0o777, 0o1777]) {
        Fs.chmodSync(`${directory}/${folder}`, mode)
        assert.include((yield* Effect.flip(launch({ directory }))).message, "all users can write")
      }
      Fs.chmodSync(`${directory}/${folder}`, 0o700)
    }
  }))

it.live.runIf(hasModes)(
  "keeps its data in an open volume, whose folders `fsGroup` gives to a group",
  () =>
    Effect.gen(function*() {
      const directory = yield* temporaryDirectory
      Fs.chmodSync(directory, 0o2777)
      const old = yield* launchReady(1, { directory })
      yield* old[0]!.notes.set("kept", "")
      yield* stopAll(old)
      for (const name of Fs.readdirSync(directory, { recursive: true })) {
        const path = `${directory}/${name}`
        // the former pod can have run as another user
        if (process.geteuid!() === 0) Fs.chownSync(path, 12_345, process.getegid!())
        Fs.chmodSync(path, Fs.statSync(path).isDirectory() ? 0o2770 : 0o660)
      }
      assert.deepStrictEqual(yield* (yield* launch({ directory })).keys, ["kept"])
    })
)

it.live.runIf(process.geteuid?.() === 0)(
  "refuses a folder that another user has made in an open volume",
  () =>
    Effect.gen(function*() {
      const directory = yield* temporaryDirectory
      Fs.chmodSync(directory, 0o777)
      Fs.mkdirSync(`${directory}/default`)
      Fs.chownSync(`${directory}/default`, 12_345, 12_345)
      assert.include(yield* refusal(NodeGossip.layer({ directory })), "belongs to another user")
    })
)

it.live("waits only once for the locks of three processes that were killed on a system without /proc", () =>
  Effect.gen(function*() {
    const directory = yield* temporaryDirectory
    for (const number of [0, 1, 2]) {
      for (const collection of ["notes", "visits"]) {
        const store = `${directory}/shop/${collection}/${number}`
        Fs.mkdirSync(store, { recursive: true })
        Fs.writeFileSync(`${store}/${collection}@lock`, "a lock that names no process")
      }
    }
    const began = performance.now()
    const OneAfterAnother = Layer.provideMerge(Visits.layer, Notes.layer)
    yield* start(Layer.provideMerge(OneAfterAnother, NodeGossip.layer({ cluster: "shop", directory, ...isolated })))
    // one wait takes 3.5 s
    assert.isAbove(performance.now() - began, 3000)
    assert.isBelow(performance.now() - began, 7000)
  }))
