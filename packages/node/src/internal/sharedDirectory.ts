/**
 * A `ReplicaStore` in a directory that processes without fixed names share. Each collection claims its store separately,
 * because the processes may open different collections.
 */
import { GossipError, StoreFailed } from "@effect-gossip/core/GossipError"
import type { Readiness } from "@effect-gossip/core/Readiness"
import * as ReplicaStore from "@effect-gossip/core/ReplicaStore"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import * as NodePath from "@effect/platform-node/NodePath"
import * as Effect from "effect/Effect"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { setTimeout } from "node:timers/promises"
import { blame } from "./invalidOption.ts"
import { slug } from "./slug.ts"
import { claim } from "./storeClaim.ts"

/** Claims wait for the join for at most this many milliseconds. */
const maxJoinWait = 2000
const joinPoll = 10

const prepare = (directory: string, cluster: string): string => {
  const root = Path.resolve(directory, slug(cluster))
  Fs.mkdirSync(root, { recursive: true, mode: 0o700 })
  Fs.accessSync(root, Fs.constants.W_OK)
  if (Fs.readdirSync(directory).some((name) => /@\d+\.(log|snapshot)$/.test(name))) {
    throw new Error(`${directory} contains the data of ReplicaStore.layerFileSystem, which this node would ignore`)
  }
  return root
}

/** `readiness` waits for the node that uses the store. */
export const make = Effect.fnUntraced(function*(
  directory: string,
  cluster: string,
  readiness: Effect.Effect<Readiness["Service"]>
) {
  const root = yield* Effect.try({
    try: () => prepare(directory, cluster),
    catch: blame("directory", "Choose another directory")
  })
  const isMet = (condition: string) =>
    Effect.map(Effect.flatMap(readiness, ({ check }) => check), (all) => all.every(({ name }) => name !== condition))

  // A process that gets an older store must know the holder of the newest one. Otherwise it would not wait for its data.
  const joined = yield* Effect.cached(Effect.gen(function*() {
    for (let waited = 0; waited < maxJoinWait && !(yield* isMet("joined")); waited += joinPoll) {
      // the wait must also end under a `TestClock`
      yield* Effect.promise(() => setTimeout(joinPoll))
    }
  }))

  const claimFor = (collection: string) =>
    claim(Path.join(root, slug(collection))).pipe(
      Effect.mapError(({ cause }) => cause),
      Effect.bind(
        "store",
        ({ directory }) =>
          Effect.provide(ReplicaStore.makeFileSystem({ directory }), [NodeFileSystem.layer, NodePath.layer])
      ),
      Effect.mapError((cause) => new GossipError({ reason: new StoreFailed({ collection, operation: "open", cause }) }))
    )

  const open: ReplicaStore.Store["open"] = Effect.fnUntraced(function*(collection, options) {
    yield* joined
    const { markWritten, store } = yield* claimFor(collection)
    const { commit, load } = yield* store.open(collection, options)
    // a process that dies during its first sync must not leave the newest store
    const mark = Effect.asVoid(Effect.when(markWritten, isMet(`synced ${collection}`)))
    return {
      load,
      commit: (batch) => batch.puts.length === 0 ? commit(batch) : Effect.andThen(commit(batch), mark)
    }
  })
  return { isDurable: true, open } satisfies ReplicaStore.Store
})
