/**
 * The keys in a node's memory, and their asynchronous replication from the primary to its replica.
 *
 * ```text
 * replica                 primary
 *   Follow          ->
 *                   <-    all entries, and then `Copied`
 *                   <-    one entry for each later write
 * ```
 */
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import type * as Cause from "effect/Cause"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Queue from "effect/Queue"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import { ClusterState } from "./ClusterState.ts"
import type { Name } from "./slots.ts"

/** The primary has restarted, and so has lost its keys. Its replica must keep its own keys, and take over. */
class KeysLost extends Schema.TaggedError<KeysLost>()("KeysLost", {}) {}

/** A primary sends all its entries, then `Copied`, and then the entry of each write. */
const Update = Schema.Union([Schema.Tuple([Schema.String, Schema.String]), Schema.Literal("Copied")])
type Update = typeof Update.Type

class Replication extends RpcGroup.make(
  Rpc.make("Follow", { payload: { hasKeys: Schema.Boolean }, success: Update, error: KeysLost, stream: true })
) {}

/** Maximum number of writes that wait for the replica. A replica that falls further behind copies all keys again. */
const maxBacklog = 1000

const make = Effect.gen(function*() {
  const { isRestarted, ownClaim, self } = yield* ClusterState
  const client = yield* MemberRpc.client(Replication)
  // The keys are `undefined` in a new process. `undefined` means "not known yet", while an empty map means "there are
  // no keys". The difference matters, because the partner of this node (its primary or replica) may still have the
  // keys.
  let entries: Map<string, string> | undefined
  let backlog: Queue.Queue<Update, Cause.Done> | undefined

  /** Writes a key at the primary, and does not wait for the replica. */
  const set = (key: string, value: string) =>
    Effect.sync(() => {
      entries?.set(key, value)
      if (backlog !== undefined && !Queue.offerUnsafe(backlog, [key, value])) Queue.endUnsafe(backlog)
    })

  /** The primary's side of the replication. */
  const lead = Effect.fnUntraced(function*(replica: { readonly hasKeys: boolean }) {
    if ((yield* ownClaim).primary !== self) return Stream.empty
    if (entries === undefined) {
      if (replica.hasKeys) return yield* new KeysLost()
      if (isRestarted) yield* Effect.logError("starts empty: both nodes of its pair have lost their keys")
      entries = new Map()
    }
    if (backlog !== undefined) yield* Queue.end(backlog)
    backlog = yield* Queue.dropping<Update, Cause.Done>(maxBacklog)
    const copy = Stream.fromIterable<Update>([...entries, "Copied"]).pipe(Stream.rechunk(100))
    return Stream.concat(copy, Stream.fromQueue(backlog))
  }, Stream.unwrap)

  /** The replica's side. It keeps its old keys until the copy is complete, and runs until the connection ends. */
  const follow = Effect.fnUntraced(function*(primary: Name) {
    const copy = new Map<string, string>()
    yield* Stream.runForEach(client.to(primary).Follow({ hasKeys: entries !== undefined }), (update) => {
      if (update !== "Copied") return Effect.sync(() => copy.set(...update))
      entries = copy
      return Effect.log(`is the replica of ${primary}, and has copied ${copy.size} key${copy.size === 1 ? "" : "s"}`)
    })
  })

  return { entries: Effect.sync((): ReadonlyMap<string, string> | undefined => entries), set, lead, follow }
})

export class Keys extends Context.Service<Keys>()("examples/slots/Keys", { make }) {
  static readonly layer = MemberRpc.layerServer(Replication).pipe(
    Layer.provide(Replication.toLayer(Keys.useSync(({ lead }) => ({ Follow: lead })))),
    Layer.provideMerge(Layer.effect(Keys, make))
  )
}
