/**
 * Tracks the nodes that have a rate limiter: their roles, and whether they answer calls.
 *
 * A node publishes its role (see `../../README.md`) in `Presence`, and also states it in its calls. A peer that fails
 * to answer a call counts as unreachable, and other nodes take over its keys until it answers again.
 */
import { ownServices } from "@effect-gossip/core/AddOn"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Membership } from "@effect-gossip/core/Membership"
import * as Presence from "@effect-gossip/core/Presence"
import * as Effect from "effect/Effect"
import * as FiberMap from "effect/FiberMap"
import * as Schema from "effect/Schema"
import { KeyOwners } from "./keyOwners.ts"
import { endpoint, Requests, Role } from "./messages.ts"

export class Roles extends Presence.Service<Roles>()(endpoint, {
  key: Schema.Literal("role"),
  value: Role,
  waitForSync: false
}) {}

/**
 * A role that a peer states in a call applies immediately, because `Presence` may lag behind. After this time, the role
 * in `Presence` applies again.
 */
const statedRoleLifetime = "10 seconds"

const retryInterval = "500 millis"

/**
 * Fails after `millis`, as the timeout of a call. The effect sleeps in two steps, in case this process is blocked for
 * longer than `millis`. A single timer would then fire before the process has read an answer that arrived in the
 * meantime. With two steps, the second sleep only begins after the blockage, which leaves time to read the answer.
 */
const failAfter = (millis: number) =>
  Effect.sleep(0.8 * millis).pipe(
    Effect.andThen(Effect.sleep(0.2 * millis)),
    Effect.andThen(Effect.fail({ message: `no answer within ${Math.round(millis)} ms` }))
  )

/**
 * A change of the role or the reachability of a node. `OwnerAppeared` means that a previously unknown node already is
 * an owner, for example at the end of a partition.
 */
type Change = { readonly _tag: "OwnerAppeared"; readonly name: string } | { readonly _tag: "Other" }

const makeClients = () => MemberRpc.client(Requests, { endpoint })

type Client = ReturnType<Effect.Success<ReturnType<typeof makeClients>>["to"]>

/** Sends an RPC through the client for one peer. */
export type Request<A> = (
  client: Client,
  ownRole: Role
) => Effect.Effect<A, { readonly message: string }>

type Listener = (change: Change) => void

export type Peers = Effect.Success<ReturnType<typeof make>>

/** @param answerTime milliseconds within which an unreachable peer must answer to get its keys back */
export const make = Effect.fnUntraced(function*(answerTime: number) {
  const { id: self } = yield* (yield* Membership).self
  const presence = yield* Roles
  const asOwner = yield* ownServices()
  const { to: clientFor } = yield* makeClients()
  const roleRefreshes = yield* FiberMap.make<string>()
  const recoveries = yield* FiberMap.make<string>()
  const roles = new Map<string, Role>([[self, "Joining"]])
  const unreachable = new Set<string>()
  const listeners: Array<Listener> = []
  /** Computed on demand, and discarded at each change. */
  let owners: KeyOwners | undefined
  const ownRole = () => roles.get(self)!

  const announceChange = (change: Change) => {
    owners = undefined
    for (const listener of listeners) listener(change)
  }

  /** Sets the role of a node. Without a role, the node is removed. */
  const setRole = (name: string, next: Role | undefined) => {
    const previous = roles.get(name)
    if (next === previous) return
    if (next === undefined) roles.delete(name)
    else roles.set(name, next)
    unreachable.delete(name)
    const hasOwnerAppeared = previous === undefined && next === "Owner"
    announceChange(hasOwnerAppeared ? { _tag: "OwnerAppeared", name } : { _tag: "Other" })
  }

  const adoptPublishedRole = (name: string) =>
    name === self ? Effect.void : Effect.map(Effect.orDie(presence.of(name)), ([entry]) => setRole(name, entry?.value))
  yield* presence.listen(({ owner }) => adoptPublishedRole(owner))

  /** Tells a peer the role of this node. Returns whether the peer has answered in time. */
  const greet = (name: string) =>
    Effect.suspend(() =>
      Effect.isSuccess(Effect.raceFirst(clientFor(name).greet({ role: ownRole() }), failAfter(answerTime)))
    )

  // Sends the RPC `greet` to an unreachable peer until it answers. The status of the member cannot replace this test:
  // the failure detector also probes through other members, so a member can be alive while direct calls to it fail.
  const recover = Effect.fnUntraced(function*(name: string) {
    while (unreachable.has(name)) {
      const hasAnswered = yield* greet(name)
      if (hasAnswered) break
      yield* Effect.sleep(retryInterval)
    }
    const wasUnreachable = unreachable.delete(name)
    if (wasUnreachable) announceChange({ _tag: "Other" })
  })

  const firstRetryDelay = answerTime / 10
  const markUnreachable = Effect.fnUntraced(function*(name: string, problem: string) {
    if (unreachable.has(name) || !roles.has(name)) return
    unreachable.add(name)
    announceChange({ _tag: "Other" })
    if (roles.get(name) === "Owner" && ownRole() === "Owner") {
      yield* Effect.logWarning(`this node sends no rate limit checks to ${name} until it answers again: ${problem}`)
    }
    yield* FiberMap.run(recoveries, name, Effect.delay(recover(name), firstRetryDelay))
  }, Effect.uninterruptible)

  return {
    self,
    role: ownRole,
    greet,
    owners: () => {
      owners ??= new KeyOwners(self, roles, unreachable)
      return owners
    },
    onChange: (listener: Listener): void => {
      listeners.push(listener)
    },

    /** Waits until this node knows the roles of the members. */
    awaitSynced: presence.awaitSynced.pipe(
      Effect.tapError(() => Effect.sleep(retryInterval)),
      Effect.eventually,
      Effect.andThen(Effect.orDie(presence.entries)),
      Effect.flatMap(Effect.forEach(({ owner }) => adoptPublishedRole(owner)))
    ),

    become: Effect.fnUntraced(function*(next: Role) {
      setRole(self, next)
      yield* Effect.ignore(presence.set("role", next))
    }),

    /** Records the role that a peer has stated in a call. */
    recordRole: Effect.fnUntraced(function*(name: string, stated: Role) {
      if (name === self || roles.get(name) === stated) return
      setRole(name, stated)
      yield* asOwner(FiberMap.run(roleRefreshes, name, Effect.delay(adoptPublishedRole(name), statedRoleLifetime)))
    }),

    /** Calls a peer. If the call fails or takes more than `millis`, the peer counts as unreachable. */
    call: <A>(
      name: string,
      millis: number,
      request: Request<A>
    ) =>
      Effect.suspend(() => request(clientFor(name), ownRole())).pipe(
        Effect.raceFirst(failAfter(millis)),
        Effect.tapError(({ message }) => markUnreachable(name, message)),
        Effect.withTracerEnabled(false),
        // A failure starts `recover`, which outlives the call. And the headers of the caller are not meant for a peer.
        asOwner
      )
  }
})
