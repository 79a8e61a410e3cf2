/**
 * Keeps a node out of the member table until it has answered either this node or another member.
 *
 * Any host can send updates, even with the source address of a member. So if a member reports an unknown node, this
 * node asks that member whether it really knows the node, and applies the update only after the answer. If an unknown
 * node announces itself, this node probes it first. `verifier.ts` sends both kinds of questions.
 *
 * Updates in a response to this node's own request need no such confirmation.
 */
import { type Address, parts } from "../../../Address.ts"
import { codecOf } from "../../../internal/codec.ts"
import { RateLimit } from "../../../internal/rateLimit.ts"
import { RecentMap } from "../../../internal/recentMap.ts"
import type { MembershipState, Source } from "../membershipState.ts"
import { MemberUpdate } from "../messages.ts"
import type { Member } from "../table/member.ts"
import { keyOf } from "../table/memberTable.ts"
import type { UpdateRules } from "../table/updateRules.ts"

/**
 * Time that a joining node has to answer the probe at its advertised address, in milliseconds. After that, it counts as
 * unreachable.
 */
const probeTimeout = 300

/** Maximum number of addresses in `#candidates`, and of hosts in the rate limit `#unreachable`. */
const capacity = 4096

/**
 * Maximum number of unreachable nodes that this node admits from one host per minute. A node is unreachable if it does
 * not answer at the address that it advertises.
 */
const maxUnreachable = 8

/** The node that is to be admitted. */
type Subject = Pick<Member, "id" | "address">

export class Admission {
  readonly #state: MembershipState
  readonly #rules: UpdateRules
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

  /** Returns whether an address belongs neither to a member, live or not, nor to a verified node in a handshake. */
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
    else context.drop("Unverified")
  }

  /**
   * Checks that a node exists, and then runs `onVerified`. ClusterBus calls this before it handles a message from that
   * node, or starts a handshake with it. If the check fails, `onVerified` never runs.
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
    }, from)
  }

  // ---------------------------------------------------------------------------
  // connections
  // ---------------------------------------------------------------------------

  /**
   * Returns this node's encoded `Alive` update, or undefined if the node has left. The node sends the update when it
   * opens a connection, and the peer passes it to its own `admit`.
   */
  describeSelf(): Uint8Array | undefined {
    return this.#state.phase === "left" ? undefined : codecOf(MemberUpdate).encode(this.#state.alive())
  }

  /**
   * Decides whether a peer may open a connection. Calls `decide` once, either immediately or after a probe.
   *
   * A connection does not prove that the peer runs at the address that it advertises, so this node probes an unknown
   * peer at that address. The member table can still refuse the peer, for example because the peer's clock is far
   * ahead. The connection opens anyway, so that the response to the join can tell the peer why it was refused.
   *
   * @param self the encoded `Alive` update that the peer has sent about itself
   */
  admit(host: string, peer: Subject, self: Uint8Array | undefined, decide: (isAdmitted: boolean) => void): void {
    const alive = self && codecOf(MemberUpdate).decode(self)
    if (alive?._tag !== "Alive" || keyOf(alive) !== keyOf(peer)) return decide(this.isAdmitted(peer))
    let waiting: typeof decide | undefined = decide
    const end = (isAdmitted: boolean) => {
      if (isAdmitted) this.#rules.receive(alive, "gossip")
      waiting?.(isAdmitted)
      waiting = undefined
    }
    if (this.isAdmitted(peer)) return end(true)
    const timer = this.#state.context.setTimer(
      probeTimeout,
      () => end(this.isAdmitted(peer) || this.#unreachable.take(host, 1, this.#state.now))
    )
    this.#state.verifier.probe(peer, () => {
      timer.cancel()
      end(true)
      // The peer has answered at this address, so assign the address to it. The table would otherwise choose the live
      // member with the highest incarnation, which can be a crashed process whose clock was ahead.
      const entry = this.#state.table.get(keyOf(peer))
      if (entry !== undefined) this.#state.table.takeAddress(entry)
    })
  }
}
