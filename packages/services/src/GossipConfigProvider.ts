/**
 * Live configuration: a setting that one node writes overrides `Config` at all nodes a few milliseconds later. A new
 * node uses its environment variables until it has received the settings. Of two concurrent writes, the later one wins.
 * Each member can read and change all settings, so keep secrets elsewhere.
 *
 * **Gotchas**
 *
 * A layer reads its `Config` only once. Put the layer into a `LayerRef`, and refresh it after each of the
 * {@link changes}. Do not provide the same layer outside of the `LayerRef`, because that instance keeps the old value.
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
 * const livePool = Effect.gen(function*() {
 *   const pool = yield* LayerRef.make(Layer.effect(Pool, Config.all({ size })), { idleTimeToLive: Infinity })
 *   yield* Effect.forkScoped(Stream.runForEach(GossipConfigProvider.changes(size), () => pool.refresh))
 *   return pool
 * })
 *
 * // at one node
 * const grow = GossipConfigProvider.Settings.use((settings) => settings.set("POOL_SIZE", "20"))
 * ```
 *
 * @since 0.1.0
 */
import type * as Gossip from "@effect-gossip/core/Gossip"
import type { GossipError } from "@effect-gossip/core/GossipError"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import type * as Config from "effect/Config"
import * as ConfigProvider from "effect/ConfigProvider"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"

/**
 * The settings of the cluster, at most 10,000. Names and values have the form of environment variables: `DATABASE_PORT`
 * is the setting `PORT` within `DATABASE`.
 *
 * @category services
 * @since 0.1.0
 */
export class Settings extends ReplicatedMap.Service<Settings>()("@effect-gossip/services/Settings", {
  key: Schema.String,
  value: Schema.String,
  maxKeys: 10_000
}) {}

const provider = Effect.map(Settings, (settings) =>
  ConfigProvider.make(Effect.fnUntraced(function*(path) {
    const prefix = path.join("_")
    const all = yield* Effect.mapError(
      settings.entries,
      (cause) => new ConfigProvider.SourceError({ message: cause.message, cause })
    )
    const entries = all.filter(ReplicatedMap.isReadable).filter(([name]) => name.startsWith(prefix))
    return yield* ConfigProvider.fromEnvRecord(Object.fromEntries(entries)).load(path)
  })))

/**
 * Provides the {@link Settings}, and makes `Config` read them before the current `ConfigProvider`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer: Layer.Layer<Settings, GossipError, Gossip.Services> = Layer.provideMerge(
  ConfigProvider.layerAdd(provider, { asPrimary: true }),
  Settings.layer
)

/**
 * Emits the current value of a `Config`, and then each new value. The stream logs a warning for a missing or invalid
 * value, and skips it.
 *
 * @category streams
 * @since 0.1.0
 */
export const changes = <A>(config: Config.Config<A>): Stream.Stream<A, GossipError, Settings> =>
  Stream.succeed(undefined).pipe(
    Stream.concat(
      Stream.chunks(Stream.unwrap(Effect.map(Settings, (settings) => settings.changes({ withPresent: true }))))
    ),
    Stream.flatMap(() =>
      Stream.catch(
        Stream.fromEffect(config),
        ({ message }) => Stream.fromEffectDrain(Effect.logWarning(`skipped a setting: ${message}`))
      )
    ),
    Stream.changes
  )
