/**
 * Provides the membership part of a node's status document: the list of members, their recent events, and the problems
 * `MemberDied` and `LongSuspicion`.
 *
 * A death is a problem until the member returns, is removed, or is replaced. Any member that joins afterwards counts as
 * the replacement of one dead member. For example, if `web-1` crashes and `web-7` joins, the problem about `web-1`
 * ends.
 */
import { RecentMap } from "../../../internal/collections/recentMap.ts"
import { shorten } from "../../../internal/encoding/valueCodec.ts"
import { describeAbsence, maxSuspicion } from "../../../internal/reporting/absenceProblems.ts"
import type { LocalNode } from "../../../node/LocalNode.ts"
import type { Part } from "../../../node/Status.ts"
import { isLive, type Member } from "../table/member.ts"
import { unpackSections } from "../table/metadataSections.ts"
import { verbs } from "./memberLog.ts"
import type { MembershipEvent } from "./membershipEvent.ts"

const maxDeparted = 64
const maxLost = 256
const maxSections = 8
const maxSectionName = 64

/**
 * A new member also counts as the replacement of a crashed member if it has joined up to this many milliseconds before
 * the suspicion began, because the cluster needs some time to notice a crash.
 */
const suspicionDelay = 5000

const toRow = ({ address, id, metadata, status, zone }: Member) => {
  const sections = [...unpackSections(metadata)?.keys() ?? []].slice(0, maxSections)
  const names = sections.map((name) => shorten(name, maxSectionName))
  return { name: id, address, status, ...zone && { zone }, metadata: names }
}

export class MembersStatus {
  readonly #node: LocalNode["Service"]
  readonly #now: () => number
  readonly #startedAt: number
  readonly #departed = new RecentMap<string, true>(maxDeparted)
  readonly #suspectedAt = new RecentMap<string, number>(maxLost)
  /**
   * The dead members that no new member has replaced yet, as a map from name to address. It contains only members that
   * this node has seen alive.
   */
  readonly #lost = new RecentMap<string, string>(maxLost)
  /**
   * The members that have joined without replacing a dead member, as a map from name to the time of the join. Each of
   * them can still count as the replacement of a member whose death is noticed later.
   */
  readonly #spare = new RecentMap<string, number>(maxDeparted)

  /**
   * @param now reads the monotonic clock, in milliseconds
   * @param startedAt the Unix time at which this node has started, in milliseconds
   */
  constructor(node: LocalNode["Service"], now: () => number, startedAt: number) {
    this.#node = node
    this.#now = now
    this.#startedAt = startedAt
  }

  /**
   * Records an event. Call this method before the node applies the event to its list of live members, because the
   * method looks up whether the member was live before.
   */
  onEvent(event: MembershipEvent): void {
    const { members, status } = this.#node
    if (event._tag === "Conflict") {
      const message = `two running nodes are named ${event.id}, at ${event.addresses.join(" and ")}`
      return status.recordUnsafe({ kind: event._tag, node: event.id, message })
    }
    const { _tag, member, member: { address, id } } = event
    if (_tag === "Updated") return
    if (_tag === "Reaped" || _tag === "Left") this.#lost.delete(id)
    const wasLive = members.get(id) !== undefined
    if (_tag === "Reaped") return
    // Do not record the departure of a member that this node has never seen alive. A joining node also learns of
    // members that have departed long ago.
    if (!wasLive && !isLive(member) && !this.#departed.has(id)) return
    status.recordUnsafe({ kind: _tag, node: id, message: `${id} at ${address} ${verbs[_tag]}` })
    if (_tag === "Joined" && !wasLive) this.#joined(member)
    if (_tag === "Suspected") this.#suspectedAt.set(id, this.#now())
    if (_tag === "Died" && wasLive) this.#died(member)
    if (_tag !== "Suspected") this.#suspectedAt.delete(id)
    if (!isLive(member)) this.#departed.set(id, true)
  }

  /** Counts a new member as the replacement of a dead one, preferably of one that had the same address. */
  #joined({ address, id }: Member): void {
    if (this.#lost.delete(id)) return
    const replaced = [...this.#lost].find(([, at]) => at === address) ?? this.#lost.entries().next().value
    if (replaced === undefined) this.#spare.set(id, this.#now())
    else this.#lost.delete(replaced[0])
  }

  /** Records a death as a problem, unless a member that has joined recently counts as the replacement. */
  #died({ address, id, incarnation }: Member): void {
    const since = (this.#suspectedAt.get(id) ?? this.#now()) - suspicionDelay
    const knownSince = this.#spare.get(id) ?? -Infinity
    this.#spare.delete(id)
    // Report no problem if this node is itself the replacement: it has only just learned of the member, and has started
    // clearly later than the member. The incarnation tells when a member has started, because its first value is the
    // Unix time of that start.
    const isYounger = this.#startedAt > incarnation + suspicionDelay
    if (knownSince > since && isYounger) return
    // The replacement must have joined more than `suspicionDelay` after the dead member joined, because members that
    // have joined together do not replace each other.
    const earliest = Math.max(since, knownSince + suspicionDelay)
    const replacement = [...this.#spare].find(([, joinedAt]) => joinedAt > earliest)
    if (replacement === undefined) this.#lost.set(id, address)
    else this.#spare.delete(replacement[0])
  }

  describe(members: ReadonlyArray<Member>): Part {
    const [self, ...others] = members
    const departed = others.filter((member) => !isLive(member))
    const isRecent = ({ id }: Member) => Number(this.#departed.has(id))
    const latest = departed.sort((a, b) => isRecent(b) - isRecent(a)).slice(0, maxDeparted)
    return { members: [self!, ...others.filter(isLive), ...latest].map(toRow) }
  }

  deaths() {
    return describeAbsence("MemberDied", [...this.#lost.keys()].sort())
  }

  longSuspicions(members: ReadonlyArray<Member>) {
    const isOverdue = ({ id, status }: Member) =>
      status === "Suspect" && this.#now() - (this.#suspectedAt.get(id) ?? Infinity) >= maxSuspicion
    return describeAbsence("LongSuspicion", members.filter(isOverdue).map(({ id }) => id).sort())
  }
}
