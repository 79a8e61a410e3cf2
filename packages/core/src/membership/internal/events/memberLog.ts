/**
 * Logs a line when a member joins, is suspected, refutes a suspicion, dies or leaves.
 *
 * Many members can change at once, for example when this node joins a large cluster. In this case, only the first
 * changes get a line each. A summary line counts the remaining changes.
 */
import type { ProtocolContext } from "../../../node/Protocol.ts"
import type { MemberUpdate } from "../messages.ts"
import type { Message } from "../protocol.ts"
import type { Member } from "../table/member.ts"
import type { MembershipEvent } from "./membershipEvent.ts"

/** Maximum number of log lines for single changes within `period`. */
const maxLines = 20

/** The time to which `maxLines` applies, in milliseconds. */
const period = 10_000

export const verbs = {
  Joined: "joined",
  Suspected: "is suspected",
  Refuted: "refuted its suspicion",
  Died: "died",
  Left: "left"
} as const

type Tag = keyof typeof verbs

const isLogged = (tag: string): tag is Tag => tag in verbs

export class MemberLog {
  readonly #context: ProtocolContext<Message>
  #lines = 0
  #since = -Infinity
  /** Number of changes that did not get a line of their own, for each kind of change. */
  #rest = new Map<Tag, number>()

  constructor(context: ProtocolContext<Message>) {
    this.#context = context
  }

  /**
   * Logs a change.
   *
   * @param before the member with this name before the change
   * @param update the update that caused the change. Undefined if the change results from this node's own observation
   */
  changed(event: MembershipEvent, before: Member | undefined, update: MemberUpdate | undefined): void {
    if (event._tag === "Conflict" || !isLogged(event._tag)) return
    const { now } = this.#context
    if (now - this.#since >= period && this.#rest.size === 0) {
      this.#since = now
      this.#lines = 0
    }
    if (this.#lines === maxLines) {
      if (this.#rest.size === 0) this.#context.setTimer(this.#since + period - now, () => this.#logRest())
      this.#rest.set(event._tag, (this.#rest.get(event._tag) ?? 0) + 1)
      return
    }
    this.#lines++
    const { address, id } = event.member
    const reason = this.#reasonOf(event._tag, event.member, before, update)
    const change = reason === undefined ? "has left the cluster" : `${verbs[event._tag]}: ${reason}`
    this.#context.log("Info", `member ${id} at ${address} ${change}`, { event: event._tag, member: id })
  }

  /** Returns the reason for a change, or `undefined` if the member has left by itself, which needs no explanation. */
  #reasonOf(
    tag: Tag,
    member: Member,
    before: Member | undefined,
    update: MemberUpdate | undefined
  ): string | undefined {
    const accuser = update !== undefined && "from" in update && update.from !== this.#context.id
      ? update.from
      : undefined
    switch (tag) {
      case "Joined": {
        if (before === undefined) return "it is a new member"
        if (before.status === "Dead") return "it has returned after it was declared dead"
        if (before.status === "Left") return "it has returned after it had left the cluster"
        return `its address has changed from ${before.address}`
      }
      case "Suspected":
        if (update?._tag === "Suspect" && update.refused === true) {
          return `its port has refused a connection from ${accuser ?? "this node"}`
        }
        return accuser === undefined ? "it does not answer this node" : `it does not answer ${accuser}`
      case "Refuted":
        return update === undefined ? "it answers this node again" : `it announced incarnation ${member.incarnation}`
      case "Died":
        return `${accuser ?? "this node"} has declared it dead`
      case "Left":
        return update?._tag === "Left" && update.forgotten === true ? "an operator removed it" : undefined
    }
  }

  #logRest(): void {
    const counts = [...this.#rest].map(([tag, count]) => `${count} × ${verbs[tag]}`)
    this.#rest = new Map()
    this.#context.log("Info", `more members changed in the last ${period / 1000} s: ${counts.join(", ")}`)
  }
}
