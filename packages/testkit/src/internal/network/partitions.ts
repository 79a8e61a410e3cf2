/** The partitions and disconnected addresses of a simulated network. */
import type { Address } from "@effect-gossip/core/Address"
import * as LinkSet from "./linkSet.ts"

export class Partitions {
  readonly #partitions = new Set<LinkSet.LinkSet>()
  readonly #disconnected = new Set<Address>()

  /** Returns the reason why messages from one address currently cannot reach another one, or `undefined`. */
  between(from: Address, to: Address): "Partition" | "Disconnected" | undefined {
    if (this.#disconnected.size > 0 && (this.#disconnected.has(from) || this.#disconnected.has(to))) {
      return "Disconnected"
    }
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

  disconnect(address: Address): void {
    this.#disconnected.add(address)
  }

  reconnect(address: Address): void {
    this.#disconnected.delete(address)
  }

  clear(): void {
    this.#partitions.clear()
    this.#disconnected.clear()
  }
}
