/**
 * Compares the stored data with the bytes in `test/formats`. If a node writes other bytes under the same version, users
 * cannot go back to the previous release. If it cannot read an old version, they lose their data in an upgrade.
 */
import { Crdt, ReplicaStore, ReplicatedCrdt, ReplicatedMap } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Option, Record, Schema } from "effect"
import { encode as hex } from "effect/encoding/Hex"
import { KeyValueStore, layerMemory } from "effect/persistence/KeyValueStore"
import { storeVersion } from "../../../../src/internal/encoding/formatVersion.ts"
import { packDropped, packMetadata, packRemembered } from "../../../../src/replication/internal/collection/encoding.ts"
import * as Batches from "../../../../src/replication/internal/store/batches.ts"
import * as Frames from "../../../../src/replication/internal/store/frames.ts"
import { storedKey, StoreLayout } from "../../../../src/replication/internal/store/storeLayout.ts"
import { VersionVector } from "../../../../src/replication/internal/versions/versionVector.ts"
import { assertCommitted, fromHex, readCommitted, versionsToRead } from "../../../formats/committed.ts"
import { dot, records } from "../../../formats/records.ts"

const folder = `store-${storeVersion.written}`

const Tags = Crdt.ORSet(Schema.String)
class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}
class Visits extends ReplicatedCrdt.Service<Visits>()("Visits", { crdt: Crdt.PNCounter }) {}
class Labels extends ReplicatedCrdt.Service<Labels>()("Labels", { crdt: Tags }) {}

const layer = Layer.provide(Layer.mergeAll(Prices.layer, Visits.layer, Labels.layer), ReplicaStore.layerKeyValueStore())

const write = Effect.gen(function*() {
  const [prices, visits, labels] = [yield* Prices, yield* Visits, yield* Labels]
  yield* prices.setAll([["kept", 1], ["removed", 2]])
  yield* prices.set("expiring", 3, { timeToLive: "1 minute" })
  yield* prices.delete("removed")
  yield* visits.update((state, writer) => Crdt.PNCounter.increment(state, writer, 7))
  yield* visits.update((state, writer) => Crdt.PNCounter.decrement(state, writer, 2))
  yield* labels.update((state, writer) => Tags.add(state, writer, "red"))
})

const read = Effect.gen(function*() {
  const [prices, visits, labels] = [yield* Prices, yield* Visits, yield* Labels]
  const values = yield* Effect.forEach(["kept", "removed", "expiring"], (key) => prices.get(key))
  return { prices: values.map(Option.getOrNull), visits: yield* visits.value, labels: [...yield* labels.value] }
})

/** Returns the keys of a disk with their bytes in hex, after a node has run a program. */
const diskAfter = <E>(program: Effect.Effect<void, E, Prices | Visits | Labels>) =>
  Simulation.runSync({ nodes: 1, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.on("n0", program)
      yield* sim.stop("n0")
      const entries = Object.fromEntries((yield* sim.disk("n0")).entries())
      return Schema.encodeUnknownSync(Schema.Record(Schema.String, Schema.Uint8ArrayFromHex))(entries)
    }))

/** Like `layer`, but first fills the disk from a committed file. */
const layerWithDisk = (file: string) => {
  const entries = Object.entries(readCommitted(file))
  const fill = KeyValueStore.use((store) => Effect.forEach(entries, ([key, bytes]) => store.set(key, fromHex(bytes))))
  return Layer.provide(layer, Layer.effectDiscard(fill))
}

it("a node stores the committed bytes", async () => {
  await assertCommitted(`${folder}/node.txt`, diskAfter(write))
})

/** The first update makes the state large, so that the next two are stored as deltas. */
const writeDeltas = Effect.gen(function*() {
  const labels = yield* Labels
  yield* labels.update((state, writer) => Tags.add(state, writer, "long".repeat(300)))
  yield* labels.update((state, writer) => Tags.add(state, writer, "red"))
  yield* labels.update((state) => Tags.remove(state, "long".repeat(300)))
})

it("a node stores the deltas of a CRDT with the committed bytes", async () => {
  await assertCommitted(`${folder}/deltas.txt`, diskAfter(writeDeltas))
})

it.for(versionsToRead({ ...storeVersion, oldest: 3 }))("a node reads the committed deltas of version %i", (version) => {
  Simulation.runSync(
    { nodes: 1, layer: layerWithDisk(`store-${version}/deltas.txt`) },
    (sim) => Effect.map(sim.on("n0", read), ({ labels }) => assert.deepStrictEqual(labels, ["red"]))
  )
})

