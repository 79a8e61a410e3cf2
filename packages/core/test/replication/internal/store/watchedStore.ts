/** A store on the simulated disk that shows a test its commits, and the records that it loads. */
import { ReplicaStore } from "@effect-gossip/core"
import type { SimulatedDisk } from "@effect-gossip/testkit/SimulatedDisk"
import { Effect, Layer } from "effect"
import { KeyValueStore } from "effect/persistence/KeyValueStore"

type Records = ReplicaStore.Batch["puts"]

interface Watcher extends ReplicaStore.Options {
  readonly onLoad?: (records: Records) => void
  readonly onCommit?: (batch: ReplicaStore.Batch) => void
}

export const layerWatchedStore = (collection: string, { onCommit, onDamage, onLoad }: Watcher) => {
  const watch = ({ commit, load }: ReplicaStore.CollectionStore): ReplicaStore.CollectionStore => ({
    load: Effect.map(load, (loaded) => {
      const entries = [...loaded.entries]
      onLoad?.(entries)
      return { ...loaded, entries }
    }),
    commit: (batch) => {
      onCommit?.(batch)
      return commit(batch)
    }
  })
  const store = ReplicaStore.ReplicaStore.useSync(({ open }) => ({
    isDurable: true,
    open: (name: string) => name === collection ? Effect.map(open(name), watch) : open(name)
  }))
  return Layer.provide(Layer.effect(ReplicaStore.ReplicaStore, store), ReplicaStore.layerKeyValueStore({ onDamage }))
}

/** Counts the deltas of a CRDT. The key of a delta begins with "+". */
export const deltasIn = (records: Records): number => records.filter(([key]) => key[0] === "+".charCodeAt(0)).length

/** Changes a disk as another program would. */
export const changeDisk = <E>(disk: SimulatedDisk, change: (store: KeyValueStore) => Effect.Effect<void, E>) =>
  KeyValueStore.use(change).pipe(Effect.provide(disk.layer), Effect.orDie)

export const clearDisk = (disk: SimulatedDisk) => changeDisk(disk, (store) => store.clear)
