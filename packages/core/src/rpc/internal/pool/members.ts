/**
 * Who is in a pool. Its server publishes the metadata section `pool:NAME`, which is true while the node is ready and not
 * stopping. That section reaches the callers late, so the server itself decides whether it takes a call.
 *
 * A node that is unready for a moment still does, because a refusal holds for its connection until the last running call has
 * ended. All pools of a stopping node refuse at once, because they drain one after another, in a shared time.
 */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Queue from "effect/Queue"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import { makeWarn } from "../../../internal/reporting/warnings.ts"
import { wantsWork } from "../../../lifecycle/inService.ts"
import { Readiness } from "../../../lifecycle/Readiness.ts"
import { isLive, type Member, Membership } from "../../../membership/Membership.ts"
import * as Metadata from "../../../membership/Metadata.ts"
import { LocalNode } from "../../../node/LocalNode.ts"
import { Backlog } from "../server/backlog.ts"

const sectionOf = (name: string): string => `pool:${name}`

const makeListing = (name: string): Effect.Effect<Metadata.Metadata<boolean>, never, Membership> => {
  class Listing extends Metadata.Service<Listing>()(sectionOf(name), { value: Schema.Boolean }) {}
  return Effect.provide(Listing, Listing.layer)
}

/** Lists this node in the pool while it is ready and not stopping, until the scope closes. */
export const enter = Effect.fnUntraced(function*(name: string) {
  const membership = yield* Membership
  const readiness = yield* Readiness
  const listing = yield* makeListing(name)
  // Take the bytes now, so that metadata that is too large fails the start.
  yield* Effect.acquireRelease(
    listing.set(false),
    () => Effect.ignore(Effect.timeoutOption(membership.setMetadata(sectionOf(name), undefined), "1 second"))
  )

  let isListed = false
  const update = Effect.suspend(() => {
    if (isListed === wantsWork(readiness)) return Effect.void
    isListed = !isListed
    // Both values have the same size, so this fails only with the membership protocol, which reports that itself.
    return Effect.ignore(listing.set(isListed))
  })
  const changes = yield* Queue.dropping<void>(1)
  yield* readiness.observe(() => Queue.offerUnsafe(changes, undefined))
  yield* Effect.forkScoped(Effect.forever(Effect.andThen(update, Queue.take(changes))))
})

/** Makes the backlog of a pool's server. It gives calls back only while another member is in the pool, and not suspected. */
export const makeBacklog = Effect.fnUntraced(function*(name: string, concurrency: number) {
  const node = yield* LocalNode
  const members = yield* makeList(name)
  const warn = yield* makeWarn({ node: node.id, endpoint: name })
  const backlog = new Backlog({
    pool: name,
    limit: concurrency,
    breaks: node.breaks,
    doesAnyMemberStay: () => members().some(({ id, status }) => id !== node.id && status === "Alive"),
    warn: (text) => warn("deadlock", text)
  })
  yield* (yield* Readiness).observe(backlog.wake)
  // A successor can come late.
  const wakeIfWaiting = Effect.sync(() => {
    if (backlog.size > 0) backlog.wake()
  })
  yield* Effect.forkScoped(Effect.ignore(Stream.runForEachArray((yield* Membership).changes, () => wakeIfWaiting)))
  return backlog
})

/** Returns a function that lists the members of the pool. */
export const makeList = Effect.fnUntraced(function*(name: string) {
  const membership = yield* Membership
  const node = yield* LocalNode
  const readiness = yield* Effect.serviceOption(Readiness)
  const listing = yield* makeListing(name)
  const isListed = (member: Member | undefined): member is Member =>
    member !== undefined && isLive(member) && Option.contains(listing.of(member), true)

  const read = () => {
    // `membership.members` would be slower, because it also visits all departed members.
    const peers = Array.from({ length: node.members.size }, (_, index) => node.members.at(index).id)
    const others = peers.map((id) => membership.getUnsafe(id)).filter(isListed)
    const self = membership.getUnsafe(node.id)
    return { eventCount: membership.eventCount(), others, all: isListed(self) ? [self, ...others] : others }
  }
  let cached = read()

  return (): ReadonlyArray<Member> => {
    if (cached.eventCount !== membership.eventCount()) cached = read()
    // The node's own section changes in another fiber, which can be too late for the first finalizer of a stop.
    return Option.isSome(readiness) && !wantsWork(readiness.value) ? cached.others : cached.all
  }
})
