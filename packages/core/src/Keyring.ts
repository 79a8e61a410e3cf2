/**
 * Changes the keys of a running cluster, as `serf keys` does, and moves a cluster from plain to sealed messages.
 *
 * **When to use**
 *
 * Use this module for routine key rotation. All nodes need {@link layer}. Run the operations on a single node, one at a
 * time.
 *
 * **Gotchas**
 *
 * Do not use this module after a key has leaked, because `install` seals the new key with the current one. The guide
 * "Security" describes how to rotate keys after a leak.
 *
 * Nodes keep the changes only in memory. Update the configuration of each node before `keyRetention` ends.
 *
 * **Example** (Rotating the key)
 *
 * ```ts import.meta.vitest check
 * import { Keyring } from "@effect-gossip/core/Keyring"
 * import { Config, Effect } from "effect"
 *
 * const rotate = Effect.gen(function*() {
 *   const keyring = yield* Keyring
 *   const { primary } = yield* keyring.local
 *   yield* keyring.use(yield* keyring.install(yield* Config.Redacted("NEW_KEY")))
 *   yield* keyring.remove(primary)
 * })
 * ```
 *
 * @since 0.1.0
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Redacted from "effect/Redacted"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import type * as Gossip from "./Gossip.ts"
import { fail, type GossipError, InvalidOption, MembersNotReady } from "./GossipError.ts"
import { keySize, makeKey, maxKeys, parseKeys } from "./internal/security/clusterKeys.ts"
import { modes } from "./internal/security/migration.ts"
import * as MemberRpc from "./MemberRpc.ts"
import { SealedTransport } from "./SealedTransport.ts"

// -----------------------------------------------------------------------------
// models
// -----------------------------------------------------------------------------

/**
 * The keys and the mode of a node. The id of a key has 8 hexadecimal digits, and is not secret.
 *
 * @category models
 * @since 0.1.0
 */
export const Status = Schema.Struct({
  /** The id of the key with which the node seals outgoing messages. */
  primary: Schema.String,
  /** The ids of all keys that the node accepts. */
  installed: Schema.Array(Schema.String).check(Schema.isMaxLength(maxKeys)),
  mode: Schema.Literals(modes),
  /** Whether any of the node's keys is marked as leaked. */
  hasLeak: Schema.Boolean
})

/**
 * @category models
 * @since 0.1.0
 */
export type Status = typeof Status.Type

// -----------------------------------------------------------------------------
// service
// -----------------------------------------------------------------------------

/**
 * Manages the cluster keys on all live members.
 *
 * **Details**
 *
 * Each operation first checks that all members are ready, and then applies the change. An operation can fail with
 * `MembersNotReady`, which lists the members that are not ready or do not answer within 10 s. You can repeat a failed
 * operation. Keys can change only if all members are in the mode `require`, and have no leaked key.
 *
 * @category services
 * @since 0.1.0
 */
export class Keyring extends Context.Service<Keyring, {
  /** The status of this node. */
  readonly local: Effect.Effect<Status>
  /** The status of each live member by name. `None` means that the member has not answered. */
  readonly members: Effect.Effect<ReadonlyMap<string, Option.Option<Status>>>
  /** Makes all members accept a key, and returns its id. Fails with `InvalidOption` for an invalid key. */
  readonly install: (key: Redacted.Redacted<string>) => Effect.Effect<string, GossipError>
  /** Makes all members seal their messages with the given key. The key must already be installed on all members. */
  readonly use: (keyId: string) => Effect.Effect<void, GossipError>
  /** Removes a key from all members. Fails if any member still seals its messages with the key. */
  readonly remove: (keyId: string) => Effect.Effect<void, GossipError>
  /**
   * Moves all members to the next step of the migration to sealed messages. A node can return to an earlier mode only
   * by restarting.
   */
  readonly setMode: (mode: "send" | "require") => Effect.Effect<void, GossipError>
}>()("@effect-gossip/core/Keyring") {}

// -----------------------------------------------------------------------------
// layers
// -----------------------------------------------------------------------------

const Command = Schema.TaggedUnion({
  Read: {},
  Install: { secret: Schema.Uint8Array.check(Schema.isBetweenLength(keySize, keySize)) },
  Use: { keyId: Schema.String },
  Remove: { keyId: Schema.String },
  SetMode: { mode: Status.fields.mode }
})

type Command = typeof Command.Type

class Requests extends RpcGroup.make(Rpc.make("Run", { payload: { command: Command }, success: Status })) {}

const endpoint = "effect-gossip/keyring"

/** A condition that each member must meet, and the error message for members that do not. */
type Condition = readonly [isMet: (status: Status) => boolean, problem: string]

