/**
 * Logs that a leaving node waits for a member that does not answer, for example because that process stands at a
 * breakpoint. Without this line, Ctrl-C would seem to hang until `leaveTimeout` has passed.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { monotonicMillis } from "../../../internal/time/monotonicTime.ts"
import { RateLimit } from "../../../internal/time/rateLimit.ts"
import { LocalNode } from "../../../node/LocalNode.ts"
import type { Handoff } from "../../Lifecycle.ts"
import type { Exchange } from "./handoff.ts"

/** The node logs the wait if it has not heard a member for this many milliseconds. */
const noticeDelay = 2000

/** Maximum number of members that the line names. */
const maxNames = 3

const describeWait = (members: ReadonlyArray<string>, leaveTimeout: number): string => {
  const names = members.slice(0, maxNames).join(", ")
  const others = members.length > maxNames ? ` and ${members.length - maxNames} more` : ""
  return `this node waits for an answer from ${names}${others}, so that it can hand off ` +
    `its data. It stops waiting after \`leaveTimeout\` (${leaveTimeout / 1000} s)`
}

export const makeWaitNotice = Effect.fnUntraced(function*(leaveTimeout: number) {
  const node = yield* LocalNode
  const clock = yield* Clock.Clock
  /** The member to which each running transfer goes. */
  const receivers = new Map<Handoff, string>()
  // A stop runs several handoffs, which must not each repeat the line.
  const limit = new RateLimit({ limit: 1, period: leaveTimeout, maxKeys: 1 })

  const logIfUnanswered = Effect.fnUntraced(function*(handoff: Handoff, candidates: Iterable<string>) {
    // During a transfer, the node asks no other member, so it is normal that it hears none of them.
    const receiver = receivers.get(handoff)
    if (receiver !== undefined && node.isResponsive(receiver)) return
    const awaited = receiver === undefined ? [...candidates] : [receiver]
    const unheard = awaited.filter((id) => node.timeSinceContact(id) >= noticeDelay)
    if (unheard.length === 0 || !limit.take("notice", 1, monotonicMillis(clock))) return
    yield* Effect.logInfo(describeWait(unheard, leaveTimeout))
  })

  return {
    /** Wraps the functions of a handoff, so that `watch` knows the receiver of each transfer. */
    track: (handoff: Handoff): Exchange => ({
      statusOf: (peer) => handoff.statusOf(peer),
      transfer: (peer) =>
        Effect.acquireUseRelease(
          Effect.sync(() => receivers.set(handoff, peer.id)),
          () => handoff.transfer(peer),
          () => Effect.sync(() => receivers.delete(handoff))
        )
    }),
    /** Watches a handoff until it is interrupted. `candidates` returns the members that could take the data. */
    watch: (handoff: Handoff, candidates: Effect.Effect<Iterable<string>>): Effect.Effect<never> =>
      candidates.pipe(
        Effect.flatMap((ids) => logIfUnanswered(handoff, ids)),
        Effect.delay(noticeDelay),
        Effect.forever
      )
  }
})
