/**
 * Announces the state of this node to other members, and refutes false updates about this node.
 *
 * A node that is suspected or declared dead announces itself with a higher incarnation (SWIM §4.2).
 */
import * as MembershipMetrics from "../../metrics.ts"
import type { Handlers, MembershipState } from "../membershipState.ts"
import type { MemberUpdate } from "../messages.ts"
import { fromUpdate, isSameProfile } from "./memberUpdate.ts"
import type { NameConflicts } from "./nameConflicts.ts"

/**
 * This node refutes an `Alive` about itself that it has not sent, but at most this many times within {@link window}
 * milliseconds. If more such updates arrive, another running process has this node's name and address.
 */
const maxRefutations = 3
const window = 30_000

/** The text in the log for each kind of false update. */
const falseClaims: Record<MemberUpdate["_tag"], string> = {
  Alive: "a member has a record of another process with this node's name",
  Suspect: "a member suspects that this node has failed",
  Dead: "a member lists this node as dead",
  Left: "a member believes that this node has left"
}

export class Refutation {
  readonly state: MembershipState
  readonly #handlers: Handlers
  readonly #names: NameConflicts
  #recent = { since: -Infinity, count: 0 }

  constructor(state: MembershipState, handlers: Handlers, names: NameConflicts) {
    this.state = state
    this.#handlers = handlers
    this.#names = names
  }

  /** Announces that this node is running, with its current metadata. */
  announceAlive(incarnation: number): void {
    const state = this.state
    const { incarnation: before, status } = state.self.state
    this.#announce(state.alive(incarnation))
    const member = state.self.member!
    if (status === "Left") state.emit({ _tag: "Joined", member })
    else if (incarnation > before) state.emit({ _tag: "Updated", member })
  }

  /** Announces that this node is leaving. */
  announceLeave(incarnation: number = this.state.self.state.incarnation): void {
    const { address, id } = this.state.context
    this.#announce({ _tag: "Left", id, address, incarnation })
    this.state.emit({ _tag: "Left", member: this.state.self.member! })
  }

  #announce(update: MemberUpdate): void {
    const { self, table } = this.state
    table.apply(update, this.state.now)
    this.#handlers.spread(self, update)
  }

  /** Handles a peer's update about this node. */
  receive(update: MemberUpdate): void {
    const { context, phase, self } = this.state
    const { incarnation, profile } = self.state
    if (update.incarnation < incarnation) return
    if (update._tag === "Alive" && isSameProfile(fromUpdate(update).profile!, profile!)) return
    if (phase !== "running") {
      // This node is leaving or has left. Announce the leave again only if the update has a higher incarnation. In the
      // same incarnation, the `Left` update already wins over all other updates.
      if (update.incarnation > incarnation) this.announceLeave(update.incarnation)
      return
    }
    if (update._tag === "Alive") {
      const count = this.#countForeignAlive()
      if (count === maxRefutations + 1) this.#names.reportDuplicate()
      if (count > maxRefutations) return
    }
    context.count(MembershipMetrics.refutations, { update: update._tag })
    context.log("Info", `${falseClaims[update._tag]}, so this node tells the cluster that it is running`)
    this.announceAlive(update.incarnation + 1)
    this.#handlers.onRefuted(update)
  }

  /**
   * Counts an attempt to refute an `Alive`, and returns the number of attempts in the present window.
   *
   * An `Alive` with this node's name and address, which this node has not sent, has one of two sources:
   *
   * - An earlier process. A first incarnation is the start time of a process, so the earlier process can have the
   *   higher incarnation if its clock was ahead. One refutation is enough in this case.
   * - Another running process. Without a limit, the two processes would refute each other forever.
   */
  #countForeignAlive(): number {
    const { now } = this.state
    if (now - this.#recent.since > window) this.#recent = { since: now, count: 0 }
    this.#recent.count++
    return this.#recent.count
  }
}
