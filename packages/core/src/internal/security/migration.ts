/** Decides which messages may be plain while a cluster moves to sealed messages. */
import { type Address, parts } from "../../Address.ts"
import { RecentMap } from "../base/recentMap.ts"

/** The steps of the migration to sealed messages, in order. */
export const modes = ["accept", "send", "require"] as const

export type Mode = typeof modes[number]

/** A peer counts as sealed for this many milliseconds after its last sealed message. */
const memory = 600_000

const capacity = 65_536

export class Migration {
  mode: Mode
  /** The time of the last sealed message, by address and by host. */
  readonly #sealedAt = new RecentMap<string, number>(capacity)
  readonly #now: () => number

  constructor(mode: Mode, now: () => number) {
    this.mode = mode
    this.#now = now
  }

  /** Records a fresh sealed message. Only the host identifies the sender of a stream. */
  received(from: Address, kind: "datagram" | "request"): void {
    if (this.mode === "require") return
    this.#sealedAt.set(parts(from).host, this.#now())
    if (kind === "datagram") this.#sealedAt.set(from, this.#now())
  }

  acceptsPlain(from: Address, kind: "datagram" | "request"): boolean {
    return this.mode !== "require" && !this.#isSealed(kind === "datagram" ? from : parts(from).host)
  }

  // always seal messages to a peer that seals: it may refuse plain ones if an earlier process at this node's address
  // sent sealed ones
  sendsPlain(to: Address): boolean {
    return this.mode === "accept" && !this.#isSealed(to)
  }

  #isSealed(peer: string): boolean {
    return this.#now() - (this.#sealedAt.get(peer) ?? -Infinity) < memory
  }
}
