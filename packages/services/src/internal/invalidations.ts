/**
 * Sends invalidated keys to all nodes.
 *
 * The keys are entries of a replicated map, and not messages of a topic. So a node that was cut off still gets the keys
 * that it has missed, and frequent invalidations of one key take the space of one entry.
 */
import { Membership } from "@effect-gossip/core/Membership"
import * as ReplicaStore from "@effect-gossip/core/ReplicaStore"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Arr from "effect/Array"
import * as Context from "effect/Context"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Random from "effect/Random"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"

/** Maximum number of characters in a key. */
export const maxKeyLength = 4096

/** Above this number of entries, new entries expire after a minute, so that the map does not become full. */
const crowded = 100_000

class Invalidations extends ReplicatedMap.Service<Invalidations>()("@effect-gossip/services/Invalidations", {
  // each sender has its own entries, so that the write of one sender cannot hide a concurrent write of another
  key: Schema.Struct({ channel: Schema.String, sender: Schema.Int, key: Schema.String }),
  value: Schema.Struct({}),
  maxKeySize: 4 * maxKeyLength,
  // a new node has nothing to invalidate
  waitForSync: false
}) {}

const layer = Layer.provide(Invalidations.layer, ReplicaStore.layerMemory)

// A node can open a map only once, and caches are made outside of layers. So all callers on one node share a `MemoMap`.
const memoMaps = new WeakMap<Membership["Service"], Layer.MemoMap>()

/** Calls `onRemote` with the keys that other senders invalidate in a channel. Returns the function that sends keys. */
export const make = Effect.fnUntraced(function*<E>({ channel, onRemote, retention }: {
  readonly channel: string
  readonly retention: Duration.Input
  readonly onRemote: (keys: ReadonlyArray<string>) => Effect.Effect<unknown, E>
}) {
  const node = yield* Membership
  const memoMap = memoMaps.get(node) ?? Layer.makeMemoMapUnsafe()
  memoMaps.set(node, memoMap)
  const map = Context.get(yield* Layer.buildWithMemoMap(layer, memoMap, yield* Effect.scope), Invalidations)
  const sender = yield* Random.nextIntBetween(0, 2 ** 48)

  yield* map.changes({ withPresent: true }).pipe(
    Stream.filter((change) => change._tag === "Set"),
    Stream.filter(({ key }) => key.channel === channel && key.sender !== sender),
    Stream.runForEachArray((changes) =>
      Effect.catchCause(
        onRemote(changes.map(({ key }) => key.key)),
        (cause) => Effect.logWarning(`could not apply an invalidation from another node to ${channel}`, cause)
      )
    ),
    Effect.ignore,
    Effect.forkScoped({ startImmediately: true })
  )

  return Effect.fnUntraced(function*(keys: Iterable<string>) {
    const timeToLive = (yield* map.size) < crowded ? retention : "1 minute"
    for (const chunk of Arr.chunksOf(keys, 1000)) {
      yield* map.setAll(chunk.map((key) => [{ channel, sender, key }, {}]), { timeToLive })
    }
  }, Effect.uninterruptible)
})
