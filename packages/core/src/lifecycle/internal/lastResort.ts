/** Finds the members that a leaving node would overlook: those behind a partition, and those that are still starting. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import { within } from "../../internal/pause.ts"
import { isLive, type Member, type Membership } from "../../membership/Membership.ts"
import { type Kernel, noAnswer } from "../../node/kernel.ts"

/** Maximum number of dead members that a leaving node contacts. */
const maxDead = 16

/** Time that a new process has to build its layers, in milliseconds. */
const startTime = 10_000

/**
 * Contacts the dead members, and joins those that answer, because a partition may just have healed. The question and
 * the join each have `timeout` milliseconds.
 *
 * Returns true if a question has timed out. That member may still run behind a partition.
 */
export const meetDead = Effect.fnUntraced(
  function*(node: Kernel, membership: Membership["Service"], timeout: number) {
    const isMissing = ({ address, status }: Member) =>
      status === "Dead" && address !== node.address && !node.members.hasAddress(address)
    const dead = (yield* Random.shuffle((yield* membership.members).filter(isMissing))).slice(0, maxDead)
    const meet = Effect.fnUntraced(function*({ address, id }: Member) {
      const answer = (yield* within(timeout, node.inquire(address))) ?? noAnswer
      // Join only if the name matches, because another node at this address may belong to another cluster.
      const hasReturned = answer._tag === "Accepted" && answer.id === id
      if (hasReturned) yield* within(timeout, Effect.ignore(membership.join([address])))
      return answer._tag === "Silent"
    })
    return (yield* Effect.forEach(dead, meet, { concurrency: maxDead })).includes(true)
  }
)

/**
 * Returns whether a live member has started after this node, and within the last `startTime` milliseconds. The
 * incarnation number shows this, because its first value is the Unix time at which the member has started.
 */
export const hasStartingMember = Effect.fnUntraced(function*(membership: Membership["Service"]) {
  const now = yield* Clock.currentTimeMillis
  const self = yield* membership.self
  return (yield* membership.members).some((member) =>
    isLive(member) && member.incarnation > self.incarnation && Math.abs(now - member.incarnation) < startTime
  )
})
