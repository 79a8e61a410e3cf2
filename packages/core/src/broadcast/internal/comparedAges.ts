/**
 * Decides by their age which rumors anti-entropy (`antiEntropy.ts`) compares and sends. There are three rules:
 *
 * 1. **A digest covers only the settled rumors**, whose age is between the option `settling` and the retention. The
 *    strategy of a younger rumor may still be spreading it.
 * 2. **A new node does not want the rumors from before its start.** It would never deliver them, and their transfer would
 *    delay current messages. So its digests state a maximum age, and the peer sends no older rumors. For example, a node
 *    that started 10 s ago states about 10.6 s, which includes a margin.
 * 3. **In answer to a digest, a node sends no rumor whose age is close to `settling` or to the retention.** Nodes disagree
 *    slightly about ages, so a rumor that is just old enough for a digest here may still be too young on the peer. The
 *    peer then has the rumor, although its digest leaves the rumor out.
 */
import type { ItemIndex } from "../../reconciliation/itemIndex.ts"
import type { Environment } from "./environment.ts"
import { ageMargin, maxAgeDifference } from "./rumorClock.ts"

/**
 * The clock of a peer can run faster than the clock of this node by this factor. The rumors of that peer then seem
 * older than they are.
 */
const maxClockRatio = 1.01

export class ComparedAges {
  readonly #environment: Environment
  readonly #startedAt: number

  constructor(environment: Environment, startedAt: number) {
    this.#environment = environment
    this.#startedAt = startedAt
  }

  /** Returns the index of the settled rumors (see `rumorStore.ts`). */
  settled(): ItemIndex<number> {
    const { clock, options, store } = this.#environment
    return store.settled(options.antiEntropy.settling, clock.now)
  }

  /**
   * The maximum age of the rumors that this node wants, in milliseconds. An older rumor was published before this node
   * started. Undefined if there is no limit: `skipsOlderRumors` is off, or the node has run for so long that no peer
   * stores such a rumor.
   */
  get maxAge(): number | undefined {
    const { clock, options } = this.#environment
    const maxAge = Math.ceil((clock.now - this.#startedAt) * maxClockRatio) + maxAgeDifference
    return options.skipsOlderRumors === true && maxAge < options.retention ? maxAge : undefined
  }

  /**
   * Returns whether to send a rumor that is missing from the digest of a peer, by the rules 2 and 3.
   *
   * @param peerMaxAge the maximum age that the digest states, if any
   */
  isWanted(id: number, peerMaxAge = Infinity): boolean {
    const { clock, options: { antiEntropy: { settling }, retention }, store } = this.#environment
    const margin = ageMargin(settling)
    const age = clock.now - store.recent(id)!.localPublishTime
    return age >= settling + margin && age < retention - margin && age <= peerMaxAge
  }
}
