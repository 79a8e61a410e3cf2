/**
 * Sends a call to a member of a pool, and to the next one if the handler has certainly not run.
 *
 * A call first tries each member once. If none takes it, the call waits for a new member, because a deploy can stop the
 * old members before the caller has heard of the new ones. A stopping application waits in vain only once. Otherwise each
 * call in a finalizer of the last member would delay the stop, until the platform kills the process before its handoff.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Option from "effect/Option"
import * as Random from "effect/Random"
import * as Result from "effect/Result"
import type { RpcClientError } from "effect/rpc/RpcClientError"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import { monotonicMillis } from "../../../internal/time/monotonicTime.ts"
import { areApplicationsStopping } from "../../../lifecycle/inService.ts"
import { Readiness } from "../../../lifecycle/Readiness.ts"
import type { Member, Membership } from "../../../membership/Membership.ts"
import type { LocalNode } from "../../../node/LocalNode.ts"
import { makeAwaitJoin } from "../client/awaitJoin.ts"
import { isNotCalled, isRefused, isReturned, noMember } from "../client/callErrors.ts"
import type { MemberCalls } from "../client/calls.ts"
import type { Once, Request, Sender, Streamed } from "../client/methods.ts"
import * as PoolChanges from "./changes.ts"
import { PoolLoad, prefer } from "./load.ts"
import { ownerOf } from "./owner.ts"

/** The milliseconds for which a call waits for a new member. */
const maxWait = 5000

export type Filter = (member: Member) => boolean

export const filtered = (members: ReadonlyArray<Member>, filter: Filter | undefined): ReadonlyArray<Member> =>
  filter === undefined ? members : members.filter((member) => filter(member))

export interface Choice {
  readonly filter: Filter | undefined
  /** Chooses among members that pass the filter. `random` is in [0, 1). */
  readonly choose: (members: ReadonlyArray<Member>, load: PoolLoad, random: number) => Member | undefined
  /** Returns whether the next member may get the call after this error. */
  readonly passesOn: (error: unknown) => boolean
}

/** An owner that does not know a call still has the state of its keys, so no other member gets that call. */
export const owner = (key: string, filter: Filter | undefined): Choice => ({
  filter,
  choose: (members) => ownerOf(key, members),
  passesOn: isNotCalled
})

export const any = (filter: Filter | undefined): Choice => ({
  filter,
  choose: (members, load, random) => load.choose(prefer(members, ({ status }) => status === "Alive"), random),
  passesOn: (error) => isNotCalled(error) || isRefused(error)
})

interface Pool {
  readonly name: string
  readonly calls: MemberCalls
  /** The load of each RPC, by its tag. A worker can be broken for only one, and open streams say little about short calls. */
  readonly loads: Map<string, PoolLoad>
  readonly members: () => ReadonlyArray<Member>
  /** Waits until the node knows the members of its cluster. The failure says why it cannot join. */
  readonly awaitJoin: () => Effect.Effect<Result.Result<void, string>>
  readonly changes: PoolChanges.Changes
  readonly isStopping: () => boolean
  /** Whether a call has found no new member while the application was stopping. */
  hasWaitedAtStop: boolean
}

const explainNoMember = (size: number): string =>
  size > 0
    ? `the filter accepts none of its members (${size})`
    : "it has no ready member. Check that a node runs `MemberRpc.layerPool` with this name, and that it is ready"

/** One call's search for a member that takes it. */
class Search {
  readonly #pool: Pool
  readonly #choice: Choice
  readonly #tag: string
  readonly #load: PoolLoad
  /** The incarnation of each member that was tried. A member that enters the pool again has a higher one. */
  readonly #tried = new Map<string, number>()
  #lastError: RpcClientError | undefined
  /** The end of the wait for a new member, once that wait has begun. */
  #deadline: number | undefined
  /** Tells the pool's load that the current try has ended. */
  #onEnd: ((isSuccess: boolean) => void) | undefined

  constructor(pool: Pool, choice: Choice, { options, tag }: Request) {
    // A call with `discard` never learns of a failure, so a broken member would look idle and healthy. With an empty load of its
    // own, such a call takes a random member, and does not end a rest.
    this.#load = options?.discard === true ? new PoolLoad() : pool.loads.getOrInsertComputed(tag, () => new PoolLoad())
    this.#pool = pool
    this.#choice = choice
    this.#tag = tag
  }

