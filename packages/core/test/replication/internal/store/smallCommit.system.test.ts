import { ReplicaStore, ReplicatedMap } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Clock, Effect, Layer, Schema } from "effect"
import { packMetadata } from "../../../../src/replication/internal/collection/encoding.ts"
import { replicaId, VersionVector } from "../../../../src/replication/internal/versions/versionVector.ts"

class Jobs extends ReplicatedMap.Service<Jobs>()("app/Jobs", { key: Schema.Int, value: Schema.String }) {}

const day = 86_400_000

/** The metadata of a map with deletes, to which 2,048 processes wrote between 2 and 23 days ago. */
const oldMetadata = (today: number) => {
  const versions = new VersionVector()
  for (let index = 0; index < 2048; index++) {
    const millis = today - 2 * day - index * day / 100
    versions.raise(replicaId(`api-7d9f8c6b54-x${1000 + index}-1-3f9a0c`, millis), { millis, counter: 0 })
  }
  const time = { millis: today - day, counter: 0 }
  return packMetadata({ isMap: true, watermark: time, clock: time, replica: replicaId("a", 0), versions })
}

/** The bytes that each node has committed. */
const committed = [0, 0, 0]

const oldStore = (index: number) =>
  Layer.effect(
    ReplicaStore.ReplicaStore,
    Effect.map(ReplicaStore.ReplicaStore, ({ open }) => ({
      isDurable: true,
      open: Effect.fnUntraced(function*(name: string) {
        const { commit, load } = yield* open(name)
        if (name === Jobs.key && (yield* load).meta === undefined) {
          const today = Math.floor((yield* Clock.currentTimeMillis) / day) * day
          yield* Effect.orDie(commit({ puts: [], removes: [], meta: oldMetadata(today) }))
        }
        return {
          load,
          commit: (batch: ReplicaStore.Batch) => {
            for (const bytes of [...batch.puts.flat(), ...batch.removes, batch.meta ?? []]) {
              committed[index]! += bytes.length
            }
            return commit(batch)
          }
        }
      })
    }))
  ).pipe(Layer.provide(ReplicaStore.layerKeyValueStore()))

it.simulation("with 2,048 former writers, a write of 100 bytes commits less than 1 kB at each node", {
  nodes: 3,
  layer: Jobs.layer,
  parts: (_, index) => oldStore(index)
}, (sim) =>
  Effect.gen(function*() {
    const write = (key: number) =>
      Effect.andThen(sim.on("n0", Jobs.use((jobs) => jobs.set(key, "x".repeat(100)))), sim.advance("500 millis"))
    yield* sim.advance("5 seconds")
    yield* write(0)
    yield* sim.stop("n0")
    committed.fill(0)
    yield* sim.start("n0")
    const writes = 40
    for (let key = 1; key <= writes; key++) yield* write(key)
    const sizes = committed.map((bytes) => Math.round(bytes / writes))
    assert.isTrue(sizes.every((size) => size > 100 && size < 1000), `bytes for each write: ${sizes.join(", ")}`)
  }))
