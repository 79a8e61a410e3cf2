import type { Address } from "../../../Address.ts"
import type { MemberChange } from "../../../node/Protocol.ts"
import type { Environment } from "../environment.ts"
import { maxAckedRumors, packIds, type RumorAck } from "../messages.ts"
import { idsThatFit } from "../messageSizes.ts"
import type { HeldRumor } from "../rumorStore.ts"
import type { Counts } from "../strategies/spreadCounts.ts"
import { OwnRumors } from "./ownRumors.ts"
import { Recipient, tickInterval } from "./recipient.ts"

/** A member fetches a missing rumor of this age in milliseconds from the publisher. A younger one is still spreading. */
const fetchAge = 1000

/** Maximum number of requests in one step, so that they fit into the send queue. Other members get theirs later. */
const maxRequests = 512

/** Time between two requests to an absent member, in milliseconds. */
const absentInterval = 1000

/**
 * Asks the members which of this node's rumors they have. The answers slow down publishers, and tell the store which
 * rumors it can evict. They do not depend on the way that a rumor takes, so they work with every strategy.
 *
 * The node asks a member only when enough rumors have accumulated. So a quiet cluster sends no acknowledgements.
 *
 * If a member does not answer, only the link to it may be missing. The node then also asks through another member, as an
 * indirect probe does. The member fetches the rumors from this relay.
 */
export class Recipients {
  readonly #environment: Environment
  readonly #counts: Counts
  readonly #onProgress: () => void
  readonly #rumors: OwnRumors
  /** Includes dead members, for which the store keeps rumors too. */
  readonly #byName = new Map<string, Recipient>()
  readonly #byAddress = new Map<Address, Recipient>()
  /** The store is waiting to evict the rumors before this position. */
  #sparedUntil = 0
  #isTicking = false

  /** @param onProgress called when publishers may no longer have to wait */
  constructor(environment: Environment, counts: Counts, onProgress: () => void) {
    this.#environment = environment
    this.#counts = counts
    this.#onProgress = onProgress
    this.#rumors = new OwnRumors(environment)
  }

  /** Returns whether publishers must wait for a member. `factor` multiplies the limits. */
  holdBack(factor: number): boolean {
    for (const recipient of this.#byAddress.values()) if (recipient.holdsBack(factor)) return true
    return false
  }

  /** Returns whether a member is absent or catches up. Pushes would only fill the connection to it. */
  isBehind(address: Address): boolean {
    const recipient = this.#byAddress.get(address)
    return recipient !== undefined && (recipient.isAbsent || recipient.isCatchingUp)
  }

  /** Returns whether the store should keep a rumor, because this node has published it, and a member may lack it. */
  spares({ position = -1 }: HeldRumor): boolean {
    if (position < this.#rumors.start) return false
    this.#sparedUntil = Math.max(this.#sparedUntil, position + 1)
    this.#requestTick()
    return true
  }

  /** Records a rumor that this node has just published and pushed. */
  add(held: HeldRumor): void {
    if (this.#byName.size === 0) return
    this.#rumors.add(held)
    this.#askAll()
  }

  /** Call this function when rumors have left the store. */
  forget(): void {
    this.#rumors.trim()
  }

  onMember({ address, id, status }: MemberChange): void {
    const known = this.#byName.get(id)
    const isCurrent = known !== undefined && this.#byAddress.get(known.address) === known
    if (status === "Alive" && isCurrent && known.address === address) return
    if (isCurrent) this.#byAddress.delete(known.address)
    if (status === "Alive") {
      const recipient = known?.address === address ? known : new Recipient(address, this.#rumors)
      this.#byName.set(id, recipient)
      this.#byAddress.set(address, recipient)
      recipient.restart()
      if (this.#isDue(recipient)) this.#ask(recipient)
    } else if (status !== "Dead") this.#byName.delete(id)
    this.#progress()
  }

  receive({ busy, from, last }: typeof RumorAck.Type, sender: Address): void {
    const { clock, store } = this.#environment
    const recipient = this.#byAddress.get(from ?? sender)
    if (recipient === undefined) return
    if (from === undefined) recipient.relay = undefined
    const position = last === undefined ? undefined : store.get(last)?.position
    recipient.answered(position === undefined ? 0 : position + 1, busy === true, clock.now)
    if (this.#isDue(recipient)) this.#ask(recipient)
    this.#progress()
  }

  #progress(): void {
    if (this.#rumors.start < this.#rumors.end) {
      let lowest = Infinity
      for (const { position } of this.#byName.values()) lowest = Math.min(lowest, position)
      this.#rumors.trim(lowest)
    }
    this.#onProgress()
  }

  #isDue(recipient: Recipient): boolean {
    if (recipient.isAsked) return false
    return recipient.isDue || recipient.isCatchingUp ||
      Math.max(recipient.position, this.#rumors.start) < this.#sparedUntil
  }

  #askAll(): void {
    let left = maxRequests
    for (const recipient of this.#byAddress.values()) {
      if (!this.#isDue(recipient)) continue
      this.#ask(recipient)
      if (--left === 0) return
    }
  }

  /**
   * A first request follows the pushes on the connection, so its answer shows how long they wait. A repeated request
   * travels in a datagram, because the connection may be full or broken.
   */
  #ask(recipient: Recipient): void {
    const { clock: { now }, context, sender } = this.#environment
    const { address, isAsked, isCatchingUp, isSilent, position, relay } = recipient
    const rumors = this.#rumors.from(position, maxAckedRumors)
    if (rumors.length === 0) {
      recipient.position = this.#rumors.end
      return recipient.restart()
    }
    const isOld = isCatchingUp || now - rumors[0]!.rumor.bornAt >= fetchAge
    const request = () =>
      ({
        _tag: "AckRequest",
        ids: packIds(rumors.map(({ rumor }) => rumor.id)),
        ...(isOld ? { fetch: true } : undefined)
      }) as const
    const isFirst = !isAsked && !isSilent && relay === undefined
    if (!isFirst || !sender.stream(address, { ...request(), streamed: true }, this.#counts)) {
      rumors.splice(idsThatFit(context.maxDatagramSize - Math.max(address.length, context.address.length)))
      sender.send(address, request(), this.#counts)
    }
    if (relay !== undefined) {
      const relayed = { ...request(), fetch: true, to: address }
      // on the connection, the request cannot overtake the rumors that the relay must supply
      if (!sender.stream(relay, relayed, this.#counts)) sender.send(relay, relayed, this.#counts)
    }
    recipient.asked(rumors.at(-1)!.position! + 1, now)
    this.#requestTick()
  }

  #requestTick(): void {
    if (this.#isTicking) return
    this.#isTicking = true
    this.#environment.context.setTimer(tickInterval, () => this.#tick())
  }

  #tick(): void {
    const { clock: { now }, context: { random } } = this.#environment
    this.#isTicking = false
    let relays: ReadonlyArray<Recipient> | undefined
    let left = maxRequests
    for (const recipient of this.#byAddress.values()) {
      if (!recipient.isAsked) continue
      this.#requestTick()
      recipient.tick()
      if (recipient.isOverdue) {
        relays ??= [...this.#byAddress.values()].filter(({ isAbsent, isOverdue, relay }) =>
          !isAbsent && !isOverdue && relay === undefined
        )
        recipient.relay = relays[Math.floor(random.nextDoubleUnsafe() * relays.length)]?.address
      }
      const interval = recipient.isAbsent ? absentInterval : tickInterval / 2
      if (now - recipient.askedAt >= interval && left-- > 0) this.#ask(recipient)
    }
    this.#askAll()
    this.#onProgress()
  }
}
