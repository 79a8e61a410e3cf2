/**
 * All members that may have entries: live members, and dead members that may still return within the retention period.
 * `ProtocolContext.members` contains only live members.
 */
import type { Address } from "../../Address.ts"
import { Writer } from "../base/bytes.ts"
import { fnv1a, mix } from "../base/hash.ts"
import type { MemberChange } from "../base/protocol.ts"

/** A member other than this node. */
export interface Member {
  readonly id: string
  readonly address: Address
  readonly incarnation: number
  /** The time at which the member died, on this node's monotonic clock. `undefined` for a live member. */
  readonly deadSince: number | undefined
}

export class Members {
  readonly #self: string
  readonly #ownIncarnation: () => number
  readonly #members = new Map<string, Member>()
  /** The number of changes so far. */
  changes = 0
  #version = 0
  #lastIncarnation = -1
  #hash: { readonly version: number; readonly bytes: Uint8Array } | undefined

  /** @param ownIncarnation returns this node's incarnation in the membership protocol */
  constructor(self: string, ownIncarnation: () => number, former?: Members) {
    this.#self = self
    this.#ownIncarnation = ownIncarnation
    // copy only the dead members, because the node tells the restarted state machine about the live ones
    for (const member of former?.all ?? []) if (member.deadSince !== undefined) this.#members.set(member.id, member)
  }

  get incarnation(): number {
    return this.#ownIncarnation()
  }

  /** A number that changes when a member changes, and when this node's incarnation changes. */
  get version(): number {
    if (this.incarnation !== this.#lastIncarnation) {
      this.#lastIncarnation = this.incarnation
      this.#version++
    }
    return this.#version
  }

  get all(): Iterable<Member> {
    return this.#members.values()
  }

  get(id: string): Member | undefined {
    return this.#members.get(id)
  }

  /** Returns whether this node and the given peer are the only members. Dead members count as members. */
  isOnlyPeer(id: string): boolean {
    return this.#members.size === 1 && this.#members.has(id) || this.#members.size === 0
  }

  /** Records a change to a member. Returns `New` for a new member, and `Returned` for a member that was dead. */
  update({ address, id, incarnation, status }: MemberChange, now: number): "New" | "Returned" | undefined {
    const former = this.#members.get(id)
    if (status === "Alive") {
      this.#set({ id, address, incarnation, deadSince: undefined })
      return former === undefined ? "New" : former.deadSince !== undefined ? "Returned" : undefined
    }
    if (status === "Left") this.#delete(id)
    // keep a dead member until the retention period ends, even if the membership protocol has already removed it
    else if (status === "Dead" && former?.deadSince === undefined) {
      this.#set({ id, address, incarnation, deadSince: now })
    }
    return undefined
  }

  /** Removes members that died before a time. */
  removeDead(before: number): void {
    for (const { deadSince, id } of this.#members.values()) {
      if (deadSince !== undefined && deadSince < before) this.#delete(id)
    }
  }

  #set(member: Member): void {
    this.#members.set(member.id, member)
    this.#changed()
  }

  #delete(id: string): void {
    if (this.#members.delete(id)) this.#changed()
  }

  #changed(): void {
    this.changes++
    this.#version++
  }

  /** Hash of the live members, this node included. Two nodes with equal hashes know the same live members. */
  get hash(): Uint8Array {
    const { version } = this
    if (this.#hash?.version === version) return this.#hash.bytes
    let high = 0
    let low = 0
    const add = (id: string, incarnation: number) => {
      const hash = mix(fnv1a(id), incarnation)
      high = (high + hash) >>> 0
      low = (low + mix(hash, 1)) >>> 0
    }
    add(this.#self, this.incarnation)
    for (const { deadSince, id, incarnation } of this.all) if (deadSince === undefined) add(id, incarnation)
    const bytes = new Writer(8).uint32(high).uint32(low).done()
    this.#hash = { version, bytes }
    return bytes
  }
}
