/**
 * The broadcast strategy direct mail (see `DirectMail.ts`). The node that publishes a rumor sends it to every member,
 * with at most `burst` messages in each round. Other nodes do not relay it.
 */
import type { Peer } from "../../../node/Protocol.ts"
import type { Arrival, Host, Rumor, Strategy, StrategyInstance } from "../../Strategy.ts"
import * as kinds from "./kinds.ts"

/**
 * The decoded options of `DirectMail.ts`: the number of messages in a round, and the time between rounds in
 * milliseconds.
 */
interface Settings {
  readonly burst: number
  readonly roundInterval: number
}

export const makeStrategy = (settings: Settings): Strategy => ({
  kind: kinds.directMail,
  name: "direct-mail",
  roundInterval: settings.roundInterval,
  make: (host) => new DirectMail(settings, host)
})

/** A rumor that this node is sending to all members. */
interface Mailing {
  readonly rumor: Rumor
  /** The members that get the rumor. If the list of members has not changed, several rumors share this array. */
  readonly peers: ReadonlyArray<Peer>
  /** The index of the next recipient. */
  next: number
}

class DirectMail implements StrategyInstance {
  readonly #settings: Settings
  readonly #host: Host
  /** The rumors that this node is sending, in order of publication. */
  readonly #mailings = new Map<number, Mailing>()
  #members: ReadonlyArray<Peer> = []
  #membersVersion: number | undefined
  /** Number of messages that this node may still send in `#round`. */
  #left = 0
  #round: number | undefined

  constructor(settings: Settings, host: Host) {
    this.#settings = settings
    this.#host = host
  }

  onRumor(rumor: Rumor, { from }: Arrival): void {
    const isOwn = from === undefined
    if (!isOwn) return
    this.#mailings.set(rumor.id, { rumor, peers: this.#allMembers(), next: 0 })
    const isFirstInQueue = this.#mailings.size === 1
    if (isFirstInQueue) this.#sendBurst()
    if (this.#mailings.size > 0) this.#host.requestRounds()
  }

  #allMembers(): ReadonlyArray<Peer> {
    const { members } = this.#host
    if (this.#membersVersion !== members.version) {
      this.#membersVersion = members.version
      this.#members = Array.from({ length: members.size }, (_, index) => members.at(index))
    }
    return this.#members
  }

  onRound(): boolean {
    return this.#sendBurst()
  }

  /** Sends as many messages as this round still allows. Returns whether further messages wait. */
  #sendBurst(): boolean {
    const { round } = this.#host
    if (this.#round !== round) {
      this.#round = round
      this.#left = this.#settings.burst
    }
    for (const mailing of this.#mailings.values()) {
      const { peers, rumor } = mailing
      while (this.#left > 0 && mailing.next < peers.length) {
        const { address } = peers[mailing.next]!
        mailing.next++
        this.#host.push(address, rumor)
        this.#left--
      }
      if (mailing.next < peers.length) return true
      this.#mailings.delete(rumor.id)
    }
    return false
  }

  forget(ids: ReadonlyArray<number>): void {
    for (const id of ids) this.#mailings.delete(id)
  }

  // ignore rumors and messages from other nodes, because only the origin sends a rumor
  onDuplicate(): void {}
  receive(): void {}
}
