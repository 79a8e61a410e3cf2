/**
 * Keeps a node out of the member table until it has answered either this node or another member.
 *
 * Any host can send updates, even with the source address of a member. So an update about an unknown node waits until
 * the reporting member confirms it. Responses to this node's own requests need no confirmation.
 */
import { type Address, parts } from "../../Address.ts"
import type { Verdict } from "../base/protocol.ts"
import { RateLimit } from "../base/rateLimit.ts"
import { RecentMap } from "../base/recentMap.ts"
import type { Introduction } from "./admissionMessages.ts"
import type { Member } from "./member.ts"
import type { MembershipState, Source } from "./membershipState.ts"
import { keyOf } from "./memberTable.ts"
import type { MemberUpdate } from "./messages.ts"
import type { Message } from "./protocol.ts"
import type { UpdateRules } from "./updateRules.ts"

/**
 * Time that a joining node has to answer the probe, in milliseconds. A node that misses this deadline is sent a cookie,
 * which it must return over a new stream.
 */
const probeTimeout = 300

/** A cookie is valid for at least this number of milliseconds, and at most twice as long. */
const cookieTime = 30_000

/** Maximum number of hosts or addresses in each table of this module. */
const capacity = 4096

/** Maximum number of members that one host can add per minute without answering at their advertised addresses. */
const maxUnreachable = 8

type Subject = Pick<Member, "id" | "address">

export class Admission {
  readonly #state: MembershipState
  readonly #rules: UpdateRules
  /** Maps each host from which a member has opened a stream, for example a NAT gateway, to that member's table key. */
  readonly #hosts = new RecentMap<string, string>(capacity)
  /** Addresses of verified nodes that are still in the handshake of ClusterBus, with their names. */
  readonly #candidates = new RecentMap<Address, string>(capacity)
  readonly #unreachable = new RateLimit({ limit: maxUnreachable, period: 60_000, maxKeys: capacity })

  constructor(state: MembershipState, rules: UpdateRules) {
    this.#state = state
    this.#rules = rules
  }

  isAdmitted(subject: Subject): boolean {
    return this.#state.table.get(keyOf(subject)) !== undefined
  }

  isStranger(address: Address): boolean {
    const { table } = this.#state
    return (table.liveAt(address) ?? table.goneAt(address) ?? this.#candidates.get(address)) === undefined
  }

  // ---------------------------------------------------------------------------
  // updates
  // ---------------------------------------------------------------------------

  /** Handles an update that this node has not requested. `from` is the address of the claimed sender. */
  receive(from: Address, update: MemberUpdate, source: Source, encoded?: Uint8Array): void {
    if (this.isAdmitted(update)) return this.#rules.receive(update, source, encoded)
    const { context, table, verifier } = this.#state
    // copy the update, because a reference would keep the whole datagram in memory
    const copy = encoded !== undefined && encoded.length <= context.maxDatagramSize ? encoded.slice() : undefined
    const apply = () => this.#rules.receive(update, source, copy)
    if (table.liveAt(from) !== undefined && from !== update.address) verifier.ask(from, update, apply)
    else if (update._tag === "Alive") verifier.probe(update, apply)
    else context.count("drops", "Unverified")
  }

  /**
   * Runs `onVerified` as soon as this node may start a handshake with the subject.
   *
   * @param from the member that has reported the node, or the source of the node's own message
   */
  verify(from: Address, subject: Subject, onVerified: () => void): void {
    const { table, verifier } = this.#state
    if (table.get(keyOf(subject)) !== undefined) return onVerified()
    const accept = () => {
      this.#candidates.set(subject.address, subject.id)
      onVerified()
    }
    if (this.isAdmitted(subject) || this.#candidates.get(subject.address) === subject.id) return accept()
    if (from === subject.address) return verifier.probe(subject, accept)
    if (table.liveAt(from) !== undefined) return verifier.ask(from, subject, accept)
    verifier.probe(subject, () => {
      if (this.#unreachable.take(parts(from).host, 1, this.#state.now)) accept()
    }, { at: from })
  }

  // ---------------------------------------------------------------------------
  // streams
  // ---------------------------------------------------------------------------

  check(host: string, isTrusted: boolean, request: Message, decide: (verdict: Verdict) => void): void {
    // always answer a ping, because the ack is no larger than the ping
    if (request._tag === "Ping") return decide("Serve")
    if (request._tag === "Introduction") return decide(this.#onIntroduction(host, request))
    const isMember = isTrusted || this.#state.table.get(this.#hosts.get(host) ?? "") !== undefined
    const joiner = joinerOf(request)
    if (joiner === undefined) {
      // a member can share its host with other processes, so also check the name in a sync
      const isNamed = request._tag !== "SyncRequest" || this.isAdmitted(request)
      return decide(isMember && isNamed ? "Serve" : this.#challenge())
    }
    if (isMember && this.isAdmitted(joiner)) return decide("Serve")
    this.#probeJoiner(host, joiner, decide)
  }

  /** Keeps the stream open during the probe, because a second stream through a proxy could reach another node. */
  #probeJoiner(host: string, joiner: MemberUpdate, decide: (verdict: Verdict) => void): void {
    let waiting: typeof decide | undefined = decide
    const end = (verdict: Verdict) => {
      waiting?.(verdict)
      waiting = undefined
    }
    const timer = this.#state.context.setTimer(probeTimeout, () => end(this.#challenge()))
    this.#state.verifier.probe(joiner, () => {
      timer.cancel()
      this.#admit(host, joiner)
      // Respond even if the update rules refuse the node, because the response contains the reason.
      // The timer lets nodes that answer at the same time find each other in their responses.
      this.#state.context.setTimer(0, () => end("Serve"))
    }, { isRequester: true })
  }

  #admit(host: string, alive: MemberUpdate): void {
    if (this.#state.table.get(keyOf(alive)) === undefined) this.#rules.receive(alive, "gossip")
    if (this.isAdmitted(alive)) this.#hosts.set(host, keyOf(alive))
  }

  #cookie(age: number): number {
    return this.#state.verifier.token(`cookie ${Math.floor(this.#state.now / cookieTime) - age}`)
  }

  #challenge() {
    return { _tag: "Cookie", cookie: this.#cookie(0) }
  }

  #onIntroduction(host: string, { cookie, self }: typeof Introduction.Type): "Refuse" | Message {
    const { context, now } = this.#state
    const isValid = cookie === this.#cookie(0) || cookie === this.#cookie(1)
    if (!isValid || !this.isAdmitted(self) && !this.#unreachable.take(host, 1, now)) {
      context.count("drops", "Unverified")
      return "Refuse"
    }
    this.#admit(host, self)
    return { _tag: "Verified", nonce: cookie, known: this.isAdmitted(self) ? 1 : 0 }
  }

  introduction(cookie: number): Message | undefined {
    return this.#state.phase === "left" ? undefined : { _tag: "Introduction", cookie, self: this.#state.alive() }
  }
}

/** Returns the sender's own `Alive` update, if the request contains one. */
const joinerOf = (request: Message): MemberUpdate | undefined => {
  if (request._tag === "Meet") return request.self
  if (request._tag !== "SyncRequest") return undefined
  const { address, id, updates } = request
  return updates?.find((update) => update._tag === "Alive" && update.id === id && update.address === address)
}
