/**
 * Live configuration: a setting that one node writes overrides `Config` at all nodes a few milliseconds later. The
 * application lists the names that the cluster may set. At a new node, a read of such a name waits until the node has
 * loaded the settings of the cluster. Of two concurrent writes, the later one wins. Each member can read all settings,
 * so keep secrets elsewhere.
 *
 * **Gotchas**
 *
 * A layer reads its `Config` only once. Put the layer into a `LayerRef`, and refresh it for each value that
 * {@link changes} emits. Do not provide the same layer outside of the `LayerRef`, because that instance keeps the old
 * value.
 *
 * **Example** (Rebuilding a pool at all nodes when its size changes)
 *
 * ```ts import.meta.vitest check
 * import { GossipConfigProvider } from "@effect-gossip/services"
 * import { Config, Context, Effect, Layer, LayerRef, Stream } from "effect"
 *
 * class Pool extends Context.Service<Pool, { readonly size: number }>()("app/Pool") {}
 *
 * const size = Config.Int("POOL_SIZE").pipe(Config.withDefault(10))
 *
 * // at all nodes
 * const LiveConfig = GossipConfigProvider.layer({ names: ["POOL_SIZE"] })
 *
 * const livePool = Effect.gen(function*() {
 *   const pool = yield* LayerRef.make(Layer.effect(Pool, Config.all({ size })), { idleTimeToLive: Infinity })
 *   // log a failed refresh, because a failure would end the stream
 *   const refresh = Effect.ignoreCause(pool.refresh, { log: "Error" })
 *   yield* Effect.forkScoped(Stream.runForEach(GossipConfigProvider.changes(size), () => refresh))
 *   return pool
 * })
 *
 * // at one node
 * const grow = GossipConfigProvider.Settings.use((settings) => settings.set("POOL_SIZE", "20"))
 * ```
 *
 * @stability unstable
 * @since 0.1.0
 */
import type { GaveUp, GossipError } from "@effect-gossip/core/Gossip"
import { OptionSchema } from "@effect-gossip/core/internal"
import type { LocalNode } from "@effect-gossip/core/node/LocalNode"
import * as ReplicatedMap from "@effect-gossip/core/replication/ReplicatedMap"
import type { OpenError, Replication } from "@effect-gossip/core/replication/Replication"
import type * as Config from "effect/Config"
import * as ConfigProvider from "effect/ConfigProvider"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"

/**
 * The settings of the cluster, at most 10,000. Names and values have the form of environment variables: `DATABASE_PORT`
 * is the setting `PORT` within `DATABASE`. A write fails with `InvalidKey` if this node does not list the name.
 *
 * @category services
 * @since 0.1.0
 */
export class Settings extends Context.Service<Settings, ReplicatedMap.ReplicatedMap<string, string>>()(
  "@effect-gossip/services/GossipConfigProvider/Settings"
) {}

/**
 * The options of the provider.
 *
 * @category options
 * @since 0.1.0
 */
export interface Options {
  /**
   * The names that the cluster may set at this node. `FEATURE_*` allows all names that begin with `FEATURE_`. The node
   * ignores other settings, and logs a warning.
   */
  readonly names: ReadonlyArray<string>
}

const Names = Schema.Struct({
  names: Schema.Array(OptionSchema.text((name) => /^[^*]+(_\*)?$/.test(name), "a name like POOL_SIZE or FEATURE_*"))
})

const isListed = (names: Options["names"], name: string): boolean =>
  names.some((listed) => listed.endsWith("*") ? name.startsWith(listed.slice(0, -1)) : name === listed)

const layerSettings = ({ names }: Options) => {
  const key = Schema.String.check(
    Schema.makeFilter((name: string) => isListed(names, name), { expected: "a name that the option `names` lists" })
  )
  return ReplicatedMap.Service<Settings>()(Settings.key, { key, value: Schema.String, maxKeys: 10_000 }).layer
}

const childrenOf = (node: ConfigProvider.Node): Iterable<string> => {
  if (node._tag === "Array") return Array.from({ length: node.length }, (_, index) => String(index))
  return node._tag === "Record" ? node.keys : []
}

/**
 * Merges two nodes of a configuration tree, and prefers the value from the cluster (`shared`). So a cluster setting
 * such as `DB_POOL` hides neither the local `DB` nor the local `DB_HOST`.
 */
const overlay = (shared: ConfigProvider.Node, local: ConfigProvider.Node): ConfigProvider.Node => {
  const value = shared.value ?? local.value
  if (shared._tag === "Value") return local._tag === "Record" ? { ...local, value } : shared
  if (local._tag === "Value") return { ...shared, value }
  if (shared._tag === "Array" && local._tag === "Array") {
    return ConfigProvider.makeArray(Math.max(shared.length, local.length), value)
  }
  const sharedKeys = shared._tag === "Record" ? shared.keys : []
  return ConfigProvider.makeRecord(new Set([...childrenOf(local), ...sharedKeys]), value)
}

const makeProvider = Effect.fnUntraced(function*(names: Options["names"]) {
  const fallback = yield* ConfigProvider.ConfigProvider
  const readAll = Effect.mapError(
    (yield* Settings).entries,
    (cause) => new ConfigProvider.SourceError({ message: cause.message, cause })
  )
  return ConfigProvider.make(Effect.fnUntraced(function*(path) {
    const local = yield* fallback.load(path)
    const prefix = path.join("_")
    const isParent = prefix === "" || names.some((name) => name.startsWith(`${prefix}_`))
    if (!isParent && !isListed(names, prefix)) return local
    const entries = (yield* readAll).filter(ReplicatedMap.isReadable).filter(([name]) => name.startsWith(prefix))
    const shared = yield* ConfigProvider.fromEnvRecord(Object.fromEntries(entries)).load(path)
    return shared && local ? overlay(shared, local) : shared ?? local
  }))
})

/**
 * Provides the {@link Settings}, and makes `Config` read the listed names from them before the current
 * `ConfigProvider`. Other names never depend on the cluster. Fails with `InvalidOption`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer = (options: Options): Layer.Layer<Settings, OpenError, LocalNode | Replication> =>
  Layer.unwrap(Effect.map(
    OptionSchema.decode(Names, options),
    ({ names }) => Layer.provideMerge(ConfigProvider.layer(makeProvider(names)), layerSettings(options))
  ))

/**
 * Emits the current value of a `Config`, and then each new value. The stream logs a warning for a missing or invalid
 * value, and skips it.
 *
 * @category streams
 * @since 0.1.0
 */
export const changes = <A>(config: Config.Config<A>): Stream.Stream<A, GossipError<GaveUp>, Settings> =>
  Stream.succeed(undefined).pipe(
    Stream.concat(
      Stream.chunks(Stream.unwrap(Effect.map(Settings, (settings) => settings.changes)))
    ),
    Stream.flatMap(() =>
      Stream.catch(
        Stream.fromEffect(config),
        ({ message }) => Stream.fromEffectDrain(Effect.logWarning(`skipped a setting: ${message}`))
      )
    ),
    Stream.changes
  )
