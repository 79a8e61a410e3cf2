/**
 * Hands off one part of a leaving node's data to a member that stays in the cluster.
 *
 * ```text
 * leaving node                               member
 *   statusOf: "can you take it?"       ->
 *                                      <-    Staying
 *   transfer: the data                 ->
 *   statusOf, a second time            ->
 *                                      <-    Staying
 * ```
 *
 * The answer of a member is called its handoff status: `Staying`, `Leaving`, `Unable` (it does not run the feature that
 * owns the data) or `NoAnswer`.
 *
 * The second question is needed because the receiver can begin to leave during the transfer. It might then hand off its
 * own data before the new data arrives, and the new data would be lost. But a node always answers `Leaving` before it
 * begins its own handoff. So a second `Staying` proves that this handoff has not begun, and will include the new data.
 * After any other answer, the leaving node looks for a receiver again.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import { askInWaves, shuffled } from "../../../internal/connections/hedgedRequests.ts"
import { within } from "../../../internal/time/timeLimits.ts"
import type { LocalNode } from "../../../node/LocalNode.ts"
import type { Peer } from "../../../node/Protocol.ts"
import type { Handoff, HandoffStatus } from "../../Lifecycle.ts"

/** The pause between two attempts starts at 25 ms, and doubles up to this many milliseconds. */
const maxRetryDelay = 400

/** A zone counts as unreachable if none of its members answers within this many milliseconds. */
const zoneTimeout = 1000

/** Maximum number of zones to which a node transfers the data at the same time. */
const maxConcurrentZones = 16

/**
 * The result of a handoff.
 *
 * - `HandedOff`: a member has the data, and stays.
 * - `Last`: this node is the last one, because all other members leave or have left.
 * - `Unwanted`: no member that stays runs the feature that owns the data.
 * - `Unreachable`: the members that could take the data have died, or the transport of this node has closed.
 */
export type HandoffResult = "HandedOff" | "Last" | "Unwanted" | "Unreachable"

/** The two functions of a handoff that talk to a member. */
export type Exchange = Pick<Handoff, "statusOf" | "transfer">

/** Hands off the data. Retries as long as a live member may still take it, so the caller must set a time limit. */
export const handOffToStayingMember = Effect.fnUntraced(
  function*(
    handoff: Exchange,
    node: LocalNode["Service"],
    hasLeft: (id: string) => boolean
  ): Effect.fn.Return<HandoffResult> {
    const failed = new Set<string>()
    // The latest answer of each member. A member that dies while this function runs keeps its entry.
    const latestStatus = new Map<string, HandoffStatus>()
    const ask = (peer: Peer) => Effect.map(handoff.statusOf(peer), (status) => ({ peer, status }))
    const endsSearch = ({ peer, status }: { readonly peer: Peer; readonly status: HandoffStatus }) =>
      (status === "Staying" && !failed.has(peer.id)) || node.directory.isTransportClosed()
    for (let delay = 25; !node.directory.isTransportClosed(); delay = Math.min(maxRetryDelay, 2 * delay)) {
      const peers = yield* shuffled(node.members)
      // Ask more and more members, until one answers `Staying`. A member to which a transfer has already failed does
      // not end the search.
      const answers = yield* askInWaves(peers, ask, endsSearch)
      for (const { peer, status } of answers) latestStatus.set(peer.id, status)
      const staying = answers.filter(({ status }) => status === "Staying").map(({ peer }) => peer)
      const receiver = staying.find(({ id }) => !failed.has(id)) ?? staying[0]
      if (receiver !== undefined) {
        const isTransferred = yield* handoff.transfer(receiver)
        if (isTransferred && (yield* handoff.statusOf(receiver)) === "Staying") return "HandedOff"
        failed.add(receiver.id)
      } else if (answers.every(({ status }) => status !== "NoAnswer")) {
        const notLeaving = [...latestStatus].filter(([id, status]) => status !== "Leaving" && !hasLeft(id))
        if (notLeaving.length === 0) return "Last"
        // Each live member has just answered `Leaving` or `Unable`, so any other status is that of a dead member.
        const areAllUnable = notLeaving.every(([, status]) => status === "Unable")
        return areAllUnable ? "Unwanted" : "Unreachable"
      }
      if (!node.directory.isTransportClosed()) yield* Effect.sleep(delay)
    }
    return "Unreachable"
  }
)

/**
 * Transfers the data to one member of each zone that answers. Without this, a zone would get the data only by anti-entropy,
 * which crosses the borders of zones rarely.
 */
export const handOffToZones = (handoff: Handoff, { members }: LocalNode["Service"]): Effect.Effect<void> =>
  Effect.suspend(() => {
    if (members.zone === undefined || members.remoteZones.size === 0) return Effect.void
    return Effect.forEach(
      [members.localZone, ...members.remoteZones.values()],
      (zone) => handOffToZone(handoff, zone),
      {
        concurrency: maxConcurrentZones,
        discard: true
      }
    )
  })

const handOffToZone = Effect.fnUntraced(function*(handoff: Handoff, zone: ReadonlyArray<Peer>) {
  const ask = (peer: Peer) => Effect.map(handoff.statusOf(peer), (status) => ({ peer, status }))
  const isStaying = ({ status }: { readonly status: HandoffStatus }) => status === "Staying"
  const answers = yield* within(zoneTimeout, askInWaves(yield* Random.shuffle(zone), ask, isStaying))
  const receiver = answers?.find(isStaying)?.peer
  if (receiver !== undefined) yield* handoff.transfer(receiver)
})