it("each kind of frame, batch and record has the committed bytes", async () => {
  const time = { millis: 3000, counter: 4 }
  const versions = new VersionVector()
  versions.raise(dot.replica, dot)
  const batch: Batches.Batch = {
    puts: [[Uint8Array.of(1), Uint8Array.of(2)]],
    removes: [Uint8Array.of(3)],
    meta: undefined
  }
  const frame = { number: 2 ** 40 + 1, part: 2, payload: Uint8Array.of(3) }
  const metadata = { isMap: true, watermark: dot, clock: time, replica: dot.replica, versions }
  const packed = {
    ...Record.mapEntries(Frames.Kind, (kind, name) => [`frame ${name}`, Frames.encode(0x01020304, { ...frame, kind })]),
    batch: Batches.encode(batch),
    "batch with metadata": Batches.encode({ ...batch, meta: Uint8Array.of(4) }),
    "batch after damage": Batches.encode({ ...batch, meta: Uint8Array.of(4), isConsistent: false }),
    metadata: packMetadata(metadata),
    "batch with a row of the version vector": Batches.encode(new StoreLayout().update(metadata)),
    "key of an entry that begins with 0": storedKey(Uint8Array.of(0, 1)),
    "dropped value": packDropped(time, { ...dot, value: Uint8Array.of(4) }, 0),
    "remembered delete": packRemembered({ ...dot, value: undefined }),
    ...records
  }
  await assertCommitted(`${folder}/packed.txt`, Record.map(packed, (bytes) => hex(bytes)))
})

// this test does not trust `storeVersion.oldest`, because no release may stop reading a version
it.for(versionsToRead({ ...storeVersion, oldest: 2 }))("a node reads the committed store of version %i", (version) => {
  Simulation.runSync(
    { nodes: 1, layer: layerWithDisk(`store-${version}/node.txt`) },
    (sim) =>
      Effect.gen(function*() {
        assert.deepStrictEqual(yield* sim.on("n0", read), { prices: [1, null, 3], visits: 5, labels: ["red"] })
        yield* sim.advance("61 seconds")
        assert.deepStrictEqual((yield* sim.on("n0", read)).prices, [1, null, null])
      })
  )
})

it.effect.each(["fail", "recover"] as const)(
  "a store refuses the keys of version 1 and leaves them unchanged, with onDamage: %s",
  (onDamage) =>
    Effect.gen(function*() {
      const disk = yield* KeyValueStore
      const entries = Object.entries(readCommitted("store-1/node.txt"))
      for (const [key, bytes] of entries) yield* disk.set(key, fromHex(bytes))
      for (const collection of ["Prices", "Visits", "Labels"]) {
        const error = yield* ReplicaStore.ReplicaStore.use((store) => store.open(collection)).pipe(
          Effect.scoped,
          Effect.provide(ReplicaStore.layerKeyValueStore({ onDamage })),
          Effect.flip
        )
        assert.match(error.message, /have version 1 .*start the older release .* or move them away/)
      }
      assert.strictEqual(yield* disk.size, entries.length)
      for (const [key, bytes] of entries) assert.deepStrictEqual(yield* disk.getUint8Array(key), fromHex(bytes))
    }).pipe(Effect.provide(layerMemory))
)

it("a node refuses the data of version 1 in a user's own store, and commits nothing", () => {
  const meta = fromHex(readCommitted("store-1/packed.txt").metadata!)
  const commits: Array<ReplicaStore.Batch> = []
  const oldPrices: ReplicaStore.CollectionStore = {
    load: Effect.succeed({ entries: [], meta, losses: [], isConsistent: true }),
    commit: (batch) => Effect.sync(() => void commits.push(batch))
  }
  const ownStore = Layer.succeed(ReplicaStore.ReplicaStore, {
    isDurable: true,
    open: (name) => name === Prices.key ? Effect.succeed(oldPrices) : ReplicaStore.memory.open(name)
  })
  Simulation.runSync({ nodes: 1 }, (sim) =>
    Effect.gen(function*() {
      const open = Effect.scoped(Layer.build(Layer.provide(Prices.layer, ownStore)))
      const error = yield* Effect.flip(sim.on("n0", open))
      assert.deepInclude(error.reason, { _tag: "StoreVersionUnknown", version: 1 })
      assert.isEmpty(commits)
    }))
})
