/**
 * Removes members from the table. The node reaps gone members after `deadRetention`, and an operator can remove a
 * member earlier with `Membership.forget`.
 *
 * The node keeps the addresses of the last dead members that it removed. One of these addresses is enough to find the
 * other part of a cluster after a partition that was longer than `deadRetention`.
 */
import { rotateAtRandom } from "../../../internal/numbers/random.ts"
import type { Peer } from "../../../node/Protocol.ts"
import { eventsOf } from "../events/memberEvents.ts"
import type { Handlers, MembershipState } from "../membershipState.ts"
import type { MemberUpdate } from "../messages.ts"
import type { Member } from "./member.ts"
import { type Entry, keyOf } from "./memberTable.ts"
import { updatesOf } from "./memberUpdate.ts"
import { isGoneOrLocallySuspected, type UpdateRules } from "./updateRules.ts"

/** Maximum number of members that this node notifies directly when an operator removes a member. */
const maxRecipients = 256

/**
 * After an operator has removed a member, each node keeps sending the update about the removal for `repeatFor`
 * milliseconds, so that it also reaches nodes that were on the other side of a partition. About every `repeatInterval`
 * milliseconds, a node sends at most `maxRepeated` removals to a random member.
 */
const repeatFor = 60 * 60 * 1000
const repeatInterval = 10_000
const maxRepeated = 8

/** Maximum number of removed members whose addresses this node keeps. */
const maxFormer = 32

/** Result of `Membership.forget`. */
export type ForgetResult =
  | { readonly _tag: "Forgotten" }
  | { readonly _tag: "Live"; readonly address: Member["address"] }
  | { readonly _tag: "Unknown" }

export class MemberRemoval {
  readonly #state: MembershipState
  readonly #rules: UpdateRules
  readonly #handlers: Handlers
  #former: ReadonlyArray<Peer> = []
  #isRepeating = false

  constructor(state: MembershipState, rules: UpdateRules, handlers: Handlers) {
    this.#state = state
    this.#rules = rules
    this.#handlers = handlers
  }

  // ---------------------------------------------------------------------------
  // removal by an operator
  // ---------------------------------------------------------------------------

  /** Removes a dead member on all nodes. The member is added again if it returns with a higher incarnation. */
  forget(id: string): ForgetResult {
    const { context, self, table } = this.#state
    const named = table.named(id)
    if (named.length === 0) return { _tag: "Unknown" }
    const present = named.find((entry) => entry === self || !isGoneOrLocallySuspected(entry))
    if (present !== undefined) return { _tag: "Live", address: present.state.address }
    for (const { state: { address, forgotten, incarnation } } of [...named]) {
      if (forgotten) continue
      const update: MemberUpdate = { _tag: "Left", id, address, incarnation, forgotten: true }
      this.#rules.apply(update)
      for (const peer of this.#state.choosePeers(maxRecipients)) context.send(peer.state.address, update)
    }
    return { _tag: "Forgotten" }
  }

  /** Repeatedly tells random members which members an operator has removed. */
  startRepeating(): void {
    if (this.#isRepeating) return
    this.#isRepeating = true
    const delay = repeatInterval * (0.5 + this.#state.context.random.nextDoubleUnsafe())
    this.#state.context.setTimer(delay, () => {
      this.#isRepeating = false
      this.#repeat()
    })
  }

  #repeat(): void {
    const { context, now, phase, table } = this.#state
    const removed = [...table.gone].filter(({ changedAt, state }) => state.forgotten && now - changedAt < repeatFor)
    if (removed.length === 0 || phase !== "running") return
    this.startRepeating()
    const [peer] = this.#state.choosePeers(1)
    if (peer === undefined) return
    for (const entry of rotateAtRandom(context.random, removed).slice(0, maxRepeated)) {
      for (const update of updatesOf(entry, this.#state)) {
        context.send(peer.state.address, update)
      }
    }
  }

  // ---------------------------------------------------------------------------
  // reaping
  // ---------------------------------------------------------------------------

  startReaping(): void {
    this.#state.context.setTimer(Math.max(1000, this.#state.settings.deadRetention / 60), () => {
      this.startReaping()
      this.reap()
    })
  }

  /** Removes members that have been dead for `deadRetention`. */
  reap(): void {
    const { now, self, settings, table } = this.#state
    for (const entry of table.gone) {
      if (entry !== self && now - entry.changedAt >= settings.deadRetention) this.remove(entry)
    }
  }

  /** Removes a member from the table and from all other state of this node. */
  remove(entry: Entry): void {
    const { table } = this.#state
    const { member, state: { address, id, status } } = entry
    if (status === "Dead") this.addFormerMembers([{ id, address }])
    const isListed = table.ownerOf(id) === entry
    table.remove(entry)
    this.#rules.names.end(entry)
    this.#state.confirm(entry)
    this.#handlers.onReaped(entry)
    if (!isListed || id === this.#state.context.id) return
    if (member !== undefined) this.#state.emit({ _tag: "Reaped", member })
    // Users see only one member for each name, and a dead member can keep its name for a while (see
    // `nameConflicts.ts`). If the removed member has hidden a live member in this way, publish the events for the live
    // member now.
    const next = table.ownerOf(id)
    if (next === undefined || next.isGone) return
    for (const event of eventsOf(next, undefined, next.member)) this.#state.emit(event)
  }

  // ---------------------------------------------------------------------------
  // former members
  // ---------------------------------------------------------------------------

  /** Drops the removed members that have returned. Returns the others, which this node still tries to reach. */
  pruneFormerMembers(): ReadonlyArray<Peer> {
    const { table } = this.#state
    if (this.#former.length > 0) {
      this.#former = this.#former.filter((member) =>
        table.get(keyOf(member)) === undefined && table.liveNamed(member.id).length === 0
      )
    }
    return this.#former
  }

  /** Adds members to those that this node tries to reach. */
  addFormerMembers(members: ReadonlyArray<Peer>): void {
    this.#former = [...this.pruneFormerMembers(), ...members].slice(-maxFormer)
  }
}
