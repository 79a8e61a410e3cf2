/**
 * All members that may have entries: live members, and dead members that may still return within the maximum offline time.
 * `ProtocolContext.members` contains only live members.
 */
import type { Address } from "../../Address.ts"
import type { MemberChange } from "../../node/Protocol.ts"

/** A member other than this node. */
export interface Member {
  readonly id: string
  readonly address: Address
  readonly incarnation: number
  /** The time at which the member died, on this node's monotonic clock. `undefined` for a live member. */
  readonly deadSince: number | undefined
}

/** A live member. Its times are logical: they are values of the counter `Members.changes`, not clock readings. */
interface LiveMember extends Member {
  /** The time at which this node has learned of the member's incarnation. */
  readonly knownAt: number
  /** The time of the member's last message. */
  heardAt: number
}

export class Members {
  readonly #ownIncarnation: () => number
  readonly #live = new Map<string, LiveMember>()
  /** The dead members, in the order of their deaths. */
  readonly #dead: Map<string, Member>
  /** The number of changes so far. */
  changes = 0

  /** @param ownIncarnation returns this node's incarnation in the membership protocol */
  constructor(ownIncarnation: () => number, former?: Members) {
    this.#ownIncarnation = ownIncarnation
    // copy only the dead members, because the node tells the restarted state machine about the live ones
    this.#dead = new Map(former && former.#dead)
  }

  get incarnation(): number {
    return this.#ownIncarnation()
  }

  /** The number of live and dead members. */
  get size(): number {
    return this.#live.size + this.#dead.size
  }

  get live(): ReadonlyMap<string, Member> {
    return this.#live
  }

  *all(): Iterable<Member> {
    yield* this.#live.values()
    yield* this.#dead.values()
  }

  get(id: string): Member | undefined {
    return this.#live.get(id) ?? this.#dead.get(id)
  }

  /** Returns whether this node and the given peer are the only members. Dead members count as members. */
  isOnlyPeer(id: string): boolean {
    return this.size === (this.get(id) === undefined ? 0 : 1)
  }

  /** Records that a message of a member has arrived. */
  hear(id: string): void {
    const member = this.#live.get(id)
    if (member !== undefined) member.heardAt = this.changes
  }

  /**
   * Returns whether two live members are really different processes, so that one can confirm the other's reports.
   *
   * Two different names do not prove that. A member can restart under a new name, with the same store, and after a
   * crash its former name stays live for some time. So each of the two members must have sent
   * a message after the other one has appeared, which shows that both were running at the same time.
   */
  areIndependent(first: string, second: string): boolean {
    const a = this.#live.get(first)
    const b = this.#live.get(second)
    return a !== undefined && b !== undefined && a !== b && a.heardAt >= b.knownAt && b.heardAt >= a.knownAt
  }

  /** Records a change to a member. Returns `New` for a new member, and `Returned` for a member that was dead. */
  update({ address, id, incarnation, status }: MemberChange, now: number): "New" | "Returned" | "Other" {
    // keep a dead member for `maxOfflineTime`, even if the membership protocol has already removed it
    if (status === "Reaped" || (status === "Dead" && this.#dead.has(id))) return "Other"
    this.changes++
    const wasDead = this.#dead.delete(id)
    if (status === "Alive") {
      const former = this.#live.get(id)
      const knownAt = former?.incarnation === incarnation ? former.knownAt : this.changes
      this.#live.set(id, { id, address, incarnation, deadSince: undefined, knownAt, heardAt: former?.heardAt ?? 0 })
      if (wasDead) return "Returned"
      return former === undefined ? "New" : "Other"
    }
    this.#live.delete(id)
    if (status === "Dead") this.#dead.set(id, { id, address, incarnation, deadSince: now })
    return "Other"
  }

  /** Removes members that died before a time. */
  removeDead(before: number): void {
    for (const { deadSince, id } of this.#dead.values()) {
      if (deadSince! >= before) return
      this.#dead.delete(id)
      this.changes++
    }
  }
}
