/** The partitions and crashed addresses of a simulated network. */
import type { Address } from "@effect-gossip/core/Address"
import * as LinkSet from "./linkSet.ts"

export class Partitions {
  readonly #partitions = new Set<LinkSet.LinkSet>()
  readonly #crashed = new Set<Address>()

  /** Returns the reason why messages from one address currently cannot reach another one, or `undefined`. */
  between(from: Address, to: Address): "Partition" | "Crash" | undefined {
    if (this.#crashed.size > 0 && (this.#crashed.has(from) || this.#crashed.has(to))) return "Crash"
    if (this.#partitions.size === 0) return undefined
    for (const partition of this.#partitions) {
      if (LinkSet.includes(partition, from, to)) return "Partition"
    }
    return undefined
  }

  add(partition: LinkSet.LinkSet): void {
    this.#partitions.add(partition)
  }

  remove(partition: LinkSet.LinkSet): void {
    this.#partitions.delete(partition)
  }

  crash(address: Address): void {
    this.#crashed.add(address)
  }

  restore(address: Address): void {
    this.#crashed.delete(address)
  }

  clear(): void {
    this.#partitions.clear()
    this.#crashed.clear()
  }
}