  /** Returns the next member to try. */
  next(): Effect.Effect<Sender, RpcClientError> {
    if (this.#deadline !== undefined) return this.#awaitNewMember()
    return this.#choose(({ id }) => !this.#tried.has(id), () => this.#awaitNewMember())
  }

  /** Records the error of a try, and returns whether the search goes on. */
  readonly recordError = (error: RpcClientError): boolean => {
    this.#lastError = error
    this.#endTry(false)
    // A returned call can have waited for minutes, so its search begins anew.
    if (isReturned(error)) {
      this.#deadline = undefined
      this.#tried.clear()
    }
    return this.#choice.passesOn(error)
  }

  /** An interruption counts as a failure, because a timeout is the only sign of a hanging member. */
  readonly end = (exit: Exit.Exit<unknown, unknown>): Effect.Effect<void> => {
    this.#endTry(Exit.isSuccess(exit))
    return Effect.void
  }

  #endTry(isSuccess: boolean): void {
    this.#onEnd?.(isSuccess)
    this.#onEnd = undefined
  }

  #choose(
    isCandidate: (member: Member) => boolean,
    orElse: () => Effect.Effect<Sender, RpcClientError>
  ): Effect.Effect<Sender, RpcClientError> {
    return Effect.flatMap(Random.next, (random) => {
      const { calls } = this.#pool
      const { choose, filter } = this.#choice
      const members = this.#pool.members()
      const fitting = filtered(members, filter)
      const reachable = prefer(fitting.filter(isCandidate), ({ id }) => !calls.isUnreachable(id))
      const member = choose(reachable, this.#load, random)
      if (member === undefined) return orElse()
      this.#tried.set(member.id, member.incarnation)
      this.#onEnd = this.#load.add(member.id, members)
      // Without a filter, any member that joins later could take the call, and the server knows whether there is one.
      return Effect.succeed(calls.to({ member: member.id, isMovable: filter === undefined || fitting.length > 1 }))
    })
  }

  #awaitNewMember(): Effect.Effect<Sender, RpcClientError> {
    return Effect.gen({ self: this }, function*() {
      const endCause = this.#pool.changes.endCause()
      if (endCause !== undefined) return yield* this.#fail(endCause)
      const join = yield* this.#pool.awaitJoin()
      if (Result.isFailure(join)) {
        return yield* this.#fail(`this node has not joined its cluster, because ${join.failure}`)
      }
      const now = monotonicMillis(yield* Clock.Clock)
      const isStopping = this.#pool.isStopping()
      this.#deadline ??= isStopping && this.#pool.hasWaitedAtStop ? now : now + maxWait
      // The deadline also ends the tries. An unreachable member that keeps changing its metadata would always look new.
      const timeLeft = this.#deadline - now
      if (timeLeft <= 0) return yield* this.#giveUp()
      const isNew = ({ id, incarnation }: Member): boolean => this.#tried.get(id) !== incarnation
      const changed = this.#pool.changes.next()
      return yield* this.#choose(isNew, () =>
        Effect.flatMap(Effect.timeoutOption(changed, timeLeft), (change) =>
          // Ask the filter once more before the call fails, because it can depend on more than the members.
          Option.isSome(change) ? this.#awaitNewMember() : this.#choose(isNew, () => this.#giveUp())))
    })
  }

  #giveUp(): Effect.Effect<never, RpcClientError> {
    this.#pool.hasWaitedAtStop = this.#pool.isStopping()
    return this.#fail(explainNoMember(this.#pool.members().length))
  }

  #fail(problem: string): Effect.Effect<never, RpcClientError> {
    return Effect.fail(this.#lastError ?? noMember(this.#pool.name, this.#tag, problem))
  }
}

const callOnce = (search: Search, request: Request): Once =>
  Effect.flatMap(
    search.next(),
    (member) => Effect.catchIf(member.once(request), search.recordError, () => callOnce(search, request))
  )

const callStream = (search: Search, request: Request): Streamed =>
  Stream.unwrap(Effect.map(
    search.next(),
    (member) => Stream.catchIf(member.stream(request), search.recordError, () => callStream(search, request))
  ))

/** Makes the client of a pool. A call chooses a member each time that it runs. */
export const make = Effect.fnUntraced(function*(
  name: string,
  calls: MemberCalls,
  members: Pool["members"]
): Effect.fn.Return<(choice: Choice) => Sender, never, LocalNode | Membership | Scope.Scope> {
  const awaitJoin = yield* makeAwaitJoin()
  const readiness = yield* Effect.serviceOption(Readiness)
  const pool: Pool = {
    name,
    calls,
    loads: new Map(),
    members,
    awaitJoin,
    changes: yield* PoolChanges.make(members),
    isStopping: () => Option.exists(readiness, areApplicationsStopping),
    hasWaitedAtStop: false
  }
  return (choice) => ({
    once: (request) =>
      Effect.suspend(() => {
        const search = new Search(pool, choice, request)
        return Effect.onExit(callOnce(search, request), search.end)
      }),
    stream: (request) =>
      Stream.suspend(() => {
        const search = new Search(pool, choice, request)
        return Stream.onExit(callStream(search, request), search.end)
      })
  })
})