// without `require` mode, or with a leaked key, an attacker could forge the command or read the new key
const isPrivate = ({ hasLeak, mode }: Status): boolean => mode === "require" && !hasLeak

const mayChangeKeys: Condition = [
  isPrivate,
  "accept plain messages or a leaked key. Finish the migration, or change the keys in the configuration"
]

const hasKey = (id: string): Condition => [
  ({ installed }) => installed.includes(id),
  `do not have the key ${id}. Install the key first; a node holds at most ${maxKeys} keys`
]

const hasReached = (step: Status["mode"]): Condition => [
  ({ mode }) => modes.indexOf(mode) >= modes.indexOf(step),
  `have not reached the mode "${step}". Set this mode first`
]

const make = Effect.gen(function*() {
  const { keys, migration } = yield* SealedTransport
  const client = yield* MemberRpc.client(Requests, { endpoint })
  const status = (): Status => ({
    primary: keys.primary.id,
    installed: keys.installed.map(({ id }) => id),
    mode: migration.mode,
    hasLeak: keys.hasLeak
  })

  const execute = Effect.fnUntraced(function*(command: Command) {
    if (command._tag === "Read") return status()
    if (command._tag === "SetMode") {
      if (modes.indexOf(command.mode) > modes.indexOf(migration.mode)) migration.mode = command.mode
    } else if (isPrivate(status())) {
      if (command._tag === "Install") keys.install(makeKey(command.secret.slice()))
      if (command._tag === "Use") keys.use(command.keyId)
      if (command._tag === "Remove") keys.remove(command.keyId)
    }
    const { installed, mode } = status()
    yield* Effect.logInfo(`this node now has the keys ${installed.join(", ")} and the mode "${mode}"`)
    return status()
  })
  yield* Layer.build(
    Layer.provide(
      MemberRpc.layerServer(Requests, { endpoint }),
      Requests.toLayer({ Run: ({ command }) => execute(command) })
    )
  )

  const runEverywhere = (command: Command) =>
    Effect.map(
      client.toAll((member) => Effect.timeout(member.Run({ command }), "10 seconds")),
      (exits) => new Map(Array.from(exits, ([name, exit]) => [name, Exit.getSuccess(exit)]))
    )

  /** Runs a command on all members, and fails unless all of them then meet the conditions. */
  const expect = Effect.fnUntraced(function*(command: Command, ...conditions: ReadonlyArray<Condition>) {
    const results = [...yield* runEverywhere(command)]
    const hasAnswered: Condition = [() => true, "do not answer. Add Keyring.layer to all nodes, and try again"]
    for (const [isMet, problem] of [hasAnswered, ...conditions]) {
      const members = results.flatMap(([name, result]) => Option.exists(result, isMet) ? [] : [name]).toSorted()
      if (members.length > 0) return yield* fail(new MembersNotReady({ members, problem }))
    }
  })
  const read: Command = { _tag: "Read" }

  return Keyring.of({
    local: Effect.sync(status),
    members: runEverywhere(read),
    install: Effect.fn("Keyring.install")(function*(text) {
      const [{ id, isLeaked, secret }, ...more] = yield* Effect.catch(parseKeys(text), fail)
      if (isLeaked || more.length > 0) {
        return yield* fail(new InvalidOption({ option: "key", problem: "expected one key that is not leaked" }))
      }
      yield* expect(read, mayChangeKeys)
      yield* expect({ _tag: "Install", secret: Redacted.value(secret) }, hasKey(id))
      return id
    }),
    use: Effect.fn("Keyring.use")(function*(keyId) {
      yield* expect(read, mayChangeKeys, hasKey(keyId))
      yield* expect({ _tag: "Use", keyId }, mayChangeKeys, hasKey(keyId))
    }),
    remove: Effect.fn("Keyring.remove")(function*(keyId) {
      const isUnused: Condition = [
        ({ primary }) => primary !== keyId,
        `seal with the key ${keyId}. Use another key first`
      ]
      yield* expect(read, mayChangeKeys, isUnused)
      yield* expect({ _tag: "Remove", keyId }, mayChangeKeys, isUnused)
    }),
    setMode: Effect.fn("Keyring.setMode")(function*(mode) {
      yield* expect(read, hasKey(keys.primary.id), hasReached(mode === "send" ? "accept" : "send"))
      yield* expect({ _tag: "SetMode", mode }, hasReached(mode))
    })
  })
})

/**
 * Provides the keyring, and serves keyring requests from other members. Provide the layer of `SealedTransport` with
 * `Layer.provideMerge`, or provide it to this layer and to `Gossip.layer` together.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer: Layer.Layer<Keyring, GossipError, Gossip.Services | SealedTransport> = Layer.effect(Keyring, make)
