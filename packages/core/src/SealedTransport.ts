/**
 * Encrypts and authenticates all messages of a transport. Without the cluster key, nobody can read, change or forge a
 * message, and no node accepts a message twice.
 *
 * **When to use**
 *
 * The option `keys` of `Gossip.layer` is enough for fixed keys. Use this module to read the keys from a file, or to
 * change them with `Keyring`.
 *
 * **Details**
 *
 * The cipher is ChaCha20-Poly1305 (RFC 8439), with a per-process key derived by HKDF (RFC 5869). A datagram grows by 30
 * bytes, and a request by 78 bytes. Random bytes come from the `SecureRandom` service in the context, or from
 * WebCrypto.
 *
 * **Gotchas**
 *
 * Anyone who has the key can act as any member, unless the cluster uses `Identity`. A leaked key also decrypts recorded
 * traffic. The guide "Security" lists all limits.
 *
 * **Example** (Keys from a file)
 *
 * ```ts import.meta.vitest check
 * import { Gossip, SealedTransport, Swim } from "@effect-gossip/core"
 * import { UdpTransport } from "@effect-gossip/transport-udp"
 * import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
 * import { Layer } from "effect"
 *
 * const Node = Gossip.layer({ name: "a" }).pipe(
 *   Layer.provide([Swim.layer(), SealedTransport.layerFile({ path: "/run/secrets/gossip-keys" })]),
 *   Layer.provide([UdpTransport.layer({ host: "0.0.0.0", port: 7946 }), NodeFileSystem.layer])
 * )
 * ```
 *
 * @since 0.1.0
 */
import * as Clock from "effect/Clock"
import * as Config from "effect/Config"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Base64 from "effect/encoding/Base64"
import { FileSystem } from "effect/FileSystem"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Redacted from "effect/Redacted"
import * as Schema from "effect/Schema"
import { Cipher, portable } from "./Cipher.ts"
import { decodeForTransport, duration, literals, toConfig } from "./internal/base/optionSchema.ts"
import { hideKeys } from "./internal/base/secrets.ts"
import { makeWarn } from "./internal/base/warnings.ts"
import { ClusterKeys, keySize, KeyTexts, parseKeys } from "./internal/security/clusterKeys.ts"
import { Migration, modes } from "./internal/security/migration.ts"
import * as SealedDatagrams from "./internal/security/sealedDatagrams.ts"
import * as SealedStreams from "./internal/security/sealedStreams.ts"
import { secretBytes } from "./internal/security/secretBytes.ts"
import { Sessions } from "./internal/security/sessions.ts"
import { InvalidOption, Transport, TransportError } from "./Transport.ts"

// -----------------------------------------------------------------------------
// options
// -----------------------------------------------------------------------------

const settings = {
  /**
   * The current step in a migration from plain to sealed messages. Only `require` protects the cluster. Default:
   * `require`.
   *
   * - `accept`: the node accepts plain and sealed messages, and sends sealed messages only to peers that have sent it
   *   sealed messages;
   * - `send`: the node accepts both, and seals all its messages;
   * - `require`: the node refuses plain messages.
   */
  mode: literals(modes, "require"),
  /**
   * Grace period after a key is removed, 0 to 30 days. During this period, the node sends the current key to peers that
   * still use the removed key. With a period of 0, the transport neither gives keys to peers nor takes keys from them.
   * Default: 1 hour.
   */
  keyRetention: duration("1 hour", { minimum: 0, maximum: "30 days" })
}

/**
 * Options of a sealed transport.
 *
 * @category options
 * @since 0.1.0
 */
export const Options = Schema.Struct({
  /**
   * 1 to 8 cluster keys, each 32 random bytes in base64. One string can contain several keys, separated by commas or
   * white space. The node seals with the first key, and accepts all of them. Write `leaked:` before a key that an
   * attacker may know: the node then never sends keys to peers.
   */
  keys: KeyTexts,
  ...settings
})

/**
 * @category options
 * @since 0.1.0
 */
export type Options = typeof Options.Encoded

// -----------------------------------------------------------------------------
// service
// -----------------------------------------------------------------------------

/**
 * A sealed transport with its state. `Keyring.layer` needs this service.
 *
 * @category services
 * @since 0.1.0
 */
export class SealedTransport extends Context.Service<SealedTransport, {
  readonly transport: Transport["Service"]
  /** The keys of this node. Change them through `Keyring`. */
  readonly keys: ClusterKeys
  /** The mode of this node. Change it through `Keyring`. */
  readonly migration: Migration
}>()("@effect-gossip/core/SealedTransport") {}

