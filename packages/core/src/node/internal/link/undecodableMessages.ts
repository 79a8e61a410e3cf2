/**
 * Reports a member that keeps sending messages which this node cannot decode. This happens if two releases disagree
 * about a message although they have the same version of the wire format, or if a protocol of the application has
 * changed its schema.
 *
 * A short burst is not reported, because it can come from an old process during a deploy. The general option for such a
 * delay, `Diagnosis.gracePeriod`, does not fit here, because it starts counting again after a pause of 15 s. It would
 * miss a member that sends only one such message in each periodic exchange of member tables.
 */
import { RecentMap } from "../../../internal/collections/recentMap.ts"
import type { Warn } from "../../Status.ts"

/**
 * The node reports a member once its series of undecodable messages has `minMessages` messages, and has lasted for
 * `minDuration` milliseconds.
 */
const minMessages = 3
const minDuration = 10_000

/** A series ends after a pause of this many milliseconds. */
const maxPause = 60_000

/** Maximum number of members whose series the node remembers. */
const maxMembers = 1024

/** The undecodable messages of one member. */
interface Series {
  readonly firstAt: number
  readonly lastAt: number
  readonly count: number
}

export class UndecodableMessages {
  readonly #self: string
  readonly #warn: Warn
  readonly #series = new RecentMap<string, Series>(maxMembers)

  constructor(self: string, warn: Warn) {
    this.#self = self
    this.#warn = warn
  }

  /**
   * Records an undecodable message of a live member.
   *
   * @param protocol the name of the protocol that handles this kind of message, if the bytes have a kind
   */
  record(member: string, protocol: string | undefined, now: number): void {
    const before = this.#series.get(member)
    const series = before === undefined || now - before.lastAt >= maxPause
      ? { firstAt: now, lastAt: now, count: 1 }
      : { firstAt: before.firstAt, lastAt: now, count: before.count + 1 }
    this.#series.set(member, series)
    if (series.count < minMessages || now - series.firstAt < minDuration) return

    const messages = protocol === undefined ? "messages" : `messages of the protocol "${protocol}"`
    const remedy = "Run the same release of effect-gossip and of your application on both nodes"
    this.#warn(
      `undecodable messages of ${member}`,
      `the member ${member} keeps sending ${messages} that ${this.#self} cannot decode. ${remedy}`,
      { kind: "UndecodableMessages", nodes: [member], remedy }
    )
  }
}