// -----------------------------------------------------------------------------
// constructors
// -----------------------------------------------------------------------------

/**
 * Makes a new cluster key, as `openssl rand -base64 32` does.
 *
 * @category constructors
 * @since 0.1.0
 */
export const generateKey: Effect.Effect<Redacted.Redacted<string>> = Effect.map(
  secretBytes(keySize),
  (bytes) => Redacted.make(Base64.encode(bytes))
)

const toError = (reason: InvalidOption) => new TransportError({ reason })

/**
 * Seals the `Transport` from the context. Fails with `InvalidOption`.
 *
 * @category constructors
 * @since 0.1.0
 */
export const make: (options: Options) => Effect.Effect<SealedTransport["Service"], TransportError, Transport> = Effect
  .fnUntraced(function*(options) {
    const { keyRetention, mode } = yield* decodeForTransport(Options, options)
    const inner = yield* Transport
    const clock = yield* Clock.Clock
    const now = (): number => Number(clock.monotonicTimeNanosUnsafe()) / 1_000_000
    const cipher = Option.getOrElse(yield* Effect.serviceOption(Cipher), () => portable)
    const keys = new ClusterKeys(yield* Effect.mapError(parseKeys(options.keys), toError), keyRetention, now)
    const sessions = new Sessions(keys, cipher, clock, yield* secretBytes(keySize))
    const migration = new Migration(mode, now)
    const sealing = { inner, keys, sessions, migration, now, onRefusal: undefined }
    const { address, resolve } = inner
    const transport = { address, resolve, ...SealedDatagrams.make(sealing), ...SealedStreams.make(sealing) }
    return { transport, keys, migration }
  })

// -----------------------------------------------------------------------------
// layers
// -----------------------------------------------------------------------------

const toContext = (sealed: SealedTransport["Service"]) =>
  Context.add(Context.make(SealedTransport, sealed), Transport, sealed.transport)

/**
 * Replaces a transport with a sealed one. Put this layer between `Gossip.layer` and the layer of the transport.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer = (options: Options): Layer.Layer<Transport | SealedTransport, TransportError, Transport> =>
  Layer.effectContext(Effect.map(make(options), toContext))

/**
 * Reads the options from `Config`, using the option names as keys.
 *
 * @category options
 * @since 0.1.0
 */
export const config: Config.Config<Options> = Config.map(
  Config.all([Config.Redacted("keys"), toConfig(settings)]),
  ([keys, rest]) => ({ keys, ...rest })
)

/**
 * {@link layer} with options from `Config`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerConfig = (
  options: Config.Wrap<Options> = config
): Layer.Layer<Transport | SealedTransport, TransportError | Config.ConfigError, Transport> =>
  Layer.unwrap(Effect.map(Config.unwrap(options), layer))

/**
 * Like {@link layer}, but reads the keys from a file, one per line. `#` begins a comment.
 *
 * **Details**
 *
 * The node reads the file once per second. After a change, the keys in the file replace all keys of the node. If the
 * file becomes unreadable or invalid, the node keeps its keys and logs a warning. Replace the file atomically with a
 * rename, so that the node never reads only a part of it.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerFile = (
  { path, ...options }: Omit<Options, "keys"> & { readonly path: string }
): Layer.Layer<Transport | SealedTransport, TransportError, Transport | FileSystem> =>
  Layer.effectContext(Effect.gen(function*() {
    const read = Effect.mapBoth((yield* FileSystem).readFileString(path), {
      onSuccess: (text) => Redacted.make(text),
      onFailure: ({ message }) =>
        new InvalidOption({ option: "path", problem: `cannot read the keys: ${hideKeys(message)}` })
    })
    const warn = yield* makeWarn({ path })
    let applied = yield* Effect.mapError(read, toError)
    const sealed = yield* make({ ...options, keys: applied })
    // poll, because Kubernetes updates a secret by swapping symbolic links, which a file watcher misses
    yield* Effect.gen(function*() {
      yield* Effect.sleep("1 second")
      const text = yield* read
      if (Redacted.value(text) === Redacted.value(applied)) return
      sealed.keys.replace(yield* parseKeys(text))
      applied = text
      yield* Effect.logInfo(`read the keys ${sealed.keys.installed.map(({ id }) => id).join(", ")} from ${path}`)
    }).pipe(
      Effect.catch(({ problem }) => Effect.sync(() => warn("file", `this node keeps its former keys: ${problem}`))),
      Effect.forever,
      Effect.forkScoped
    )
    return toContext(sealed)
  }))
